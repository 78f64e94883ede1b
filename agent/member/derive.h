/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_DERIVE_H
#define _PAXOS_MEMBER_DERIVE_H

/* The keys that encrypt traffic between members: one for each purpose. */

#include <sodium.h>
#include <stdint.h>
#include <linux/paxos.h>

#define DERIVED_KEY_SIZE 32

/* Why programs refuse Encryption = send or yes. */
#define CANNOT_ENCRYPT \
	"the loaded module cannot encrypt: load a newer one, built for a kernel with CONFIG_CRYPTO_LIB_CHACHA20POLY1305, or set Encryption = no"

enum derive_purpose {
	DERIVE_DATAGRAMS,	/* between kernels */
	DERIVE_HEARTBEATS,
	DERIVE_CONNECTIONS,	/* TCP between agents */
	DERIVE_COPY,		/* the Key of a copy for testing */
};

/*
 * Keyed BLAKE2b of the empty message, as in libsodium's crypto_kdf, which only takes longer
 * keys. The cluster id is the salt, and the purpose the personalization.
 */
static inline void derive_key(uint8_t derived[DERIVED_KEY_SIZE],
			      const uint8_t key[PAXOS_KEY_SIZE],
			      const uint8_t cluster[PAXOS_CLUSTER_SIZE],
			      enum derive_purpose purpose)
{
	static const uint8_t names[][crypto_generichash_blake2b_PERSONALBYTES] = {
		[DERIVE_DATAGRAMS] = "paxos datagram",
		[DERIVE_HEARTBEATS] = "paxos heartbeat",
		[DERIVE_CONNECTIONS] = "paxos tcp",
		[DERIVE_COPY] = "paxos copy",
	};

	_Static_assert(PAXOS_CLUSTER_SIZE == crypto_generichash_blake2b_SALTBYTES, "the salt");
	crypto_generichash_blake2b_salt_personal(derived, DERIVED_KEY_SIZE, NULL, 0, key,
						 PAXOS_KEY_SIZE, cluster, names[purpose]);
}

#endif
