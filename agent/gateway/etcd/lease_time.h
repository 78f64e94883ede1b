/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_LEASE_TIME_H
#define _PAXOS_GATEWAY_LEASE_TIME_H

/*
 * How long a lease has left. A follower restarts its own count after a restart or a
 * loss of quorum, so this asks the leader (member/lease_times.h).
 */

#include <stdbool.h>
#include <stdint.h>

struct gateway;

/**
 * struct lease_time - one question, in the caller's memory until @done
 * @lease, @renewed, @remaining: as this host's store has them. @remaining is replaced
 *	with the leader's figure, if the leader gives one
 * @ended: set if the leader has already ended the lease
 * @next: private
 */
struct lease_time {
	uint64_t lease;
	uint64_t renewed;
	uint64_t remaining;
	bool ended;
	void (*done)(struct lease_time *time);
	struct lease_time *next;
};

/* May call @time->done before it returns. */
void lease_time_ask(struct gateway *gateway, struct lease_time *time);

#endif
