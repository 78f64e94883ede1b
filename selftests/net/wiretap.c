// SPDX-License-Identifier: GPL-2.0
/*
 * Captures the IPv4 packets that enter this namespace's devices, until SIGTERM. Prints
 * "ready", and then, for each packet:
 *
 *	KIND NAME	if its payload has that marker. KIND is datagram (UDP port 7400),
 *			heartbeat (other UDP) or tcp
 *	KIND packet	the first time only, like the former
 *	nonce PREFIX COUNTER	if it is an encrypted datagram
 *	datagram plain		if it is another one
 *
 * usage: wiretap NAME=TEXT|NAME=0xHEX...
 *
 * A marker that may be split between two packets must be repeated in the traffic.
 * It fails if it has missed a packet, or seen a fragment.
 */

#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/signalfd.h>
#include "seal.h"

#define MARKERS_MAX	16

enum kind { DATAGRAM, HEARTBEAT, TCP, KINDS };

static struct marker {
	const char *name;
	uint8_t bytes[64];
	size_t len;
	bool seen[KINDS];
} markers[MARKERS_MAX] = { { .name = "packet" } };
static unsigned int n_markers = 1;

static void add_marker(char *text)
{
	struct marker *marker = &markers[n_markers];
	const char *name = strsep(&text, "=");

	if (!text || strlen(text) > sizeof(marker->bytes) || n_markers++ == MARKERS_MAX)
		errx(64, "usage: wiretap NAME=TEXT|NAME=0xHEX...");
	marker->name = name;
	marker->len = strlen(text);
	memcpy(marker->bytes, text, marker->len);
	if (!strncmp(text, "0x", 2) &&
	    sodium_hex2bin(marker->bytes, sizeof(marker->bytes), text + 2, strlen(text + 2), NULL,
			   &marker->len, NULL))
		errx(64, "'%s' is not in hex", text);
}

static void search(enum kind kind, const uint8_t *payload, size_t len)
{
	static const char *const names[KINDS] = { "datagram", "heartbeat", "tcp" };
	struct marker *marker;

	for (marker = markers; len && marker < markers + n_markers; marker++) {
		if (marker->seen[kind] || !memmem(payload, len, marker->bytes, marker->len))
			continue;
		marker->seen[kind] = true;
		printf("%s %s\n", names[kind], marker->name);
	}
}

static void note_datagram(uint8_t *datagram, size_t len)
{
	char prefix[33], counter[17];

	if (len < sizeof(struct paxos_wire_header) + SEAL_SIZE ||
	    !(datagram[offsetof(struct paxos_wire_header, version)] & PAXOS_WIRE_SEALED)) {
		puts("datagram plain");
		return;
	}
	printf("nonce %s %s\n",
	       sodium_bin2hex(prefix, sizeof(prefix), seal_prefix(datagram, len - SEAL_SIZE), 16),
	       sodium_bin2hex(counter, sizeof(counter), datagram, 8));
}

static void look(uint8_t *packet, size_t len)
{
	const struct iphdr *ip = (void *)packet;
	const struct udphdr *udp = (void *)(packet + 4 * ip->ihl);
	const struct tcphdr *tcp = (void *)udp;
	const bool is_tcp = ip->protocol == IPPROTO_TCP;
	size_t head;

	if (ntohs(ip->frag_off) & (IP_MF | IP_OFFMASK))
		errx(1, "an IP fragment");
	if (!is_tcp && ip->protocol != IPPROTO_UDP)
		return;
	head = 4 * ip->ihl + (is_tcp ? 4U * tcp->doff : sizeof(*udp));
	if (head > len)
		errx(1, "a packet is shorter than its headers");
	search(is_tcp ? TCP : udp->dest == htons(7400) ? DATAGRAM : HEARTBEAT, packet + head,
	       len - head);
	if (!is_tcp && udp->dest == htons(7400))
		note_datagram(packet + head, len - head);
}

static void drain(int fd)
{
	static uint8_t packet[1 << 17] __attribute__((aligned(8)));
	struct sockaddr_ll from;
	socklen_t size = sizeof(from);
	ssize_t len;

	while ((len = recvfrom(fd, packet, sizeof(packet), MSG_DONTWAIT, (void *)&from,
			       &size)) >= 0)
		if (from.sll_protocol == htons(ETH_P_IP))
			look(packet, len);
	if (errno != EAGAIN)
		err(1, "recvfrom");
}

int main(int argc, char **argv)
{
	const int fd = socket(AF_PACKET, SOCK_DGRAM, 0), room = 64 << 20, on = 1;
	const struct sockaddr_ll all = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ALL),
	};
	struct pollfd end = { .events = POLLIN };
	struct tpacket_stats stats;
	socklen_t size = sizeof(stats);
	sigset_t term;
	int i;

	for (i = 1; i < argc; i++)
		add_marker(argv[i]);
	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	sigprocmask(SIG_BLOCK, &term, NULL);
	end.fd = signalfd(-1, &term, 0);
	if (fd < 0 || end.fd < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room)) ||
	    setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &on, sizeof(on)) ||
	    bind(fd, (const void *)&all, sizeof(all)))
		err(1, "cannot capture");
	puts("ready");
	fflush(stdout);
	/* Packets wait here while their receiver decrypts them, which must not show. */
	while (!poll(&end, 1, 100))
		drain(fd);
	drain(fd);
	if (getsockopt(fd, SOL_PACKET, PACKET_STATISTICS, &stats, &size) || stats.tp_drops)
		errx(1, "packets were missed");
	return 0;
}
