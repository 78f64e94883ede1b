// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that gives the log to others, over a socket of this machine, and by
 * a clock that the test turns: at the lowest TransferRate whoever asked hears from
 * it often enough, however much it has to read for the first value.
 */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include "forget.h"
#include "peer/frame.h"
#include "sync/catchup/hold.h"
#include "sync/catchup/rate.h"
#include "disk.h"
#include "records.h"

#define NS_PER_S	1000000000ULL
#define PATIENCE_NS	(10 * NS_PER_S)	/* of released builds, too */
#define TICK_NS		(NS_PER_S / 20)	/* that pass with each look at the clock */
#define LENGTH		30000
#define SLOTS		600		/* 17 MiB that nothing is known of at first */
#define TOGETHER	4		/* of them in a batch */
#define ASKER		4

uint64_t __wrap_agent_now(void);
ssize_t __wrap_send(int fd, const void *bytes, size_t size, int flags);
ssize_t __real_send(int fd, const void *bytes, size_t size, int flags);

static _Atomic uint64_t now, moved, silence;
static char *path;

uint64_t __wrap_agent_now(void)
{
	return atomic_fetch_add(&now, TICK_NS) + TICK_NS;
}

/* How long it was silent by its own clock: the other side may be slow. */
ssize_t __wrap_send(int fd, const void *bytes, size_t size, int flags)
{
	const uint64_t since = atomic_load(&now) - atomic_load(&moved);

	if (since > atomic_load(&silence))
		atomic_store(&silence, since);
	atomic_store(&moved, atomic_load(&now));
	return __real_send(fd, bytes, size, flags);
}

static void put(uint8_t type, uint64_t slot, uint32_t length)
{
	static const uint8_t value[PAXOS_NL_VALUE_MAX];
	const struct record record = {
		.type = type,
		.lsn = storage.wal.lsn + 1,
		.slot = slot,
		.ballot = type == PAXOS_NL_RECORD_ACCEPT ? 257 : 0,
		.value = value,
		.length = length,
	};

	assert_int_equal(wal_add(&storage.wal, &record), 0);
}

/* All of it was accepted before any of it was known to be chosen. */
static void write_log(void)
{
	unsigned int slot;

	assert_int_equal(wal_create(&storage.wal), 0);
	wal_close(&storage.wal);
	wal_init(&storage.wal, &records_identity, path, storage.state.directory);
	storage.wal.index = &storage.index;
	assert_int_equal(wal_open(&storage.wal), 0);
	assert_int_equal(wal_confirm(&storage.wal, 0), 0);
	for (slot = 1; slot <= SLOTS; slot++) {
		put(PAXOS_NL_RECORD_ACCEPT, slot, LENGTH);
		if (slot % TOGETHER == 0)
			assert_int_equal(wal_commit(&storage.wal), 0);
	}
	put(PAXOS_NL_RECORD_COMMIT, SLOTS, 0);
	assert_int_equal(wal_commit(&storage.wal), 0);
}

static int setup(void **state)
{
	const struct sockaddr_un any = { .sun_family = AF_UNIX };
	struct config *config = &process.config;

	(void)state;
	disk_reset(1);
	path = disk_directory(DISK_MEMORY);
	forget_agent();
	storage.state.directory = open(path, O_RDONLY | O_DIRECTORY);
	process.stop = eventfd(0, EFD_CLOEXEC);
	process.failed = eventfd(0, EFD_CLOEXEC);
	wal_index_init(&storage.index);
	wal_init(&storage.wal, &records_identity, path, storage.state.directory);
	config->group = records_identity.group;
	config->self = records_identity.member;
	atomic_store(&transport.members, 1 << (config->self - 1) | 1 << (ASKER - 1));
	atomic_store(&process.transfer_rate, 1 << 20);
	transport.links.serve_events = -1;
	/* It gets a name of its own. */
	transport.serve_socket = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC |
				    SOCK_NONBLOCK, 0);
	return bind(transport.serve_socket, (const struct sockaddr *)&any,
		    sizeof(any.sun_family)) || listen(transport.serve_socket, 8);
}

static int teardown(void **state)
{
	(void)state;
	wal_close(&storage.wal);
	wal_index_free(&storage.index);
	close(transport.serve_socket);
	close(process.failed);
	close(process.stop);
	close(storage.state.directory);
	disk_remove(path);
	return 0;
}

static void stop(pthread_t thread)
{
	const uint64_t one = 1;

	assert_int_equal(write(process.stop, &one, sizeof(one)), sizeof(one));
	pthread_join(thread, NULL);
}

/* What is not its own stays open, descriptor 0 as well. */
static void test_ends_and_closes_its_own(void **state)
{
	const int null = open("/dev/null", O_RDONLY), before = dup(0);
	pthread_t thread;

	(void)state;
	assert_int_equal(dup2(null, 0), 0);
	assert_int_equal(pthread_create(&thread, NULL, serve_run, NULL), 0);
	stop(thread);
	assert_int_not_equal(fcntl(0, F_GETFD), -1);
	if (before >= 0) {
		dup2(before, 0);
		close(before);
	}
	close(null);
}

struct asker {
	int fd;
	struct frame_way asks;
	struct frame_way answers;
	bool encrypts;
	uint8_t buffer[FRAME_ROOM + FRAME_SIZE_MAX];
};

static void tell(struct asker *asker, uint8_t type, uint32_t length)
{
	const size_t size = frame_seal(&asker->asks, asker->buffer, type,
				       length);

	assert_int_equal(write(asker->fd, asker->buffer + FRAME_ROOM, size),
			 size);
}

static struct frame await(struct asker *asker)
{
	size_t size = 0, wanted = frame_size(asker->buffer, 0, FRAME_SIZE_MAX);
	struct frame frame;
	ssize_t n;

	while (size < wanted) {
		n = read(asker->fd, asker->buffer + FRAME_ROOM + size,
			 wanted - size);
		if (n <= 0)
			fail_msg("it closed the connection");
		size += n;
		wanted = frame_size(asker->buffer, size, FRAME_SIZE_MAX);
	}
	assert_int_equal(frame_open(&asker->answers, asker->buffer, size,
				    &frame), FRAME_FINE);
	return frame;
}

static void greet(struct asker *asker)
{
	const struct frame_party party = {
		.group = process.config.group,
		.self = ASKER,
		.members = atomic_load(&transport.members),
	};
	struct frame_offer other, offer = { "a nonce", asker->encrypts };
	struct frame_keys keys;
	uint8_t id;
	struct sockaddr_un address;
	socklen_t size = sizeof(address);
	struct frame frame;

	assert_int_equal(getsockname(transport.serve_socket,
				     (struct sockaddr *)&address, &size), 0);
	asker->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_int_equal(connect(asker->fd, (struct sockaddr *)&address, size),
			 0);
	frame_derive(&keys, process.config.key, process.config.cluster);
	frame_begin(&asker->asks, &asker->answers, &keys);
	tell(asker, FRAME_HELLO,
	    frame_put_hello(frame_payload(asker->buffer), &party,
			    process.config.self, &offer, NULL));
	frame = await(asker);
	assert_int_equal(frame_get_hello(&frame, &party, &offer, &id, &other),
			 FRAME_FINE);
	frame_agree(&asker->asks, &asker->answers, &keys, &offer, &other);
}

static void test_is_heard_while_it_reads(void **state)
{
	static struct asker asker;
	uint64_t next = 1, first, goal;
	struct frame frame;
	pthread_t thread;
	uint32_t count;

	(void)state;
	write_log();
	assert_int_equal(pthread_create(&thread, NULL, serve_run, NULL), 0);
	greet(&asker);
	atomic_store(&moved, atomic_load(&now));
	atomic_store(&silence, 0);
	tell(&asker, FRAME_ASK, frame_put_slot(frame_payload(asker.buffer), 1));
	while (next <= SLOTS) {
		frame = await(&asker);
		assert_int_equal(frame.type, FRAME_VALUES);
		assert_int_equal(frame_get_values(&frame, &first, &goal, &count),
				 FRAME_FINE);
		assert_int_equal(first, next);
		next += count;
	}
	if (atomic_load(&silence) >= PATIENCE_NS)
		fail_msg("silent for %u s",
			 (unsigned int)(atomic_load(&silence) / NS_PER_S));
	/* And yet it was no faster than it may: as much was read as was sent. */
	assert_true(atomic_load(&now) / NS_PER_S >
		    2ULL * SLOTS * LENGTH / (1 << 20) / 2);
	close(asker.fd);
	stop(thread);
}

static void test_holds_the_log_after_the_snapshot_that_it_sends(void **state)
{
	const struct snapshot_about about = { .slot = 77 };
	struct snapshot_writer writer;
	static struct asker asker;
	pthread_t thread;

	(void)state;
	assert_int_equal(snapshot_create(&writer, storage.state.directory, &about,
					 "", 0) ?: snapshot_finish(&writer), 0);
	assert_int_equal(pthread_create(&thread, NULL, serve_run, NULL), 0);
	greet(&asker);
	tell(&asker, FRAME_STATE, frame_put_slot(frame_payload(asker.buffer), 1));
	assert_int_equal(await(&asker).type, FRAME_PART);
	close(asker.fd);
	stop(thread);
	assert_int_equal(holds_limit(), about.slot);
}

static void test_sends_no_snapshot_of_a_disputed_state(void **state)
{
	const struct snapshot_about about = { .slot = 77 };
	struct snapshot_writer writer;
	static struct asker asker;
	pthread_t thread;
	uint8_t answer;

	(void)state;
	assert_int_equal(snapshot_create(&writer, storage.state.directory, &about,
					 "", 0) ?: snapshot_finish(&writer), 0);
	atomic_store(&replica.snapshots.digests.withheld, true);
	assert_int_equal(pthread_create(&thread, NULL, serve_run, NULL), 0);
	greet(&asker);
	tell(&asker, FRAME_STATE, frame_put_slot(frame_payload(asker.buffer), 1));
	answer = await(&asker).type;
	close(asker.fd);
	stop(thread);
	assert_int_equal(answer, FRAME_END);
}

static void set_encryption(uint8_t mode)
{
	pthread_mutex_lock(&process.key_lock);
	process.config.encryption = mode;
	pthread_mutex_unlock(&process.key_lock);
}

/* Ask as a host that is no member. Returns whether there is an answer. */
static bool answers_stranger(uint8_t type, const void *payload, uint32_t length)
{
	static struct asker asker;
	bool answers;

	greet(&asker);
	memcpy(frame_payload(asker.buffer), payload, length);
	tell(&asker, type, length);
	answers = read(asker.fd, asker.buffer, 1) > 0;
	close(asker.fd);
	return answers;
}

static void test_a_stranger_may_only_ask_to_join(void **state)
{
	const struct relay_request leader = { .command = RELAY_LEADER };
	const struct relay_request own = { .command = RELAY_RENEW, .member = ASKER };
	const struct relay_request other = { .command = RELAY_RENEW, .member = ASKER + 1 };
	const struct relay_request add = { .command = RELAY_MEMBER, .member = ASKER };
	uint8_t slot[sizeof(struct frame_slot)];
	pthread_t thread;

	(void)state;
	atomic_store(&transport.members, 1 << (process.config.self - 1));
	/* Then it answers without a kernel. */
	process.standby = true;
	assert_int_equal(pthread_create(&thread, NULL, serve_run, NULL), 0);
	assert_true(answers_stranger(FRAME_RELAY, &leader, sizeof(leader)));
	assert_true(answers_stranger(FRAME_RELAY, &own, sizeof(own)));
	assert_false(answers_stranger(FRAME_RELAY, &other, sizeof(other)));
	assert_false(answers_stranger(FRAME_RELAY, &add, sizeof(add)));
	assert_false(answers_stranger(FRAME_STATE, slot, frame_put_slot(slot, 1)));
	stop(thread);
}

static void test_sends_nothing_plain_once_it_encrypts(void **state)
{
	static struct asker asker;
	pthread_t thread;
	unsigned int i;
	size_t size;

	(void)state;
	assert_int_equal(pthread_create(&thread, NULL, serve_run, NULL), 0);
	greet(&asker);
	assert_false(asker.answers.encrypted);
	set_encryption(PAXOS_NL_ENCRYPTION_SEND);
	size = frame_seal(&asker.asks, asker.buffer, FRAME_STATE,
			  frame_put_slot(frame_payload(asker.buffer), 1));
	/* The connection may be closed already. */
	__real_send(asker.fd, asker.buffer + FRAME_ROOM, size, MSG_NOSIGNAL);
	assert_true(read(asker.fd, asker.buffer, 1) <= 0);
	close(asker.fd);

	/* The server's wish is enough, and so is the asker's. */
	for (i = 0; i < 2; i++) {
		greet(&asker);
		assert_true(asker.answers.encrypted);
		tell(&asker, FRAME_STATE, frame_put_slot(frame_payload(asker.buffer), 1));
		assert_int_equal(await(&asker).type, FRAME_END);
		close(asker.fd);
		set_encryption(PAXOS_NL_ENCRYPTION_NO);
		asker.encrypts = true;
	}
	stop(thread);
}

/* Bytes that may be read and sent in a second in which the log grows by @load. */
static uint64_t allowed(uint64_t rate, uint64_t load)
{
	struct transfer_budget budget = { 0 };
	uint64_t sum = 0, tick;

	for (tick = 1; tick <= 100; tick++) {
		budget_refill(&budget, rate, tick * NS_PER_S / 100, tick * load / 100);
		sum += budget.left;
		budget.left = 0;
	}
	return sum;
}

static void test_the_default_rate_outruns_any_load(void **state)
{
	uint64_t load;

	(void)state;
	/* 8 GiB within three minutes. */
	assert_true(allowed(0, 0) * 180 > 8ULL << 30);
	for (load = 1 << 20; load <= 4ULL << 30; load *= 4) {
		assert_true(allowed(0, load) / 2 > 2 * load);
		assert_in_range(allowed(8 << 20, load), 7 << 20, 8 << 20);
	}
}

#define TEST(function) \
	cmocka_unit_test_setup_teardown(function, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_ends_and_closes_its_own),
		TEST(test_is_heard_while_it_reads),
		TEST(test_holds_the_log_after_the_snapshot_that_it_sends),
		TEST(test_sends_no_snapshot_of_a_disputed_state),
		TEST(test_a_stranger_may_only_ask_to_join),
		TEST(test_sends_nothing_plain_once_it_encrypts),
		cmocka_unit_test(test_the_default_rate_outruns_any_load),
	};

	return cmocka_run_group_tests_name("serve", tests, NULL, NULL);
}
