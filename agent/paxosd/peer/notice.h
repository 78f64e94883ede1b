/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_PEER_NOTICE_H
#define _PAXOSD_PEER_NOTICE_H

/*
 * How a successor tells the members of a former cluster that it exists, on the heartbeat port:
 *
 *	OFFER	stamp a		->	not believed: it may be a recording
 *				<-	ANSWER	stamp b, echo a, and what the member does
 *	PROOF	echo b		->	believed
 *
 * Neither side keeps anything in between. All three are equally long, and encrypted under a key
 * that is good only for this pair of clusters.
 */

#include <linux/types.h>
#include "base/address.h"
#include "member/derive.h"

#define NOTICE_VERSION	6	/* follows HEARTBEAT_ENCRYPTED */
#define NOTICE_ROUND_MS	250

enum notice_kind {
	NOTICE_OFFER,
	NOTICE_ANSWER,
	NOTICE_PROOF,
};

enum notice_state {
	NOTICE_WAITS,		/* it has not started */
	NOTICE_SERVES,
	NOTICE_RESUMED,		/* it serves, and ignores this successor */
	NOTICE_STOPPED,
};

/**
 * struct notice - as on the wire; the fields before @nonce are associated data
 * @member: the former member that is asked
 * @relayed: another former member speaks for the successor
 * @state: enum notice_state, in an answer
 */
struct notice {
	uint8_t version;
	uint8_t former[PAXOS_CLUSTER_SIZE];
	uint8_t successor[PAXOS_CLUSTER_SIZE];
	uint8_t nonce[crypto_aead_xchacha20poly1305_ietf_NPUBBYTES];
	uint8_t kind, member, confirmed, relayed, state, zero[2];
	__le64 stamp, echo;
	uint8_t tag[crypto_aead_xchacha20poly1305_ietf_ABYTES];
};
_Static_assert(sizeof(struct notice) == 96, "on the wire");

struct notice_keys {
	unsigned int n;
	uint8_t key[4][DERIVED_KEY_SIZE];
};

/* Set before any thread starts. Whoever calls route_receive() passes notices to it. */
void notice_listen(void (*receive)(struct notice *notice, const union address *from));
/* False: the datagram is no notice, or nobody listens. */
bool notice_receive(const void *bytes, size_t size, const union address *from);

/* Add those from Key and OtherKey, unless @keys has them. It must have room for two. */
void notice_derive(struct notice_keys *keys, const struct notice *notice);
/* Decrypt it, and leave only the key that fits in @keys. */
bool notice_open(struct notice *notice, struct notice_keys *keys);
/* Does it echo a stamp of the last seconds? */
bool notice_is_fresh(const struct notice *notice);
/* Has a notice been heard lately, if the last was at @heard? 0: never. */
bool notice_is_recent(uint64_t heard);
/* Send it as @kind under each of @keys, echoing its stamp. For those who may call route_send(). */
void notice_send(const struct notice *notice, enum notice_kind kind,
		 const struct notice_keys *keys, const union address *to);

static inline bool cluster_same(const uint8_t *a, const uint8_t *b)
{
	return !sodium_memcmp(a, b, PAXOS_CLUSTER_SIZE);
}

#endif
