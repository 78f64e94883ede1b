// SPDX-License-Identifier: GPL-2.0
/*
 * What the network and a disk take without a group, from the host to the next one:
 *
 *	echo	a UDP datagram there and back
 *	floor	that, and one direct, synchronous write of a block, as the agent makes it
 *	tcp	the value over an open connection, and one byte back
 */
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>
#include "load.h"

#define DISK_BLOCK	4096

static int near, far, file;
static ssize_t length;

static int bound_socket(int host, int type)
{
	const struct sockaddr_in address = {
		.sin_family = AF_INET,
		.sin_addr.s_addr = place_address(host),
	};
	const struct timeval limit = { .tv_sec = PATIENCE_MS / 1000 };
	const int on = 1;
	int fd;

	place_enter(host);
	fd = socket(AF_INET, type, 0);
	load_need(fd >= 0 && !bind(fd, (const struct sockaddr *)&address, sizeof(address)) &&
		  !setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)), "socket");
	if (type == SOCK_STREAM)
		load_need(!setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)), "socket");
	return fd;
}

static void join(int from, int to)
{
	struct sockaddr address;
	socklen_t size = sizeof(address);

	load_need(!getsockname(to, &address, &size) && !connect(from, &address, size), "connect");
}

static int open_echo(int host, uint32_t size)
{
	length = size;
	near = bound_socket(host, SOCK_DGRAM);
	far = bound_socket(host + 1, SOCK_DGRAM);
	join(near, far);
	join(far, near);
	return -1;
}

static void pass(int from, int to)
{
	load_need(write(from, load_value, length) == length &&
		  read(to, load_value, length) == length, "echo");
}

static void ask_echo(struct client *client)
{
	pass(near, far);
	pass(far, near);
	load_done(client, NULL);
}

static void write_block(void)
{
	load_need(pwrite(file, load_value, DISK_BLOCK, 0) == DISK_BLOCK, "write");
}

static int open_floor(int host, uint32_t size)
{
	char path[32];

	snprintf(path, sizeof(path), "/mnt/%d/floor", host);
	file = open(path, O_CREAT | O_WRONLY | O_DIRECT | O_DSYNC, 0600);
	load_need(file >= 0, path);
	write_block();
	return open_echo(host, size);
}

static void ask_floor(struct client *client)
{
	write_block();
	ask_echo(client);
}

static int open_tcp(int host, uint32_t size)
{
	const int listener = bound_socket(host + 1, SOCK_STREAM);

	length = size;
	near = bound_socket(host, SOCK_STREAM);
	load_need(!listen(listener, 1), "listen");
	join(near, listener);
	if (!load_fork())
		return -1;
	far = accept(listener, NULL, NULL);
	while (recv(far, load_value, length, MSG_WAITALL) == length)
		load_need(write(far, "", 1) == 1, "tcp");
	_exit(0);
}

static void ask_tcp(struct client *client)
{
	load_need(write(near, load_value, length) == length && read(near, load_value, 1) == 1,
		  "tcp");
	load_done(client, NULL);
}

const struct operation bare_operations[] = {
	{ "echo", open_echo, ask_echo, NULL },
	{ "floor", open_floor, ask_floor, NULL },
	{ "tcp", open_tcp, ask_tcp, NULL },
	{ NULL },
};
