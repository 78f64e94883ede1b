// SPDX-License-Identifier: GPL-2.0
/*
 * What root of a user namespace may say to the netlink families, in any order,
 * nearly right, and with extreme numbers. The kernel's log is the judge, and what
 * groups say of themselves; prints how often the kernel did what, and what was never
 * reached.
 *
 * usage: unshare --user --map-root-user --net nlfuzz [-s SEED] [-t SECONDS]
 *                                                    [-r ROUND] [-v]
 *
 * A round begins with two hosts, network namespaces that a link joins. First one
 * process tries to get out of a scope there (nlfuzz_scope.c). Then several
 * processes make, start, lead, change and delete groups there, play their
 * agents, and use their stores; then all of it goes, whatever still waits. It
 * ends once SECONDS (1) are over and every command was done and every state was
 * reached, or with status 1 if that takes too long.
 *
 * Standard error says which round begins, and the name of each process, which is
 * in the kernel's complaints, which step it is at: ROUND.PROCESS.STEP. With -r
 * ROUND and the same SEED only that round runs, with -v it tells each message.
 */

#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "nlfuzz.h"

#define PROCESSES	3
#define SOCKETS		4	/* of a process */
#define STEPS		500
#define ASKED_MAX	4096	/* steps whose answers are told apart */
#define PATIENCE	300	/* s for all that has to be reached, or a round */
#define ROUNDS		100	/* for all that has to be reached, however slow they are */

uint16_t fuzz_ids[FAMILIES];

/* One of a process; its host is its number modulo HOSTS. */
static struct mnl_socket *sockets[SOCKETS];
static int hosts[HOSTS];	/* their namespaces */
static uint8_t asked[ASKED_MAX];	/* the command of each step */
static struct fuzz fuzz;

static void enter(int host)
{
	if (setns(host, CLONE_NEWNET))
		genl_fail("cannot enter a namespace: %s", strerror(errno));
}

/* Without a shell: that of busybox has an ip of its own. */
__attribute__((format(printf, 1, 2)))
static void ip(const char *format, ...)
{
	int ends[2], status;
	va_list args;
	pid_t child;

	if (pipe(ends))
		genl_fail("no pipe: %s", strerror(errno));
	child = fork();
	if (!child) {
		dup2(ends[0], STDIN_FILENO);
		close(ends[1]);
		execlp("ip", "ip", "-batch", "-", NULL);
		_exit(127);
	}
	close(ends[0]);
	va_start(args, format);
	vdprintf(ends[1], format, args);
	va_end(args);
	close(ends[1]);
	if (waitpid(child, &status, 0) < 0 || status)
		genl_fail("ip cannot join two hosts");
}

static void make_hosts(void)
{
	unsigned int i;

	for (i = 0; i < HOSTS; i++) {
		if (unshare(CLONE_NEWNET))
			genl_fail("cannot make a namespace: %s",
				  strerror(errno));
		hosts[i] = open("/proc/self/ns/net", O_RDONLY);
		if (hosts[i] < 0)
			genl_fail("no /proc/self/ns/net: %s", strerror(errno));
	}
	ip("link add host type veth peer name host netns /proc/self/fd/%d\n",
	   hosts[0]);
	for (i = 0; i < HOSTS; i++) {
		enter(hosts[i]);
		ip("link set lo up\n"
		   "addr add 10.77.0.%u/24 dev host\n"
		   "link set host up\n", i + 1);
	}
}

/* An agent's may be among them, and then its group has lost it. */
static void open_socket(unsigned int i)
{
	int group;

	if (sockets[i])
		mnl_socket_close(sockets[i]);
	enter(hosts[i % HOSTS]);
	sockets[i] = genl_open(&fuzz_ids[0]);
	/* Whichever of these are the families', it listens to. */
	for (group = 1; group < 32 && one_in(&fuzz, 2); group++)
		mnl_socket_setsockopt(sockets[i], NETLINK_ADD_MEMBERSHIP, &group,
				      sizeof(group));
}

static void take_answers(void)
{
	static uint8_t buffer[2 * GENL_MESSAGE_MAX];
	const struct nlmsghdr *answer;
	unsigned int i, seq;
	ssize_t length;
	int left;

	for (i = 0; i < SOCKETS; i++) {
		for (;;) {
			length = recv(mnl_socket_get_fd(sockets[i]), buffer,
				      sizeof(buffer), MSG_DONTWAIT);
			if (length < 0 && errno == EAGAIN)
				break;
			if (length < 0 && errno != ENOBUFS)
				genl_fail("cannot receive: %s", strerror(errno));
			left = length;
			for (answer = (void *)buffer; mnl_nlmsg_ok(answer, left);
			     answer = mnl_nlmsg_next(answer, &left)) {
				seq = answer->nlmsg_seq;
				fuzz_answer(&fuzz, answer, i % HOSTS,
					    seq % (GROUPS + 1),
					    asked[seq / (GROUPS + 1) % ASKED_MAX]);
			}
		}
	}
}

/* What fuzz.host, group, family and command say, on a socket of that host. */
static void ask(unsigned int socket)
{
	static unsigned int number;
	const struct nlmsghdr *message;
	char name[16];

	number++;
	asked[number % ASKED_MAX] = fuzz.family->first +
				    (fuzz.command - fuzz.family->commands);
	fuzz_build(&fuzz, number * (GROUPS + 1) + fuzz.group);
	message = fuzz.message;
	if (fuzz.verbose) {
		prctl(PR_GET_NAME, name);
		fuzz_print(&fuzz, name);
	}
	/* One that is shorter than its header says is dropped here. */
	if (mnl_socket_sendto(sockets[socket], message, message->nlmsg_len) < 0 &&
	    errno != EINVAL && errno != ENOBUFS)
		genl_fail("cannot send: %s", strerror(errno));
	take_answers();
}

static void ask_right(unsigned int socket, unsigned int family,
		      unsigned int cmd)
{
	const struct command *command = families[family].commands;

	while (command->cmd != cmd)
		command++;
	fuzz.family = &families[family];
	fuzz.command = command;
	fuzz.right = true;
	ask(socket);
}

/* Is the agent one of ours? */
static bool find_agent(unsigned int *socket, uint32_t port)
{
	unsigned int i;

	for (i = fuzz.host; i < SOCKETS; i += HOSTS)
		if (mnl_socket_get_portid(sockets[i]) == port) {
			*socket = i;
			return true;
		}
	return false;
}

/*
 * The store of group 1 begins once its log has lost the first slots, so that it
 * lacks something, which agents have to bring.
 */
static bool is_early(void)
{
	return fuzz.group == 1 && fuzz_memory(&fuzz)->now[PAXOS_A_FIRST] <= 1;
}

/* By chance alone these would rarely come in the right order. */
static void save(unsigned int socket)
{
	ask_right(socket, 1, PAXOS_KV_CMD_INFO);
	ask_right(socket, 0, PAXOS_CMD_CONSUMER_GET);
	ask_right(socket, 0, PAXOS_CMD_SNAPSHOT_BEGIN);
	ask_right(socket, 0, PAXOS_CMD_SNAPSHOT_PULL);
	usleep(2000);
	ask_right(socket, 0, PAXOS_CMD_SNAPSHOT_PULL);
}

/* What the agent of a group does, on its own socket. */
static void serve(unsigned int socket)
{
	static const uint8_t serves[] = {
		PAXOS_CMD_SNAPSHOT_BEGIN, PAXOS_CMD_SNAPSHOT_PULL,
		PAXOS_CMD_SNAPSHOT_PULL, PAXOS_CMD_LEARN,
		PAXOS_CMD_CHECKPOINT_GET, PAXOS_CMD_SPACE_SET,
	};

	if (fuzz_memory(&fuzz)->now[PAXOS_A_STATE] == PAXOS_NL_STATE_RESTORING) {
		if (one_in(&fuzz, 2)) {
			ask_right(socket, 0, PAXOS_CMD_RESTORE);
			ask_right(socket, 0, PAXOS_CMD_GROUP_GET);
		}
		ask_right(socket, 0, PAXOS_CMD_START);
	}
	ask_right(socket, 0, PAXOS_CMD_PULL);
	if (one_in(&fuzz, 4))
		ask_right(socket, 0, serves[fuzz_draw(&fuzz, sizeof(serves))]);
	if (one_in(&fuzz, 4)) {
		ask_right(socket, 0, PAXOS_CMD_CONSUMER_GET);
		ask_right(socket, 0, PAXOS_CMD_CONSUMER_FEED);
	}
	if (one_in(&fuzz, 8) && !is_early())
		save(socket);
}

/* What a group needs next to get anywhere, without a mistake. */
static void advance(unsigned int socket)
{
	static const uint8_t uses[] = {
		PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_GRANT,
		PAXOS_KV_CMD_KEEP, PAXOS_KV_CMD_BARRIER, PAXOS_KV_CMD_WATCH,
		PAXOS_KV_CMD_GET, PAXOS_KV_CMD_VALUE,
	};
	const struct memory *memory = fuzz_memory(&fuzz);
	const uint64_t *now = memory->now;

	ask_right(socket, 0, PAXOS_CMD_GROUP_GET);
	if (!memory->there) {
		ask_right(socket, 0, PAXOS_CMD_GROUP_ADD);
		return;
	}
	if (now[PAXOS_A_DURABILITY] == PAXOS_NL_DURABILITY_SYNC) {
		if (!now[PAXOS_A_AGENT])
			ask_right(socket, 0, PAXOS_CMD_ATTACH);
		if (!now[PAXOS_A_AGENT] ||
		    find_agent(&socket, now[PAXOS_A_AGENT]))
			serve(socket);
	} else if (now[PAXOS_A_STATE] == PAXOS_NL_STATE_RESTORING) {
		ask_right(socket, 0, PAXOS_CMD_START);
	}
	if (now[PAXOS_A_STATE] == PAXOS_NL_STATE_STOPPED)
		ask_right(socket, 0, PAXOS_CMD_GROUP_DEL);
	else if (!now[PAXOS_A_LEADER] && one_in(&fuzz, 4))
		ask_right(socket, 0, PAXOS_CMD_CAMPAIGN);
	else if (is_early() || one_in(&fuzz, 2))
		ask_right(socket, 0, PAXOS_CMD_PROPOSE);
	else
		ask_right(socket, 1, uses[fuzz_draw(&fuzz, sizeof(uses))]);
}

static void step(void)
{
	unsigned int socket = fuzz_draw(&fuzz, SOCKETS);

	if (one_in(&fuzz, 200))
		open_socket(socket);
	fuzz.host = socket % HOSTS;
	fuzz.group = 1 + fuzz_draw(&fuzz, GROUPS);
	if (one_in(&fuzz, 2)) {
		advance(socket);
		return;
	}
	fuzz.right = one_in(&fuzz, 4);
	fuzz.mistakes = fuzz_draw(&fuzz, MISTAKES);
	fuzz.family = &families[fuzz_draw(&fuzz, FAMILIES)];
	fuzz.command = &fuzz.family->commands[fuzz_draw(&fuzz,
							fuzz.family->count)];
	if (fuzz.family != families && is_early())
		return;
	/* Rarely, or nothing would live long enough to be asked. */
	if (fuzz.family == families &&
	    fuzz.command->cmd == PAXOS_CMD_GROUP_DEL && one_in(&fuzz, 2))
		return;
	/* Rarely, too: a group may lose its agent with the socket. */
	if (fuzz.family != families &&
	    fuzz.command->cmd == PAXOS_KV_CMD_NARROW && !one_in(&fuzz, 4))
		return;
	ask(socket);
	/* A narrowed socket is tried for a few steps, and then it would only be in the way. */
	if (fuzz.family == families || fuzz.command->cmd != PAXOS_KV_CMD_NARROW)
		return;
	while (!one_in(&fuzz, 4))
		advance(socket);
	open_socket(socket);
}

static uint64_t mix(uint64_t seed, uint64_t with)
{
	fuzz.random = seed ^ with << 32;
	return fuzz_draw(&fuzz, UINT64_MAX);
}

static void play(unsigned int round, unsigned int process, uint64_t seed)
{
	unsigned int i;
	char name[16];

	for (i = 0; i < SOCKETS; i++)
		open_socket(i);
	for (i = 0; i < STEPS; i++) {
		snprintf(name, sizeof(name), "%u.%u.%u", round, process, i);
		prctl(PR_SET_NAME, name);
		/* The answers to one step do not change what the next one is. */
		fuzz.random = mix(seed, i);
		step();
	}
}

/* Ends @children, and returns false if one has failed. */
static bool end(const pid_t *children, bool early)
{
	unsigned int i;
	int status;
	bool well = true;

	for (i = 0; i < PROCESSES; i++) {
		if (early)
			kill(children[i], SIGKILL);
		waitpid(children[i], &status, 0);
		well &= !WIFEXITED(status) || !WEXITSTATUS(status);
	}
	return well;
}

static int play_round(unsigned int round, uint64_t seed)
{
	pid_t children[PROCESSES];
	unsigned int i;
	bool early;
	int status;

	seed = mix(seed, round);
	early = one_in(&fuzz, 3);
	make_hosts();
	children[0] = fork();
	if (!children[0]) {
		prctl(PR_SET_NAME, "scope");
		fuzz_scope(&fuzz);
		_exit(0);
	}
	if (waitpid(children[0], &status, 0) < 0 || status)
		return 1;
	for (i = 0; i < PROCESSES; i++) {
		children[i] = fork();
		if (!children[i]) {
			play(round, i, mix(seed, i));
			_exit(0);
		}
	}
	if (early)
		usleep(fuzz_draw(&fuzz, 1000000));
	return !end(children, early);
}

static void too_long(int signal)
{
	static const char text[] = "nlfuzz: a round does not end\n";

	(void)signal;
	if (write(STDERR_FILENO, text, sizeof(text) - 1) < 0)
		_exit(2);
	_exit(1);
}

static void run_round(unsigned int round, uint64_t seed)
{
	const char *lacks = fuzz_lacks(fuzz.totals);
	pid_t child = fork();
	char text[160];
	int status;

	if (!child)
		_exit(play_round(round, seed));
	/* In one piece, as /dev/kmsg wants it. */
	sprintf(text, "nlfuzz: seed %llu round %u%s%s\n",
		(unsigned long long)seed, round, lacks ? ", yet to see: " : "",
		lacks ?: "");
	if (write(STDERR_FILENO, text, strlen(text)) < 0)
		genl_fail("cannot write: %s", strerror(errno));
	alarm(PATIENCE);
	if (child < 0 || waitpid(child, &status, 0) < 0 || status)
		genl_fail("round %u failed", round);
	alarm(0);
}

int main(int argc, char **argv)
{
	unsigned int i, round = 1, seconds = 1;
	uint64_t seed = time(NULL);
	bool once = false;
	int option;
	time_t began;

	while ((option = getopt(argc, argv, "s:t:r:v")) != -1) {
		switch (option) {
		case 's':
			seed = genl_number(optarg, UINT32_MAX);
			break;
		case 't':
			seconds = genl_number(optarg, UINT32_MAX);
			break;
		case 'r':
			round = genl_number(optarg, UINT32_MAX);
			once = true;
			break;
		case 'v':
			fuzz.verbose = true;
			break;
		default:
			return 1;
		}
	}
	fuzz.totals = mmap(NULL, sizeof(*fuzz.totals), PROT_READ | PROT_WRITE,
			   MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (fuzz.totals == MAP_FAILED)
		genl_fail("no memory");
	for (i = 0; i < FAMILIES; i++)
		mnl_socket_close(genl_open_family(families[i].name,
						  &fuzz_ids[i]));
	signal(SIGALRM, too_long);
	began = time(NULL);
	do {
		run_round(round++, seed);
	} while (!once && (time(NULL) < began + seconds ||
			   (fuzz_lacks(fuzz.totals) &&
			    (round <= ROUNDS ||
			     time(NULL) < began + seconds + PATIENCE))));
	fuzz_report(fuzz.totals);
	return !once && fuzz_lacks(fuzz.totals) ? 1 : 0;
}
