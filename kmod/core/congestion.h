/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_CONGESTION_H
#define _PAXOS_CORE_CONGESTION_H

#include "core.h"

#define PAXOS_TIMER_US		1000	/* RFC 9002's kGranularity */
#define PAXOS_FLIGHT_INITIAL	14720U	/* bytes; RFC 9002, 7.2 */
#define PAXOS_FLIGHT_MAX	(4U << 20)

/**
 * struct paxos_congestion - how much the path to a member carries, and how fast
 * @rtt: of packets that were acknowledged at once
 * @latest: the last sample of it
 * @least: the round trip without a queue
 * @window: how many bytes may be in flight
 * @threshold: below it, @window may double in each round trip
 * @credit: bytes acknowledged since @window last grew by a packet
 * @packet: the size of a full packet
 * @before: @window before the last reduction; 0: that cannot be undone
 * @sampled: when @latest was taken
 * @least_at: when @least was
 * @reduced: when @window was reduced; 0: the path has lost nothing for long
 * @earlier: @reduced before the last reduction
 * @used: when @window last limited the sender
 * @paced: when the bulk data that was sent should have left, in 1/16 us
 */
struct paxos_congestion {
	struct paxos_rtt rtt;
	u32 latest;
	u32 least;
	u32 window;
	u32 threshold;
	u32 credit;
	u32 packet;
	u32 before;
	u64 sampled;
	u64 least_at;
	u64 reduced;
	u64 earlier;
	u64 used;
	u64 paced;
};

void paxos_congestion_init(struct paxos_congestion *path);
void paxos_congestion_age(struct paxos_congestion *path, u64 now);
void paxos_congestion_sample(struct paxos_congestion *path, u64 sent, bool alone,
			     u64 now);
void paxos_congestion_acked(struct paxos_congestion *path, u64 sent, u32 len, u64 now);
void paxos_congestion_lost(struct paxos_congestion *path, u64 sent, u64 now);
void paxos_congestion_undo(struct paxos_congestion *path);
void paxos_congestion_collapse(struct paxos_congestion *path);
u64 paxos_congestion_pace(struct paxos_congestion *path, u32 len, u64 now);
u32 paxos_congestion_timeout(const struct paxos_congestion *path);
u32 paxos_congestion_capacity(const struct paxos_congestion *path);

#endif
