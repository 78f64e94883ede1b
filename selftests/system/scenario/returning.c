// SPDX-License-Identifier: GPL-2.0
/* Who gives the log to a host that lacks it, and who gets nothing. transfer.c interrupts transfers. */

#include <arpa/inet.h>
#include <poll.h>
#include "group.h"

#define AWAY	3200
#define LENGTH	800

int __wrap_socket(int family, int type, int protocol);
int __wrap_connect(int fd, const struct sockaddr *address, socklen_t size);
int __wrap_poll(struct pollfd *fds, nfds_t n, int timeout);
ssize_t __wrap_send(int fd, const void *bytes, size_t size, int flags);
ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags);

/* The kernel of host 3 holds all slots, so that check_log() sees them. */
static void third_is_away(const char *lines)
{
	found_without_elections(3, lines);
	power_off(3);
	config_set(NODE(3), "LogSize", "16384");
	fill(1, AWAY, LENGTH);
}

/* An agent asks at once, so let it and its kernel hear both of the others first. Returns whom it asks. */
static uint64_t third_returns(void)
{
	cut(3, 1, TRAFFIC_KERNEL);
	cut(3, 2, TRAFFIC_KERNEL);
	power_on(3);
	task_sleep(2 * SECOND);
	process_signal(NODE(3)->agent, SIGSTOP);
	cut(3, 1, 0);
	cut(3, 2, 0);
	task_sleep(SECOND);
	process_signal(NODE(3)->agent, SIGCONT);
	UNTIL(state(3, "transfer_from"));
	return state(3, "transfer_from");
}

SCENARIO(a_host_that_missed_thousands_of_slots_or_joins_gets_them_all)
{
	third_is_away("LogSize = 512\nWindow = 256\nTransferRate = 1M\n");
	/* The leader is left in peace where another member can do it. */
	CHECK(third_returns() == 2);
	UNTIL(SAYS(0, "  transfers from member 2: slot [0-9]* of [0-9]*", 3, "paxosctl status"));
	CHECK(state(3, "transfer_goal") > state(3, "commit"));
	CHECK(check_log(3) == 1);
	UNTIL(logged(3, "the rest comes from the kernels"));
	power_off(2);
	ON(3, "paxosctl propose needed");
	power_on(2);

	/* Whoever gives it the log finds it among the members that were chosen, in no file. */
	ON(1, "paxosctl member add 4 10.77.0.4:7400");
	node_switch_on(NODE(4));
	NODE(4)->role = VOTER;
	NODE(4)->id = 4;
	config_derive(NODE(4), NODE(3));
	node_set_up(&calm, NODE(4));
	CHECK(check_log(4) == 1);
}

SCENARIO(it_catches_up_from_a_follower_under_load)
{
	struct process *load;
	uint64_t commit;

	third_is_away("LogSize = 512\nWindow = 256\nTransferRate = 4M\n");
	load = offer(2, "load 1000000 1 5 60000");
	await_commit(1);
	CHECK(third_returns() == 2);
	UNTIL((commit = state(1, "commit"), state(3, "commit") >= commit) && !is(3, "wait", "behind"));
	offer_stop(load);
	UNTIL(are_even(1, 3));
	CHECK(check_log(3) == 1);
	check_outcomes(load, OUTPUT(3, "paxosctl log"));
}

/* Connect to the agent of host 1, and send these bytes in hex. Succeeds if it hangs up without a word. */
PROGRAM(stranger, "stranger")
{
	const struct sockaddr_in to = { AF_INET, htons(KERNEL_PORT + 1), { hosts[1].address } };
	const int fd = __wrap_socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
	struct pollfd connection = { fd, POLLOUT };
	unsigned char bytes[64];
	size_t n = 0;

	while (argc > 1 && sscanf(argv[1] + 2 * n, "%2hhx", &bytes[n]) == 1)
		n++;
	__wrap_connect(fd, (const struct sockaddr *)&to, sizeof(to));
	CHECK(__wrap_poll(&connection, 1, -1) == 1 && connection.revents == POLLOUT);
	CHECK(!n || __wrap_send(fd, bytes, n, 0) == (ssize_t)n);
	connection.events = POLLIN;
	__wrap_poll(&connection, 1, -1);
	return __wrap_recv(fd, bytes, sizeof(bytes), 0) > 0;
}

static bool is_shown_out(const char *command)
{
	struct process *process = command_start(NODE(3), command);

	return process_wait(process, 30 * SECOND) && !process->status;
}

#define ONES "1111111111111111111111"

SCENARIO(whoever_lacks_the_key_gets_nothing_over_tcp)
{
	found(3, "");
	/* No frame is so long. */
	CHECK(is_shown_out("stranger ffffffff01000000"));
	/* A greeting of the right form under no key. */
	CHECK(is_shown_out("stranger 28000000010000000103010001000000" ONES ONES ONES ONES));
	CHECK(logged(1, "TCP sent something that is"));
	/* Whoever says nothing takes nobody's place. */
	for (unsigned int i = 0; i < 20; i++)
		command_start(NODE(3), "stranger");
	CHECK(is_shown_out("stranger"));
	ON(1, "paxosctl propose x");
}
