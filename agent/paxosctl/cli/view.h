/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_VIEW_H
#define _PAXOSCTL_VIEW_H

/* A group as the kernel sees it: the answer to PAXOS_CMD_GROUP_GET. */

#include "base/address.h"
#include "member/standing.h"
#include "command.h"
#include "kernel.h"
#include "progress.h"
#include "warnings.h"

struct member_view {
	uint8_t id;
	uint8_t role;
	char address[ADDRESS_NAME_SIZE];
	char second[ADDRESS_NAME_SIZE];		/* on link 2, or "" */
	struct maybe link;			/* in use, if there are two */
	uint8_t links_up;			/* bit link - 1 */
	struct maybe up;
	struct maybe heard;			/* ms */
	struct maybe agent_heard;		/* ms */
	struct maybe rtt;			/* us */
	struct maybe response;			/* us */
	struct maybe commit;
	struct maybe durable;
	struct maybe incarnation;
	uint32_t generation;
	struct maybe suspected;
	struct maybe same, differs;	/* slots: checksums equal, different */
	struct maybe other_key;	/* ms since its address sent one */
	struct maybe other_mode;	/* the same for another Encryption */
	struct maybe path;	/* bytes of the largest datagram that arrives */
	bool narrow;		/* not even 1232 do */
	struct maybe lacks;	/* a record that its disk once held */
	struct maybe level;	/* the highest that its build knows */
	char build[PAXOS_NL_BUILD_MAX + 1];
};

/* A kernel subsystem that applies what the group chooses. */
struct consumer_view {
	char name[16];
	struct maybe applied;
	struct maybe stalled;			/* ms */
	struct maybe stopped;			/* errno */
	struct maybe agreed;			/* slot */
	struct maybe reloads;
	uint8_t differs;			/* enum paxos_nl_differs */
};

struct group_view {
	uint32_t id;
	char cluster[2 * PAXOS_CLUSTER_SIZE + 1];
	uint8_t self;
	uint8_t durability;
	uint8_t state;
	uint8_t phase;
	uint8_t wait;
	uint8_t leader;
	struct maybe level;		/* the feature level agreed on */
	struct maybe encryption;	/* not known: the module cannot encrypt */
	struct maybe epoch, q1, q2, window, log_size, bytes;
	struct maybe instance, incarnation, ballot, promised;
	struct maybe slot, first, commit, lsn, durable;
	struct maybe pending, bytes_used, up, agent, stalled;
	struct maybe from, goal;	/* of a transfer that is under way */
	/* Of the agent's log. */
	struct maybe space_used, space, space_first, space_goes, space_held;
	struct maybe snapshot, unsaved;
	struct maybe disk_error;	/* errno that has ended the last agent */
	char missing[PAXOS_NL_NAME_MAX + 1];	/* a subsystem, or "" */
	struct maybe trimmed;		/* the first slot in any other log */
	struct maybe checksum;
	struct maybe diverged;		/* the lowest slot at which a member differs */
	bool halted;
	struct maybe removed;
	struct maybe forgot;		/* a record that this disk once held */
	struct maybe twin;		/* ms since another host was this member */
	struct maybe away;		/* ms since its own address is gone */
	unsigned int n_members;
	struct member_view members[PAXOS_NL_MEMBERS_MAX];
	unsigned int n_consumers;
	struct consumer_view consumers[PAXOS_NL_CONSUMERS_MAX];
	struct warnings warnings;	/* only after warnings_get() */
	struct progress progress;	/* only after progress_get() */
};

struct views {
	unsigned int n;
	struct group_view *views;
};

/* Returns 0, or -1 if the message does not describe a group. */
int view_parse(struct nlmsghdr *message, struct group_view *view);
/* Return 0, or -1 with kernel_failure() set. */
int view_get(struct kernel *kernel, uint32_t group, struct group_view *view);
int views_get(struct kernel *kernel, struct views *views);
void views_free(struct views *views);
/* The same on a connection of their own. If that fails: false, or no views. */
bool view_peek(uint32_t group, struct group_view *view);
struct views views_peek(void);

unsigned int view_voters(const struct group_view *view);
bool view_leader_is_down(const struct group_view *view);
enum standing view_standing(const struct group_view *view);
/* How many voters the next step needs. */
unsigned int view_needed(const struct group_view *view);
/* Too few voters are heard for that. */
bool view_no_quorum(const struct group_view *view);
#define VIEW_REASON_SIZE 640
/* Any standing but STANDING_MEMBER in words, with what to do. */
void view_say_standing(const struct group_view *view,
		       char reason[VIEW_REASON_SIZE]);
/*
 * view_other_key - say which members may have another key or Encryption, and what to do
 *
 * Returns "" if none has. If this may be why nothing can be decided,
 * view_reason() ends with it.
 */
const char *view_other_key(const struct group_view *view,
			   char text[VIEW_REASON_SIZE]);
/* Why nothing can be decided, in one line, or "" if it can. */
const char *view_reason(const struct group_view *view,
			char reason[VIEW_REASON_SIZE]);
/* That reason is the disk, but the agent, which compares it with the others, finds no stall. */
bool view_disk_is_only_slow(const struct group_view *view);
/* The member's link, 1 or 2, that is down while the other is up; or 0. */
unsigned int view_lost_link(const struct member_view *member);
/* Its address on @link. */
const char *view_link_address(const struct member_view *member,
			      unsigned int link);
/* The member's build in words; "-" if it is not known. */
const char *view_build(const struct member_view *member);
void view_json_build(const struct member_view *member);
/* How far a member is behind the highest commit that is known here. */
struct maybe view_lag(const struct group_view *view,
		      const struct member_view *member);

/* Connect to the kernel. NULL after a complaint. */
struct kernel *view_connect(const struct arguments *arguments);
/* The same, and if *group is 0, set it to the one that --group names, or to the only one. */
struct kernel *view_open(const struct arguments *arguments, uint32_t *group);
/* A connection that receives the multicast group @messages. NULL after a complaint. */
struct kernel *view_listen(const struct arguments *arguments, const char *messages);
/* These three begin as view_open() does, keep no connection, and return an exit status. */
int view_choose(const struct arguments *arguments, uint32_t *group);
int view_read(const struct arguments *arguments, uint32_t *group, struct group_view *view);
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
