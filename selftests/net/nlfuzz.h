/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_NLFUZZ_H
#define _PAXOS_NET_NLFUZZ_H

#include <stdbool.h>
#include "family.h"
#include "genl.h"

#define HOSTS		2	/* network namespaces with a link between them */
#define GROUPS		4	/* of each, from 1 on; 0 stands for any other */
#define ATTRIBUTES_MAX	96
#define SAID_MAX	400	/* bytes of an attribute that are remembered */
#define KEPT		4	/* of each attribute */
#define STATES_MAX	16

/* What happened in all processes. */
struct totals {
	uint64_t ok[COMMANDS];
	uint64_t refused[COMMANDS];
	uint64_t answers[COMMANDS];	/* that say more than an errno */
	uint64_t reached[STATES_MAX];
	uint64_t scoped;	/* times that a scope has had entries chosen */
};

struct said {
	uint16_t len;
	uint8_t bytes[SAID_MAX];
};

/* What the kernel said of a group: to be said back to it. */
struct memory {
	bool there;
	uint64_t now[PAXOS_A_MAX + 1];	/* numbers of the last GROUP_GET */
	struct said said[ATTRIBUTE_SETS][ATTRIBUTES_MAX][KEPT];
	uint8_t count[ATTRIBUTE_SETS][ATTRIBUTES_MAX];
};

/* With many at once a message is refused for the first of them. */
enum mistakes { ANY, REPETITIONS, NUMBERS, MISTAKES };

extern uint16_t fuzz_ids[FAMILIES];	/* of the families, here and now */

struct fuzz {
	uint64_t random;
	struct totals *totals;
	bool verbose;

	/* The message that is being built. */
	bool right;		/* without a mistake */
	enum mistakes mistakes;	/* else */
	unsigned int host;	/* from 0 on */
	unsigned int group;
	const struct family *family;
	const struct command *command;
	uint32_t member;	/* ids given so far; of a prefix: its UID or GID */
	uint32_t section;	/* of the last item */
	uint32_t operation;	/* of that item; 0: it is a compare. Of a prefix: WRITE */
	uint32_t before;	/* the same of the item before it */
	uint32_t record;	/* type of the last one */
	uint64_t slot;
	struct nlmsghdr *message;
	uint8_t buffer[GENL_MESSAGE_MAX];

	struct memory memory[HOSTS][GROUPS + 1];
};

static inline struct memory *fuzz_memory(struct fuzz *fuzz)
{
	return &fuzz->memory[fuzz->host][fuzz->group];
}

/* nlfuzz_message.c */
uint64_t fuzz_draw(struct fuzz *fuzz, uint64_t below);
static inline bool one_in(struct fuzz *fuzz, unsigned int n)
{
	return !fuzz_draw(fuzz, n);
}
/* Builds what host, group, family, command and right say. */
void fuzz_build(struct fuzz *fuzz, uint32_t seq);
/* Tells it on standard error; @where: in which step */
void fuzz_print(const struct fuzz *fuzz, const char *where);

/* nlfuzz_scope.c: in the current namespace, which has no groups, and none afterwards. */
void fuzz_scope(struct fuzz *fuzz);

/* nlfuzz_answer.c */
/* The newest number that the kernel said @type is; 0: none. */
uint64_t fuzz_known(struct fuzz *fuzz, const struct attribute_set *set,
		    unsigned int type);
/* Something that it said @type is, or NULL. */
const struct said *fuzz_said(struct fuzz *fuzz, const struct attribute_set *set,
			     unsigned int type);
/* Takes an answer to what was asked of @group of @host by @command. */
void fuzz_answer(struct fuzz *fuzz, const struct nlmsghdr *answer,
		 unsigned int host, unsigned int group, unsigned int command);
/* A command that was never done, or a state never reached; NULL: there is none. */
const char *fuzz_lacks(const struct totals *totals);
void fuzz_report(const struct totals *totals);

#endif
