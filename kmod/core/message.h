/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_MESSAGE_H
#define _PAXOS_CORE_MESSAGE_H

#include "value.h"

#define PAXOS_RANGES_MAX	64	/* in one Accepted */
#define PAXOS_ITEMS_MAX		64	/* in one Promise, Accept, Chosen or Forward */

enum paxos_type {
	PAXOS_PREPARE = 1,	/* phase 1a: candidate to voters */
	PAXOS_PROMISE,		/* phase 1b, one page of what was accepted */
	PAXOS_REJECT,		/* answer to a lower ballot: what to beat */
	PAXOS_ACCEPT,		/* phase 2a: leader to voters */
	PAXOS_ACCEPTED,		/* phase 2b; without ranges: "I hear you" */
	PAXOS_COMMIT,		/* leader to all: chosen up to here */
	PAXOS_FETCH,		/* "send me what was chosen" */
	PAXOS_CHOSEN,		/* chosen values, the answer to Fetch */
	PAXOS_FORWARD,		/* a proposal on its way to the leader */
	PAXOS_DONE,		/* that proposal has ended */
	PAXOS_READ,		/* "what is the highest slot you accepted?" */
	PAXOS_READ_REPLY,
	PAXOS_PROBE,		/* "is your kernel up?"; not for the core */
	PAXOS_PROBE_REPLY,
	PAXOS_YIELD,		/* leader to its successor: campaign now */
	PAXOS_PATH,		/* "does this size arrive?"; not for the core */
	PAXOS_PATH_REPLY,
	PAXOS_WITNESS,		/* "how far was my disk, as you know it?" */
	PAXOS_WITNESS_REPLY,
	PAXOS_VOTE,		/* durable votes, to a follower that waits */
	PAXOS_WAIT,		/* follower to leader: "tell me at once" */
	PAXOS_ACK,		/* which datagrams came: flow.h; not for the core */
	PAXOS_QUERY,		/* to the leader's consumer; voters confirm its ballot */
	PAXOS_QUERY_REPLY,
	PAXOS_TYPES,
};

/* How a proposal or a read ended (law 7: unknown is a result of its own). */
enum paxos_outcome {
	PAXOS_OUTCOME_CHOSEN = 1,	/* chosen, in the slot that is given */
	PAXOS_OUTCOME_NOT_CHOSEN,	/* never sent, or refused */
	PAXOS_OUTCOME_UNKNOWN,		/* sent, but no answer came in time */
};

/* Why a message was dropped whole, with no state changed. */
enum paxos_drop {
	PAXOS_DROP_NONE = 0,
	PAXOS_DROP_SHORT,	/* shorter than its type or its counts say */
	PAXOS_DROP_LONG,	/* bytes after the end */
	PAXOS_DROP_VERSION,
	PAXOS_DROP_TYPE,
	PAXOS_DROP_MALFORMED,	/* a field out of its range */
	PAXOS_DROP_SENDER,	/* not a member, or it may not send this */
	PAXOS_DROP_ADDRESSEE,	/* meant for another member */
	PAXOS_DROP_EPOCH,
	PAXOS_DROP_MUTE,	/* restoring, or stopped */
	PAXOS_DROP_STALE,	/* its ballot is over, or it is a duplicate */
	PAXOS_DROP_WINDOW,	/* the log has no room for the slot */
	PAXOS_DROP_NOMEM,	/* no memory for a value or a slot */
	PAXOS_DROP_NOT_LEADER,
	PAXOS_DROP_CONFLICT,	/* contradicts what is known to be chosen */
	PAXOS_DROP_UNVOUCHED,	/* this member may lack votes: witness.c */
	PAXOS_CORE_DROPS,
};

/**
 * struct paxos_item - one slot in a Promise, Accept or Chosen; the value of a Forward or Query
 * @slot: 0 in Forward and Query
 * @ballot: in which it was accepted (Promise, Chosen) or is proposed (Accept)
 * @origin: see struct paxos_origin
 * @len: length of the value in bytes
 * @kind: enum paxos_kind
 * @bytes: the value; in a decoded message it points into the datagram
 * @made: NULL, or points to a value that already contains @bytes. The core may
 *        keep that value instead of making a copy; then it sets *@made to NULL
 */
struct paxos_item {
	u64 slot;
	u64 ballot;
	struct paxos_origin origin;
	u32 len;
	u8 kind;
	const u8 *bytes;
	struct paxos_value **made;
};

/* Slots @first .. @first + @count - 1, in Accepted. */
struct paxos_range {
	u64 first;
	u32 count;
};

#define PAXOS_MARK_RUN		0x3f	/* so many in a row came, up to @ack */
#define PAXOS_MARK_NUMBER	0x40	/* it has a @number, and wants an ack */
#define PAXOS_MARK_ASKS		0x80	/* at once */
#define PAXOS_ACK_BITS		62
/* The stamp of a vital Forward. */
#define PAXOS_STAMP_VITAL	2
/* The low bits of the stamp of a Forward or Accept that another one follows at once. */
#define PAXOS_STAMP_MORE	4
#define PAXOS_STAMP_KIND	7

/* What a datagram says to its flow (flow.h); nothing if @flags is 0. */
struct paxos_marks {
	u16 number;
	u16 ack;
	u8 flags;
};

/**
 * struct paxos_message - a message, decoded or about to be encoded
 * @type: enum paxos_type
 * @from: sender
 * @to: addressee
 * @epoch: epoch of the sender's configuration
 * @stamp: sender's clock in microseconds, truncated; an answer carries the
 *         stamp of the question, so that it is clear which round trip it ends.
 *         In a Done, further proposals: see wire.h
 * @marks: in a decoded message: those of its datagram
 * @ballot: the ballot that the message is about
 * @commit: the sender knows that every slot up to this one is chosen
 * @count: number of items or ranges
 * @items: to encode: @count items
 * @ranges: to encode: @count ranges
 * @body: in a decoded message: where the items or ranges start; walk them with
 *        paxos_wire_item() and paxos_wire_range()
 */
struct paxos_message {
	u8 type;
	u8 from;
	u8 to;
	u32 epoch;
	u32 stamp;
	struct paxos_marks marks;
	u32 count;
	u64 ballot;
	u64 commit;
	union {
		struct {
			u64 first;	/* slot of the requested page */
		} prepare;
		struct {
			u64 first;	/* slot of this page, as requested */
			u64 next;	/* first slot of the next page, or 0 */
			u64 held;	/* slots below are chosen and trimmed */
		} promise;
		struct {
			u64 promised;	/* the ballot to beat */
			u64 held;
		} reject;
		struct {
			u64 durable;	/* sender's last lsn on disk, to show */
		} accepted;
		struct {
			u64 first;
			u64 last;
		} fetch;
		struct {
			u64 held;	/* the sender trimmed the slots below */
		} chosen;
		struct {
			u64 incarnation;
			u64 seq;
			u64 slot;
			u8 outcome;	/* enum paxos_outcome */
		} done;
		struct {
			u64 incarnation;	/* of the reader */
			u64 id;
			u64 slot;	/* Read_reply: the highest accepted */
		} read;
		struct {
			u64 incarnation;	/* of whoever asks */
			u64 id;
			u64 slot;	/* of the leader's answer; 0: there is none */
			u64 number;	/* Query: the topic; reply: the answer */
		} query;
		struct {
			u64 incarnation;	/* 0: sender not started */
		} probe;
		struct {
			u64 nonce;	/* an answer repeats it */
			u64 size;	/* bytes of the Path, with padding */
			u64 version;	/* the newest one that the sender knows */
		} path;
		struct {
			u64 mine;	/* the sender's instance */
			u64 yours;	/* reply: that of whoever asked */
			u64 durable;	/* the sender's last lsn on disk */
			u64 known;	/* the addressee's highest, as heard */
		} witness;
		struct {
			u64 first;	/* slots voted for in the ballot; */
			u64 last;	/* 0: none */
			u64 durable;	/* as in Accepted */
		} vote;
		struct {
			u64 slot;	/* up to this one; 0: all, for a while */
		} wait;
		struct {
			u64 seen;	/* bit n: number marks.ack - n came */
		} ack;
	};
	union {
		const struct paxos_item *items;
		const struct paxos_range *ranges;
		const u8 *body;
	};
};

#endif
