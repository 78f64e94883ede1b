// SPDX-License-Identifier: GPL-2.0
#include <linux/cred.h>
#include <linux/err.h>
#include <linux/random.h>
#include <linux/siphash.h>
#include "kv/grants/grants.h"

/* The prefixes that NARROW and ACCESS_SET bring. */

static siphash_key_t holder_key __ro_after_init;

void __init kv_rules_init(void)
{
	get_random_bytes(&holder_key, sizeof(holder_key));
}

/*
 * The same for the same user and writable prefixes, so that all sockets of a program
 * share their leases. It is keyed, because a narrowed socket can choose its prefixes.
 */
u64 kv_holder(const struct kv_scope *scope)
{
	const struct kv_prefix *prefix;
	u64 holder = scope->granted ? scope->uid + 1ULL : 0;

	for (prefix = scope->prefixes; prefix < scope->prefixes + scope->count; prefix++)
		if (prefix->write)
			holder = siphash_3u64(holder, prefix->exact,
					      siphash(prefix->key, prefix->len, &holder_key),
					      &holder_key);
	return holder | BIT_ULL(63);
}

void kv_rules_put(struct kv_rules *rules)
{
	if (rules && refcount_dec_and_test(&rules->refs))
		kvfree(rules);
}

static const char *grantee_parse(struct nlattr **part, bool grants, struct kv_grantee *grantee)
{
	const struct nlattr *uid = part[PAXOS_KV_A_PREFIX_UID], *gid = part[PAXOS_KV_A_PREFIX_GID];
	const bool quota = part[PAXOS_KV_A_PREFIX_QUOTA];

	grantee->uid = uid ? make_kuid(current_user_ns(), nla_get_u32(uid)) : INVALID_UID;
	grantee->gid = gid ? make_kgid(current_user_ns(), nla_get_u32(gid)) : INVALID_GID;
	if (!grants)
		return uid || gid || quota ? "only a grant has a uid, a gid or a quota" : NULL;
	if (!uid == !gid)
		return "a grant needs either a uid or a gid";
	if (!uid_valid(grantee->uid) && !gid_valid(grantee->gid))
		return "this user namespace has no such uid or gid";
	if (quota != kv_nl_flag(part[PAXOS_KV_A_PREFIX_WRITE]))
		return "a grant has a quota if it is writable, and only then";
	return NULL;
}

/* Add @attr to @rules, and its key at *@bytes. Returns what is wrong with it, or NULL. */
static const char *prefix_parse(struct kv_rules *rules, const struct nlattr *attr, bool grants,
				u8 **bytes)
{
	struct kv_prefix *prefix = &rules->prefixes[rules->scope.count];
	struct nlattr *part[PAXOS_KV_A_PREFIX_MAX + 1];

	/* the policy has checked it */
	nla_parse_nested_deprecated(part, PAXOS_KV_A_PREFIX_MAX, attr, NULL, NULL);
	if (!part[PAXOS_KV_A_PREFIX_KEY])
		return "a prefix needs a key, which may be empty";
	prefix->index = rules->scope.count;
	prefix->key = *bytes;
	prefix->len = nla_len(part[PAXOS_KV_A_PREFIX_KEY]);
	memcpy(*bytes, nla_data(part[PAXOS_KV_A_PREFIX_KEY]), prefix->len);
	*bytes += prefix->len;
	prefix->write = kv_nl_flag(part[PAXOS_KV_A_PREFIX_WRITE]);
	prefix->exact = kv_nl_flag(part[PAXOS_KV_A_PREFIX_EXACT]);
	if (part[PAXOS_KV_A_PREFIX_QUOTA])
		prefix->quota = nla_get_u64(part[PAXOS_KV_A_PREFIX_QUOTA]);
	if (!kv_prefix_fine(prefix))
		return "no scope may change keys below dlm/";
	return grantee_parse(part, grants, &rules->grantees[rules->scope.count++]);
}

/* The rules of the command @info, which names a group; or ERR_PTR() with a message. */
struct kv_rules *kv_rules_parse(struct genl_info *info, bool grants)
{
	const u32 most = grants ? PAXOS_KV_GRANTS_MAX : PAXOS_KV_PREFIXES_MAX;
	struct kv_rules *rules;
	struct nlattr *attr;
	const char *wrong;
	size_t size = 0;
	u32 count = 0;
	u8 *bytes;
	int rest;

	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_KV_A_PREFIX)
			continue;
		size += sizeof(*rules->refusing) + sizeof(*rules->ahead) +
			sizeof(*rules->grantees) + min(nla_len(attr), PAXOS_KV_KEY_MAX);
		if (++count > most) {
			PAXOS_REFUSE_FMT(info->extack, "there may be at most %u prefixes", most);
			return ERR_PTR(-E2BIG);
		}
	}
	rules = kvzalloc(struct_size(rules, prefixes, count) + size, GFP_KERNEL_ACCOUNT);
	if (!rules)
		return ERR_PTR(paxos_no_memory(info));
	refcount_set(&rules->refs, 1);
	rules->group = nla_get_u32(info->attrs[PAXOS_KV_A_GROUP]);
	rules->scope.prefixes = rules->prefixes;
	rules->refusing = (u64 *)(rules->prefixes + count);
	rules->ahead = (atomic64_t *)(rules->refusing + count);
	rules->grantees = (struct kv_grantee *)(rules->ahead + count);
	bytes = (u8 *)(rules->grantees + count);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_KV_A_PREFIX)
			continue;
		wrong = prefix_parse(rules, attr, grants, &bytes);
		if (wrong) {
			NL_SET_BAD_ATTR(info->extack, attr);
			info->extack->_msg = wrong;
			kvfree(rules);
			return ERR_PTR(-EINVAL);
		}
	}
	return rules;
}
