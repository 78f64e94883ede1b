// SPDX-License-Identifier: GPL-2.0
/* How long the longest requests make a keep wait. */
#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include "scale.h"

#define PAUSE_US	5000
#define COMPARES	128

/*
 * @overtook: how many keeps were answered while the store stayed at one revision.
 * That shows something only below feature level 7, where each keep is an entry.
 */
static struct probe {
	atomic_bool runs, stops;
	uint64_t longest, overtook;
} *probe;

static void probe_run(bool puts)
{
	uint64_t lease, last = 0;

	client_open();
	lease = CALL(GRANT, .ttl = PATIENCE_MS)->lease;
	for (probe->runs = true; !probe->stops; usleep(PAUSE_US)) {
		const uint64_t start = place_clock();
		const struct paxos_result *result =
			puts ? put(paxos_string("probe"), paxos_string("")) :
			       CALL(KEEP, .lease = lease);
		const uint64_t took = place_clock() - start;

		if (took > probe->longest)
			probe->longest = took;
		probe->overtook += result->revision == last;
		last = result->revision;
	}
	CALL(REVOKE, .lease = lease);
}

void probe_begin(bool puts)
{
	pid_t pid;

	probe = mmap(NULL, sizeof(*probe), PROT_READ | PROT_WRITE,
		     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	pid = probe == MAP_FAILED ? -1 : fork();
	if (pid < 0)
		fail("no probe: %s", strerror(errno));
	if (!pid) {
		probe_run(puts);
		_exit(0);
	}
	while (!probe->runs)
		if (usleep(PAUSE_US) || waitpid(pid, NULL, WNOHANG))
			fail("the probe has failed");
}

void probe_end(const char *name, uint64_t size)
{
	int status;

	probe->stops = true;
	if (wait(&status) < 0 || status)
		fail("the probe has failed");
	report(name, size, probe->longest);
}

static void compare_all(enum paxos_kv_target target, enum paxos_kv_relation relation,
			size_t count)
{
	struct paxos_item items[COMPARES];

	for (size_t i = 0; i < count; i++) {
		items[i] = paxos_if(target, paxos_string(PREFIX), relation, 1);
		items[i].value = paxos_string(PREFIX "g");
	}
	if (!CALL(TXN, .items = items, .n_items = count)->succeeded)
		fail("a compare does not hold");
}

static void compares(uint64_t size)
{
	compare_all(PAXOS_KV_TARGET_RANGE_MOD, PAXOS_KV_RELATION_GREATER, COMPARES);
}

/* No summary helps with these, so there are only as many as walk 4 million keys. */
static void walks(uint64_t size)
{
	const uint64_t count = 4000000 / size;

	compare_all(PAXOS_KV_TARGET_RANGE_LEASE, PAXOS_KV_RELATION_NOT_EQUAL,
		    count > COMPARES ? COMPARES : count ?: 1);
}

static void delete(uint64_t size)
{
	const struct paxos_item items[] = {
		paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, paxos_string(PREFIX)),
		paxos_put(THEN, paxos_string("deleted"), paxos_string(""), 0),
	};

	if (CALL(TXN, .items = items, .n_items = 2)->count != size)
		fail("not all keys were deleted");
}

/* The keys were filled in under one lease. */
static void revoke_all(uint64_t size)
{
	const uint64_t lease = CALL(GET, .key = key_of(0))->pairs->lease;

	if (CALL(REVOKE, .lease = lease)->count != size)
		fail("not all keys were deleted");
}

/* Count them as they were before all were deleted. */
static void recount(uint64_t size)
{
	const uint64_t revision = CALL(GET, .key = paxos_string("deleted"))->pairs->mod;

	if (CALL(GET, .key = paxos_string(PREFIX), .flags = PAXOS_F_PREFIX | PAXOS_F_COUNT,
		 .revision = revision - 1)->count != size)
		fail("the count is wrong");
}

static void woken(void *context, const struct paxos_result *result)
{
	if (!result->n_pairs)
		fail("a watch has ended without its event");
	++*(uint64_t *)context;
}

/* One put for so many watches. */
static void wake(uint64_t size)
{
	const uint64_t next = CALL(INFO)->revision + 1;
	uint64_t count = 0;

	for (uint64_t i = 0; i < size; i++)
		submit(REQUEST(WATCH, .key = key_of(0), .revision = next), woken, &count);
	put(key_of(0), value_of(64, 0));
	while (count < size)
		paxos_client_dispatch(client, -1);
}

/* Until the memory is free. */
static void compact(uint64_t size)
{
	const struct paxos_result *result;

	CALL(COMPACT, .revision = CALL(GRANT, .ttl = 1)->revision);
	while (result = CALL(INFO), result->info.used > result->info.live)
		usleep(1000);
}

static const struct {
	const char *name;
	void (*run)(uint64_t size);
} requests[] = {
	{ "compares", compares },
	{ "walks", walks },
	{ "delete", delete },
	{ "revoke", revoke_all },
	{ "recount", recount },
	{ "compact", compact },
	{ "wake", wake },
};

void run_stall(const char *what, uint64_t size)
{
	char name[32];
	uint64_t start;
	size_t i = 0;

	while (strcmp(requests[i].name, what))
		if (++i == sizeof(requests) / sizeof(*requests))
			fail("'%s' is no request", what);
	probe_begin(false);
	start = place_clock();
	requests[i].run(size);
	report(what, size, place_clock() - start);
	snprintf(name, sizeof(name), "keep_beside_%s", what);
	probe_end(name, size);
	report("overtook", size, probe->overtook);
}
