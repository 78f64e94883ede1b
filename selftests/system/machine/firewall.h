/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_FIREWALL_H
#define _SYSTEM_FIREWALL_H

#include "host.h"

/**
 * struct firewall - what a scenario would do with nft; by the numbers of hosts
 * @lost_types: a bit for each type of the kernels' messages that the host does not receive
 * @tried: the enum traffic that a host has sent to the address of another, even in vain
 */
extern struct firewall {
	uint64_t lost_types[HOSTS_MAX + 1];
	uint8_t tried[HOSTS_MAX + 1][HOSTS_MAX + 1];
} firewall;

#endif
