// SPDX-License-Identifier: GPL-2.0
#include <linux/log2.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/genetlink.h>
#include <net/ipv6.h>
#include "base/refuse.h"
#include "group/group.h"

/* Parses and checks the attributes of GROUP_ADD, GROUP_SET and PEER_SET. */

static int refuse_twice(struct netlink_ext_ack *extack,
			const struct nlattr *attr)
{
	return PAXOS_REFUSE_ATTR(extack, attr, -EINVAL, "this attribute is given twice");
}

/*
 * If an attribute is repeated, the kernel's parser takes the last one, but a
 * search finds the first. So only members and records may be repeated.
 */
int paxos_attr_once(struct genl_info *info)
{
	bool one = info->genlhdr->cmd == PAXOS_CMD_RECONFIGURE;
	struct nlattr *attr;
	int rest, type;

	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		type = nla_type(attr);
		if (info->attrs[type] != attr && type != PAXOS_A_RECORD &&
		    (type != PAXOS_A_MEMBER || one))
			return refuse_twice(info->extack, attr);
	}
	return 0;
}

/* Like nla_parse_nested(), for a nest in which nothing may be repeated. */
int paxos_nest_parse(struct nlattr **part, int max, struct nlattr *nest,
		     const struct nla_policy *policy,
		     struct netlink_ext_ack *extack)
{
	int err = nla_parse_nested(part, max, nest, policy, extack);
	struct nlattr *attr;
	int rest;

	if (err)
		return err;
	nla_for_each_nested(attr, nest, rest)
		if (part[nla_type(attr)] != attr)
			return refuse_twice(extack, attr);
	return 0;
}

static int parse_address(struct genl_info *info, struct nlattr *address,
			 u32 scope, struct paxos_endpoint *endpoint)
{
	int type;

	if (nla_len(address) == sizeof(endpoint->address.v4)) {
		endpoint->family = AF_INET;
		endpoint->address.v4 = nla_get_in_addr(address);
		if (ipv4_is_zeronet(endpoint->address.v4) ||
		    ipv4_is_multicast(endpoint->address.v4) ||
		    ipv4_is_lbcast(endpoint->address.v4))
			return PAXOS_REFUSE_ATTR(info->extack, address, -EINVAL,
						 "not the address of a host");
		return 0;
	}
	if (nla_len(address) != sizeof(endpoint->address.v6))
		return PAXOS_REFUSE_ATTR(info->extack, address, -EINVAL,
					 "an address has 4 or 16 bytes");
	if (!IS_ENABLED(CONFIG_IPV6))
		return PAXOS_REFUSE_ATTR(info->extack, address, -EAFNOSUPPORT,
					 "this kernel has no IPv6");
	endpoint->family = AF_INET6;
	endpoint->address.v6 = nla_get_in6_addr(address);
	type = ipv6_addr_type(&endpoint->address.v6);
	if (type == IPV6_ADDR_ANY || type & IPV6_ADDR_MULTICAST)
		return PAXOS_REFUSE_ATTR(info->extack, address, -EINVAL,
					 "not the address of a host");
	if (type & IPV6_ADDR_MAPPED)
		return PAXOS_REFUSE_ATTR(info->extack, address, -EINVAL,
					 "give an IPv4 address as 4 bytes");
	if (!(type & IPV6_ADDR_LINKLOCAL))
		return 0;
	if (!scope || scope > INT_MAX)
		return PAXOS_REFUSE_ATTR(info->extack, address, -EINVAL,
					 "a link-local address needs its interface");
	endpoint->scope = scope;
	return 0;
}

/* Make an endpoint from @part, the attributes of the PAXOS_A_MEMBER @attr. */
int paxos_attr_endpoint(struct genl_info *info, struct nlattr *attr,
			struct nlattr **part, struct paxos_endpoint **out)
{
	struct paxos_endpoint *endpoint;
	int err;

	if (!part[PAXOS_A_MEMBER_ID] || !part[PAXOS_A_MEMBER_ADDRESS] ||
	    !part[PAXOS_A_MEMBER_PORT])
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "a member needs an id, an address and a port");
	if (!nla_get_be16(part[PAXOS_A_MEMBER_PORT]))
		return PAXOS_REFUSE_ATTR(info->extack, part[PAXOS_A_MEMBER_PORT], -EINVAL,
					 "port 0 cannot be reached");
	endpoint = paxos_endpoint_new();
	if (!endpoint)
		return paxos_no_memory(info);
	endpoint->port = nla_get_be16(part[PAXOS_A_MEMBER_PORT]);
	err = parse_address(info, part[PAXOS_A_MEMBER_ADDRESS],
			    paxos_u32_or(part[PAXOS_A_MEMBER_SCOPE], 0),
			    endpoint);
	if (err) {
		paxos_endpoint_free(endpoint);
		return err;
	}
	*out = endpoint;
	return 0;
}

/* Parse one PAXOS_A_MEMBER of GROUP_ADD, GROUP_SET or LINKS_SET. */
static int parse_member(struct genl_info *info, struct nlattr *attr,
			const struct nla_policy *policy, struct nlattr **part,
			struct paxos_endpoint **out)
{
	int err = paxos_nest_parse(part, PAXOS_A_MEMBER_MAX, attr, policy,
				   info->extack);

	return err ?: paxos_attr_endpoint(info, attr, part, out);
}

/* May @endpoint be in the same group as @other? */
static int check_beside(struct genl_info *info, struct nlattr *attr,
			const struct paxos_endpoint *endpoint,
			const struct paxos_endpoint *other)
{
	if (!other)
		return 0;
	if (endpoint->family != other->family)
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EAFNOSUPPORT,
					 "IPv4 and IPv6 do not mix in one group");
	if (paxos_endpoint_same(endpoint, other))
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "two members have the same address and port");
	return 0;
}

static int parse_members(struct genl_info *info,
			 struct paxos_group_config *config, u64 *voters,
			 u64 *learners)
{
	struct nlattr *part[PAXOS_A_MEMBER_MAX + 1];
	struct paxos_endpoint *endpoint;
	struct nlattr *attr;
	int rest, i, err;
	u8 id, role;

	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		err = parse_member(info, attr, paxos_member_add_policy, part,
				   &endpoint);
		if (err)
			return err;
		id = nla_get_u8(part[PAXOS_A_MEMBER_ID]);
		role = paxos_u8_or(part[PAXOS_A_MEMBER_ROLE], PAXOS_NL_ROLE_VOTER);
		if (role == PAXOS_NL_ROLE_NONE)
			err = PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
						"a member must be a voter or a learner");
		if (config->endpoints[id])
			err = PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
						"two members have the same id");
		for (i = 1; i <= PAXOS_MEMBERS_MAX && !err; i++)
			err = check_beside(info, attr, endpoint,
					   config->endpoints[i]);
		if (err) {
			paxos_endpoint_free(endpoint);
			return err;
		}
		config->endpoints[id] = endpoint;
		if (role == PAXOS_NL_ROLE_LEARNER)
			*learners |= paxos_member_bit(id);
		else
			*voters |= paxos_member_bit(id);
	}
	return 0;
}

static int parse_settings(struct genl_info *info,
			  struct paxos_settings *settings)
{
	struct nlattr **attrs = info->attrs;
	u32 size;

	settings->self = nla_get_u8(attrs[PAXOS_A_SELF]);
	settings->durability = paxos_u8_or(attrs[PAXOS_A_DURABILITY], PAXOS_SYNC);
	settings->window = paxos_u32_or(attrs[PAXOS_A_WINDOW], PAXOS_WINDOW_DEFAULT);
	size = max_t(u32, PAXOS_LOG_DEFAULT, 2 * settings->window);
	settings->log_size = paxos_u32_or(attrs[PAXOS_A_LOG_SIZE], size);
	settings->bytes = paxos_u32_or(attrs[PAXOS_A_BYTES], PAXOS_BYTES_DEFAULT);

	if (!is_power_of_2(settings->window))
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_WINDOW], -EINVAL,
					 "the window must be a power of two");
	if (!is_power_of_2(settings->log_size))
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_LOG_SIZE], -EINVAL,
					 "the log's size must be a power of two");
	if (settings->log_size < 2 * settings->window)
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_LOG_SIZE], -EINVAL,
					 "the log must hold at least two windows");
	return 0;
}

/*
 * paxos_attr_config - what GROUP_ADD asks for, with all defaults
 *
 * @config: zeroed; must be given to paxos_attr_config_free() in any case
 */
int paxos_attr_config(struct genl_info *info,
		      struct paxos_group_config *config)
{
	struct nlattr **attrs = info->attrs;
	u64 voters = 0, learners = 0;
	u8 majority;
	int err;

	if (GENL_REQ_ATTR_CHECK(info, PAXOS_A_GROUP) ||
	    GENL_REQ_ATTR_CHECK(info, PAXOS_A_CLUSTER) ||
	    GENL_REQ_ATTR_CHECK(info, PAXOS_A_KEY) ||
	    GENL_REQ_ATTR_CHECK(info, PAXOS_A_SELF) ||
	    GENL_REQ_ATTR_CHECK(info, PAXOS_A_MEMBER))
		return PAXOS_REFUSE(info->extack, -EINVAL,
				    "a group needs an id, cluster, key, self and members");
	config->id = nla_get_u32(attrs[PAXOS_A_GROUP]);
	config->roaming = paxos_u8_or(attrs[PAXOS_A_ROAMING],
				      PAXOS_NL_ROAMING_INTERFACE);
	config->dscp = paxos_u8_or(attrs[PAXOS_A_DSCP], 0);
	nla_memcpy(config->cluster, attrs[PAXOS_A_CLUSTER],
		   PAXOS_CLUSTER_SIZE);
	err = parse_settings(info, &config->settings);
	if (err)
		return err;
	config->settings.generation = paxos_u32_or(attrs[PAXOS_A_GENERATION], 0);
	if (config->settings.generation >
	    (paxos_u32_or(attrs[PAXOS_A_EPOCH], 1) ? 0 : PAXOS_GENERATION_MAX))
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_GENERATION], -EINVAL,
					 "a generation needs epoch 0, and has at most 24 bits");
	err = parse_members(info, config, &voters, &learners);
	if (err)
		return err;
	if (!config->endpoints[config->settings.self])
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_SELF], -EINVAL,
					 "this host is not one of the members");
	err = paxos_keys_parse(info, config->cluster, &config->key, NULL) ?:
	      paxos_keys_mode(info, config->key, NULL);
	if (err)
		return err;
	if (attrs[PAXOS_A_EPOCH] && !nla_get_u32(attrs[PAXOS_A_EPOCH])) {
		paxos_config_none(&config->config, voters | learners);
		return 0;
	}
	if (!voters)
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_MEMBER], -EINVAL,
					 "a group needs a voter");
	if (paxos_u32_or(attrs[PAXOS_A_EPOCH], 1) > PAXOS_EPOCH_MAX)
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_EPOCH], -EINVAL,
					 "the epoch is too high: no configuration could follow it");
	majority = hweight64(voters) / 2 + 1;
	err = paxos_config_init(&config->config,
				paxos_u32_or(attrs[PAXOS_A_EPOCH], 1), voters,
				learners, paxos_u8_or(attrs[PAXOS_A_Q1], majority),
				paxos_u8_or(attrs[PAXOS_A_Q2], majority));
	if (err)
		return PAXOS_REFUSE_ATTR(info->extack, attrs[PAXOS_A_Q1] ?: attrs[PAXOS_A_Q2], err,
					 "q1 and q2 must not exceed the number of voters, but their sum must");
	return 0;
}

void paxos_attr_config_free(struct paxos_group_config *config)
{
	int i;

	paxos_key_free(config->key);
	for (i = 1; i <= PAXOS_MEMBERS_MAX; i++)
		paxos_endpoint_free(config->endpoints[i]);
	kfree(config);
}

/* New endpoints by id, checked against those that the group will have. */
static int parse_moves(struct genl_info *info, struct paxos_group *group,
		       struct paxos_endpoint **moved)
{
	struct nlattr *part[PAXOS_A_MEMBER_MAX + 1];
	struct paxos_endpoint *endpoint, *other;
	struct nlattr *attr;
	int rest, i, err;
	u64 members;
	u8 id;

	/* Addresses of former members still exist, but may be used again. */
	paxos_group_lock(group);
	members = paxos_config_members(&group->core.config);
	paxos_group_unlock(group);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		err = parse_member(info, attr, paxos_member_set_policy, part,
				   &endpoint);
		if (err)
			return err;
		id = nla_get_u8(part[PAXOS_A_MEMBER_ID]);
		paxos_endpoint_free(moved[id]);
		moved[id] = endpoint;
		if (id == group->core.settings.self)
			return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
						 "this member's own address cannot be changed");
		if (!(members & paxos_member_bit(id)))
			return PAXOS_REFUSE_ATTR(info->extack, attr, -ENOENT,
						 "no member with this id");
	}
	members |= paxos_member_bit(group->core.settings.self);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		/* It has only one id: a second was refused above. */
		id = nla_get_u8(nla_find_nested(attr, PAXOS_A_MEMBER_ID));
		for (i = 1; i <= PAXOS_MEMBERS_MAX; i++) {
			if (i == id || !(members & paxos_member_bit(i)))
				continue;
			other = moved[i] ?:
				rcu_dereference_raw(group->transport.endpoints[i]);
			err = check_beside(info, attr, moved[id], other);
			if (err)
				return err;
		}
	}
	return 0;
}

static void set_bytes(struct paxos_group *group, u32 bytes)
{
	bool more;

	do {
		paxos_group_lock(group);
		group->core.settings.bytes = bytes;
		more = paxos_core_shrink(&group->core);
		paxos_group_unlock(group);
		cond_resched();
	} while (more);
}

/* Takes over the endpoints of @moved. @roaming may be NULL. */
static void set_addresses(struct paxos_group *group,
			  struct paxos_endpoint **moved, struct nlattr *roaming)
{
	u8 id;

	paxos_group_lock(group);
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		if (!moved[id])
			continue;
		paxos_roam_note(group, id, PAXOS_FILED, moved[id]);
		paxos_roam_move(group, id, moved[id]);
		moved[id] = NULL;
	}
	if (roaming)
		WRITE_ONCE(group->transport.roaming, nla_get_u8(roaming));
	paxos_group_unlock(group);
	if (roaming)
		paxos_routes_reset(group);
}

int paxos_nl_group_set(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct paxos_endpoint *moved[PAXOS_MEMBERS_MAX + 1] = {};
	struct paxos_net *groups = paxos_net(group->net);
	struct nlattr **attrs = info->attrs;
	struct paxos_key *keys[2] = {};
	unsigned int noio;
	int i, err;

	err = paxos_keys_parse(info, group->cluster, &keys[0], &keys[1]);
	if (err)
		goto out;
	mutex_lock(&groups->mutex);
	if (group->dead) {
		err = paxos_being_deleted(info);
	} else {
		noio = memalloc_noio_save();
		err = paxos_keys_mode(info, keys[0], rcu_dereference_raw(group->transport.key)) ?:
		      parse_moves(info, group, moved);
		memalloc_noio_restore(noio);
	}
	if (!err) {
		set_addresses(group, moved, attrs[PAXOS_A_ROAMING]);
		if (keys[0])
			paxos_keys_swap(group, keys);
		if (attrs[PAXOS_A_BYTES])
			set_bytes(group, nla_get_u32(attrs[PAXOS_A_BYTES]));
		if (attrs[PAXOS_A_DSCP])
			WRITE_ONCE(group->transport.dscp,
				   nla_get_u8(attrs[PAXOS_A_DSCP]));
	}
	mutex_unlock(&groups->mutex);
out:
	/* Free those that were replaced, or, after an error, the new ones. */
	for (i = 1; i <= PAXOS_MEMBERS_MAX; i++)
		paxos_endpoint_free(moved[i]);
	paxos_key_free(keys[0]);
	paxos_key_free(keys[1]);
	return err;
}

static int peer_set(struct paxos_group *group, struct genl_info *info,
		    struct nlattr *attr)
{
	struct nlattr *part[PAXOS_A_MEMBER_MAX + 1];
	struct paxos_endpoint *told = NULL;
	struct paxos_agent_seen *seen;
	u64 now, ago;
	int err;
	u8 id;

	err = paxos_nest_parse(part, PAXOS_A_MEMBER_MAX, attr,
			       paxos_member_peer_policy, info->extack);
	if (err)
		return err;
	if (!part[PAXOS_A_MEMBER_ID])
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL, "a member needs an id");
	id = nla_get_u8(part[PAXOS_A_MEMBER_ID]);
	if (part[PAXOS_A_MEMBER_ADDRESS]) {
		err = paxos_attr_endpoint(info, attr, part, &told);
		if (err)
			return err;
	}

	paxos_group_lock(group);
	if (!paxos_config_has(&group->core.config, id)) {
		paxos_group_unlock(group);
		paxos_endpoint_free(told);
		return PAXOS_REFUSE_ATTR(info->extack, attr, -ENOENT, "no member with this id");
	}
	if (told)
		paxos_roam_note(group, id, PAXOS_TOLD,
				paxos_link_told(group, id, told));
	paxos_endpoint_free(told);
	now = paxos_now();
	seen = &group->netlink.seen[id];
	if (part[PAXOS_A_MEMBER_AGENT_HEARD]) {
		ago = nla_get_u32(part[PAXOS_A_MEMBER_AGENT_HEARD]);
		ago *= USEC_PER_MSEC;
		seen->heard = now > ago ? now - ago : 1;
		paxos_build_heard(seen, part[PAXOS_A_MEMBER_BUILD],
				  part[PAXOS_A_MEMBER_LEVEL]);
	}
	if (part[PAXOS_A_MEMBER_COMMIT])
		seen->commit = nla_get_u64(part[PAXOS_A_MEMBER_COMMIT]);
	/* The agent may not have noticed yet that the member has another disk. */
	if (part[PAXOS_A_MEMBER_DURABLE] &&
	    paxos_u32_or(part[PAXOS_A_MEMBER_GENERATION], 0) ==
	    paxos_core_generation(&group->core, id)) {
		seen->durable = min_t(u64, PAXOS_NUMBER_MAX,
				      nla_get_u64(part[PAXOS_A_MEMBER_DURABLE]));
		paxos_core_heard(&group->core, id, seen->durable);
	}
	if (part[PAXOS_A_MEMBER_INCARNATION])
		seen->incarnation =
			nla_get_u64(part[PAXOS_A_MEMBER_INCARNATION]);
	if (part[PAXOS_A_MEMBER_SUSPECTED])
		seen->suspected = nla_get_u8(part[PAXOS_A_MEMBER_SUSPECTED]);
	if (!group->dead) {
		paxos_member_heard(group, id, now);
		paxos_divergence_heard(group, id, part, now);
	}
	paxos_group_unlock(group);
	return 0;
}

int paxos_nl_peer_set(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct nlattr *attr;
	int rest, err;

	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		err = peer_set(group, info, attr);
		if (err)
			return err;
	}
	if (!info->attrs[PAXOS_A_UNREADY])
		return 0;
	if (PAXOS_LACKS(info, PAXOS_A_EPOCH, "an epoch"))
		return -EINVAL;
	paxos_group_lock(group);
	/* In another epoch, an id may belong to another disk. */
	if (nla_get_u32(info->attrs[PAXOS_A_EPOCH]) == group->core.config.epoch)
		group->netlink.unready = nla_get_u64(info->attrs[PAXOS_A_UNREADY]);
	paxos_group_unlock(group);
	return 0;
}

/* One PAXOS_A_MEMBER of LINKS_SET into @seconds. */
static int links_parse(struct genl_info *info, struct paxos_group *group,
		       struct nlattr *attr, struct paxos_endpoint **seconds)
{
	struct nlattr *part[PAXOS_A_MEMBER_MAX + 1];
	struct paxos_endpoint *second;
	u8 id, other;
	int err;

	err = parse_member(info, attr, paxos_member_set_policy, part, &second);
	if (err)
		return err;
	id = nla_get_u8(part[PAXOS_A_MEMBER_ID]);
	if (seconds[id]) {
		paxos_endpoint_free(second);
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "two members have the same id");
	}
	seconds[id] = second;
	second->barred = true;
	if (second->family != group->transport.first.family)
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EAFNOSUPPORT,
					 "IPv4 and IPv6 do not mix in one group");
	if (second->scope)
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "a second address cannot be link-local");
	if (paxos_links_same(second, rcu_dereference_raw(group->transport.endpoints[id])))
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "that is the member's first address");
	for (other = 1; other <= PAXOS_MEMBERS_MAX; other++)
		if (other != id && paxos_links_same(second, seconds[other]))
			return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
						 "two members have the same address and port");
	return 0;
}

static int links_set(struct genl_info *info, struct paxos_group *group,
		     struct paxos_endpoint **seconds)
{
	struct nlattr *attr;
	int rest, err;

	if (group->dead)
		return paxos_being_deleted(info);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		err = links_parse(info, group, attr, seconds);
		if (err)
			return err;
	}
	return paxos_links_take(group, seconds, info->extack);
}

int paxos_nl_links_set(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_endpoint *seconds[PAXOS_MEMBERS_MAX + 1] = {};
	struct paxos_group *group = info->user_ptr[0];
	struct paxos_net *groups = paxos_net(group->net);
	unsigned int noio;
	int id, err;

	mutex_lock(&groups->mutex);
	noio = memalloc_noio_save();
	err = links_set(info, group, seconds);
	memalloc_noio_restore(noio);
	mutex_unlock(&groups->mutex);
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++)
		paxos_endpoint_free(seconds[id]);
	return err;
}
