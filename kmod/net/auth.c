// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "base/compat.h"
#include "core/wire.h"
#include "net.h"
#include <uapi/linux/paxos.h>

/*
 * Half of a derived key: SipHash-2-4 under the group's key, over the cluster id
 * and one byte that says what the half is for. 0 and 1 are the two halves for
 * datagrams between kernels; 2 and 3 are those for the agents' heartbeats, so
 * that neither can be passed off as the other.
 */
static u64 auth_derive(const siphash_key_t *secret, const u8 *cluster, u8 use)
{
	u8 text[PAXOS_CLUSTER_SIZE + 1];

	memcpy(text, cluster, PAXOS_CLUSTER_SIZE);
	text[PAXOS_CLUSTER_SIZE] = use;
	return siphash(text, sizeof(text), secret);
}

/*
 * paxos_key_new - make the key for datagrams between kernels
 *
 * @secret: PAXOS_KEY_SIZE bytes
 * @cluster: PAXOS_CLUSTER_SIZE bytes
 * @cipher: PAXOS_CIPHER_KEY_SIZE bytes, or NULL
 *
 * May sleep. NULL if there is no memory.
 */
struct paxos_key *paxos_key_new(const u8 *secret, const u8 *cluster, const u8 *cipher)
{
	struct paxos_key *key = kzalloc(sizeof(*key), GFP_KERNEL);
	siphash_key_t bare;

	if (!key)
		return NULL;
	if (cipher) {
		key->cipher = paxos_cipher_new(cipher);
		if (!key->cipher) {
			kfree(key);
			return NULL;
		}
	}
	bare.key[0] = get_unaligned_le64(secret);
	bare.key[1] = get_unaligned_le64(secret + sizeof(u64));
	key->derived.key[0] = auth_derive(&bare, cluster, 0);
	key->derived.key[1] = auth_derive(&bare, cluster, 1);
	memzero_explicit(&bare, sizeof(bare));
	return key;
}

static void key_free_rcu(struct rcu_head *rcu)
{
	struct paxos_key *key = container_of(rcu, struct paxos_key, rcu);

	kfree_sensitive(key->cipher);
	kfree_sensitive(key);
}

/* Readers under RCU may still use it. */
void paxos_key_free(struct paxos_key *key)
{
	if (key)
		call_rcu(&key->rcu, key_free_rcu);
}

/* How much longer than its message a datagram is that was sent with @key. */
u32 paxos_key_overhead(const struct paxos_key *key)
{
	return key->encryption ? sizeof(struct paxos_wire_seal) : 0;
}

/* The tag is the first field of a datagram, and covers everything after it. */
static __le64 tag_of(const struct paxos_key *key, const void *datagram,
		     size_t len)
{
	BUILD_BUG_ON(offsetof(struct paxos_wire_header, tag));
	return cpu_to_le64(siphash(datagram + sizeof(__le64),
				   len - sizeof(__le64), &key->derived));
}

void paxos_tag(const struct paxos_key *key, void *datagram, size_t len)
{
	__le64 tag = tag_of(key, datagram, len);

	memcpy(datagram, &tag, sizeof(tag));
}

/* All 64 bits are compared at once: time does not tell which differ. */
bool paxos_tag_valid(const struct paxos_key *key, const void *datagram,
		     size_t len)
{
	__le64 tag;

	memcpy(&tag, datagram, sizeof(tag));
	return tag == tag_of(key, datagram, len);
}
