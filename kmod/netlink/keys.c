// SPDX-License-Identifier: GPL-2.0
#include <linux/random.h>
#include <net/genetlink.h>
#include "base/refuse.h"
#include "group/group.h"

/* The keys of GROUP_ADD and GROUP_SET, and whether the group encrypts. */

static int keys_check(struct genl_info *info)
{
	struct nlattr **attrs = info->attrs;
	struct nlattr *mode = attrs[PAXOS_A_ENCRYPTION], *cipher = attrs[PAXOS_A_CIPHER_KEY];
	const bool encrypts = mode && nla_get_u8(mode) != PAXOS_NL_ENCRYPTION_NO;

	if (attrs[PAXOS_A_OTHER_KEY] && !attrs[PAXOS_A_KEY])
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_OTHER_KEY], -EINVAL,
					 "OtherKey requires Key");
	if ((mode || cipher) && !attrs[PAXOS_A_KEY])
		return PAXOS_REFUSE_ATTR(info->extack, mode ?: cipher, -EINVAL,
					 "encryption can only be set together with the key");
	if (attrs[PAXOS_A_OTHER_CIPHER_KEY] && !(cipher && attrs[PAXOS_A_OTHER_KEY]))
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_OTHER_CIPHER_KEY], -EINVAL,
					 "a second cipher key requires the first, and OtherKey");
	if ((encrypts || cipher) && !PAXOS_CAN_ENCRYPT)
		return PAXOS_REFUSE_ATTR(info->extack, cipher ?: mode, -EOPNOTSUPP,
					 "this kernel lacks CONFIG_CRYPTO_LIB_CHACHA20POLY1305");
	/* Hosts that boot from one image must not draw the same nonces. */
	if (encrypts && wait_for_random_bytes())
		return PAXOS_REFUSE_ATTR(info->extack, mode, -EINTR,
					 "the random number generator is not ready yet");
	return 0;
}

static int keys_make(struct genl_info *info, const u8 *cluster, int type, int cipher_type,
		     struct paxos_key **key)
{
	struct nlattr *cipher = info->attrs[cipher_type];

	if (!info->attrs[type])
		return 0;
	*key = paxos_key_new(nla_data(info->attrs[type]), cluster,
			     cipher ? nla_data(cipher) : NULL);
	return *key ? 0 : paxos_no_memory(info);
}

/*
 * paxos_keys_parse - make the keys that a command has
 *
 * The caller frees them in any case. @other may be NULL if the policy has no second key.
 */
int paxos_keys_parse(struct genl_info *info, const u8 *cluster, struct paxos_key **key,
		     struct paxos_key **other)
{
	return keys_check(info) ?:
	       keys_make(info, cluster, PAXOS_A_KEY, PAXOS_A_CIPHER_KEY, key) ?:
	       keys_make(info, cluster, PAXOS_A_OTHER_KEY, PAXOS_A_OTHER_CIPHER_KEY, other);
}

/*
 * paxos_keys_mode - give @key, if any, the command's mode, or else that of @old, if any
 *
 * A program that does not know encryption must neither end it, nor leave the group
 * with the cipher key that belongs to its former key. So it is refused.
 */
int paxos_keys_mode(struct genl_info *info, struct paxos_key *key, const struct paxos_key *old)
{
	struct nlattr *mode = info->attrs[PAXOS_A_ENCRYPTION];

	if (!key)
		return 0;
	if (mode)
		key->encryption = nla_get_u8(mode);
	else if (old)
		key->encryption = old->encryption;
	if (key->cipher || !key->encryption)
		return 0;
	if (mode)
		return PAXOS_REFUSE_ATTR(info->extack, mode, -ENOKEY,
					 "encryption requires a cipher key");
	return PAXOS_REFUSE_ATTR(info->extack, info->attrs[PAXOS_A_KEY], -ENOKEY,
				 "the group encrypts, which this program does not support: use a newer one");
}

/* Exchange the group's key and its other key for @keys. */
void paxos_keys_swap(struct paxos_group *group, struct paxos_key *keys[2])
{
	struct paxos_transport *transport = &group->transport;

	lockdep_assert_held(&paxos_net(group->net)->mutex);
	paxos_group_lock(group);
	transport->overhead = paxos_key_overhead(keys[0]);
	keys[0] = rcu_replace_pointer(transport->key, keys[0], true);
	keys[1] = rcu_replace_pointer(transport->other_key, keys[1], true);
	paxos_paths_apply(group);
	paxos_group_unlock(group);
}
