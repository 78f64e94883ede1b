/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_FLOATING_H
#define _PAXOS_FAILOVER_FLOATING_H

/*
 * An IP address that one host uses at a time, enforced by paxos_address.ko.
 * Unless noted, functions return 0, or -1 (NULL) with a sentence in @why.
 */

#include <stdbool.h>
#include <stdint.h>
#include <net/if.h>
#include <netinet/in.h>

#define FLOATING_TEXT 256

/**
 * struct floating_spec - an address, and where it belongs
 * @interface: empty: the one that has another address in this subnet
 * @text: canonical, without the prefix
 */
struct floating_spec {
	int family;
	unsigned char address[16];
	unsigned int prefix;
	char interface[IFNAMSIZ];
	char text[INET6_ADDRSTRLEN];
};

struct floating;

/* Parse "ADDRESS/PREFIX [[dev] INTERFACE]", without looking at the host. */
int floating_parse(const char *text, struct floating_spec *spec, char why[FLOATING_TEXT]);
/* Could this host serve the address? Runs modprobe if the module is not loaded. */
int floating_check(const struct floating_spec *spec, char why[FLOATING_TEXT]);

/* Install the filter and start campaigning. @lease_ms is at least 1000, or 0 for only the filter. */
struct floating *floating_open(const struct floating_spec *spec, uint32_t group,
			       uint32_t lease_ms, char why[FLOATING_TEXT]);
/* Remove the address, release the lock, and campaign again unless @lease_ms is 0. */
int floating_campaign(struct floating *floating, uint32_t group, uint32_t lease_ms,
		      char why[FLOATING_TEXT]);
/* Readable when floating_update() has work. */
int floating_fd(const struct floating *floating);
/*
 * 1: held, on the interface and announced; 0: waiting, and @why says for what; -1: error.
 * Call it at least once a second: it puts back an address that somebody removed.
 */
int floating_update(struct floating *floating, char why[FLOATING_TEXT]);
/* At the last update, was it only waiting for the group, or for its turn at the lock? */
bool floating_is_queued(const struct floating *floating);
/* Remove the address and release the lock. Waits at most 0.2 s for the group. Takes NULL. */
void floating_close(struct floating *floating);

/* Clean up after a killed process. Any other address stays, which is no error. */
int floating_remove(const struct floating_spec *spec, char why[FLOATING_TEXT]);

#endif
