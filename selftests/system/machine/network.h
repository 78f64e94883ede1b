/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_NETWORK_H
#define _SYSTEM_NETWORK_H

/* One IPv4 network, and the sockets of all families. */

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include "file.h"
#include "host.h"

#define NETWORK_MTU	1500
#define NETWORK_IFINDEX	2
#define NETWORK_PREFIX	16
#define KERNEL_PORT	7400

/* What a firewall or a bad cable can lose on its own. */
enum traffic {
	TRAFFIC_KERNEL = 1,
	TRAFFIC_HEARTBEATS = 2,
	TRAFFIC_TCP = 4,
	TRAFFIC_ALL = 7,
};

/*
 * The traffic of floating addresses, which uses no socket. For ARP, @from is the sender's address.
 * FRAME_TRANSLATED is of a connection through NAT: it needs no address on the interface, but the
 * host must have had it since its boot.
 */
struct frame {
	enum frame_kind {
		FRAME_ARP_REQUEST, FRAME_ARP_REPLY, FRAME_DATAGRAM, FRAME_TRANSLATED, FRAME_PING, FRAME_PONG,
	} kind;
	uint32_t from, to;
};

static inline bool frame_is_arp(const struct frame *frame)
{
	return frame->kind <= FRAME_ARP_REPLY;
}

/*
 * By the numbers of sender and receiver: @blocked is an enum traffic. @loss, in percent, and the
 * additional delay @detour apply to datagrams. Of several hosts with one address, a sender reaches
 * the one that it is not cut off from and that has the highest @precedence, as if by ARP.
 * @tap gets each frame that this_host sends.
 */
extern struct network {
	uint64_t delay, jitter;
	unsigned int loss_one_in, duplicate_one_in;
	uint8_t blocked[HOSTS_MAX + 1][HOSTS_MAX + 1];
	uint8_t loss[HOSTS_MAX + 1][HOSTS_MAX + 1];
	uint64_t detour[HOSTS_MAX + 1][HOSTS_MAX + 1];
	unsigned int precedence[HOSTS_MAX + 1];
	void (*tap)(const struct frame *frame);
} network;

/* The running host to which @from can send @traffic for @address, or NULL. */
struct host *network_route(const struct host *from, uint32_t address, enum traffic traffic);
uint64_t network_delay(void);
bool network_is_local(uint32_t address);

union socket_address {
	struct sockaddr any;
	struct sockaddr_in in;
	struct sockaddr_un un;
};

/* Bytes that wait to be sent or received. */
struct packet {
	struct alarm arrival;
	struct packet *next;
	struct sockaddr_in from, to;
	size_t size, taken;
	char bytes[];
};

struct packets {
	struct packet *first, *last;
	size_t bytes;
};

struct packet *packet_gather(const struct msghdr *message, size_t most);
/* It now belongs to @host. Returns where it is. */
struct packet *packet_move(struct packet *packet, struct host *host);
void packets_add(struct packets *queue, struct packet *packet);
struct packet *packets_take(struct packets *queue);
/* Copy one message to the receiver. Returns what recvmsg() does with @flags. */
size_t message_scatter(struct msghdr *message, const void *bytes, size_t size, int flags);

struct socket_file;

/* These return a negative errno, and -EAGAIN instead of waiting. Any may be missing. */
struct socket_ops {
	int (*bind)(struct socket_file *socket, const struct sockaddr *address, socklen_t size);
	int (*connect)(struct socket_file *socket, const struct sockaddr *address, socklen_t size);
	ssize_t (*send)(struct socket_file *socket, const struct msghdr *message);
	ssize_t (*receive)(struct socket_file *socket, struct msghdr *message, int flags);
	int (*set_option)(struct socket_file *socket, int level, int name, int value);
	short (*poll)(struct socket_file *socket);
	void (*close)(struct socket_file *socket);
};

/**
 * struct socket_file - each family embeds this at its start
 * @next: in host.sockets, while it is @bound
 * @error: for SO_ERROR
 * @peer_pid: for SO_PEERCRED
 * @shared: SO_REUSEPORT
 * @patience: SO_RCVTIMEO and SO_SNDTIMEO; 0: none
 * @tunnel: gets the datagrams, in an interrupt, instead of @received
 */
struct socket_file {
	struct open_file file;
	const struct socket_ops *ops;
	struct socket_file *next;
	struct host *host;
	int type, error, peer_pid, receive_buffer;
	bool bound, shared;
	union socket_address local, remote;
	socklen_t local_size;
	uint64_t patience[2];
	struct packets received;
	void (*tunnel)(struct socket_file *socket, const struct packet *packet);
};

extern const struct file_ops socket_file_ops;

void *socket_new(const struct socket_ops *ops, int type, size_t size);
/* For IP and unix sockets. */
int socket_bind(struct socket_file *socket, const struct sockaddr *address, socklen_t size);
void socket_bind_any(struct socket_file *socket);
void socket_unbind(struct socket_file *socket);
/* The socket of @host that gets what @from sends to @address; a connected one comes first. */
struct socket_file *socket_find(const struct host *host, int type, const union socket_address *address,
				const struct sockaddr_in *from);

/* datagram.c. @size covers a struct that embeds the socket. */
void *datagram_socket(size_t size);
/* Takes over @packet, which has its addresses. */
int datagram_send(struct packet *packet);
/* stream.c: TCP, and unix sockets with messages */
struct socket_file *stream_socket(int family, int type);

#endif
