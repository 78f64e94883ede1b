// SPDX-License-Identifier: GPL-2.0
/*
 * What the store of this network namespace costs when it is large. Times are in ns,
 * which under --icount are instructions. Each line of output is NAME SIZE FIGURE.
 *
 * usage: scale fill FROM TO [LEASE]   put these keys, with values of 64 bytes
 *        scale costs KEYS             put, get, count and page among so many keys
 *        scale stall WHAT KEYS        how long WHAT delays a keep; see stall.c
 *        scale past KEYS             put a mark and then so many keys, for the next two
 *        scale own KEYS              how long a process's own long reads delay its keep
 *        scale flood KEYS LEFT       send many long reads; end when LEFT are unanswered
 *        scale overlap KEYS          a short read and a keep, while long ones hold up a sweep
 *        scale queue ITEMS            a pop from so many, also in the kernel
 *        scale lock TIMES             the first and the last acquisitions
 *        scale watches COUNT          a put beside so many unrelated watches
 *        scale previous VERSIONS      an event with its previous value
 *        scale history MIB BYTES      how many puts of such values fit under that limit
 *        scale leases COUNT MS TIMES  keep so many leases every MS
 *        scale large COUNT            put so many values of 1.5 MiB, beside small ones
 *        scale verify COUNT           read those, and compare them
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include "scale.h"

struct paxos_client *client;

void client_open(void)
{
	client = paxos_client_open(0);
	if (!client)
		fail("%s", strerror(errno));
	paxos_client_set_timeout(client, PATIENCE_MS);
}

const struct paxos_result *call(const struct paxos_request *request)
{
	const struct paxos_result *result = paxos_call(client, request);

	if (result->error)
		fail("request %d: %s (%s)", request->op, result->text, strerror(-result->error));
	return result;
}

void submit(const struct paxos_request *request, paxos_callback callback, void *context)
{
	if (!paxos_submit(client, request, callback, context))
		fail("no memory for a request");
}

struct paxos_bytes key_of(uint64_t i)
{
	static char key[] = PREFIX "12345678";
	uint32_t mixed = i * 2654435761U;

	for (size_t at = sizeof(key) - 2; at >= strlen(PREFIX); at--, mixed >>= 4)
		key[at] = "0123456789abcdef"[mixed & 15];
	return (struct paxos_bytes){ key, sizeof(key) - 1 };
}

struct paxos_bytes value_of(size_t length, uint64_t seed)
{
	static uint64_t words[PAXOS_KV_VALUE_MAX / sizeof(uint64_t)];

	for (size_t i = 0; i * sizeof(*words) < length; i++)
		words[i] = seed << 32 | i;
	return (struct paxos_bytes){ words, length };
}

const struct paxos_result *put(struct paxos_bytes key, struct paxos_bytes value)
{
	const struct paxos_item item = paxos_put(THEN, key, value, 0);

	return CALL(TXN, .items = &item, .n_items = 1);
}

void report(const char *name, uint64_t size, uint64_t figure)
{
	printf("%s %" PRIu64 " %" PRIu64 "\n", name, size, figure);
	fflush(stdout);
}

static int by_size(const void *a, const void *b)
{
	return (*(uint64_t *)a > *(uint64_t *)b) - (*(uint64_t *)a < *(uint64_t *)b);
}

void measure(const char *name, uint64_t size, unsigned int rounds,
	     void (*round)(unsigned int i))
{
	uint64_t *times = place_alloc(rounds * sizeof(*times));

	for (unsigned int i = 0; i < rounds; i++) {
		const uint64_t start = place_clock();

		round(i);
		times[i] = place_clock() - start;
	}
	qsort(times, rounds, sizeof(*times), by_size);
	report(name, size, times[rounds / 2]);
	free(times);
}

static const struct {
	const char *name;
	void (*run)(const uint64_t *number);
} commands[] = {
	{ "fill", run_fill },
	{ "costs", run_costs },
	{ "queue", run_queue },
	{ "lock", run_lock },
	{ "watches", run_watches },
	{ "previous", run_previous },
	{ "history", run_history },
	{ "leases", run_leases },
	{ "large", run_large },
	{ "verify", run_verify },
	{ "past", run_past },
	{ "flood", run_flood },
	{ "overlap", run_overlap },
	{ "own", run_own },
};

int main(int argc, char **argv)
{
	uint64_t number[3] = { 0 };

	if (argc < 3 || argc > 5)
		fail("usage: see selftests/bench/scale/main.c");
	for (int i = 2; i < argc; i++)
		number[i - 2] = strtoull(argv[i], NULL, 10);
	client_open();
	if (!strcmp(argv[1], "stall")) {
		run_stall(argv[2], number[1]);
		return 0;
	}
	for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++) {
		if (!strcmp(argv[1], commands[i].name)) {
			commands[i].run(number);
			return 0;
		}
	}
	fail("'%s' is no command", argv[1]);
}
