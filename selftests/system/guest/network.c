// SPDX-License-Identifier: GPL-2.0
/* A bridge with a port for each running host. netem delays and loses; nftables partitions. */

#include <arpa/inet.h>
#include <fcntl.h>
#include <sched.h>
#include <unistd.h>
#include "guest.h"
#include "machine/network.h"

#define MAC "02:00:00:00:00:0%u"

struct network network;

/* By host: its namespace, and the settings as last applied. Number 0 has the bridge. */
static struct port {
	int namespace;
	uint32_t address;
	unsigned int loss_one_in;
	uint8_t blocked[HOSTS_MAX + 1];
} ports[HOSTS_MAX + 1];

static int namespace_open(void)
{
	return MUST(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
}

void network_open(void)
{
	ports[0].namespace = namespace_open();
	shell("ip link add br0 up type bridge stp_state 0 mcast_snooping 0");
}

void network_enter(const struct host *host)
{
	MUST(setns(ports[host->number].namespace, CLONE_NEWNET));
}

static double percent(unsigned int one_in)
{
	return one_in ? 100.0 / one_in : 0;
}

static void port_shape(unsigned int number)
{
	ports[number].loss_one_in = network.loss_one_in;
	shell("tc qdisc replace dev port%u root netem delay %lluus %lluus loss %f%% duplicate %f%%", number,
	      (network.delay + network.jitter / 2) / MICROSECOND, network.jitter / 2 / MICROSECOND,
	      percent(network.loss_one_in), percent(network.duplicate_one_in));
}

void network_plug(const struct host *host)
{
	const unsigned int number = host->number;

	MUST(unshare(CLONE_NEWNET));
	ports[number] = (struct port){ .namespace = namespace_open() };
	shell("ip -batch - <<END\nlink set lo up\nlink add eth0 up address " MAC
	      " type veth peer name port%u netns 1\nEND", number, number);
	network_enter(&hosts[0]);
	shell("ip link set port%u up master br0", number);
	port_shape(number);
}

/* The group goes with the namespace. */
void network_unplug(const struct host *host)
{
	shell("ip link delete port%u", host->number);
	close(ports[host->number].namespace);
}

static void port_filter(const struct host *host)
{
	static const char *const traffics[] = { "udp dport 7400", "udp dport 7401", "ip protocol tcp" };
	char rules[2000] = "", *end = rules;
	unsigned int from, bit;

	for (from = 1; from <= HOSTS_MAX; from++) {
		ports[host->number].blocked[from] = network.blocked[from][host->number];
		for (bit = 0; bit < COUNT(traffics); bit++)
			if (network.blocked[from][host->number] >> bit & 1)
				end += sprintf(end, "ether saddr " MAC " %s drop; ", from, traffics[bit]);
	}
	network_enter(host);
	shell("nft 'flush ruleset; table ip cut { chain in { type filter hook input priority 0; %s}; }'",
	      rules);
	network_enter(&hosts[0]);
}

void network_follow(const struct host *host)
{
	struct port *port = &ports[host->number];
	unsigned int from;

	if (!host->kernel)
		return;
	if (port->address != host->address) {
		port->address = host->address;
		network_enter(host);
		shell("ip -4 -batch - <<END\naddress flush dev eth0\naddress add %s/16 dev eth0\nEND",
		      inet_ntoa((struct in_addr){ host->address }));
		network_enter(&hosts[0]);
	}
	if (port->loss_one_in != network.loss_one_in)
		port_shape(host->number);
	for (from = 1; from <= HOSTS_MAX; from++)
		if (port->blocked[from] != network.blocked[from][host->number])
			port_filter(host);
}
