/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_SELFTESTS_SEAL_H
#define _PAXOS_SELFTESTS_SEAL_H

/* Encrypted datagrams (kmod/core/wire.h), with libsodium instead of the kernel's code. */

#include <sodium.h>
#include "core/wire.h"
#include "member/derive.h"

#define SEAL_CLEAR	16	/* bytes of associated data */
#define SEAL_SIZE	sizeof(struct paxos_wire_seal)

/* The prefix of a datagram whose message has @len bytes. */
static inline uint8_t *seal_prefix(uint8_t *datagram, size_t len)
{
	return ((struct paxos_wire_seal *)(datagram + len))->prefix;
}

static inline void seal_nonce(uint8_t nonce[24], uint8_t *datagram, size_t len)
{
	memcpy(nonce, seal_prefix(datagram, len), 16);
	memcpy(nonce + 16, datagram, 8);
}

/* Encrypt a message of @len bytes. Counter and prefix are in their places already. */
static inline void seal(const uint8_t *key, uint8_t *datagram, size_t len)
{
	uint8_t nonce[24];

	((struct paxos_wire_header *)datagram)->version |= PAXOS_WIRE_SEALED;
	seal_nonce(nonce, datagram, len);
	crypto_aead_xchacha20poly1305_ietf_encrypt(datagram + SEAL_CLEAR, NULL,
						   datagram + SEAL_CLEAR, len - SEAL_CLEAR,
						   datagram, SEAL_CLEAR, NULL, nonce, key);
}

static inline bool unseal(const uint8_t *key, uint8_t *datagram, size_t len)
{
	uint8_t nonce[24];

	seal_nonce(nonce, datagram, len);
	return !crypto_aead_xchacha20poly1305_ietf_decrypt(datagram + SEAL_CLEAR, NULL, NULL,
							   datagram + SEAL_CLEAR,
							   len - SEAL_CLEAR + 16, datagram,
							   SEAL_CLEAR, nonce, key);
}

#endif
