/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_SCOPE_H
#define _PAXOS_GATEWAY_SCOPE_H

/* The part of the store to which the kernel confines a gateway. */

#include "gateway/settings.h"
#include "lib/paxosclient.h"

#define SCOPE_PREFIXES 8

struct gateway;

enum scope_access {
	SCOPE_READ,
	SCOPE_WRITE = PAXOS_PREFIX_WRITE,
	SCOPE_WRITE_KEY = PAXOS_PREFIX_WRITE | PAXOS_PREFIX_EXACT,
};

/* @rights: PAXOS_KV_RIGHT_* */
struct scope {
	struct paxos_prefix prefixes[SCOPE_PREFIXES];
	char keys[SCOPE_PREFIXES][2 * SETTINGS_TEXT];
	size_t n;
	uint32_t rights;
};

/* Copies @key. */
void scope_add(struct scope *scope, const char *key, enum scope_access access);
/* Narrow the store's sockets. Returns 0 or a negative errno. */
int scope_confine(struct gateway *gateway);

#endif
