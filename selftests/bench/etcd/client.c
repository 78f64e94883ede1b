// SPDX-License-Identifier: GPL-2.0
/*
 * Many clients of etcd's gRPC API in one process. Each has its own connection to localhost,
 * and one request at a time.
 *
 * usage: bench-etcd [OPTION...] SERVERS CLIENTS SECONDS OPERATION...
 *
 *   -t	use TLS, with ca.crt, client.crt and client.key in DIRECTORY
 *   -k	use the KEYS keys that "load" puts, instead of one key for each client
 *   -n	stop after so many requests, and do not warm up
 *   -w	with -n: warm up with so many requests
 *   -p	print all percentiles, as client/timing.h says
 *
 * The connections go to SERVERS in turn: see client/crowd.h.
 * Operations: load; put; get, after one of those; list, a page of the loaded keys; watch, a
 * put that is done when all watchers have its event, and which must come last.
 * For each it prints OPERATION MEDIAN-NS P99-NS PER-SECOND.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "../client/crowd.h"
#include "../client/timing.h"
#include "client.h"

static struct client clients[CLIENTS_MAX + WATCH_STREAMS];
static uint32_t n_clients, n_open, n_busy;
static uint32_t warm_up;
static bool percentiles;

/* The run under way: it starts no request after @until, or when none is @left. */
static const struct operation *operation;
static uint64_t until, left;

static struct client *client_open(const char *servers, const char *certificates)
{
	struct client *client = &clients[n_open];

	client->id = n_open++;
	client->server = http2_open(crowd_next_server(servers), certificates);
	crowd_add(client, http2_fd(client->server));
	return client;
}

static void ask(struct client *client, uint64_t now)
{
	client->start = now;
	client->awaited = left && operation->ask(client) ? client->awaited + 1 : 0;
	left -= !!client->awaited;
	n_busy += !!client->awaited;
}

static void arrived(uint32_t id)
{
	uint64_t now;

	if (id >= n_clients || !clients[id].awaited)
		fail("an event or a response came twice");
	if (--clients[id].awaited)
		return;
	now = place_clock();
	timing_add(now - clients[id].start);
	n_busy--;
	if (now < until)
		ask(&clients[id], now);
}

static void take(void *context, struct bytes response)
{
	struct client *client = context;

	if (client->id >= n_clients)
		watches_take(response, arrived);
	else if (operation->check)
		operation->check(client, response);
}

static void receive(struct client *client)
{
	if (http2_read(client->server, take, client))
		arrived(client->id);
}

/* Every client sends at least one request. Returns the ns until the last one was done. */
static uint64_t run(uint64_t ns, uint64_t requests)
{
	const uint64_t start = place_clock();
	struct client *client;

	until = start + ns;
	left = requests;
	timing_reset();
	for (client = clients; client < clients + n_clients; client++)
		ask(client, place_clock());
	while (n_busy)
		crowd_poll(operation->name, receive);
	return place_clock() - start;
}

static void measure(double seconds, uint64_t requests)
{
	uint64_t ns;

	if (!requests && strcmp(operation->name, "load"))
		run(WARM_UP_NS, UINT64_MAX);
	else if (warm_up)
		run(seconds * 1e9, warm_up);
	ns = run(seconds * 1e9, requests ?: UINT64_MAX);
	if (percentiles)
		timing_print_percentiles(operation->name, ns, 0);
	else
		timing_print(operation->name, ns, operation->units);
}

int main(int argc, char **argv)
{
	const char *certificates = NULL;
	uint64_t requests = 0;
	int option, i;

	while ((option = getopt(argc, argv, "t:k:n:w:p")) > 0 && option != '?')
		if (option == 't')
			certificates = optarg;
		else if (option == 'k')
			n_keys = atoi(optarg);
		else if (option == 'w')
			warm_up = atoi(optarg);
		else if (option == 'p')
			percentiles = true;
		else
			requests = atoi(optarg);
	if (option == '?' || argc - optind < 4)
		fail("usage: bench-etcd [OPTION...] SERVERS CLIENTS SECONDS OPERATION...");
	n_clients = atoi(argv[optind + 1]);
	if (!n_clients || n_clients > CLIENTS_MAX)
		fail("there are 1 to %d clients", CLIENTS_MAX);
	while (n_open < n_clients)
		client_open(argv[optind], certificates);
	for (i = optind + 3; i < argc; i++) {
		for (operation = operations; operation->name; operation++)
			if (!strcmp(operation->name, argv[i]))
				break;
		if (!operation->name)
			fail("unknown operation '%s'", argv[i]);
		while (!strcmp(argv[i], "watch") && n_open < n_clients + WATCH_STREAMS)
			watches_create(client_open(argv[optind], certificates)->server);
		measure(atof(argv[optind + 2]), requests);
	}
	return 0;
}
