// SPDX-License-Identifier: GPL-2.0
/*
 * Many ZooKeeper sessions in one process, each with its own connection to localhost.
 *
 * usage: bench-zookeeper [-d DEPTH] [-n REQUESTS] SERVERS NODES CLIENTS SECONDS OPERATION...
 *
 *   -d	requests that each session keeps in flight (1)
 *   -n	stop after so many requests, and do not warm up
 *
 * SERVERS is a list of [HOST:]PORT with commas, over which the sessions are spread. HOST is the
 * number of a namespace of topology.sh.
 * Operations: load, which creates NODES nodes; set and get, of a random one of those; create,
 * of sequential nodes under one parent; create-apart, with a parent for each session. Both
 * delete their nodes afterwards.
 * For each it prints OPERATION MEDIAN-NS P99-NS PER-SECOND.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "../client/timing.h"
#include "client.h"

struct client *clients;
uint32_t n_clients, n_nodes;
static uint32_t depth = 1, n_busy;

/* The run under way: it starts no request after @until, or when none is @left. */
static const struct operation *operation;
static uint64_t until, left;

static void clients_open(const char *servers)
{
	struct client *client;

	for (client = clients; client < clients + n_clients; client++) {
		session_open(&client->session, crowd_next_server(servers));
		crowd_add(client, client->session.socket.fd);
	}
	for (client = clients; client < clients + n_clients; client++)
		session_await_open(&client->session);
}

/* Otherwise the sessions would expire during a later run. */
static void clients_close(void)
{
	uint32_t i;

	for (i = 0; i < n_clients; i++)
		session_close(&clients[i].session);
	for (i = 0; i < n_clients; i++)
		session_await(&clients[i].session);
}

static void ask(struct client *client, uint64_t now)
{
	struct session *session = &client->session;
	struct request *request;

	for (; left && session->sent - session->answered < depth; left--, n_busy++) {
		request = &client->requests[(session->sent + 1) % DEPTH_MAX];
		request->start = now;
		if (!operation->ask(client, request))
			break;
		session_end(session);
	}
	session_flush(session);
}

static void receive(struct client *client)
{
	const struct request *request;
	struct reply reply;
	uint64_t now;

	session_read(&client->session);
	now = place_clock();
	for (; session_next(&client->session, &reply); n_busy--) {
		request = &client->requests[client->session.answered % DEPTH_MAX];
		operation->check(client, request, reply);
		timing_add(now - request->start);
	}
	if (now < until)
		ask(client, now);
}

/* Returns the ns until the last request was done. */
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

static void measure(const char *name, double seconds, uint64_t requests)
{
	for (operation = operations; operation->name; operation++)
		if (!strcmp(operation->name, name))
			break;
	if (!operation->name)
		fail("unknown operation '%s'", name);
	if (operation->prepare)
		operation->prepare();
	if (!requests && strcmp(name, "load"))
		run(WARM_UP_NS, UINT64_MAX);
	timing_print(name, run(seconds * 1e9, requests ?: UINT64_MAX), operation->units);
	if (operation->finish)
		operation->finish();
	operation = operation->undo;
	if (operation) {
		run(INT64_MAX, UINT64_MAX);
		operation->finish();
	}
}

int main(int argc, char **argv)
{
	uint64_t requests = 0;
	int option, i;

	while ((option = getopt(argc, argv, "d:n:")) > 0 && option != '?')
		if (option == 'd')
			depth = atoi(optarg);
		else
			requests = atoi(optarg);
	if (option == '?' || argc - optind < 5)
		fail("usage: bench-zookeeper [-d DEPTH] [-n REQUESTS] SERVERS NODES CLIENTS SECONDS OPERATION...");
	n_nodes = atoi(argv[optind + 1]);
	n_clients = atoi(argv[optind + 2]);
	if (!n_nodes || !n_clients || n_clients > CLIENTS_MAX || !depth || depth > DEPTH_MAX)
		fail("there must be a node, and 1 to %d clients with 1 to %d requests each",
		     CLIENTS_MAX, DEPTH_MAX);
	clients = place_alloc(n_clients * sizeof(*clients));
	clients_open(argv[optind]);
	for (i = optind + 4; i < argc; i++)
		measure(argv[i], atof(argv[optind + 3]), requests);
	clients_close();
	return 0;
}
