/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_LIFE_H
#define _SYSTEM_LIFE_H

/* The life of one cluster: its settings and steps, all drawn from a seed. */

#include "machine/host.h"

#define STEPS_MAX	32
#define MEMBERS_MAX	5
#define SMALL_DISK	(20 << 20)

/* Which other steps may run at the same time. */
enum company {
	FAULT,		/* any but a quiet one */
	OPERATION,	/* faults and other operations */
	SOLE,		/* only faults */
	QUIET,		/* none, and it begins in a cluster that is fine */
};

struct node;
struct step;

/*
 * @run returns false if the cluster is in no state for it. A guest skips it if @simulated.
 * If it @freezes a host's clocks, a life with settings.never_paused skips it.
 * If it @reverts, it takes snapshots of hosts.
 */
struct action {
	const char *name;
	enum company company;
	unsigned int weight;
	bool (*run)(struct step *step);
	bool simulated, freezes, reverts;
};

/* Both end with an empty one. */
extern const struct action faults[], runbooks[];

/**
 * struct step - a fault or a runbook
 * @random: its own choices, so that it does the same if other steps are left out
 * @overlaps: the next step begins @gap after this one has begun, and not after it has ended
 * @interrupted: some of its commands are killed, or meet a power cut
 */
struct step {
	const struct action *action;
	uint64_t random, gap;
	bool overlaps, interrupted;
};

/*
 * @sizes are lines for [Group]. @think is a client's mean time between calls; 0: no clients.
 * So many large keys of @ballast make snapshots take their time. With @one_file, hosts have no
 * Self. @manual turns AutoReplace off.
 * A scenario may found a cluster @leaderless, which does not reach the feature level.
 * With @default_encryption, the files have no Encryption line.
 * With @never_paused, the hosts keep the promise of NeverPaused. For @holders, see struct holder.
 * No runbook leaves fewer than @voters_min voters. @imported: a bulk writer has used the store.
 * With @batches, clients also make several transactions at once.
 */
extern struct settings {
	unsigned int founders, newcomers, voters_min;
	const char *sizes;
	uint64_t capacity, think;
	unsigned int value_size, ballast;
	bool one_file, manual, default_encryption, never_paused, holders, leaderless, imported;
	bool batches;
} settings;

static inline uint64_t pick(struct step *step, uint64_t bound)
{
	return draw_from(&step->random, bound);
}

/* From 1 ms to about @most, with each order of magnitude as likely as any other. */
uint64_t pick_time(struct step *step, uint64_t most);

/* If set, lives have only the actions whose names contain one of these words. */
extern const char *life_only;

/* If set, all lives have holders, and not only one in three. */
extern bool life_holders;

/* Live with the steps that have a bit in @steps. Returns a hash of all that happened. */
uint64_t life_run(uint64_t seed, uint32_t steps);
/* For how long no fault has been in effect. */
uint64_t life_calm(void);
/* For a runbook: wait until the faults have ended, and let no step begin until it resumes them. */
void faults_suspend(void);
void faults_resume(void);

/* report.c */
extern enum verbosity { SILENT, COMMANDS, EVERYTHING } verbosity;

#define PATHS_MAX 256

/* What a life tells its parent. @rule tells kinds of failure apart. */
extern struct report {
	const char *rule;
	char failure[600];
	uint64_t hash, duration, calls;
	unsigned int steps, paths[PATHS_MAX];
} *report;

/* A line for whoever reads what the administrator did. */
PRINTF(1) void narrate(const char *format, ...);

/* One with @words is reached when a program prints them; the others call reached(). */
struct path {
	const char *name, *words;
};

/**
 * struct holder - a part of ../holder, which a guest lacks. All fields are optional
 * @actions: its faults and runbooks; they end with an empty one, as do @paths
 * @draw: in a life with holders: does it have this one? Only then is it @used
 * @install: write its files and enable its units, when a host first gets its agent
 * @hear: a line of an agent or a command, from that process
 * @shut_down: a host's units have stopped for a reboot, and its agent is next
 * @disable: stop and disable its units, before the host leaves or moves to a new machine
 * @advise: do what the output of "status --check" on a member asks for
 * @expects: does the cluster deserve this one warning, even when all is well?
 * @forbids_copy: does the manual forbid resuming a snapshot of this host as it is now?
 * @check: wait until everything runs again, after every member has said "fine"
 */
extern struct holder {
	const struct action *actions;
	const struct path *paths;
	bool (*draw)(struct step *step);
	void (*install)(struct node *node);
	void (*hear)(struct node *node, const char *line);
	void (*shut_down)(struct node *node);
	void (*disable)(struct node *node);
	void (*advise)(struct node *node, const char *status);
	bool (*expects)(const char *warning);
	bool (*forbids_copy)(const struct node *node);
	void (*check)(void);
	bool used;
	struct holder *next;
} *holders;

void holder_add(struct holder *holder);

#define HOLDER(...)								\
	static struct holder this_holder = { __VA_ARGS__ };			\
	__attribute__((constructor)) static void add_this_holder(void)		\
	{									\
		holder_add(&this_holder);					\
	}
#define for_each_holder(holder) for (holder = holders; holder; holder = holder->next)

/* paths.c. Count the rare paths of which @line tells. */
void paths_hear(const char *line);
/* NULL after the last one. */
const char *path_name(unsigned int i);

#endif
