/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SENDER_H
#define _PAXOSD_SENDER_H

/*
 * Did the member itself send a heartbeat? A copy of it has the key, too. The
 * kernel decides which host is the member (kmod/net/roam.c), and the agent follows.
 * No sockets and no clocks here; times are in ns.
 */

#include "kernel/group.h"
#include "peer/challenge.h"
#include "peer/heartbeat.h"

#define SENDER_FRESH_NS	3000000000ULL

enum sender_verdict {
	SENDER_MEMBER,		/* the host that the kernel talks to */
	SENDER_NEW,		/* at its address, but the kernel knows another instance */
	SENDER_UNPROVEN,	/* perhaps: count it as a sign of life */
	SENDER_OTHER,		/* another host: ignore it */
	SENDER_REPLAY,
};

/**
 * struct sender - the heartbeats of one member
 * @expected: where its agent is, according to the kernel and the file
 * @source: where the last accepted heartbeat came from
 * @heard: when that was
 * @proven: when the last one came that was certainly the member's
 * @other_since, @other_heard: when another host was first and last heard
 * @other: where that one is
 * @other_barred: at the member's own address, on the link that is not in use
 * @split_since, @split_heard: when a third member first and last vouched for it
 * @instances: of the heartbeats in @last, for SENDER_MEMBER and SENDER_NEW
 * @new_heard: when the last SENDER_NEW came
 * @waiting_heard: when a host last said that it waits
 * @last: the newest of each kind; apart, so that a copy that was started more
 *	often cannot make the member's heartbeats look like replays
 * @challenge: begins afresh with @last, so that nothing can be heard twice
 */
struct sender {
	union address expected;
	union address source;
	uint64_t heard;
	uint64_t proven;
	uint64_t other_since;
	uint64_t other_heard;
	union address other;
	bool other_barred;
	uint64_t split_since;
	uint64_t split_heard;
	uint64_t instances[SENDER_NEW + 1];
	uint64_t new_heard;
	uint64_t waiting_heard;
	struct heartbeat_last last[SENDER_UNPROVEN + 1];
	struct challenge challenge;
};

/* The member's agent should be at @address. If that is new, begin afresh. */
void sender_expect(struct sender *sender, const union address *address);
/* @member: as the kernel knows the sender, or NULL. */
enum sender_verdict sender_judge(struct sender *sender,
				 const struct group_member *member,
				 const struct heartbeat *heartbeat,
				 const union address *source, uint64_t now);
/* The same on a link that the kernel bars. True: it is another host's. */
bool sender_judge_barred(struct sender *sender, const struct group_member *member,
			 const struct heartbeat *heartbeat,
			 const union address *source, uint64_t now);
/*
 * @heartbeat was a SENDER_REPLAY. If nothing newer is coming, the member may have been reverted to a
 * snapshot without losing a vote. A new challenge tells it from a recording.
 */
void sender_reconsider(struct sender *sender, const struct heartbeat *heartbeat, uint64_t now);
/* A host at @source waits to become the member. True: the member has its address, and runs. */
bool sender_judge_waiting(struct sender *sender, const union address *source, uint64_t now);
/* Is another host ignored for longer than kernels need to follow a restart? */
bool sender_lasts(const struct sender *sender, uint64_t now);
/*
 * A third member hears this one at @address. Do two live hosts take part under
 * its id, each with some of the members, for longer than any move takes?
 */
bool sender_is_split(struct sender *sender, const union address *address,
		     uint64_t now);
/* Where to send heartbeats: NAT may have given the agent any port. */
const union address *sender_address(const struct sender *sender, uint64_t now);

#endif
