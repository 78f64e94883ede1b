/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_WIRE_H
#define _PAXOS_CORE_WIRE_H

#include <asm/byteorder.h>
#include <linux/string.h>
#include <linux/types.h>
#include "config.h"
#include "message.h"

/*
 * The whole wire format. Integers are little-endian. A datagram is
 *
 *	header | what its type adds | count items or count ranges
 *
 * and nothing after that, except for the padding of a Path. The tag is
 * SipHash-2-4 over everything that follows it. The core does not know the key,
 * so encode leaves the tag 0, and decode does not look at it.
 *
 * If a message does not fit its path, its only value travels in parts
 * (part.h). Each part is a datagram with all of the above but a piece of the
 * value, and header.part says which.
 *
 * The version in the header is the first one that has such a layout. Paths
 * tell which versions the other member knows; it gets nothing newer.
 *
 * A datagram of version 3 has struct paxos_marks in bits that were always 0 before:
 * flags in bits 8 to 15 of header.count, ack in its upper half, and number in the upper
 * half of header.part. So marks change no datagram's size.
 *
 * Version 4 changes no layout. A Forward may have several items, and the stamp of a Done, which
 * was 0 before, names further proposals: each bit i says that the next seq is in slot + 1 + i.
 * It also brings PAXOS_STAMP_MORE.
 *
 * Version 5 brings Query and its reply. They are sent from PAXOS_LEVEL_QUERIES on.
 *
 * An encrypted datagram has PAXOS_WIRE_SEALED in its version, which builds without
 * encryption do not know. It is made of a plain one, outside the core (net/seal.c):
 *
 *	counter, for the tag | version to group | the rest, encrypted | seal
 *
 * The cipher is XChaCha20-Poly1305. The first 16 bytes are its associated data, and
 * its nonce is seal.prefix followed by the counter.
 */
#define PAXOS_WIRE_VERSION	5	/* 2: Path, parts, Witness */
#define PAXOS_WIRE_MARKED	3	/* marks, Ack, Vote, Wait */
#define PAXOS_WIRE_BATCHED	4	/* a Forward or Done for several proposals */
#define PAXOS_WIRE_SEALED	0x80
#define PAXOS_DATAGRAM_MAX	65000	/* bytes, fits UDP over IPv4 and IPv6 */

struct paxos_wire_header {
	__le64 tag;
	__u8 version;
	__u8 type;
	__u8 from;
	__u8 to;
	__le32 group;
	__le32 epoch;
	__le32 stamp;
	__le64 ballot;
	__le64 commit;
	__le32 count;
	__le32 part;		/* 1 + its offset / PAXOS_PART_UNIT; 0: whole */
};

struct paxos_wire_seal {
	__u8 tag[16];
	__u8 prefix[16];
};

struct paxos_wire_item {
	__le64 slot;
	__le64 ballot;
	__le64 incarnation;
	__le64 seq;
	__le32 len;
	__u8 kind;
	__u8 member;
	__le16 zero;
	__u8 bytes[];		/* len, then zeros up to a multiple of 8 */
};

struct paxos_wire_range {
	__le64 first;
	__le32 count;
	__le32 zero;
};

struct paxos_wire_prepare {
	__le64 first;
};

struct paxos_wire_promise {
	__le64 first;
	__le64 next;
	__le64 held;
};

struct paxos_wire_reject {
	__le64 promised;
	__le64 held;
};

struct paxos_wire_accepted {
	__le64 durable;
};

struct paxos_wire_fetch {
	__le64 first;
	__le64 last;
};

struct paxos_wire_chosen {
	__le64 held;
};

struct paxos_wire_done {
	__le64 incarnation;
	__le64 seq;
	__le64 slot;
	__le64 outcome;
};

struct paxos_wire_read {
	__le64 incarnation;
	__le64 id;
	__le64 slot;
};

struct paxos_wire_query {
	__le64 incarnation;
	__le64 id;
	__le64 slot;
	__le64 number;
};

struct paxos_wire_probe {
	__le64 incarnation;
};

struct paxos_wire_witness {
	__le64 mine;
	__le64 yours;
	__le64 durable;
	__le64 known;
};

struct paxos_wire_vote {
	__le64 first;
	__le64 last;
	__le64 durable;
};

struct paxos_wire_wait {
	__le64 slot;
};

struct paxos_wire_ack {
	__le64 seen;
};

struct paxos_wire_path {
	__le64 nonce;
	__le64 size;
	__le64 version;
};

/*
 * A value of kind PAXOS_CONFIG consists of this structure and @count members,
 * with ascending ids. It is the same on the wire, on the disk and over netlink.
 */
struct paxos_wire_config {
	__le64 gone;
	__le32 epoch;
	__u8 q1;
	__u8 q2;
	__u8 count;
	__u8 level;
};

struct paxos_wire_member {
	__u8 id;
	__u8 role;
	__u8 family;
	__u8 generation_high;	/* bits 16 to 23 */
	__le16 port;
	__le16 generation;
	__le32 scope;
	__u8 address[16];
};

/*
 * A checkpoint consists of this structure, the bytes of the configuration that
 * holds (none if that is the first one), and @count struct paxos_wire_seen,
 * with ascending members, which say which proposals were delivered. It is the
 * same on the disk, over netlink and between agents.
 */
struct paxos_wire_checkpoint {
	__le64 checksum;	/* of all slots up to this one */
	__le64 config_slot;
	__le64 incarnation;	/* of the configuration's origin */
	__le64 seq;		/* of that origin, too */
	__le32 config_len;
	__u8 origin;		/* the member of that origin */
	__u8 count;
	__le16 zero;
};

struct paxos_wire_seen {
	__le64 incarnation;
	__le64 highest;
	__le64 bits[16];
	__u8 member;
	__u8 zero[7];
};

#define PAXOS_CONFIG_SIZE(count)				\
	(sizeof(struct paxos_wire_config) +			\
	 (count) * sizeof(struct paxos_wire_member))

/* How many bytes an item takes that has a value of @len bytes. */
static inline u32 paxos_wire_item_size(u32 len)
{
	return sizeof(struct paxos_wire_item) + ((len + 7) & ~7U);
}

/* Copy the header of @datagram, and move its marks to @marks. */
static inline void paxos_wire_header(const void *datagram, struct paxos_wire_header *header,
				     struct paxos_marks *marks)
{
	memcpy(header, datagram, sizeof(*header));
	marks->flags = 0;
	if (header->version < PAXOS_WIRE_MARKED)
		return;
	marks->flags = le32_to_cpu(header->count) >> 8;
	marks->ack = le32_to_cpu(header->count) >> 16;
	marks->number = le32_to_cpu(header->part) >> 16;
	header->count &= cpu_to_le32(0xff);
	header->part &= cpu_to_le32(0xffff);
}

static inline bool paxos_wire_is_part(const struct paxos_wire_header *header)
{
	return header->part & cpu_to_le32(0xffff);
}

size_t paxos_wire_size(const struct paxos_message *message);
void paxos_wire_encode(const struct paxos_message *message, u32 group,
		       void *buffer);
u8 *paxos_wire_encode_front(const struct paxos_message *message, u32 group,
			    u32 part, void *buffer);
u8 *paxos_wire_encode_head(const struct paxos_item *item, u8 *at);
enum paxos_drop paxos_wire_decode(const void *buffer, size_t len,
				  struct paxos_message *message);
size_t paxos_wire_front(u8 type);
bool paxos_item_valid(const struct paxos_item *item);
const u8 *paxos_wire_item(const u8 *at, struct paxos_item *item);
const u8 *paxos_wire_range(const u8 *at, struct paxos_range *range);

/* wire_config.c */
u32 paxos_wire_config_encode(const struct paxos_config *config,
			     const struct paxos_member *members, void *buffer);
int paxos_wire_config_decode(const void *bytes, u32 len,
			     struct paxos_config *config);
void paxos_wire_config_member(const void *bytes, u32 index,
			      struct paxos_member *member);
u32 paxos_wire_config_generation(const void *bytes, u32 len, u8 id);

#endif
