// SPDX-License-Identifier: GPL-2.0
#include "core/part.h"
#include "unit.h"

/* A value that no usual path carries at once, and an Accept of it. */
#define LEN	(PAXOS_VALUE_MAX - 3)

static u8 bytes[PAXOS_VALUE_MAX];
static struct paxos_item item;
static struct paxos_message accept;

static void prepare(void)
{
	u32 i;

	for (i = 0; i < sizeof(bytes); i++)
		bytes[i] = i * 7 + i / 251;
	item = item_make(9, B(4, 2), 2, 6, "");
	item.len = LEN;
	item.bytes = bytes;
	accept = (struct paxos_message){
		.type = PAXOS_ACCEPT, .from = 2, .to = 3, .epoch = 1,
		.stamp = 5, .ballot = B(4, 2), .commit = 8,
		.count = 1, .items = &item,
	};
}

/* One part, in a block of exactly its size. */
static u8 *encode(const struct paxos_message *message, u32 offset, u32 len,
		  size_t *size)
{
	u8 *datagram;

	*size = paxos_part_size(message, len);
	datagram = malloc(*size);
	paxos_part_encode(message, GROUP, offset, len, datagram);
	return datagram;
}

/*
 * Give @join the part, and return whether it is the last. Then it must decode
 * to @message.
 */
static bool add(struct paxos_join *join, const struct paxos_message *message,
		u32 offset, u32 len)
{
	struct paxos_message out;
	struct paxos_part part;
	struct paxos_item got;
	const u8 *whole;
	size_t size;
	u8 *datagram = encode(message, offset, len, &size);

	assert_drop(PAXOS_DROP_NONE, paxos_part_decode(datagram, size, &part));
	assert_int_equal(part.offset, offset);
	assert_int_equal(part.len, len);
	if (!paxos_join_is(join, &part))
		paxos_join_begin(join, &part,
				 malloc(paxos_join_size(part.item.len)));
	if (!paxos_join_add(join, &part)) {
		free(datagram);
		return false;
	}
	whole = paxos_join_whole(join, datagram, &part, &size);
	free(datagram);
	assert_int_equal(size, paxos_wire_size(message));
	assert_drop(PAXOS_DROP_NONE, paxos_wire_decode(whole, size, &out));
	assert_int_equal(out.type, message->type);
	assert_int_equal(out.commit, message->commit);
	paxos_wire_item(out.body, &got);
	assert_int_equal(got.slot, message->items->slot);
	assert_int_equal(got.len, message->items->len);
	assert_memory_equal(got.bytes, message->items->bytes, got.len);
	free(join->buffer);
	return true;
}

static void test_any_size(void **state)
{
	static const u32 sizes[] = { 0, 300, 512, 1232, 1472, 8952, 40000 };
	u32 i, at, room;

	prepare();
	for (i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
		struct paxos_join join = { .missing = 0 };

		room = paxos_part_room(&accept, sizes[i]);
		if (sizes[i] > 200)
			assert_true(paxos_part_size(&accept, room) <= sizes[i]);
		for (at = 0; at + room < LEN; at += room)
			assert_false(add(&join, &accept, at, room));
		assert_true(add(&join, &accept, at, LEN - at));
	}
}

/* Each type that carries values, with what it adds to the header. */
static void test_types(void **state)
{
	static const u8 types[] = { PAXOS_PROMISE, PAXOS_CHOSEN,
				    PAXOS_FORWARD };
	u32 i;

	for (i = 0; i < sizeof(types); i++) {
		struct paxos_join join = { .missing = 0 };

		prepare();
		accept.type = types[i];
		accept.promise.first = 1;
		accept.promise.held = 1;
		if (types[i] == PAXOS_CHOSEN)
			accept.chosen.held = 1;
		if (types[i] == PAXOS_FORWARD) {
			item.slot = 0;
			item.ballot = 0;
		}
		assert_false(add(&join, &accept, 0, 16384));
		assert_true(add(&join, &accept, 16384, LEN - 16384));
	}
}

/*
 * "A retransmission completes what has already arrived": with another commit,
 * in smaller parts, and of each the half gets lost.
 */
static void test_repeated(void **state)
{
	struct paxos_join join = { .missing = 0 };
	u32 room, at, turn, lost = 1;
	bool whole = false;

	prepare();
	for (turn = 0; turn < 100 && !whole; turn++) {
		room = paxos_part_room(&accept, turn % 2 ? 1232 : 1472);
		accept.commit = 8 + turn;
		accept.stamp = turn;
		for (at = 0; at < LEN && !whole; at += room) {
			lost = lost * 1103515245 + 12345;
			if (lost >> 16 & 1)
				continue;
			whole = add(&join, &accept, at,
				    room < LEN - at ? room : LEN - at);
		}
	}
	assert_true(whole);
	assert_true(turn > 1 && turn < 20);
}

/* A proposer that was reverted to a snapshot sends other bytes under the same origin. */
static void test_contradiction(void **state)
{
	static u8 other[PAXOS_VALUE_MAX];
	struct paxos_join join = { .missing = 0 };

	prepare();
	assert_false(add(&join, &accept, 0, 20032));
	item.bytes = other;
	assert_false(add(&join, &accept, 64, 12800));
	assert_false(add(&join, &accept, 12864, LEN - 12864));
	assert_true(add(&join, &accept, 0, 64));
}

/* Another value is not mistaken for this one, however alike they are. */
static void test_other_value(void **state)
{
	struct paxos_join join = { .missing = 0 };
	struct paxos_item same;
	struct paxos_part part;
	size_t size;
	u8 *datagram;
	u32 i;

	prepare();
	same = item;
	assert_false(add(&join, &accept, 0, 64));
	for (i = 0; i < 6; i++) {
		item = same;
		item.len -= i == 1;
		item.kind = i == 2 ? PAXOS_CONFIG : PAXOS_DATA;
		item.origin.member += i == 3;
		item.origin.incarnation += i == 4;
		item.origin.seq += i == 5;
		datagram = encode(&accept, 64, 64, &size);
		assert_drop(PAXOS_DROP_NONE,
			    paxos_part_decode(datagram, size, &part));
		assert_int_equal(paxos_join_is(&join, &part), !i);
		free(datagram);
	}
	free(join.buffer);
}

/* A value of which a part was lost, and @n others that come meanwhile. */
static bool outlasts(u64 n)
{
	struct paxos_join places[4] = {}, *join = places;
	struct paxos_part part;
	u64 now = 1, seq;
	bool whole = false;
	size_t size;
	u8 *datagram;

	prepare();
	for (seq = 0; seq <= n + 1; seq++) {
		item.origin.seq = seq > n ? 0 : seq;
		datagram = encode(&accept, 0, 64, &size);
		assert_drop(PAXOS_DROP_NONE,
			    paxos_part_decode(datagram, size, &part));
		free(datagram);
		join = paxos_join_place(places, 4, &part);
		whole = paxos_join_is(join, &part);
		if (!whole) {
			free(join->missing ? join->buffer : NULL);
			paxos_join_begin(join, &part,
					 malloc(paxos_join_size(part.item.len)));
		}
		join->heard = now++;
		if (seq && seq <= n)
			assert_true(add(join, &accept, 0, LEN));
	}
	free(join->buffer);
	return whole;
}

/* The others need its place only while they are not whole either. */
static void test_places(void **state)
{
	assert_true(outlasts(3));
	assert_true(outlasts(100));
}

static enum paxos_drop decode_with(size_t at, u32 with, size_t cut)
{
	const __le32 word = cpu_to_le32(with);
	struct paxos_part part;
	enum paxos_drop drop;
	size_t size;
	u8 *datagram = encode(&accept, 64, 128, &size);

	memcpy(datagram + at, &word, sizeof(word));
	datagram = realloc(datagram, size - cut);
	drop = paxos_part_decode(datagram, size - cut, &part);
	free(datagram);
	return drop;
}

/* A part lies within its value, and is cut where all parts are. */
static void test_malformed(void **state)
{
	const size_t part = offsetof(struct paxos_wire_header, part);
	const size_t count = offsetof(struct paxos_wire_header, count);
	const size_t len = sizeof(struct paxos_wire_header) +
			   offsetof(struct paxos_wire_item, len);
	u32 cut;

	prepare();
	assert_drop(PAXOS_DROP_NONE, decode_with(part, 2, 0));
	assert_drop(PAXOS_DROP_NONE, decode_with(part, 2, 64));
	for (cut = 1; cut < 64; cut++)
		assert_drop(PAXOS_DROP_MALFORMED, decode_with(part, 2, cut));
	for (cut = 128; cut <= 128 + 88; cut++)
		assert_drop(PAXOS_DROP_SHORT, decode_with(part, 2, cut));
	assert_drop(PAXOS_DROP_MALFORMED, decode_with(part, 512, 0));
	assert_drop(PAXOS_DROP_MALFORMED, decode_with(part, 513, 0));
	assert_drop(PAXOS_DROP_MALFORMED, decode_with(part, ~0U, 0));
	assert_drop(PAXOS_DROP_MALFORMED, decode_with(count, 2, 0));
	assert_drop(PAXOS_DROP_MALFORMED, decode_with(len, 191, 0));
	assert_drop(PAXOS_DROP_NONE, decode_with(len, 192, 0));
	assert_drop(PAXOS_DROP_MALFORMED, decode_with(len, 32769, 0));
	accept.type = PAXOS_COMMIT;
	assert_drop(PAXOS_DROP_TYPE, decode_with(part, 2, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a value passes through any path", test_any_size),
		TEST("every message with a value can travel in parts",
		     test_types),
		TEST("a repetition completes what has arrived", test_repeated),
		TEST("a part that contradicts an earlier one starts over",
		     test_contradiction),
		TEST("parts of different values do not mix", test_other_value),
		TEST("a value waits for its parts while others pass",
		     test_places),
		TEST("a part lies within its value", test_malformed),
	};

	return RUN_TESTS(tests);
}
