/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_AEAD_H
#define _PAXOS_AEAD_H

/* The cipher of seal.c. Any context. */

#include "base/compat.h"
#include "core/wire.h"

/* So many bytes of an encrypted datagram stay readable. */
#define PAXOS_WIRE_CLEAR	offsetof(struct paxos_wire_header, epoch)

#if PAXOS_CAN_ENCRYPT
void paxos_aead_encrypt(const u8 *key, u8 *datagram, size_t len);
bool paxos_aead_decrypt(const u8 *key, u8 *datagram, size_t len);
#else
/* No group gets a cipher key then. */
static inline void paxos_aead_encrypt(const u8 *key, u8 *datagram, size_t len)
{
	memset(datagram, 0, len);
}

static inline bool paxos_aead_decrypt(const u8 *key, u8 *datagram, size_t len)
{
	return false;
}
#endif

#endif
