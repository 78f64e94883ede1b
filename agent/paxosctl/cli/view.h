/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_VIEW_H
#define _PAXOSCTL_VIEW_H

/* A group as the kernel and its agent see it, and how to say what is wrong with it. */

#include "member/standing.h"
#include "command.h"
#include "kernel.h"
#include "progress.h"
#include "warnings.h"

/* Attribute @type of a struct group_state, group_member or group_consumer. */
#define REPORTED(of, type) ((struct maybe){ (of)->has[type], (of)->numbers[type] })

struct group_view {
	struct group_state state;
	struct warnings warnings;	/* only after warnings_get() */
	struct progress progress;	/* only after progress_get() */
};

struct views {
	unsigned int n;
	struct group_view *views;
};

/* Returns 0, or -1 if the message does not describe a group. */
int view_parse(struct nlmsghdr *message, struct group_state *state);
/* Return 0, or -1 with kernel_failure() set. */
int view_get(struct kernel *kernel, uint32_t group, struct group_state *state);
int views_get(struct kernel *kernel, struct views *views);
void views_free(struct views *views);
/* The same on a connection of their own. If that fails: false, or no views. */
bool view_peek(uint32_t group, struct group_state *state);
struct views views_peek(void);

static inline unsigned int view_voters(const struct group_state *state)
{
	return __builtin_popcountll(state->voters);
}

#define VIEW_REASON_SIZE 640
/* Any standing but STANDING_MEMBER in words, with what to do. */
void view_say_standing(const struct group_state *state,
		       char reason[VIEW_REASON_SIZE]);
/*
 * view_other_key - say which members may have another key or Encryption, and what to do
 *
 * Returns "" if none has. If this may be why nothing can be decided,
 * view_reason() ends with it.
 */
const char *view_other_key(const struct group_state *state,
			   char text[VIEW_REASON_SIZE]);
/* Why nothing can be decided, in one line, or "" if it can. */
const char *view_reason(const struct group_state *state,
			char reason[VIEW_REASON_SIZE]);
/* The same, unless the agent's warnings give a better reason. */
const char *view_agent_reason(const struct group_view *view, char reason[VIEW_REASON_SIZE]);
/* That reason is the disk, but the agent, which compares it with the others, finds no stall. */
bool view_disk_is_only_slow(const struct group_view *view);
/* Is one of the member's links down while the other is up? Then @text says which. */
bool view_lost_link(const struct group_member *member, char text[VIEW_REASON_SIZE]);
/* Its address on @link, or "". */
const char *view_address(const struct group_member *member, unsigned int link,
			 char name[ADDRESS_NAME_SIZE]);
/* The member's build in words; "-" if it is not known. */
const char *view_build(const struct group_member *member);
void view_json_build(const struct group_member *member);
/* How far a member is behind the highest commit that is known here. */
struct maybe view_lag(const struct group_state *state,
		      const struct group_member *member);

/* Connect to the kernel. NULL after a complaint. */
struct kernel *view_connect(const struct arguments *arguments);
/* The same, and if *group is 0, set it to the one that --group names, or to the only one. */
struct kernel *view_open(const struct arguments *arguments, uint32_t *group);
/* A connection that receives the multicast group @messages. NULL after a complaint. */
struct kernel *view_listen(const struct arguments *arguments, const char *messages);
/* These three begin as view_open() does, keep no connection, and return an exit status. */
int view_choose(const struct arguments *arguments, uint32_t *group);
int view_read(const struct arguments *arguments, uint32_t *group, struct group_state *state);
/* Ask the group's agent: see control_ask(). */
int view_ask_agent(const struct arguments *arguments, uint32_t *group, uint32_t what,
		   void *answer, size_t size);
/* Say why the kernel refused, and what to do: EXIT_ERROR or EXIT_NO_QUORUM. */
int view_complain(const struct arguments *arguments, struct kernel *kernel,
		  uint32_t group);
/*
 * view_explain - the same for a @failure of another family's connection
 *
 * If the group waits for something, say that instead. If @failure has error 0,
 * say nothing else. Returns EXIT_NO_QUORUM, EXIT_ERROR, or EXIT_FINE if nothing
 * was said.
 */
int view_explain(const struct arguments *arguments,
		 const struct failure *failure, uint32_t group);

#endif
