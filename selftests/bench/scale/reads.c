// SPDX-License-Identifier: GPL-2.0
/*
 * Long reads, beside a process that both reads and keeps a lease, as a gateway does. They
 * are long because they are of a revision after which all keys were created.
 */
#include <errno.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include "../genl.h"
#include "scale.h"

#define READERS		6
#define OWN		8
#define FLOOD		80	/* more than the kernel sets aside */
#define PAUSE_US	5000
/* Readers stop by themselves, so that a sweep which they starve is a failure and no hang. */
#define READS_MAX	200

static struct readers {
	atomic_uint begun, ended;
	atomic_bool stop;
} *readers;

static uint64_t lease;

void run_past(const uint64_t *number)
{
	put(paxos_string("past"), paxos_string("old"));
	put(paxos_string("past"), paxos_string("new"));
	run_fill((const uint64_t[]){ 0, number[0], 0 });
}

/* It was created before all keys, and replaced once. */
static struct paxos_pair past(void)
{
	return *CALL(GET, .key = paxos_string("past"))->pairs;
}

/* Keep the lease, which was due at @since. Returns how late that has ended. */
static uint64_t keep(uint64_t since)
{
	CALL(KEEP, .lease = lease);
	return place_clock() - since;
}

static void take_error(void *context, const struct paxos_result *result)
{
	if (!result->partial)
		*(int *)context = result->error;
}

/* A dump, which runs in the system call of its reader. */
static void reader_run(uint64_t revision)
{
	client_open();
	for (int i = 0; i < READS_MAX && !readers->stop; i++) {
		int error = 1;

		submit(REQUEST(LIST, .key = paxos_string(PREFIX), .revision = revision,
			       .flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL), take_error, &error);
		while (error > 0)
			paxos_client_dispatch(client, -1);
		if (error)
			fail("a long read: %s", strerror(-error));
		readers->begun += !i;
	}
	readers->ended++;
}

static void readers_begin(uint64_t revision)
{
	readers = mmap(NULL, sizeof(*readers), PROT_READ | PROT_WRITE,
		       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	for (int i = 0; i < READERS; i++) {
		const pid_t pid = readers == MAP_FAILED ? -1 : fork();

		if (pid < 0)
			fail("no reader: %s", strerror(errno));
		if (!pid) {
			reader_run(revision);
			_exit(0);
		}
	}
	while (readers->begun < READERS)
		if (usleep(PAUSE_US) || waitpid(-1, NULL, WNOHANG))
			fail("a reader has ended early");
}

static void readers_end(void)
{
	int status;

	readers->stop = true;
	while (wait(&status) > 0)
		if (status)
			fail("a reader has failed");
}

/* Only the read of a part of a value tells a version that is freed from a compacted one. */
static bool is_freed(struct genl *genl, uint64_t revision)
{
	uint8_t buffer[256];
	struct nlmsghdr *message = genl_request(genl, buffer, PAXOS_KV_CMD_VALUE, NLM_F_ACK);
	int error;

	mnl_attr_put_u32(message, PAXOS_KV_A_GROUP, 1);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, revision);
	mnl_attr_put_u32(message, PAXOS_KV_A_SUB, 0);
	error = genl_call(genl, message, NULL, NULL);
	if (error && error != -ESTALE)
		fail("a short read: %s", strerror(-error));
	return error;
}

void run_overlap(const uint64_t *number)
{
	struct genl *genl = genl_open(0, PAXOS_KV_GENL_NAME);
	const struct paxos_pair pair = past();
	uint64_t start, took, longest = 0;
	bool freed;

	lease = CALL(GRANT, .ttl = PATIENCE_MS)->lease;
	if (is_freed(genl, pair.create))
		fail("there is nothing to sweep");
	readers_begin(pair.mod);
	CALL(COMPACT, .revision = pair.mod);
	do {
		usleep(PAUSE_US);
		start = place_clock();
		freed = is_freed(genl, pair.create);
		took = keep(start);
		if (took > longest)
			longest = took;
	} while (!freed);
	report("readers_at_sweep", number[0], READERS - readers->ended);
	readers_end();
	report("keep_beside_overlap", number[0], longest);
	CALL(REVOKE, .lease = lease);
	genl_close(genl);
}

static void counted(void *context, const struct paxos_result *result)
{
	if (result->error || result->count)
		fail("a count is wrong: %s", result->text);
	--*(unsigned int *)context;
}

static void watched(void *context, const struct paxos_result *result)
{
	if (result->error || !result->n_pairs)
		fail("a watch has missed its event: %s", result->text);
	--*(unsigned int *)context;
}

/* Send long requests, a short read and a keep. Reports how many the read has overtaken. */
static void own(const char *what, uint64_t size, const struct paxos_request *request,
		paxos_callback callback)
{
	const uint64_t start = place_clock();
	unsigned int left = OWN;
	char name[32];

	for (int i = 0; i < OWN; i++)
		submit(request, callback, &left);
	CALL(GET, .key = paxos_string("past"),
	     .flags = request->op == PAXOS_OP_GET ? request->flags & PAXOS_F_LOCAL : PAXOS_F_LOCAL);
	/* they may be on another socket */
	paxos_client_dispatch(client, 0);
	snprintf(name, sizeof(name), "overtook_%s", what);
	report(name, size, left);
	snprintf(name, sizeof(name), "keep_beside_own_%s", what);
	report(name, size, keep(start));
	while (left)
		paxos_client_dispatch(client, -1);
	snprintf(name, sizeof(name), "own_%s", what);
	report(name, size, place_clock() - start);
}

void run_own(const uint64_t *number)
{
	const uint64_t revision = past().mod;

	lease = CALL(GRANT, .ttl = PATIENCE_MS)->lease;
	own("counts", number[0],
	    REQUEST(GET, .key = paxos_string(PREFIX), .revision = revision,
		    .flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL | PAXOS_F_COUNT), counted);
	own("linearizable", number[0],
	    REQUEST(GET, .key = paxos_string(PREFIX), .revision = revision,
		    .flags = PAXOS_F_PREFIX | PAXOS_F_COUNT), counted);
	/* as a gateway catches up with a key whose only event is the last of all */
	put(paxos_string("quiet"), paxos_string(""));
	own("watches", number[0],
	    REQUEST(WATCH, .key = paxos_string("quiet"), .revision = revision,
		    .flags = PAXOS_F_NOWAIT), watched);
	CALL(REVOKE, .lease = lease);
}

void run_flood(const uint64_t *number)
{
	const uint64_t revision = past().mod;
	unsigned int left = FLOOD;

	for (int i = 0; i < FLOOD; i++)
		submit(REQUEST(GET, .key = paxos_string(PREFIX), .revision = revision,
			       .flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL | PAXOS_F_COUNT),
		       counted, &left);
	while (left > number[1])
		paxos_client_dispatch(client, -1);
	report("flood_left", number[0], left);
}
