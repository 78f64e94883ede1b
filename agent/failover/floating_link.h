/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_FLOATING_LINK_H
#define _PAXOS_FAILOVER_FLOATING_LINK_H

/* A floating address on this host's interfaces. Only for floating*.c. */

#include <stdbool.h>
#include <stdio.h>
#include "floating.h"

#define FLOATING_FAIL(why, ...)	(snprintf(why, FLOATING_TEXT, __VA_ARGS__), -1)

/**
 * struct floating_links - indexes of interfaces; 0: there is none
 * @named: the one in the spec
 * @ours: has the address, in the form in which we add it
 * @foreign: has it in another form
 * @subnet: has a fixed address in the subnet. If one is named, only that counts
 * @ambiguous: so has another
 */
struct floating_links {
	const struct floating_spec *spec;
	unsigned int named;
	unsigned int ours;
	unsigned int foreign;
	unsigned int subnet;
	bool ambiguous;
};

static inline unsigned int floating_bits(const struct floating_spec *spec)
{
	return spec->family == AF_INET ? 32 : 128;
}

int floating_link_survey(const struct floating_spec *spec, struct floating_links *links,
			 char why[FLOATING_TEXT]);
/* The index of the interface on which the address belongs, or -1. */
int floating_link_choose(const struct floating_links *links, char why[FLOATING_TEXT]);
int floating_link_check(const struct floating_links *links, char why[FLOATING_TEXT]);
/* Both are idempotent. The caller has claimed the address. */
int floating_link_add(const struct floating_spec *spec, char why[FLOATING_TEXT]);
int floating_link_remove(const struct floating_spec *spec, char why[FLOATING_TEXT]);

#endif
