/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_RELAY_H
#define _PAXOS_MEMBER_RELAY_H

/*
 * Commands that only the leader's kernel takes, from any host:
 *
 *	paxosctl --unix socket--> agent --TCP--> leader's agent --netlink--> kernel
 *
 * Both hops carry the same two structures. On each, the receiver first says that
 * it is ready, so a failure until then certainly changed nothing. Once the
 * request is sent, a missing answer is an unknown outcome (law 7), and nobody
 * repeats the request. Over TCP they travel in authenticated frames, which cannot
 * be replayed: paxosd/peer/frame.h.
 */

#include <endian.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <linux/types.h>
#include "base/address.h"

#define CONTROL_RELAY		"/relay"
/* For each step before the request, and for the answer beyond its time-out. */
#define RELAY_PATIENCE_MS	2000

enum relay_command {
	RELAY_MEMBER = 1,	/* @member gets @role, and perhaps an address */
	RELAY_LEVEL,		/* the group agrees on @level; only 1.6 sends this */
	RELAY_TRANSFER,		/* @member takes the lead */
	RELAY_RENEW,		/* like RELAY_MEMBER, with a new generation */
	/*
	 * Any member answers this, with the leader's address in text.
	 * After 1.6, if @member is set, error is EADDRINUSE if that has the request's address.
	 * Without an address, it is ENOENT if that is no member or has a later @generation.
	 */
	RELAY_LEADER,
	RELAY_STATE,		/* any agent says how far its founding has got */
};

/**
 * struct relay_request - a command for the leader
 * @command: enum relay_command
 * @leader: the member whose kernel is to get it
 * @exclusive: of RELAY_MEMBER: as PAXOS_A_MEMBER_EXCLUSIVE
 * @discards: of RELAY_RENEW: the member still has a state, and will delete it; likewise
 * @address_size: 4 or 16; 0: no address
 * @timeout: in ms
 * @generation: of RELAY_LEADER: that of the host which asks as @member
 * @scope: of a link-local address, on the host where the command was given
 */
struct relay_request {
	__u8 command;
	__u8 leader;
	__u8 member;
	__u8 role;
	union {
		__u8 level;
		__u8 exclusive;
		__u8 discards;
	};
	__u8 address_size;
	__be16 port;
	__le32 timeout;
	union {
		__le32 scope;
		__le32 generation;
	};
	__u8 address[16];
};
_Static_assert(sizeof(struct relay_request) == 32, "on the wire");

static inline void relay_set_address(struct relay_request *request,
				     const union address *address)
{
	request->port = htons(address_port(address));
	if (address->any.sa_family == AF_INET) {
		request->address_size = 4;
		memcpy(request->address, &address->in.sin_addr, 4);
	} else {
		request->address_size = 16;
		memcpy(request->address, &address->in6.sin6_addr, 16);
		request->scope = htole32(address->in6.sin6_scope_id);
	}
}

enum relay_status {
	RELAY_UNKNOWN,		/* sent, and not answered */
	RELAY_READY,		/* send the request */
	RELAY_ANSWERED,		/* by the leader's kernel */
	RELAY_UNREACHED,	/* not sent; another try may succeed */
	RELAY_DECLINED,		/* not sent: an agent cannot or will not relay */
};

/**
 * struct relay_answer - what became of it
 * @status: enum relay_status
 * @outcome, @slot, @elapsed, @epoch: as PAXOS_CMD_RECONFIGURE answers; 0: absent
 * @leader: of RELAY_LEADER: its id, or 0
 * @level: of RELAY_LEADER: the feature level
 * @heirs: of RELAY_LEADER: set of the members whose next generation is to vote
 * @voters: of RELAY_LEADER: set, by 1 << (id - 1)
 * @stage: of RELAY_STATE: enum founding_stage
 * @quorums: of RELAY_STATE: the founders' q1 << 8 | q2
 * @founders: of RELAY_STATE: set of the founding voters
 * @rank: of RELAY_STATE: the commit of its log << 1, plus 1 if its member runs
 * @error: errno with which the kernel refused, or 0
 * @text: why it was refused, or not sent
 */
struct relay_answer {
	__u8 status;
	union {
		__u8 outcome, leader, stage;
	};
	__le16 error;
	union {
		__le32 epoch, level, quorums;
	};
	union {
		__le64 slot, heirs, founders;
	};
	union {
		__le64 elapsed, voters, rank;
	};
	char text[256];
};
_Static_assert(sizeof(struct relay_answer) == 280 && offsetof(struct relay_answer, stage) == 1 &&
	       offsetof(struct relay_answer, quorums) == 4 &&
	       offsetof(struct relay_answer, founders) == 8 &&
	       offsetof(struct relay_answer, rank) == 16, "on the wire");

/* control_ask.c: have the agent of @group pass @request on. */
void control_relay(uint32_t group, const struct relay_request *request,
		   struct relay_answer *answer);

#endif
