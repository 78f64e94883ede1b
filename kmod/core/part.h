/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_PART_H
#define _PAXOS_CORE_PART_H

#include "message.h"
#include "wire.h"

/*
 * Messages in parts. Batches, pages and the ranges of an Accepted are cut to fit
 * their path. So a message that does not fit has a single item, whose value
 * is too long. It is sent as several datagrams. Each of them has the whole
 * message but for the value, of which it has a piece.
 *
 * What is joined is the value, not the message: when the last piece has come,
 * the message is the one of that datagram. So if an Accept is repeated, with a
 * newer commit or in other pieces, it completes what has already arrived.
 *
 * A value is known by its origin and its length. If a sender has two values of
 * the same origin, or repeats a piece with other bytes, it harms only itself:
 * the bytes that came first stay, and nobody else's are touched.
 */
#define PAXOS_PART_UNIT		64	/* all pieces but the last are multiples */
#define PAXOS_PART_UNITS	(PAXOS_VALUE_MAX / PAXOS_PART_UNIT)

/**
 * struct paxos_part - a part that was received, checked
 * @item: of the value; without its bytes
 * @marks: of its datagram
 * @front: how many bytes come before the piece
 * @offset: of the piece in the value
 * @len: of the piece
 * @bytes: the piece, in the datagram
 */
struct paxos_part {
	struct paxos_item item;
	struct paxos_marks marks;
	u32 front;
	u32 offset;
	u32 len;
	const u8 *bytes;
};

/**
 * struct paxos_join - a value of which some parts have arrived
 * @origin, @len, @kind: of the value
 * @missing: how many units are missing; 0: this place is free
 * @heard: when the last part came; for the caller to set
 * @have: which are not
 * @buffer: paxos_join_size() bytes, which the caller provides
 */
struct paxos_join {
	struct paxos_origin origin;
	u32 len;
	u8 kind;
	u32 missing;
	u64 heard;
	u64 have[PAXOS_PART_UNITS / 64];
	u8 *buffer;
};

bool paxos_part_possible(const struct paxos_message *message);
u32 paxos_part_room(const struct paxos_message *message, u32 size);
size_t paxos_part_size(const struct paxos_message *message, u32 len);
void paxos_part_encode(const struct paxos_message *message, u32 group,
		       u32 offset, u32 len, void *buffer);
enum paxos_drop paxos_part_decode(const void *datagram, size_t len,
				  struct paxos_part *part);

size_t paxos_join_size(u32 len);
bool paxos_join_is(const struct paxos_join *join,
		   const struct paxos_part *part);
struct paxos_join *paxos_join_place(struct paxos_join *places, u32 count,
				    const struct paxos_part *part);
void paxos_join_begin(struct paxos_join *join, const struct paxos_part *part,
		      void *buffer);
bool paxos_join_add(struct paxos_join *join, const struct paxos_part *part);
const void *paxos_join_whole(struct paxos_join *join, const void *datagram,
			     const struct paxos_part *part, size_t *len);

#endif
