/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_FLOW_H
#define _PAXOS_CORE_FLOW_H

#include <linux/list.h>
#include "congestion.h"
#include "wire.h"

/*
 * The datagrams between this member and another one: numbers, acknowledgements and loss
 * recovery after RFC 9002, for messages of every type. A lost packet is sent again under
 * a new number. Nothing is put in order or delivered only once, and a flow may give up.
 * So to the protocol it is just a better network, and no law depends on it.
 *
 * Like the protocol, a flow has no socket, clock or allocator.
 */
#define PAXOS_FLOW_BYTES	(3U << 20)	/* waiting bytes: full */
#define PAXOS_FLOW_PACKETS	8192		/* waiting or in flight: full */
#define PAXOS_ACK_DELAY_US	10000		/* an ack waits for a ride */
#define PAXOS_SAMPLE_US		1000000		/* between round trip times */
#define PAXOS_BUSY_US		200000		/* see paxos_flow_exempts() */

/**
 * struct paxos_packet - a datagram, until it has arrived
 * @node: in one list of its flow
 * @sent: when it was last sent
 * @first: the first slot whose value it has; in a Forward, the first seq
 * @len: of @bytes
 * @room: for the caller, who allocates it
 * @number: under which it was last sent
 * @count: how many slots or seqs, from @first on
 * @losses: how often it was lost since one as large has arrived
 * @forward: it is a Forward
 * @bulk: it gives way to the others, and is paced
 * @asks: for an ack at once
 * @alone: hardly anything was in flight before it
 * @bytes: encoded, without a tag and marks
 */
struct paxos_packet {
	struct list_head node;
	u64 sent;
	u64 first;
	u16 len;
	u16 room;
	u16 number;
	u16 count;
	u8 losses;
	bool forward;
	bool bulk;
	bool asks;
	bool alone;
	u64 bytes[];
};

/* The lists of packets, and the order in which those that wait are sent. */
enum {
	PAXOS_FLOW_FLIGHT,
	PAXOS_FLOW_URGENT,	/* without values, or small and lost */
	PAXOS_FLOW_SMALL,
	PAXOS_FLOW_LOST,
	PAXOS_FLOW_BULK,
	PAXOS_FLOW_LISTS,
};

struct paxos_flow {
	u64 wake;		/* call paxos_flow_tick() by then */
	bool ack;		/* send an Ack now */
	bool probe;		/* and have it answered */
	bool failed;		/* the peer or a size is unreachable: reset it */
	struct list_head done;	/* packets for the caller to free or reuse */

	/* sending */
	struct list_head lists[PAXOS_FLOW_LISTS];
	struct paxos_congestion path;
	u32 packets;		/* in all lists */
	u32 waiting;		/* bytes */
	u32 waiting_bulk;
	u32 flight;		/* bytes */
	u32 flight_bulk;
	u32 unasked;		/* bytes sent since a packet asked for an ack */
	u64 asked_at;		/* when that was; 0: it was answered */
	u64 silent;		/* when the first of the probes was sent */
	u64 limited;		/* when a packet was last held back; 0: long ago */
	u64 missing;		/* bit n: number lost - n seems lost, and may yet arrive */
	u16 asked;		/* the number of that packet */
	u16 next;		/* the next number */
	u16 acked;		/* the highest one that has arrived */
	u16 lost;		/* the last one that was taken for lost */
	u8 probes;		/* in a row without an answer */
	u8 reorders;		/* not 0: the path has lately delivered what seemed lost */

	/* one exchange at a time */
	u64 busy;		/* until then, questions are packets */
	bool question;		/* one has no answer yet */
	bool exempt;		/* the peer's last one was no packet */

	/* receiving */
	u64 seen;		/* bit n: number top - n has arrived */
	u64 ack_due;
	u64 gap_due;		/* when to report @gap */
	u64 jitters;		/* until then, a gap may fill by itself */
	u16 top;
	u8 owed;		/* packets that were not acknowledged */
	u8 gap;			/* of the last so many, only an Ack can say which */
};

void paxos_flow_init(struct paxos_flow *flow, u16 number);
void paxos_flow_reset(struct paxos_flow *flow);
bool paxos_flow_send(struct paxos_flow *flow, struct paxos_packet *packet, u64 now);
struct paxos_packet *paxos_flow_next(struct paxos_flow *flow, u64 now);
void paxos_flow_mark(struct paxos_flow *flow, const struct paxos_packet *packet,
		     void *datagram);
void paxos_flow_mark_ack(struct paxos_flow *flow, void *datagram, u64 now);
void paxos_flow_receive(struct paxos_flow *flow, const struct paxos_message *message,
			u64 now);
const struct paxos_packet *paxos_flow_tick(struct paxos_flow *flow, u64 now);
bool paxos_flow_congested(const struct paxos_flow *flow);
u64 paxos_flow_carries(const struct paxos_flow *flow, bool forward, u64 from);

/*
 * May a datagram of @type leave without becoming a packet? That saves a tenth of the work
 * of a lone commit. One exchange at a time needs no congestion control (RFC 8085, 3.1.3).
 * Accept and Read go to several voters, and the core repeats them as soon as a flow would
 * notice its first loss. That repetition is a second question, so the flow takes over.
 */
static inline bool paxos_flow_exempts(struct paxos_flow *flow, u8 type, u64 now)
{
	if (type == PAXOS_ACCEPTED || type == PAXOS_READ_REPLY)
		return flow->exempt && !flow->path.reduced;
	if (type != PAXOS_ACCEPT && type != PAXOS_READ)
		return false;
	if (flow->question)
		flow->busy = now + PAXOS_BUSY_US;
	flow->question = true;
	return now >= flow->busy && !flow->packets && !flow->path.reduced &&
	       now < flow->path.sampled + PAXOS_SAMPLE_US;
}

/* Call this for each @message of the peer. @parts: it came in several datagrams. */
static inline void paxos_flow_exchange(struct paxos_flow *flow,
				       const struct paxos_message *message, bool parts)
{
	if (message->type == PAXOS_ACCEPT || message->type == PAXOS_READ)
		flow->exempt = !parts && !(message->marks.flags & PAXOS_MARK_NUMBER);
	else if (message->type == PAXOS_READ_REPLY ||
		 (message->type == PAXOS_ACCEPTED && message->count))
		flow->question = false;
}

static inline bool paxos_flow_full(const struct paxos_flow *flow)
{
	return flow->waiting >= PAXOS_FLOW_BYTES || flow->packets >= PAXOS_FLOW_PACKETS;
}

#endif
