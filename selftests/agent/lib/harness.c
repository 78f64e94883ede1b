// SPDX-License-Identifier: GPL-2.0
/* Clients, and short ways to make calls and to see their results. */
#include <poll.h>
#include "harness.h"

#define CLIENTS		8
#define SPINS		100000
#define FILLER		(2 << 20)

struct paxos_client *client;
static struct paxos_client *clients[CLIENTS];

struct paxos_client *client_new(uint32_t group)
{
	unsigned int i = 0;

	while (clients[i])
		i++;
	clients[i] = paxos_client_open(group);
	assert_non_null(clients[i]);
	return clients[i];
}

void client_close(struct paxos_client *closed)
{
	unsigned int i;

	for (i = 0; i < CLIENTS; i++)
		if (clients[i] == closed)
			clients[i] = NULL;
	paxos_client_close(closed);
}

int harness_start(void **state)
{
	kernel = (struct kernel){ .buffer = INT32_MAX };
	fake_start(1000000);
	client = client_new(1);
	return 0;
}

/* In no test may an answer overflow its socket. */
int harness_stop(void **state)
{
	unsigned int i;

	for (i = 0; i < CLIENTS; i++)
		client_close(clients[i]);
	fake_stop();
	assert_int_equal(fake.overruns, 0);
	return 0;
}

static bool dispatch_ready(void)
{
	struct pollfd ready = { .events = POLLIN };
	bool any = false;
	unsigned int i;

	for (i = 0; i < CLIENTS; i++) {
		if (!clients[i])
			continue;
		ready.fd = paxos_client_fd(clients[i]);
		if (poll(&ready, 1, 0) <= 0)
			continue;
		assert_int_equal(paxos_client_dispatch(clients[i], 0), 0);
		any = true;
	}
	return any;
}

void run(u64 ms)
{
	const u64 until = fake.now + ms;
	unsigned int spins;

	for (;;) {
		for (spins = 0; dispatch_ready(); spins++)
			if (spins == SPINS)
				fail_msg("a client spins");
		if (fake.now >= until)
			return;
		clock_step(until);
	}
}

static void append(char *text, size_t size, const struct paxos_result *result)
{
	const struct paxos_pair *pair = result->pairs;
	size_t at = strlen(text), i;

	for (i = 0; i < result->n_pairs && at + 1 < size; i++)
		at += snprintf(text + at, size - at, "%s%.*s=%.*s", at ? " " : "",
			       (int)pair[i].key.length, (const char *)pair[i].key.at,
			       (int)pair[i].value.length, (const char *)pair[i].value.at);
}

const char *show(const struct paxos_result *result)
{
	static char text[400];

	*text = '\0';
	append(text, sizeof(text), result);
	return text;
}

static void record(void *context, const struct paxos_result *result)
{
	struct outcome *outcome = context;

	/* Not before paxos_submit() has returned, and not after the final result. */
	assert_non_null(outcome->call);
	assert_int_equal(outcome->finals, 0);
	assert_true(!result->error || (*result->text && !result->partial));
	outcome->partials += result->partial;
	outcome->finals += !result->partial;
	outcome->pairs += result->n_pairs;
	outcome->last = *result;
	snprintf(outcome->text, sizeof(outcome->text), "%s", result->text);
	append(outcome->shown, sizeof(outcome->shown), result);
	if (outcome->then)
		outcome->then(outcome);
}

void submit(struct outcome *outcome, const struct paxos_request *request)
{
	*outcome = (struct outcome){ .call = NULL };
	outcome->call = paxos_submit(client, request, record, outcome);
	assert_non_null(outcome->call);
}

const struct paxos_result *expect(int error, const struct paxos_request *request,
				  const char *file, int line)
{
	const struct paxos_result *result = paxos_call(client, request);

	if (result->error != error) {
		print_error("# error %d instead of %d: %s\n", result->error, error, result->text);
		_fail(file, line);
	}
	return result;
}

const char *filler(size_t length)
{
	static char text[FILLER + 1];

	if (!*text)
		memset(text, 'x', FILLER);
	return text + FILLER - length;
}

void fill(const char *prefix, unsigned int count, size_t length)
{
	unsigned int i;
	char key[100];

	for (i = 0; i < count; i++) {
		snprintf(key, sizeof(key), "%s%05u", prefix, i);
		works(PUT(key, filler(length)));
	}
}
