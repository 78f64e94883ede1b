/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_CLAIM_H
#define _PAXOS_GATEWAY_CLAIM_H

/*
 * No two gateways may reach each other's keys, unless they have the same dialect and Prefix.
 * So each claims its Prefix with an empty key, /gateways/DIALECT/PREFIX.
 */

#include <stddef.h>

struct gateway;
struct scope;
struct settings;

/* Add the keys that claiming needs. */
void claim_scope(struct scope *scope, const struct settings *settings);

/*
 * Returns 0, or an exit status with a sentence in @error. It waits only briefly for a quorum. If
 * it finds an overlap later, it stops the gateway.
 */
int claim_start(struct gateway *gateway, char *error, size_t size);

#endif
