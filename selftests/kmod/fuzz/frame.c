// SPDX-License-Identifier: GPL-2.0
/*
 * Whatever the bytes: a frame that nobody sealed does not open; and of one that
 * a liar with the key sealed, nothing is read beyond it, nothing passes that is
 * out of its range, and values that pass are the same bytes when encoded again.
 * The same holds for encrypted frames, and for heartbeats in both forms.
 */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "peer/frame.h"
#include "peer/heartbeat.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size);

static const struct frame_keys keys = { "a fuzzer's key", "and its key for encryption" };

/* The first frame after the HELLOs. */
static struct frame_way way_of(bool encrypts)
{
	const struct frame_offer offer = { .encrypts = encrypts };
	struct frame_way asks, answers;

	frame_agree(&asks, &answers, &keys, &offer, &offer);
	return asks;
}

static void broken(const char *what)
{
	fprintf(stderr, "frame: %s\n", what);
	abort();
}

/* Bytes as a network brings them: none is of this connection. */
static void check_foreign(const uint8_t *bytes, size_t size, bool encrypts)
{
	struct frame_way asks = way_of(encrypts);
	struct frame frame;
	size_t wanted;
	uint8_t *at;

	at = malloc(FRAME_ROOM + size);
	if (size)
		memcpy(at + FRAME_ROOM, bytes, size);
	wanted = frame_size(at, size, FRAME_SIZE_MAX);
	if (wanted > FRAME_SIZE_MAX)
		broken("wants more than a frame may have");
	if (wanted == size &&
	    frame_open(&asks, at, size, &frame) == FRAME_FINE)
		broken("opens what nobody sealed");
	free(at);
}

struct again {
	struct frame_batch batch;
	uint64_t next;
};

static int add_again(void *context, const struct record *record)
{
	struct again *again = context;

	if (record->slot != again->next++)
		broken("slots are not in a row");
	if (record->length > PAXOS_NL_VALUE_MAX)
		broken("a value is too long");
	if (record->origin > PAXOS_NL_MEMBERS_MAX)
		broken("nobody's proposal");
	if (!frame_batch_add(&again->batch, record))
		broken("what came in a frame has no room in one");
	return 0;
}

static void check_values(const struct frame *frame)
{
	struct again again;
	uint64_t first, goal;
	uint32_t count;
	uint8_t *copy;

	if (frame_get_values(frame, &first, &goal, &count))
		return;
	copy = malloc(FRAME_PAYLOAD_MAX);
	again.next = first;
	frame_batch_begin(&again.batch, copy, first);
	if (frame_visit_values(frame, add_again, &again))
		broken("the walk ends early");
	if (again.batch.count != count)
		broken("there are more or less than it says");
	if (frame_batch_end(&again.batch, goal) != frame->length ||
	    memcmp(copy, frame->payload, frame->length))
		broken("it encodes to other bytes");
	free(copy);
}

static void check_part(const struct frame *frame)
{
	uint64_t slot, offset, size;
	const uint8_t *bytes;
	uint32_t length;

	if (frame_get_part(frame, &slot, &offset, &size, &bytes, &length))
		return;
	if (!slot || !length || offset + length < offset ||
	    offset + length > size ||
	    bytes + length != frame->payload + frame->length)
		broken("a part that is not within its file");
}

static void check_held(const struct frame *frame)
{
	static struct kv_held held;
	static uint8_t again[FRAME_PAYLOAD_MAX];

	if (frame_get_held(frame, &held))
		return;
	if (frame_put_held(again, &held) != frame->length ||
	    memcmp(again, frame->payload, frame->length))
		broken("what is held encodes to other bytes");
}

static void check_payload(const struct frame *frame)
{
	static const struct frame_party party = {
		.group = 1, .self = 2, .members = ~0ULL,
	};
	struct frame_offer offer;
	struct lease_question questions[LEASE_TIMES_MAX];
	__le64 times[2];
	struct relay_request request;
	struct relay_answer answer;
	unsigned int n;
	uint64_t slot;
	uint8_t from;

	if (frame_get_hello(frame, &party, NULL, &from, &offer) == FRAME_FINE &&
	    (frame->length != sizeof(struct frame_hello) || !from ||
	     from > PAXOS_NL_MEMBERS_MAX || from == party.self))
		broken("a greeting of nobody");
	if (frame_get_slot(frame, &slot) == FRAME_FINE &&
	    frame->length != sizeof(struct frame_slot))
		broken("a slot of another size");
	if (frame_get_relay(frame, &request) == FRAME_FINE &&
	    request.address_size > sizeof(request.address))
		broken("an address that is too long");
	if (frame_get_relayed(frame, &answer) == FRAME_FINE &&
	    !memchr(answer.text, 0, sizeof(answer.text)))
		broken("a text without an end");
	if (frame_get_leases(frame, questions, &n) == FRAME_FINE &&
	    (!n || n * sizeof(questions[0]) != frame->length))
		broken("a part of a question");
	if (frame_get_times(frame, times, 2) == FRAME_FINE &&
	    frame->length != sizeof(times))
		broken("answers to other questions");
	check_values(frame);
	check_part(frame);
	check_held(frame);
}

/* Sealed under the key, in memory of its exact size. */
static void check_sealed_as(const uint8_t *bytes, size_t size, uint8_t type, bool encrypts)
{
	const size_t whole = (encrypts ? FRAME_OVERHEAD_MAX : FRAME_SIZE_MIN) + size;
	struct frame_way out = way_of(encrypts), in = out;
	enum frame_fault fault;
	struct frame frame;
	uint8_t *at;

	at = malloc(FRAME_ROOM + whole);
	if (size)
		memcpy(frame_payload(at), bytes, size);
	if (frame_seal(&out, at, type, size) != whole)
		broken("seals to another size");
	fault = frame_open(&in, at, whole, &frame);
	if ((fault == FRAME_FINE) != (type && type < FRAME_TYPES))
		broken("opens or refuses the wrong types");
	if (fault == FRAME_FINE && size && memcmp(frame.payload, bytes, size))
		broken("opens to other bytes");
	if (fault == FRAME_FINE)
		check_payload(&frame);
	free(at);
}

static void check_sealed(const uint8_t *bytes, size_t size, uint8_t type)
{
	check_sealed_as(bytes, size, type, false);
}

/* A sound encrypted frame in which @bytes change one byte. */
static void check_changed(const uint8_t *bytes, size_t size)
{
	const size_t whole = FRAME_OVERHEAD_MAX + size;
	struct frame_way out = way_of(true);
	uint8_t *at;

	if (size < 2 || !bytes[1])
		return;
	at = malloc(FRAME_ROOM + whole);
	memcpy(frame_payload(at), bytes, size);
	frame_seal(&out, at, FRAME_KEY, size);
	at[FRAME_ROOM + bytes[0] % whole] ^= bytes[1];
	check_foreign(at + FRAME_ROOM, whole, true);
	free(at);
}

static const struct heartbeat_filter filter = {
	.group = 1, .self = 2, .members = 0x7, .key = "for heartbeats", .cipher = "to encrypt them",
};

/* From memory of its exact size. */
static enum heartbeat_drop hear(const uint8_t *bytes, size_t size, struct heartbeat *heartbeat)
{
	uint8_t *copy = malloc(size ?: 1);
	enum heartbeat_drop drop;

	if (size)
		memcpy(copy, bytes, size);
	drop = heartbeat_open(&filter, heartbeat, copy, size);
	free(copy);
	if (!drop && (!heartbeat->from || heartbeat->from > PAXOS_NL_MEMBERS_MAX ||
		      !memchr(heartbeat->host.build, 0, sizeof(heartbeat->host.build)) ||
		      !memchr(heartbeat->digests.name, 0, sizeof(heartbeat->digests.name))))
		broken("a heartbeat of nobody, or with a text without an end");
	return drop;
}

/* @bytes as they come, and as the end of a heartbeat of a liar with the key, in both forms. */
static void check_heartbeat(const uint8_t *bytes, size_t size)
{
	static const uint8_t head[] = { HEARTBEAT_VERSION, 0, 1, 2, 1, 0, 0, 0 };
	const size_t at = 1 + HEARTBEAT_NONCE_SIZE;
	uint8_t plain[HEARTBEAT_SIZE_MAX] = { 0 };
	uint8_t wire[HEARTBEAT_SIZE_MAX] = { HEARTBEAT_ENCRYPTED };
	struct heartbeat one, other;
	enum heartbeat_drop drop;
	size_t length;

	if (!hear(bytes, size, &one))
		broken("believes a heartbeat that nobody sealed");
	if (!size)
		return;
	length = HEARTBEAT_SIZE_MIN - 48 + bytes[0] + size % 256;
	memcpy(plain, bytes, size < length ? size : length);
	memcpy(plain, head, size % 4 ? sizeof(head) : 1);
	crypto_aead_xchacha20poly1305_ietf_encrypt(wire + at, NULL, plain, length, wire, 1, NULL,
						   wire + 1, filter.cipher);
	crypto_shorthash(plain + length, plain, length, filter.key);
	drop = hear(plain, length + HEARTBEAT_TAG_SIZE, &one);
	if (drop != hear(wire, at + length + HEARTBEAT_AEAD_TAG_SIZE, &other) ||
	    (!drop && (one.commit != other.commit || one.echo != other.echo)))
		broken("the two forms of a heartbeat are read differently");
}

/* A VALUES that is nearly right: @bytes say how long its values are. */
static void check_nearly(const uint8_t *bytes, size_t size)
{
	static uint8_t payload[FRAME_PAYLOAD_MAX], value[PAXOS_NL_VALUE_MAX];
	struct frame_batch batch;
	uint32_t length;
	size_t i;

	frame_batch_begin(&batch, payload, 1 + size);
	for (i = 0; i < size && i < 64; i++) {
		const struct record record = {
			.ballot = 1 + bytes[i], .kind = bytes[i] & 1,
			.origin = bytes[i] % 65, .length = bytes[i] * 3,
			.value = value,
		};

		if (!frame_batch_add(&batch, &record))
			break;
	}
	length = frame_batch_end(&batch, 1000000);
	check_sealed(payload, length, FRAME_VALUES);
	for (i = 0; i + 1 < size && i < 8; i += 2)
		payload[(bytes[i] * 257U + i) % length] ^= bytes[i + 1];
	check_sealed(payload, length, FRAME_VALUES);
	if (size)
		check_sealed(payload, length - bytes[0] % length, FRAME_VALUES);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	uint8_t type;

	if (size > FRAME_PAYLOAD_MAX)
		return 0;
	check_foreign(bytes, size, false);
	check_foreign(bytes, size, true);
	check_sealed_as(bytes, size, size % (FRAME_TYPES + 1), true);
	check_changed(bytes, size);
	check_heartbeat(bytes, size);
	for (type = 0; type <= FRAME_TYPES; type++)
		check_sealed(bytes, size, type);
	check_nearly(bytes, size);
	return 0;
}
