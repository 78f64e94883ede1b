// SPDX-License-Identifier: GPL-2.0
/* Many items in a queue, holders of a lock, watches, versions and leases. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>
#include "scale.h"

#define ROUNDS	21

/* selftests/kmod/modules/kv_lock.c */
static void kernel_tell(const char *command)
{
	static int device = -1;

	if (device < 0) {
		device = open("/dev/paxos_kv_lock", O_WRONLY | O_CLOEXEC);
		kernel_tell("open 1 5000");
	}
	if (write(device, command, strlen(command)) < 0)
		fail("%s: %s", command, strerror(errno));
}

static void round_pop(unsigned int i)
{
	const struct paxos_result *result = CALL(POP, .key = paxos_string("q"));

	CALL(ACK, .key = paxos_string("q"), .id = result->pairs->key,
	     .revision = result->revision);
}

static void round_kernel_pop(unsigned int i)
{
	kernel_tell("pop q 10000");
	kernel_tell("ack q");
}

void run_queue(const uint64_t *number)
{
	const struct paxos_item all =
		paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, paxos_string("queue/q/"));

	for (uint64_t i = 0; i < number[0] + 2 * ROUNDS; i++)
		CALL(PUSH, .key = paxos_string("q"), .value = value_of(64, i),
		     .id = { (const char *)key_of(i).at + strlen(PREFIX), 8 });
	measure("pop", number[0], ROUNDS, round_pop);
	measure("kernel_pop", number[0], ROUNDS, round_kernel_pop);
	CALL(TXN, .items = &all, .n_items = 1);
}

static void round_lock(unsigned int i)
{
	struct paxos_lock *lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "l",
						   paxos_string(""), 10000, NULL, NULL);

	if (!lock || paxos_lock_wait(lock, -1) || paxos_lock_release(lock))
		fail("the lock was not held");
}

static void round_kernel_lock(unsigned int i)
{
	kernel_tell("lock l 10000 -1");
	kernel_tell("release");
}

void run_lock(const uint64_t *number)
{
	measure("lock", 1, ROUNDS, round_lock);
	measure("kernel_lock", 1, ROUNDS, round_kernel_lock);
	for (uint64_t i = 2 * ROUNDS; i < number[0]; i++)
		round_kernel_lock(i);
	measure("lock", number[0], ROUNDS, round_lock);
	measure("kernel_lock", number[0], ROUNDS, round_kernel_lock);
}

static uint64_t ended, failed;

static void count_end(void *context, const struct paxos_result *result)
{
	ended++;
	failed += result->error || (context && !result->n_pairs);
}

static void await_ends(uint64_t count)
{
	while (ended < count)
		paxos_client_dispatch(client, -1);
	if (failed || ended > count)
		fail("%" PRIu64 " requests have ended, and %" PRIu64 " failed", ended, failed);
}

static void round_put(unsigned int i)
{
	put(paxos_string("w/5-unrelated"), value_of(64, i));
}

/* Half are of a key and half of a prefix. In the end, all must see their event. */
void run_watches(const uint64_t *number)
{
	const uint64_t next = CALL(INFO)->revision + 1;
	struct paxos_item items[100];
	char keys[100][32];

	for (uint64_t i = 0; i < number[0]; i++) {
		snprintf(keys[0], sizeof(keys[0]), "w/%" PRIu64 "/", i);
		submit(REQUEST(WATCH, .key = paxos_string(keys[0]), .revision = next,
			       .flags = i % 2 ? PAXOS_F_PREFIX : 0), count_end, &ended);
	}
	measure("put_beside_watches", number[0], 301, round_put);
	await_ends(0);
	for (uint64_t i = 0; i < number[0]; i++) {
		snprintf(keys[i % 100], sizeof(keys[0]), "w/%" PRIu64 "/", i);
		items[i % 100] = paxos_put(THEN, paxos_string(keys[i % 100]), value_of(0, 0), 0);
		if (i % 100 == 99 || i + 1 == number[0])
			CALL(TXN, .items = items, .n_items = i % 100 + 1);
	}
	await_ends(number[0]);
}

/* Overwrite one key until three compactions have passed, and report the least they left. */
void run_history(const uint64_t *number)
{
	const struct paxos_item item = paxos_put(THEN, key_of(0), value_of(number[1], 0), 0);
	uint64_t sent = 0, compacted = 0, fewest = UINT64_MAX;
	const struct paxos_result *state;
	char name[32];

	CALL(LIMIT, .number = number[0] << 20);
	for (int compactions = 0; compactions < 3;) {
		for (int i = 0; i < 128; i++, sent++)
			submit(REQUEST(TXN, .items = &item, .n_items = 1), count_end, NULL);
		await_ends(sent);
		state = CALL(INFO);
		if (state->info.compacted == compacted)
			continue;
		compactions++;
		compacted = state->info.compacted;
		fewest = MIN(fewest, state->revision - compacted);
	}
	snprintf(name, sizeof(name), "history_of_%" PRIu64, number[1]);
	report(name, number[0], fewest);
}

static uint64_t from, events;

/* Read all of the key's events, from the oldest on. */
static void read_events(void)
{
	struct paxos_request request = {
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_BEFORE,
		.key = paxos_string("p"),
		.revision = from,
	};

	for (uint64_t seen = 0; seen < events; ) {
		const struct paxos_result *result = call(&request);

		if (!result->n_pairs || !result->pairs->before)
			fail("an event has no previous value");
		seen += result->n_pairs;
		request.revision = result->revision;
		request.sub = result->sub;
	}
}

void run_previous(const uint64_t *number)
{
	uint64_t start;

	from = put(paxos_string("p"), value_of(64, 0))->revision + 1;
	for (events = 0; events + 1 < number[0]; events++)
		put(paxos_string("p"), value_of(64, events));
	read_events();
	start = place_clock();
	read_events();
	report("previous", number[0], (place_clock() - start) / events);
}

/* Of all of the guest, in ns. */
static uint64_t busy(void)
{
	FILE *file = fopen("/proc/uptime", "re");
	double up, idle;

	if (!file || fscanf(file, "%lf %lf", &up, &idle) != 2)
		fail("cannot read /proc/uptime");
	fclose(file);
	return (up * sysconf(_SC_NPROCESSORS_ONLN) - idle) * 1e9;
}

static void granted(void *context, const struct paxos_result *result)
{
	*(uint64_t *)context = result->lease;
	count_end(NULL, result);
}

/* The keeps are spread evenly, as those of many separate clients are; or come at once. */
void run_leases(const uint64_t *number)
{
	const uint64_t count = number[0], keeps = count * number[2];
	uint64_t *leases = place_alloc(count * sizeof(*leases));
	uint64_t first, before, start, due;

	for (uint64_t i = 0; i < count; i++) {
		submit(REQUEST(GRANT, .ttl = PATIENCE_MS), granted, &leases[i]);
		if (i % 256 == 255 || i + 1 == count)
			await_ends(i + 1);
	}
	/* by then the leader has kept them all in the log */
	sleep(1);
	first = CALL(BARRIER)->revision;
	paxos_client_set_batch(client, !number[1]);
	before = busy();
	start = place_clock();
	for (uint64_t i = 0; i < keeps; i++) {
		due = start + i * number[1] * 1000000 / count;
		clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME,
				&(struct timespec){ due / 1000000000, due % 1000000000 }, NULL);
		submit(REQUEST(KEEP, .lease = leases[i % count]), count_end, NULL);
		if (number[1])
			paxos_client_dispatch(client, 0);
	}
	await_ends(count + keeps);
	report("keep", count, (int64_t)(busy() - before) / (int64_t)keeps);
	report("entries", count, CALL(INFO)->revision - first);
	free(leases);
}
