// SPDX-License-Identifier: GPL-2.0
/*
 * A message to a closed process group of corosync, in agreed order:
 *
 *	agreed	until it is delivered to the sender. No other host need have it by then
 *	copied	until it is delivered to the sender and on another host
 */
#include <sys/epoll.h>
#include <sys/uio.h>
#include <unistd.h>
#include <corosync/cpg.h>
#include "load.h"

#define FLIGHT_MAX	256

/* The first one sends. @members: of the group, as far as this one knows. */
static struct process {
	cpg_handle_t handle;
	uint32_t members, delivered;
} processes[BENCH_MEMBERS], *current;

/* Messages are delivered in the order in which they were sent. */
static struct client *flight[FLIGHT_MAX];
static uint32_t n_processes, n_sent, n_done;
static struct iovec message = { .iov_base = load_value };
static int poller;

static void check(cs_error_t error, const char *what)
{
	if (error != CS_OK)
		fail("%s: corosync's error %d", what, error);
}

static bool again(cs_error_t error, const char *what, uint64_t start)
{
	if (error == CS_ERR_TRY_AGAIN && place_clock() - start < PATIENCE_MS * 1000000ULL)
		return !usleep(100);
	check(error, what);
	return false;
}

static bool next_is_done(void)
{
	bool copied = n_processes == 1;
	uint32_t i;

	for (i = 1; i < n_processes; i++)
		copied |= processes[i].delivered > n_done;
	return copied && processes[0].delivered > n_done;
}

static void deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node,
		    uint32_t pid, void *bytes, size_t length)
{
	if (length != message.iov_len || ++current->delivered > n_sent)
		fail("corosync delivered what was not sent");
	while (next_is_done())
		load_done(flight[n_done++ % FLIGHT_MAX], NULL);
}

static void change(cpg_handle_t handle, const struct cpg_name *group,
		   const struct cpg_address *members, size_t n_members,
		   const struct cpg_address *left, size_t n_left,
		   const struct cpg_address *joined, size_t n_joined)
{
	if (n_left)
		fail("a host has left corosync's group");
	current->members = n_members;
}

static void receive(void)
{
	struct epoll_event event;

	if (epoll_wait(poller, &event, 1, PATIENCE_MS) != 1)
		fail("nothing from corosync for %d ms", PATIENCE_MS);
	current = event.data.ptr;
	check(cpg_dispatch(current->handle, CS_DISPATCH_ALL), "dispatch");
}

static void join(struct process *process, int host)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = process };
	cpg_callbacks_t callbacks = { deliver, change };
	const uint64_t start = place_clock();
	struct cpg_name group = { 0 };
	int fd;

	group.length = snprintf(group.value, sizeof(group.value), "bench%d", getpid());
	place_enter(host);
	check(cpg_initialize(&process->handle, &callbacks), "connect");
	while (again(cpg_join(process->handle, &group), "join", start))
		;
	check(cpg_fd_get(process->handle, &fd), "descriptor");
	load_need(!epoll_ctl(poller, EPOLL_CTL_ADD, fd, &event), "epoll");
}

static int open_group(int host, uint32_t size, uint32_t n)
{
	uint32_t i;

	message.iov_len = size;
	n_processes = n;
	poller = epoll_create1(0);
	for (i = 0; i < n; i++)
		join(&processes[i], (host - 1 + i) % BENCH_MEMBERS + 1);
	for (i = 0; i < n; i++)
		while (processes[i].members < n)
			receive();
	return poller;
}

static int open_agreed(int host, uint32_t size)
{
	return open_group(host, size, 1);
}

static int open_copied(int host, uint32_t size)
{
	return open_group(host, size, BENCH_MEMBERS);
}

static void ask(struct client *client)
{
	if (n_sent - n_done == FLIGHT_MAX)
		fail("corosync has up to %d clients", FLIGHT_MAX);
	flight[n_sent++ % FLIGHT_MAX] = client;
	while (again(cpg_mcast_joined(processes[0].handle, CPG_TYPE_AGREED, &message, 1),
		     "send", client->start))
		;
}

const struct operation cpg_operations[] = {
	{ "agreed", open_agreed, ask, receive },
	{ "copied", open_copied, ask, receive },
	{ NULL },
};
