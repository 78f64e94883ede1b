/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_LEASE_TIMES_H
#define _PAXOS_MEMBER_LEASE_TIMES_H

/*
 * The leader's clock ends a lease, so only the leader knows how long one has left:
 *
 *	gateway --unix socket--> agent --TCP--> leader's agent --netlink--> kernel
 *
 * The question is an array of struct lease_question, and the answer has a __le64 for
 * each: the ms that are left, or one of the values below. Nothing is changed.
 */

#include <stdint.h>
#include <linux/types.h>

#define CONTROL_LEASES		"/leases"
#define LEASE_TIMES_MAX		64	/* in one question */
#define LEASE_TIMES_MS		2000	/* that the agent may take */

#define LEASE_UNKNOWN		UINT64_MAX	/* the leader lags, or has no store */
#define LEASE_ENDED		(UINT64_MAX - 1)

/* @renewed: the revision of the last grant or renewal that the asker knows. */
struct lease_question {
	__le64 lease;
	__le64 renewed;
};

/* To the agent. The packet ends after the last question. */
struct control_leases {
	uint32_t version;
	uint32_t leader;
	struct lease_question questions[LEASE_TIMES_MAX];
};

/* control_ask.c: ask @n questions. Returns 0, or a negative errno. */
int control_ask_leases(uint32_t group, const struct control_leases *request,
		       unsigned int n, __le64 answers[]);

#endif
