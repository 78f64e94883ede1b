/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_ORIGIN_H
#define _PAXOS_GATEWAY_ORIGIN_H

/*
 * Counts connections by the client's address. One address, such as a proxy's, may have all the
 * usual ones. Beyond those there is a reserve, of which no address can take more than half.
 */

#include "base/address.h"
#include "wire.h"

#define ORIGIN_RESERVE 1024

struct origin;

/* ORIGIN_RESERVE, or less if few files may be open. */
extern unsigned int origin_reserve;

/* Count one more connection of @peer. All unix sockets are one origin. NULL: out of memory. */
struct origin *origin_get(const union address *peer);
/* These two accept NULL. */
void origin_put(struct origin *origin);
/* How many connections the gateway may have, if it is to serve the latest one of @origin. */
uint64_t origin_limit(const struct origin *origin, const struct wire *wire);

#endif
