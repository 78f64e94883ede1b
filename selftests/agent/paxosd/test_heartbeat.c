// SPDX-License-Identifier: GPL-2.0
/*
 * A heartbeat is believed when it is under the group's key, for this member,
 * and newer than all before; nothing else changes anything.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include <sodium.h>
#include "peer/heartbeat.h"

static const uint8_t key[16] = "0123456789abcde";
static const uint8_t cluster[16] = "a cluster of 16";

static struct heartbeat_filter filter;
static uint8_t wire[HEARTBEAT_SIZE_MAX];
static size_t wire_size;

static struct heartbeat sample(uint64_t life, uint64_t count)
{
	return (struct heartbeat) {
		.from = 2, .to = 1, .group = 7, .life = life, .count = count,
		.incarnation = 3, .commit = 1ULL << 40, .applied = 5, .stored = 77,
		.checksum = 1ULL << 63 | 15, .mark = 1ULL << 62 | 16,
		.durable = 6, .epoch = 8, .writing = 9, .late = 10,
		.word = {
			.kind = ELECTION_REFUSE, .leader = 11, .flags = 12,
			.priority = 13, .ballot = 1ULL << 41, .hears = 14,
			.round = 1ULL << 42,
		},
	};
}

static int setup(void **state)
{
	(void)state;
	memset(&filter, 0, sizeof(filter));
	filter.group = 7;
	filter.self = 1;
	filter.members = 0x7;
	heartbeat_key(filter.key, key, cluster);
	derive_key(filter.cipher, key, cluster, DERIVE_HEARTBEATS);
	return 0;
}

static enum heartbeat_drop hear(const struct heartbeat *heartbeat)
{
	struct heartbeat heard;

	wire_size = heartbeat_encode(wire, heartbeat, filter.key);
	return heartbeat_decode(&filter, &heard, wire, wire_size);
}

static void test_vitals_of_any_size_are_not_taken_for_digests(void **state)
{
	struct heartbeat sent = sample(4, 1), heard;

	(void)state;
	sent.echo = 5;
	sent.vitals = (struct vitals){ .datagrams = 3, .disk = 70000, .loss = 15 };
	for (size_t i = 0; i < sizeof(sent.vitals.text) - 1; i++) {
		if (i < sizeof(sent.vitals.writer) - 1) {
			sent.vitals.writer[i] = 'w';
		} else {
			strcpy(sent.vitals.warning, "kind");
			memset(sent.vitals.text, 't', i + 1);
		}
		wire_size = heartbeat_encrypt(wire, &sent, filter.cipher);
		assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_FINE);
		assert_memory_equal(&heard.vitals, &sent.vitals, sizeof(sent.vitals));
		assert_int_equal(heard.echo, 5);
		assert_string_equal(heard.digests.name, "");
	}
	strcpy(sent.vitals.writer, "\033[2J\n");
	wire_size = heartbeat_encrypt(wire, &sent, filter.cipher);
	assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_FINE);
	assert_string_equal(heard.vitals.writer, "?[2J?");
}

static void same_bytes(void *const buffer, const size_t size)
{
	memset(buffer, 7, size);
}

/* As after a revert to a snapshot with memory. */
static void test_nonces_differ_if_random_bytes_repeat(void **state)
{
	static struct randombytes_implementation reverted = { .buf = same_bytes };
	const struct heartbeat first = sample(4, 1), second = sample(4, 2);
	uint8_t before[HEARTBEAT_SIZE_MAX];

	(void)state;
	randombytes_set_implementation(&reverted);
	heartbeat_encrypt(before, &first, filter.cipher);
	heartbeat_encrypt(wire, &second, filter.cipher);
	randombytes_set_implementation(&randombytes_sysrandom_implementation);
	assert_memory_not_equal(before + 1, wire + 1, HEARTBEAT_NONCE_SIZE);
}

static void test_round_trip(void **state)
{
	const struct heartbeat sent = sample(4, 1);
	struct heartbeat heard;

	(void)state;
	memset(&heard, 0xff, sizeof(heard));
	wire_size = heartbeat_encode(wire, &sent, filter.key);
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_FINE);
	assert_int_equal(heard.from, sent.from);
	assert_int_equal(heard.to, sent.to);
	assert_int_equal(heard.group, sent.group);
	assert_int_equal(heard.life, sent.life);
	assert_int_equal(heard.count, sent.count);
	assert_int_equal(heard.incarnation, sent.incarnation);
	assert_int_equal(heard.commit, sent.commit);
	assert_int_equal(heard.applied, sent.applied);
	assert_int_equal(heard.durable, sent.durable);
	assert_int_equal(heard.stored, sent.stored);
	assert_int_equal(heard.checksum, sent.checksum);
	assert_int_equal(heard.mark, sent.mark);
	assert_int_equal(heard.epoch, sent.epoch);
	assert_int_equal(heard.writing, sent.writing);
	assert_int_equal(heard.late, sent.late);
	assert_int_equal(heard.word.kind, sent.word.kind);
	assert_int_equal(heard.word.leader, sent.word.leader);
	assert_int_equal(heard.word.flags, sent.word.flags | HEARTBEAT_READS | HEARTBEAT_PROVES);
	assert_int_equal(heard.word.priority, sent.word.priority);
	assert_int_equal(heard.word.ballot, sent.word.ballot);
	assert_int_equal(heard.word.hears, sent.word.hears);
	assert_int_equal(heard.word.round, sent.word.round);
	assert_int_equal(heard.word.commit, sent.commit);
	assert_int_equal(heard.word.writing, sent.writing);
}

/* From a heap block of that very size, so that ASan sees a read beyond. */
static void test_short_and_long(void **state)
{
	const struct heartbeat sent = sample(1, 1);
	enum heartbeat_drop drop;
	struct heartbeat heard;
	uint8_t *bytes;
	size_t size;

	(void)state;
	wire_size = heartbeat_encode(wire, &sent, filter.key);
	for (size = 0; size <= HEARTBEAT_SIZE_MAX + 1; size++) {
		if (size == wire_size)
			continue;
		bytes = calloc(1, size ?: 1);
		memcpy(bytes, wire, size < wire_size ? size : wire_size);
		drop = heartbeat_decode(&filter, &heard, bytes, size);
		assert_int_equal(drop, size < HEARTBEAT_SIZE_MIN ||
				 size > HEARTBEAT_SIZE_MAX ? HEARTBEAT_SIZE :
							     HEARTBEAT_TAG);
		free(bytes);
	}
	assert_int_equal(filter.last[2].count, 0);
}

static void test_every_flipped_bit(void **state)
{
	const struct heartbeat sent = sample(1, 1);
	struct heartbeat heard;
	unsigned int bit;

	(void)state;
	wire_size = heartbeat_encode(wire, &sent, filter.key);
	for (bit = 0; bit < 8 * wire_size; bit++) {
		wire[bit / 8] ^= 1 << bit % 8;
		assert_int_equal(heartbeat_decode(&filter, &heard, wire,
						  wire_size), HEARTBEAT_TAG);
		wire[bit / 8] ^= 1 << bit % 8;
	}
	assert_int_equal(filter.last[2].count, 0);
	assert_int_equal(hear(&sent), HEARTBEAT_FINE);
}

/* What the first release sent for sample(4, 1). */
static const char released[] =
	"0403020107000000040000000000000001000000000000000300000000000000"
	"0000000000010000050000000000000006000000000000004d00000000000000"
	"0f00000000000080100000000000004008000000090000000a0000000b0c0d00"
	"00000000000200000e00000000000000000000000004000099c2e5e291d615b3";

static void test_released_build(void **state)
{
	const struct heartbeat sent = sample(4, 1);
	uint8_t bytes[HEARTBEAT_SIZE_MIN];
	struct heartbeat heard;
	size_t size;

	(void)state;
	assert_int_equal(sodium_hex2bin(bytes, sizeof(bytes), released,
					strlen(released), NULL, &size, NULL), 0);
	assert_int_equal(heartbeat_decode(&filter, &heard, bytes, size),
			 HEARTBEAT_FINE);
	assert_true(heard.word.ballot == sent.word.ballot);
	assert_int_equal(heard.host.levels, 0);
	assert_string_equal(heard.host.build, "");
	assert_true(heartbeat_is_outdated(&heard));

	/* The beginning is still the same, but for two flags. */
	heartbeat_encode(wire, &sent, filter.key);
	assert_int_equal(wire[offsetof(struct heartbeat_wire, flags)],
			 12 | HEARTBEAT_READS | HEARTBEAT_PROVES);
	wire[offsetof(struct heartbeat_wire, flags)] = 12;
	assert_memory_equal(wire, bytes, sizeof(bytes) - HEARTBEAT_TAG_SIZE);

	/* Version 1.6 may say nothing yet, or 1 while it joins. */
	heard.word.flags |= HEARTBEAT_PROVES;
	for (heard.host.levels = 0; heard.host.levels < 9; heard.host.levels++)
		assert_int_equal(heartbeat_is_outdated(&heard), "..yyyyy.."[heard.host.levels] == 'y');
}

/* Later builds add fields at the end. */
static void test_later_build(void **state)
{
	struct heartbeat sent = sample(4, 1), heard;

	(void)state;
	sent.host = (struct heartbeat_host) {
		.build = "2.0-rc1", .levels = 9, .level = 7, .key = 5, .also = 6,
		.ram = 70000,
	};
	wire_size = heartbeat_encode(wire, &sent, filter.key) -
		    HEARTBEAT_TAG_SIZE;
	memset(wire + wire_size, 0xff, 40);
	wire_size += 40;
	crypto_shorthash(wire + wire_size, wire, wire_size, filter.key);
	wire_size += HEARTBEAT_TAG_SIZE;
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_FINE);
	assert_string_equal(heard.host.build, "2.0-rc1");
	assert_int_equal(heard.host.levels, 9);
	assert_int_equal(heard.host.level, 7);
	assert_int_equal(heard.host.key, 5);
	assert_int_equal(heard.host.also, 6);
	assert_int_equal(heard.host.ram, 70000);
}

/* While the key is changed, two are accepted. */
static void test_two_keys(void **state)
{
	const struct heartbeat sent = sample(4, 1);
	uint8_t other[16], derived[16];
	struct heartbeat heard;

	(void)state;
	memcpy(other, key, sizeof(other));
	other[0] ^= 1;
	heartbeat_key(derived, other, cluster);
	assert_int_not_equal(heartbeat_key_id(derived),
			     heartbeat_key_id(filter.key));
	wire_size = heartbeat_encode(wire, &sent, derived);
	memcpy(filter.also, derived, sizeof(derived));
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_TAG);
	filter.changes = true;
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_FINE);
}

static void test_other_key_or_cluster(void **state)
{
	const struct heartbeat sent = sample(1, 1);
	uint8_t other[16], derived[16];
	struct heartbeat heard;

	(void)state;
	memcpy(other, key, sizeof(other));
	other[0] ^= 1;
	heartbeat_key(derived, other, cluster);
	wire_size = heartbeat_encode(wire, &sent, derived);
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_TAG);
	memcpy(other, cluster, sizeof(other));
	other[15] ^= 1;
	heartbeat_key(derived, key, other);
	wire_size = heartbeat_encode(wire, &sent, derived);
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_TAG);
	/* Nor the group's key itself. */
	wire_size = heartbeat_encode(wire, &sent, key);
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_TAG);
}

/* The two halves are SipHash-2-4 of the cluster id and 2 or 3. */
static void test_key_is_derived_as_said(void **state)
{
	uint8_t input[17], expected[16];

	(void)state;
	memcpy(input, cluster, 16);
	input[16] = 2;
	crypto_shorthash(expected, input, sizeof(input), key);
	input[16] = 3;
	crypto_shorthash(expected + 8, input, sizeof(input), key);
	assert_memory_equal(filter.key, expected, 16);
}

static void test_version_group_member(void **state)
{
	struct heartbeat sent = sample(1, 1), heard;

	(void)state;
	wire_size = heartbeat_encode(wire, &sent, filter.key);
	wire[0] = HEARTBEAT_ENCRYPTED + 1;
	crypto_shorthash(wire + wire_size - HEARTBEAT_TAG_SIZE, wire,
			 wire_size - HEARTBEAT_TAG_SIZE, filter.key);
	assert_int_equal(heartbeat_decode(&filter, &heard, wire, wire_size),
			 HEARTBEAT_VERSIONS);
	sent.group = 8;
	assert_int_equal(hear(&sent), HEARTBEAT_GROUP);
	sent = sample(1, 1);
	sent.to = 3;
	assert_int_equal(hear(&sent), HEARTBEAT_MEMBER);
	sent = sample(1, 1);
	sent.from = 1;		/* its own, sent back */
	assert_int_equal(hear(&sent), HEARTBEAT_MEMBER);
	sent.from = 4;
	assert_int_equal(hear(&sent), HEARTBEAT_MEMBER);
	sent.from = 0;
	assert_int_equal(hear(&sent), HEARTBEAT_MEMBER);
	sent.from = 255;
	assert_int_equal(hear(&sent), HEARTBEAT_MEMBER);
}

static void test_replay(void **state)
{
	struct heartbeat sent = sample(5, 10);

	(void)state;
	assert_int_equal(hear(&sent), HEARTBEAT_FINE);
	assert_int_equal(hear(&sent), HEARTBEAT_REPLAY);
	sent = sample(5, 9);
	assert_int_equal(hear(&sent), HEARTBEAT_REPLAY);
	sent = sample(4, 11);	/* of an earlier life */
	assert_int_equal(hear(&sent), HEARTBEAT_REPLAY);
	sent = sample(5, 12);	/* one was lost */
	assert_int_equal(hear(&sent), HEARTBEAT_FINE);
	sent = sample(6, 1);	/* the agent started again */
	assert_int_equal(hear(&sent), HEARTBEAT_FINE);
	sent = sample(5, 13);
	assert_int_equal(hear(&sent), HEARTBEAT_REPLAY);
	/* Members do not disturb each other. */
	sent = sample(1, 1);
	sent.from = 3;
	assert_int_equal(hear(&sent), HEARTBEAT_FINE);
}

static void test_proof_with_and_without_digests(void **state)
{
	struct heartbeat sent = sample(1, 1), heard;
	unsigned int i;

	(void)state;
	sent.challenge = 1ULL << 63 | 1;
	sent.echo = 1ULL << 62 | 2;
	sent.answer = true;
	for (i = 0; i < 4; i++) {
		filter.encryption = i & 1;
		strcpy(sent.digests.name, i & 2 ? "kv" : "");
		wire_size = heartbeat_pack(wire, &sent, &filter);
		assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_FINE);
		assert_int_equal(heard.encrypted, i & 1);
		assert_int_equal(heard.challenge, sent.challenge);
		assert_int_equal(heard.echo, sent.echo);
		assert_true(heard.answer);
		assert_string_equal(heard.digests.name, sent.digests.name);
	}
}

static void test_reach_follows_the_proof(void **state)
{
	struct heartbeat sent = sample(1, 1), heard;
	unsigned int i;

	(void)state;
	sent.echo = 3;
	for (i = 0; i < 8; i++) {
		filter.encryption = i & 1;
		strcpy(sent.digests.name, i & 2 ? "kv" : "");
		/* Without it, the heartbeat is that of a released agent. */
		sent.word.kernels = i & 4 ? 0 : 1ULL << 63 | 2;
		sent.word.deaf = i & 4 ? 0 : 1ULL << 62 | 4;
		wire_size = heartbeat_pack(wire, &sent, &filter);
		assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_FINE);
		assert_int_equal(heard.word.kernels, sent.word.kernels);
		assert_int_equal(heard.word.deaf, sent.word.deaf);
		assert_int_equal(heard.echo, sent.echo);
		assert_string_equal(heard.digests.name, sent.digests.name);
	}
}

static void test_encrypted(void **state)
{
	struct heartbeat sent = sample(1, 1), heard;
	uint8_t again[HEARTBEAT_SIZE_MAX];
	unsigned int bit;

	(void)state;
	strcpy(sent.host.build, "a marker");
	filter.encryption = PAXOS_NL_ENCRYPTION_SEND;
	wire_size = heartbeat_pack(wire, &sent, &filter);
	assert_null(memmem(wire, wire_size, "a marker", 8));
	heartbeat_pack(again, &sent, &filter);
	assert_memory_not_equal(wire + 1, again + 1, HEARTBEAT_NONCE_SIZE);
	for (bit = 0; bit < 8 * wire_size; bit++) {
		wire[bit / 8] ^= 1 << bit % 8;
		assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_TAG);
		wire[bit / 8] ^= 1 << bit % 8;
	}
	assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_FINE);
	assert_string_equal(heard.host.build, "a marker");

	/* Its key becomes the other one. */
	memcpy(filter.cipher_also, filter.cipher, sizeof(filter.cipher));
	filter.cipher[0] ^= 1;
	assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_TAG);
	filter.changes = true;
	assert_int_equal(heartbeat_open(&filter, &heard, wire, wire_size), HEARTBEAT_FINE);
}

static void test_only_yes_refuses_plain(void **state)
{
	struct heartbeat sent = sample(1, 1);

	(void)state;
	filter.encryption = PAXOS_NL_ENCRYPTION_SEND;
	assert_int_equal(hear(&sent), HEARTBEAT_FINE);
	filter.encryption = PAXOS_NL_ENCRYPTION_YES;
	sent.count++;
	assert_int_equal(hear(&sent), HEARTBEAT_PLAIN);
	assert_int_equal(filter.last[2].count, 1);
}

#define TEST(name) cmocka_unit_test_setup(test_##name, setup)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(round_trip),
		TEST(short_and_long),
		TEST(released_build),
		TEST(later_build),
		TEST(two_keys),
		TEST(every_flipped_bit),
		TEST(other_key_or_cluster),
		TEST(key_is_derived_as_said),
		TEST(version_group_member),
		TEST(replay),
		TEST(proof_with_and_without_digests),
		TEST(reach_follows_the_proof),
		TEST(vitals_of_any_size_are_not_taken_for_digests),
		TEST(encrypted),
		TEST(nonces_differ_if_random_bytes_repeat),
		TEST(only_yes_refuses_plain),
	};

	if (sodium_init() < 0)
		return 1;
	return cmocka_run_group_tests_name("heartbeat", tests, NULL, NULL);
}
