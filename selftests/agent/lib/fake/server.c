// SPDX-License-Identifier: GPL-2.0
/*
 * The fake kernel as a process. Member N's host is the Unix socket DIRECTORY/N, to which
 * preload.c leads programs. It prints "ready", and serves until it is killed.
 */
#include <err.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/un.h>
#include "fake.h"

#define USAGE "usage: paxos-fake [--members N] [--groups N] DIRECTORY"

#define MESSAGE_MAX	(40 << 20)
#define ORDER		"fault "
#define PEER_READ	(256 << 10)

/*
 * @waiting: in the list of those with something to send; @blocked: its socket is full;
 * @joined: a long message, of which @length bytes have come
 */
struct peer {
	struct port port;
	int fd;
	bool listens, waiting, blocked;
	struct nlmsghdr *joined;
	size_t length;

	SLIST_ENTRY(peer) next;
};

static SLIST_HEAD(, peer) waiting;
static int poller;

static u64 now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000ULL + now.tv_nsec / 1000000;
}

static void watch(struct peer *peer, int operation)
{
	struct epoll_event event = {
		.events = EPOLLIN | (peer->blocked ? EPOLLOUT : 0),
		.data.ptr = peer,
	};

	if (epoll_ctl(poller, operation, peer->fd, &event))
		err(1, "epoll_ctl");
}

static void changed(struct port *port)
{
	struct peer *peer = (struct peer *)port;

	if (!peer->waiting)
		SLIST_INSERT_HEAD(&waiting, peer, next);
	peer->waiting = true;
}

static struct peer *peer_new(int fd, u8 member)
{
	struct peer *peer = must_alloc(sizeof(*peer));

	*peer = (struct peer){ .fd = fd };
	port_open(&peer->port, member, SIZE_MAX / 2, changed);
	watch(peer, EPOLL_CTL_ADD);
	return peer;
}

static void peer_free(struct peer *peer)
{
	if (peer->waiting)
		SLIST_REMOVE(&waiting, peer, peer, next);
	faults_forget(&peer->port);
	port_close(&peer->port);
	close(peer->fd);
	free(peer->joined);
	free(peer);
}

static void flush(void)
{
	const struct datagram *datagram;
	struct peer *peer;

	while ((peer = SLIST_FIRST(&waiting))) {
		SLIST_REMOVE_HEAD(&waiting, next);
		while ((datagram = STAILQ_FIRST(&peer->port.queue)) &&
		       send(peer->fd, datagram->bytes, datagram->length, MSG_NOSIGNAL) >= 0)
			port_pop(&peer->port);
		peer->waiting = false;
		if (peer->blocked == !!datagram)
			continue;
		peer->blocked = datagram;
		watch(peer, EPOLL_CTL_MOD);
	}
}

/* False: these bytes are not a piece of a longer message. */
static bool join(struct peer *peer, const void *bytes, size_t length)
{
	const struct nlmsghdr *header = bytes;

	if (!peer->joined) {
		if (length < sizeof(*header) || header->nlmsg_len <= length ||
		    header->nlmsg_len > MESSAGE_MAX)
			return false;
		peer->joined = must_alloc(header->nlmsg_len + PEER_READ);
		peer->length = 0;
	}
	memcpy((u8 *)peer->joined + peer->length, bytes, length);
	peer->length += length;
	if (peer->length >= peer->joined->nlmsg_len) {
		faults_request(&peer->port, peer->joined);
		free(peer->joined);
		peer->joined = NULL;
	}
	return true;
}

/* False: these bytes are not an order for faults. No message is as long as they would say. */
static bool take_order(struct peer *peer, char *bytes, size_t length)
{
	if (peer->joined || length < strlen(ORDER) || length > TEXT_MAX ||
	    memcmp(bytes, ORDER, strlen(ORDER)))
		return false;
	bytes[length] = '\0';
	dprintf(peer->fd, "%d", faults_order(peer->port.member, bytes + strlen(ORDER)));
	return true;
}

static void serve(struct peer *peer, u32 events)
{
	static u32 bytes[PEER_READ / sizeof(u32)];
	const struct nlmsghdr *header;
	int length, fd;

	if (peer->listens) {
		fd = accept4(peer->fd, NULL, NULL, SOCK_NONBLOCK);
		if (fd < 0)
			err(1, "accept");
		peer_new(fd, peer->port.member);
		return;
	}
	if (events & EPOLLOUT)
		changed(&peer->port);
	length = recv(peer->fd, bytes, sizeof(bytes), 0);
	/* ECONNRESET: it left answers unread. Its last requests still count. */
	if (!length || (length < 0 && errno != EAGAIN && errno != ECONNRESET)) {
		peer_free(peer);
		return;
	}
	if (length > 0 && (take_order(peer, (char *)bytes, length) || join(peer, bytes, length)))
		return;
	for (header = (void *)bytes; mnl_nlmsg_ok(header, length);
	     header = mnl_nlmsg_next(header, &length))
		faults_request(&peer->port, header);
}

static void listen_as(const char *directory, u8 member)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);

	if (snprintf(address.sun_path, sizeof(address.sun_path), "%s/%u", directory,
		     member) >= (int)sizeof(address.sun_path))
		errx(1, "%s: too long for the path of a socket", directory);
	if (fd < 0 || bind(fd, (void *)&address, sizeof(address)) ||
	    chmod(address.sun_path, 0666) || listen(fd, SOMAXCONN))
		err(1, "%s", address.sun_path);
	peer_new(fd, member)->listens = true;
}

static unsigned int argument(unsigned long most)
{
	char *end;
	const unsigned long value = strtoul(optarg, &end, 10);

	if (*end || !value || value > most)
		errx(64, "'%s' is not a number from 1 to %lu", optarg, most);
	return value;
}

int main(int argc, char **argv)
{
	static const struct option options[] = {
		{ "members", required_argument, NULL, 'm' },
		{ "groups", required_argument, NULL, 'g' },
		{ NULL, 0, NULL, 0 },
	};
	struct epoll_event events[64];
	struct rlimit files;
	int option, i, n;

	fake_start(now_ms());
	while ((option = getopt_long(argc, argv, "", options, NULL)) != -1) {
		if (option == 'm')
			fake.members = argument(PAXOS_NL_MEMBERS_MAX);
		else if (option == 'g')
			fake.groups = argument(FAKE_GROUPS);
		else
			errx(64, USAGE);
	}
	if (optind != argc - 1)
		errx(64, USAGE);
	getrlimit(RLIMIT_NOFILE, &files);
	files.rlim_cur = files.rlim_max;
	setrlimit(RLIMIT_NOFILE, &files);
	poller = epoll_create1(0);
	for (i = 1; i <= (int)fake.members; i++)
		listen_as(argv[optind], i);
	puts("ready");
	fflush(stdout);
	for (;;) {
		n = epoll_wait(poller, events, MNL_ARRAY_SIZE(events), FAKE_TICK_MS);
		fake_tick(now_ms());
		faults_tick();
		for (i = 0; i < n; i++)
			serve(events[i].data.ptr, events[i].events);
		flush();
	}
}
