// SPDX-License-Identifier: GPL-2.0
/*
 * Plays member 2 of group 1 with a given wire version. It answers member 1's Probes, and
 * then one of its Paths. After that, it prints whether its own Probe is answered.
 *
 * usage: outdated OWN-ADDRESS ADDRESS KEY CLUSTER VERSION
 */

#include <arpa/inet.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include "seal.h"

#define PORT	7400

static union {
	uint8_t bytes[PAXOS_DATAGRAM_MAX];
	struct {
		struct paxos_wire_header header;
		union {
			struct paxos_wire_probe probe;
			struct paxos_wire_path path;
		};
	};
} datagram;

static uint8_t key[DERIVED_KEY_SIZE];
static int fd;

/* The rest of the message is in the datagram already. */
static void send_as(uint8_t type)
{
	const bool path = type == PAXOS_PATH || type == PAXOS_PATH_REPLY;
	const size_t len = sizeof(datagram.header) +
			   (path ? sizeof(datagram.path) : sizeof(datagram.probe));

	datagram.header.version = path ? 2 : 1;
	datagram.header.type = type;
	datagram.header.from = 2;
	datagram.header.to = 1;
	if (type == PAXOS_PATH)
		datagram.path.size = cpu_to_le64(len);
	randombytes_buf(&datagram.header.tag, sizeof(datagram.header.tag));
	randombytes_buf(seal_prefix(datagram.bytes, len), 16);
	seal(key, datagram.bytes, len);
	if (send(fd, datagram.bytes, len + SEAL_SIZE, 0) < 0)
		err(1, "cannot send");
}

static uint8_t receive(void)
{
	const ssize_t len = recv(fd, datagram.bytes, sizeof(datagram.bytes), 0);

	if (len < 0)
		err(1, "cannot receive");
	if ((size_t)len < sizeof(datagram.header) + SEAL_SIZE ||
	    !unseal(key, datagram.bytes, len - SEAL_SIZE))
		errx(1, "a datagram of %zd bytes does not open", len);
	return datagram.header.type;
}

static void ask(uint8_t type, uint64_t version)
{
	datagram.header = (struct paxos_wire_header){
		.group = cpu_to_le32(1),
		.epoch = cpu_to_le32(1),
		.stamp = cpu_to_le32(type == PAXOS_PROBE),
	};
	datagram.path = (struct paxos_wire_path){ .version = cpu_to_le64(version) };
	send_as(type);
}

int main(int argc, char **argv)
{
	struct sockaddr_in from = { .sin_family = AF_INET, .sin_port = htons(PORT) }, to = from;
	uint8_t secret[PAXOS_KEY_SIZE], cluster[PAXOS_CLUSTER_SIZE], type;
	bool served = false;
	uint64_t version;

	if (argc != 6 || sodium_init() < 0 || inet_pton(AF_INET, argv[1], &from.sin_addr) != 1 ||
	    inet_pton(AF_INET, argv[2], &to.sin_addr) != 1 ||
	    sodium_base642bin(secret, sizeof(secret), argv[3], strlen(argv[3]), NULL, NULL, NULL,
			      sodium_base64_VARIANT_ORIGINAL) ||
	    sodium_hex2bin(cluster, sizeof(cluster), argv[4], strlen(argv[4]), NULL, NULL, NULL))
		errx(64, "usage: outdated OWN-ADDRESS ADDRESS KEY CLUSTER VERSION");
	version = atoi(argv[5]);
	derive_key(key, secret, cluster, DERIVE_DATAGRAMS);
	fd = socket(AF_INET, SOCK_DGRAM, 0);
	if (fd < 0 || bind(fd, (void *)&from, sizeof(from)) || connect(fd, (void *)&to, sizeof(to)))
		err(1, "from %s to %s", argv[1], argv[2]);

	while ((type = receive()) != PAXOS_PATH)
		if (type == PAXOS_PROBE)
			send_as(PAXOS_PROBE_REPLY);
	datagram.path.version = cpu_to_le64(version);
	send_as(PAXOS_PATH_REPLY);

	/* A Path is always answered, and the answers come in order. */
	ask(PAXOS_PROBE, version);
	ask(PAXOS_PATH, version);
	while ((type = receive()) != PAXOS_PATH_REPLY)
		served |= type == PAXOS_PROBE_REPLY;
	puts(served ? "served" : "not served");
	return 0;
}
