// SPDX-License-Identifier: GPL-2.0
/*
 * Times requests from one host of network.sh. store.c, bare.c and cpg.c have the operations.
 *
 * usage: bench-latency [OPTION...] OPERATION HOST REQUESTS
 *
 *   -c	clients (1)
 *   -s	bytes of a value (64)
 *   -p	a client pauses before each request, for a random time with a mean of so many us
 *   -e	a client makes its next request from the callback of the last one
 *   -w	warm up with so many requests
 *   -b	start so many busy processes, and run with real-time priority
 *
 * Prints all percentiles, as client/timing.h says. A failed request counts with the time that
 * it took, and no more are started after it.
 */
#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>
#include "load.h"

#define SECOND	1000000000

_Alignas(4096) char load_value[VALUE_MAX];

static const struct operation *operation;
static struct client *clients;
static uint32_t n_clients = 1, n_busy, n_failed, left, pause_us;
static bool eager;

void load_need(bool ok, const char *what)
{
	if (!ok)
		fail("%s: %s", what, strerror(errno));
}

bool load_fork(void)
{
	const pid_t parent = getpid(), child = fork();

	load_need(child >= 0, "fork");
	if (!child && (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent))
		_exit(1);
	return !child;
}

/* A fixed pause would fall into step with timers and with the other clients. */
static void rest(struct client *client, uint64_t now)
{
	client->busy = false;
	client->start = now + 1000ULL * (random() % (2 * pause_us + 1));
}

static void ask(struct client *client)
{
	left--;
	n_busy++;
	client->busy = true;
	client->start = place_clock();
	operation->ask(client);
}

void load_done(struct client *client, const char *error)
{
	const uint64_t now = place_clock();

	timing_add(now - client->start);
	n_busy--;
	rest(client, now);
	if (error && !n_failed++) {
		fprintf(stderr, "bench: %s failed: %s\n", operation->name, error);
		left = 0;
	}
	/* Requests that callbacks make leave in one system call, as those of a gateway do. */
	if (eager && left)
		ask(client);
}

/* Starts the requests that are due. Returns when the next one is, or UINT64_MAX. */
static uint64_t ask_due(void)
{
	const uint64_t now = place_clock();
	uint64_t next = UINT64_MAX;
	struct client *client;

	for (client = clients; left && client < clients + n_clients; client++) {
		if (!client->busy && client->start <= now)
			ask(client);
		if (!client->busy && client->start < next)
			next = client->start;
	}
	return left ? next : UINT64_MAX;
}

static void wait_until(int fd, uint64_t next)
{
	struct pollfd input = { .fd = fd, .events = POLLIN };
	const uint64_t now = place_clock();
	const uint64_t ns = next == UINT64_MAX ? PATIENCE_MS * 1000000ULL :
			    next > now ? next - now : 0;
	const struct timespec limit = { ns / SECOND, ns % SECOND };
	const int ready = ppoll(&input, !!operation->receive, &limit, NULL);

	load_need(ready >= 0, "poll");
	if (ready)
		operation->receive();
	else if (next == UINT64_MAX)
		fail("%s: no reply for %d ms", operation->name, PATIENCE_MS);
}

/* Returns the ns until the last request was done. */
static uint64_t run(int fd, uint32_t requests)
{
	const uint64_t start = place_clock();
	uint64_t next;
	uint32_t i;

	timing_reset();
	left = requests;
	for (i = 0; i < n_clients; i++)
		rest(&clients[i], start);
	for (next = ask_due(); left || n_busy; next = ask_due())
		wait_until(fd, next);
	return place_clock() - start;
}

/* No-ops are cheap to emulate. The priority keeps this process's own waits out of the result. */
static void start_hogs(uint32_t n)
{
	while (n--)
		if (load_fork())
			for (;;)
				__asm__ volatile(".rept 400; nop; .endr");
	load_need(!sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){ 1 }), "priority");
}

static const struct operation *find(const struct operation *list, const char *name)
{
	while (list->name && strcmp(list->name, name))
		list++;
	return list->name ? list : NULL;
}

int main(int argc, char **argv)
{
	uint32_t size = 64, warm_up = 0, hogs = 0;
	int option, fd;
	uint64_t ns;

	while ((option = getopt(argc, argv, "c:s:p:w:b:e")) > 0 && option != '?')
		if (option == 'c')
			n_clients = atoi(optarg);
		else if (option == 's')
			size = atoi(optarg);
		else if (option == 'p')
			pause_us = atoi(optarg);
		else if (option == 'e')
			eager = true;
		else if (option == 'w')
			warm_up = atoi(optarg);
		else
			hogs = atoi(optarg);
	if (option == '?' || argc - optind != 3)
		fail("usage: bench-latency [OPTION...] OPERATION HOST REQUESTS");
	argv += optind;
	operation = find(store_operations, argv[0]) ?: find(bare_operations, argv[0]) ?:
		    find(cpg_operations, argv[0]);
	if (!operation)
		fail("unknown operation '%s'", argv[0]);
	if (!n_clients || (n_clients > 1 && !operation->receive))
		fail("%s cannot have %u clients", argv[0], n_clients);
	if (!size || size > VALUE_MAX)
		fail("a value has 1 to %d bytes", VALUE_MAX);
	clients = place_alloc(n_clients * sizeof(*clients));
	memset(load_value, 'v', size);
	fd = operation->open(atoi(argv[1]), size);
	if (hogs)
		start_hogs(hogs);
	ns = run(fd, warm_up);
	if (!n_failed)
		ns = run(fd, atoi(argv[2]));
	timing_print_percentiles(operation->name, ns, n_failed);
	return 0;
}
