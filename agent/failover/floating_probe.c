// SPDX-License-Identifier: GPL-2.0
/*
 * Probes have no source address, so they change no neighbour's cache and need no lock. They
 * are repeated, because Linux does not defend an address against announcements. The packet
 * socket is open only during a round: it slows down every IPv6 packet of its interface.
 */

#include <errno.h>
#include <ifaddrs.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>
#include <linux/filter.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netinet/ip6.h>
#include <netpacket/packet.h>
#include "floating_link.h"
#include "floating_probe.h"

#define PROBES		3	/* unanswered ones make an address free */
#define ANSWER_MS	300	/* RFC 5227's gaps would delay a first start by 4 to 7 s */
#define RETRY_MS	1000
#define REST_MS		10000
#define FRAMES_MAX	64	/* in one step */

/* A solicitation has the same form as an advertisement. */
struct discovery {
	struct ip6_hdr ip;
	struct nd_neighbor_advert nd;
};

union frame {
	struct ether_arp arp;
	struct discovery v6;
};

/* Where a frame names the address that its sender has. */
static size_t claim_offset(const struct floating_spec *spec)
{
	return spec->family == AF_INET ? offsetof(struct ether_arp, arp_spa) :
					 offsetof(struct discovery, nd.nd_na_target);
}

static bool frame_claims(const union frame *frame, size_t size, const struct floating_spec *spec)
{
	const size_t offset = claim_offset(spec), length = floating_bits(spec) / 8;

	if (size < offset + length || memcmp((const char *)frame + offset, spec->address, length))
		return false;
	if (spec->family == AF_INET)
		return frame->arp.arp_pro == htons(ETH_P_IP) && frame->arp.arp_hln == ETH_ALEN;
	return frame->v6.ip.ip6_nxt == IPPROTO_ICMPV6 && frame->v6.ip.ip6_hlim == 255 &&
	       frame->v6.nd.nd_na_type == ND_NEIGHBOR_ADVERT;
}

static size_t frame_write_arp(struct ether_arp *arp, const struct floating_spec *spec,
			      struct sockaddr_ll *link)
{
	*arp = (struct ether_arp){
		.ea_hdr = { htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, 4, htons(ARPOP_REQUEST) },
	};
	memcpy(arp->arp_sha, link->sll_addr, ETH_ALEN);
	memcpy(arp->arp_tpa, spec->address, sizeof(arp->arp_tpa));
	memset(link->sll_addr, 0xff, ETH_ALEN);
	return sizeof(*arp);
}

/* To the address's solicited-node group. */
static size_t frame_write_solicitation(struct discovery *v6, const struct floating_spec *spec,
				       struct sockaddr_ll *link)
{
	const unsigned char *bytes = (const unsigned char *)v6;
	uint32_t sum = sizeof(v6->nd) + IPPROTO_ICMPV6;

	*v6 = (struct discovery){
		.ip.ip6_flow = htonl(6 << 28),
		.ip.ip6_plen = htons(sizeof(v6->nd)),
		.ip.ip6_nxt = IPPROTO_ICMPV6,
		.ip.ip6_hlim = 255,
		.ip.ip6_dst.s6_addr = { 0xff, 2, [11] = 1, 0xff },
		.nd.nd_na_type = ND_NEIGHBOR_SOLICIT,
	};
	memcpy(&v6->ip.ip6_dst.s6_addr[13], &spec->address[13], 3);
	memcpy(&v6->nd.nd_na_target, spec->address, sizeof(spec->address));
	for (size_t at = offsetof(struct discovery, ip.ip6_dst); at < sizeof(*v6); at += 2)
		sum += bytes[at] << 8 | bytes[at + 1];
	while (sum >> 16)
		sum = (sum >> 16) + (sum & 0xffff);
	v6->nd.nd_na_cksum = htons(~sum);
	memset(link->sll_addr, 0x33, 2);
	memcpy(&link->sll_addr[2], &v6->ip.ip6_dst.s6_addr[12], 4);
	return sizeof(*v6);
}

/* A host hears itself if it has two interfaces on one network. */
static bool mac_is_own(const unsigned char *mac)
{
	struct ifaddrs *list;
	bool own = false;

	if (getifaddrs(&list))
		return false;
	for (const struct ifaddrs *at = list; at && !own; at = at->ifa_next)
		own = at->ifa_addr && at->ifa_addr->sa_family == AF_PACKET &&
		      !memcmp(((const struct sockaddr_ll *)at->ifa_addr)->sll_addr, mac, ETH_ALEN);
	freeifaddrs(list);
	return own;
}

static bool probe_is_answered(struct floating_probe *probe, const struct floating_spec *spec)
{
	for (unsigned int i = 0; i < FRAMES_MAX; i++) {
		struct sockaddr_ll from;
		socklen_t from_size = sizeof(from);
		const unsigned char *mac = from.sll_addr;
		union frame frame;
		const ssize_t size = recvfrom(probe->fd, &frame, sizeof(frame), MSG_DONTWAIT,
					      (struct sockaddr *)&from, &from_size);

		if (size < 0)
			break;
		/* The socket also gets the frames of VLANs on its interface. */
		if (from.sll_ifindex != probe->index || from.sll_pkttype == PACKET_OTHERHOST ||
		    !frame_claims(&frame, size, spec) || mac_is_own(mac))
			continue;
		snprintf(probe->why, sizeof(probe->why),
			 "another machine (%02x:%02x:%02x:%02x:%02x:%02x) has %s: remove it there, or choose an unused address",
			 mac[0], mac[1], mac[2], mac[3], mac[4], mac[5], spec->text);
		return true;
	}
	return false;
}

/* The filter keeps other traffic from filling the socket. It compares the last four bytes. */
static bool probe_listen(struct floating_probe *probe, const struct floating_spec *spec)
{
	const size_t last = floating_bits(spec) / 8 - sizeof(uint32_t);
	const struct sockaddr_ll link = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(spec->family == AF_INET ? ETH_P_ARP : ETH_P_IPV6),
		.sll_ifindex = probe->index,
	};
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, claim_offset(spec) + last),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, sizeof(union frame)),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	const struct sock_fprog filter = { sizeof(code) / sizeof(*code), code };

	memcpy(&code[1].k, spec->address + last, sizeof(code[1].k));
	code[1].k = ntohl(code[1].k);
	probe->fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return probe->fd >= 0 &&
	       !setsockopt(probe->fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)) &&
	       !bind(probe->fd, (const struct sockaddr *)&link, sizeof(link));
}

/* Only Ethernet is probed. Elsewhere nothing is sent, so the address counts as free. */
static bool probe_transmit(const struct floating_probe *probe, const struct floating_spec *spec)
{
	struct sockaddr_storage name;
	struct sockaddr_ll link;
	socklen_t name_size = sizeof(name);
	union frame frame;
	size_t size;

	if (getsockname(probe->fd, (struct sockaddr *)&name, &name_size))
		return false;
	memcpy(&link, &name, sizeof(link));
	if (link.sll_hatype != ARPHRD_ETHER)
		return true;
	size = spec->family == AF_INET ? frame_write_arp(&frame.arp, spec, &link) :
					 frame_write_solicitation(&frame.v6, spec, &link);
	return sendto(probe->fd, &frame, size, MSG_DONTWAIT, (struct sockaddr *)&link,
		      sizeof(link)) > 0;
}

/* Without a carrier, silence would prove nothing. */
static int probe_send(struct floating_probe *probe, const struct floating_spec *spec,
		      char why[FLOATING_TEXT])
{
	struct floating_links links;

	if (floating_link_survey(spec, &links, why) || floating_link_check(&links, why))
		return -1;
	probe->index = floating_link_choose(&links, why);
	if ((probe->sent++ || probe_listen(probe, spec)) && probe_transmit(probe, spec))
		return 0;
	return FLOATING_FAIL(why, "cannot check whether another machine has %s: %s%s", spec->text,
			     strerror(errno), errno == EPERM ? "; this needs CAP_NET_RAW" : "");
}

static void probe_end(struct floating_probe *probe, enum floating_use use, uint64_t due)
{
	if (probe->sent && probe->fd >= 0)
		close(probe->fd);
	probe->sent = 0;
	probe->use = use;
	probe->due = due;
}

void floating_probe_rest(struct floating_probe *probe, uint64_t now)
{
	probe_end(probe, FLOATING_FREE, now + REST_MS);
	*probe->why = '\0';
}

void floating_probe_step(struct floating_probe *probe, const struct floating_spec *spec,
			 uint64_t now)
{
	char why[FLOATING_TEXT] = "";

	if (probe->sent && probe_is_answered(probe, spec))
		probe_end(probe, FLOATING_TAKEN, now + RETRY_MS);
	else if (probe->sent == (probe->use == FLOATING_FREE ? 1 : PROBES))
		floating_probe_rest(probe, now);
	else if (probe_send(probe, spec, why))
		probe_end(probe, probe->use, now + RETRY_MS);
	else
		probe->due = now + ANSWER_MS;
	if (probe->use == FLOATING_UNKNOWN)
		strcpy(probe->why, why);
}
