// SPDX-License-Identifier: GPL-2.0
/*
 * Many Consul clients in one process, each with its own sockets and one request at a time.
 *
 * usage: bench-consul [-n REQUESTS] [-w QUERIES] SERVERS KEYS CLIENTS SECONDS OPERATION...
 *
 *   -n	stop after so many requests, and do not warm up
 *   -w	keep so many blocking queries waiting for other keys meanwhile
 *
 * The clients are spread over SERVERS (see crowd.h), whose DNS ports are 100 higher.
 * Operations: load, which creates KEYS keys; put and get, of a random one of those; register,
 * for three clients, which gives each service an instance on each server; dns, which looks up
 * a random service.
 * For each it prints OPERATION MEDIAN-NS P99-NS PER-SECOND.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "../client/timing.h"
#include "client.h"

#define DNS_PORT_OFFSET	100

struct client *clients;
uint32_t n_clients, n_keys;
const char *servers;

static bool receive_ok(struct client *client)
{
	if (!http_read(&client->http))
		return false;
	http_expect(&client->http, "");
	return true;
}

static const struct operation {
	const char *name;
	bool (*ask)(struct client *client);
	bool (*receive)(struct client *client);
	bool warm_up;
} operations[] = {
	{ "load", ask_load, receive_ok, false },
	{ "register", ask_register, receive_ok, false },
	{ "put", ask_put, receive_put, true },
	{ "get", ask_get, receive_get, true },
	{ "dns", ask_dns, receive_dns, true },
	{ NULL },
};

/* The run under way: it starts no request after @until, or when none is @left. */
static const struct operation *operation;
static uint64_t until, left;
static uint32_t n_busy;

static void client_open(struct client *client)
{
	const int port = crowd_next_server(servers);

	socket_open(&client->http.socket, port, NULL);
	crowd_add(client, client->http.socket.fd);
	socket_open_udp(&client->dns, port + DNS_PORT_OFFSET);
	crowd_add(client, client->dns.fd);
}

static void ask(struct client *client, uint64_t now)
{
	if (!left || now >= until || !operation->ask(client))
		return;
	client->start = now;
	client->asked++;
	left--;
	n_busy++;
}

static void receive(struct client *client)
{
	uint64_t now;

	if (!operation->receive(client))
		return;
	now = place_clock();
	timing_add(now - client->start);
	n_busy--;
	ask(client, now);
}

/* Returns the ns until the last request was done. */
static uint64_t run(uint64_t ns, uint64_t requests)
{
	const uint64_t start = place_clock();
	uint32_t i;

	until = start + ns;
	left = requests;
	timing_reset();
	for (i = 0; i < n_clients; i++) {
		clients[i].asked = 0;
		ask(&clients[i], place_clock());
	}
	while (n_busy)
		crowd_poll(operation->name, receive);
	return place_clock() - start;
}

static void measure(const char *name, double seconds, uint64_t requests)
{
	for (operation = operations; strcmp(operation->name, name); operation++)
		if (!operation[1].name)
			fail("unknown operation '%s'", name);
	if (!requests && operation->warm_up)
		run(WARM_UP_NS, UINT64_MAX);
	timing_print(name, run(seconds * 1e9, requests ?: UINT64_MAX), 1);
}

int main(int argc, char **argv)
{
	uint32_t requests = 0, waiting = 0, i;
	char **name;
	int option;

	while ((option = getopt(argc, argv, "n:w:")) > 0 && option != '?')
		*(option == 'n' ? &requests : &waiting) = atoi(optarg);
	if (option == '?' || argc - optind < 5)
		fail("usage: bench-consul [-n REQUESTS] [-w QUERIES] SERVERS KEYS CLIENTS SECONDS OPERATION...");
	servers = argv[optind];
	n_keys = atoi(argv[optind + 1]);
	n_clients = atoi(argv[optind + 2]);
	if (!n_clients || n_keys < n_clients)
		fail("there must be a client, and a key for each");
	waiting_begin(waiting);
	clients = place_alloc(n_clients * sizeof(*clients));
	for (i = 0; i < n_clients; i++)
		client_open(&clients[i]);
	for (name = argv + optind + 4; *name; name++)
		measure(*name, atof(argv[optind + 3]), requests);
	waiting_end();
	return 0;
}
