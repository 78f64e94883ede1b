/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CATCHUP_FRAME_H
#define _PAXOSD_CATCHUP_FRAME_H

/*
 * What two agents say over TCP when one sends its log to the other. No sockets
 * and no clocks here.
 *
 *	the asker	the other, which has the log
 *	HELLO	->			a nonce
 *		<-	HELLO		its own nonce, and the asker's again
 *	ASK	->			"what is chosen from this slot on?"
 *		<-	VALUES ...	slot by slot
 *		<-	END		"that is all that I know for now"
 *	ASK	->			and so on, until one side closes
 *
 * If the log begins later than that slot, the answer is TRIMMED, with the slot
 * that it begins with. An asker that never had anything, and gets TRIMMED from
 * everybody, sends BEGIN and gets a SNAPSHOT: the kernel's checkpoint of the
 * slots before the log.
 *
 * STATE asks for a snapshot of the kernel's consumers at some slot or later.
 * The answer is the newest such file in PARTs, from the first byte to the last,
 * or END if there is none. A copy that was interrupted starts again from the
 * first byte; the file itself shows whether it is complete.
 *
 * KEY asks what the other host's store holds under a key; HELD is the answer.
 *
 * RELAY carries a command for the leader, and RELAYED the answer: member/relay.h.
 * An empty RELAY comes first, and asks whether the other agent is ready.
 *
 * LEASES asks how long some leases have left, and TIMES is the answer:
 * member/lease_times.h. It may be repeated.
 *
 * HOW_FAR asks what the other kernel has promised and accepted, and REACH is the
 * answer: sync/repair/bound.h. An agent whose log is damaged sends
 * END before the first slot that it has lost.
 *
 * The network is hostile. Each frame ends with a SipHash-2-4 tag over its
 * number in the connection, its header and its payload. The key for HELLOs is
 * derived from the group's; all other frames have one key for each direction,
 * derived from that key and the two nonces. So frames that were recorded,
 * reordered, left out or reflected are detected, and their connection is
 * closed.
 *
 * If either HELLO asks for encryption, all later frames use ChaCha20-Poly1305
 * (RFC 8439) instead: the frame's number is the nonce, and its header the
 * associated data.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <linux/paxos.h>
#include <linux/types.h>
#include "kernel/kv_lookup.h"
#include "member/derive.h"
#include "member/lease_times.h"
#include "member/relay.h"
#include "storage/wal/wal.h"

#define FRAME_VERSION		1
#define FRAME_KEY_SIZE		16
#define FRAME_NONCE_SIZE	16
#define FRAME_TAG_SIZE		8
#define FRAME_AEAD_TAG_SIZE	16
#define FRAME_PAYLOAD_MAX	(64 << 10)
/* Of TCP, in bytes: fits any IPv6 link, with options. */
#define FRAME_SEGMENT	1200

/* Bytes before a frame in memory, for its number. */
#define FRAME_ROOM		8

enum frame_type {
	FRAME_HELLO = 1,
	FRAME_ASK,
	FRAME_VALUES,
	FRAME_END,
	FRAME_TRIMMED,
	FRAME_SNAPSHOT,
	FRAME_BEGIN,
	FRAME_STATE,
	FRAME_PART,
	FRAME_KEY,
	FRAME_HELD,
	FRAME_RELAY,
	FRAME_RELAYED,
	FRAME_LEASES,
	FRAME_TIMES,
	FRAME_HOW_FAR,
	FRAME_REACH,
	FRAME_TYPES,
};

/* At the start of each frame: header, payload, tag. */
struct frame_header {
	__le32 length;		/* of the payload */
	__u8 type;
	__u8 zero[2];
	__u8 encrypted;		/* 1: the tag has FRAME_AEAD_TAG_SIZE */
};
_Static_assert(sizeof(struct frame_header) == 8, "on the wire");

#define FRAME_SIZE_MIN (sizeof(struct frame_header) + FRAME_TAG_SIZE)
#define FRAME_OVERHEAD_MAX (sizeof(struct frame_header) + FRAME_AEAD_TAG_SIZE)
#define FRAME_SIZE_MAX (FRAME_OVERHEAD_MAX + FRAME_PAYLOAD_MAX)

struct frame_hello {
	__u8 version;
	__u8 from;
	__u8 to;
	__u8 encrypts;			/* 1: the later frames are encrypted */
	__le32 group;
	__u8 nonce[FRAME_NONCE_SIZE];
	__u8 answers[FRAME_NONCE_SIZE];	/* the asker's nonce, or 0 */
};
_Static_assert(sizeof(struct frame_hello) == 40, "on the wire");

/* ASK, BEGIN, STATE, END, TRIMMED, HOW_FAR: a slot. SNAPSHOT: the checkpoint follows. */
struct frame_slot {
	__le64 slot;
};

/* PART: bytes from @offset on, of the snapshot at @slot, a file of @size. */
struct frame_part {
	__le64 slot;
	__le64 offset;
	__le64 size;
};
_Static_assert(sizeof(struct frame_part) == 24, "on the wire");
#define FRAME_PART_MAX (FRAME_PAYLOAD_MAX - sizeof(struct frame_part))

/* HELD: see struct kv_held; the value follows. KEY: only the key. */
struct frame_held {
	__le64 applied;
	__le64 create;
	__le64 mod;
	__le64 version;
	__le64 lease;
	__le32 error;
	__u8 found;
	__u8 zero[3];
};
_Static_assert(sizeof(struct frame_held) == 48, "on the wire");

/**
 * struct frame_reach - REACH; on the wire, each field is little-endian
 * @leads: the ballot in which it leads, or 0
 * @highest: slot with a value
 * @heard: the highest lsn that it has heard from the asker
 * @members, @voters: sets, by 1 << (id - 1)
 */
struct frame_reach {
	uint64_t promised;
	uint64_t leads;
	uint64_t commit;
	uint64_t highest;
	uint64_t heard;
	uint64_t epoch;
	uint64_t members;
	uint64_t voters;
	uint64_t q1;
};
_Static_assert(sizeof(struct frame_reach) == 72, "on the wire");

/* VALUES: slots @first to @first + @count - 1; the log goes up to @goal. */
struct frame_values {
	__le64 first;
	__le64 goal;
	__le32 count;
	__le32 zero;
};
_Static_assert(sizeof(struct frame_values) == 24, "on the wire");

/* One slot of VALUES. Its value follows, padded to 8 bytes with zeros. */
struct frame_value {
	__le64 ballot;
	__le64 incarnation;
	__le64 seq;
	__le32 length;
	__u8 kind;
	__u8 origin;
	__u8 zero[2];
};
_Static_assert(sizeof(struct frame_value) == 32, "on the wire");

/**
 * struct frame_way - one direction of a connection
 * @key: only its first FRAME_KEY_SIZE bytes unless @encrypted
 * @count: number of the next frame
 */
struct frame_way {
	uint8_t key[DERIVED_KEY_SIZE];
	uint64_t count;
	bool encrypted;
};

/* What connections derive from one key of the group. */
struct frame_keys {
	uint8_t tag[FRAME_KEY_SIZE];
	uint8_t cipher[DERIVED_KEY_SIZE];
};

/* What one side says in its HELLO, besides who it is. */
struct frame_offer {
	uint8_t nonce[FRAME_NONCE_SIZE];
	bool encrypts;
};

/**
 * struct frame - a frame that has arrived with a valid tag
 * @payload: points into the buffer that it came in
 */
struct frame {
	uint8_t type;
	uint32_t length;
	const uint8_t *payload;
};

/* Why a frame is rejected. Its connection is closed then. */
enum frame_fault {
	FRAME_FINE,
	FRAME_LENGTH,
	FRAME_TYPE,
	FRAME_TAG,
	FRAME_MALFORMED,
	FRAME_VERSIONS,
	FRAME_GROUP,
	FRAME_MEMBER,
	FRAME_PLAIN,
	FRAME_FAULTS,
};

/* In words, for people. */
const char *frame_fault_name(enum frame_fault fault);

/* Datagrams and heartbeats have other keys. */
void frame_derive(struct frame_keys *keys, const uint8_t key[PAXOS_KEY_SIZE],
		  const uint8_t cluster[PAXOS_CLUSTER_SIZE]);
/* Set keys and numbers: before the HELLOs, and once both were exchanged. */
void frame_begin(struct frame_way *asks, struct frame_way *answers,
		 const struct frame_keys *keys);
void frame_agree(struct frame_way *asks, struct frame_way *answers,
		 const struct frame_keys *keys, const struct frame_offer *asker,
		 const struct frame_offer *answerer);

/*
 * @at has FRAME_ROOM bytes, room for a header, @length bytes of payload and
 * room for a tag. Completes the frame, which begins after FRAME_ROOM, and
 * returns its size. The payload may be encrypted in place.
 */
size_t frame_seal(struct frame_way *way, uint8_t *at, uint8_t type,
		  uint32_t length);
static inline uint8_t *frame_payload(uint8_t *at)
{
	return at + FRAME_ROOM + sizeof(struct frame_header);
}

/*
 * The size of a frame of which @size bytes are at @at + FRAME_ROOM. Until its
 * header is complete, that is the header's size. 0: it is longer than @max, or
 * than any frame.
 */
size_t frame_size(const uint8_t *at, size_t size, size_t max);
/* Check and decrypt the frame at @at. Only a valid one counts as the next of this way. */
enum frame_fault frame_open(struct frame_way *way, uint8_t *at, size_t size,
			    struct frame *frame);

/* Which HELLOs to accept. */
struct frame_party {
	uint32_t group;
	uint8_t self;
	uint64_t members;	/* set, by 1 << (id - 1) */
};

uint32_t frame_put_hello(uint8_t *payload, const struct frame_party *party,
			 uint8_t to, const struct frame_offer *offer,
			 const struct frame_offer *answers);
/* @answers: the offer that it must answer, or NULL if it is the asker's. */
enum frame_fault frame_get_hello(const struct frame *frame,
				 const struct frame_party *party,
				 const struct frame_offer *answers, uint8_t *from,
				 struct frame_offer *offer);
uint32_t frame_put_slot(uint8_t *payload, uint64_t slot);
enum frame_fault frame_get_slot(const struct frame *frame, uint64_t *slot);
/* The caller has already put the bytes into the payload, after the slot. */
uint32_t frame_put_snapshot(uint8_t *payload, uint64_t slot, uint32_t length);
enum frame_fault frame_get_snapshot(const struct frame *frame, uint64_t *slot,
				    const uint8_t **bytes, uint32_t *length);

/* The bytes are already in the payload, after room for a struct frame_part. */
uint32_t frame_put_part(uint8_t *payload, uint64_t slot, uint64_t offset,
			uint64_t size, uint32_t length);
/* Accepts only a part that is not empty and lies within the file. */
enum frame_fault frame_get_part(const struct frame *frame, uint64_t *slot,
				uint64_t *offset, uint64_t *size,
				const uint8_t **bytes, uint32_t *length);

enum frame_fault frame_get_key(const struct frame *frame, const uint8_t **key,
			       uint32_t *length);
uint32_t frame_put_held(uint8_t *payload, const struct kv_held *held);
/* Accepts a value only with a key that was found. */
enum frame_fault frame_get_held(const struct frame *frame,
				struct kv_held *held);

enum frame_fault frame_get_relay(const struct frame *frame,
				 struct relay_request *request);
/* Changes @answer only if the frame is fine. */
enum frame_fault frame_get_relayed(const struct frame *frame,
				   struct relay_answer *answer);

enum frame_fault frame_get_leases(const struct frame *frame,
				  struct lease_question questions[LEASE_TIMES_MAX],
				  unsigned int *n);
/* Accepts exactly @n answers. */
enum frame_fault frame_get_times(const struct frame *frame, __le64 answers[],
				 unsigned int n);

uint32_t frame_put_reach(uint8_t *payload, const struct frame_reach *reach);
enum frame_fault frame_get_reach(const struct frame *frame, struct frame_reach *reach);

/* A payload of VALUES that is being filled. */
struct frame_batch {
	uint8_t *payload;
	uint64_t first;
	uint32_t count;
	uint32_t length;
};

void frame_batch_begin(struct frame_batch *batch, uint8_t *payload,
		       uint64_t first);
/* Add the next slot. False: it has no room, and belongs in the next frame. */
bool frame_batch_add(struct frame_batch *batch, const struct record *record);
/* Returns the length of the payload. */
uint32_t frame_batch_end(struct frame_batch *batch, uint64_t goal);

/*
 * frame_get_values() checks all of a VALUES: lengths, padding, origins, slots.
 * Then frame_visit_values() gives the values to @visit in order, until it
 * returns something other than 0, and returns that.
 */
enum frame_fault frame_get_values(const struct frame *frame, uint64_t *first,
				  uint64_t *goal, uint32_t *count);
int frame_visit_values(const struct frame *frame, wal_visit visit,
		       void *context);

#endif
