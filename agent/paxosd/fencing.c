// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/genetlink.h>
#include <linux/paxos_keys.h>
#include <linux/paxos_kv.h>
#include "common/fence_host.h"
#include "fencing.h"
#include "warnings.h"

#define SLOW_LOOKS	3	/* so that the warning does not flap */
#define UNFENCED_LOOKS	5	/* fencing that works is done by then */

/* The lease of this host, in ms. */
struct own {
	bool armed, waits;
	uint32_t ttl, watchdog;
	uint64_t age, took;
};

/* What the keys of paxos-dlm say. */
struct keys {
	bool maintenance;
	unsigned int n;
	uint64_t leases[PAXOS_NL_MEMBERS_MAX];	/* that hosts have */
	struct fence_host unfenced;
};

static int take_own(void *context, const struct nlmsghdr *message,
		    const struct nlattr *const attrs[])
{
	(void)message;
	*(struct own *)context = (struct own){
		.armed = netlink_u8(attrs[PAXOS_KV_A_ARMED]),
		.waits = netlink_u8(attrs[PAXOS_KV_A_WAITS]),
		.ttl = netlink_u64(attrs[PAXOS_KV_A_TTL]),
		.watchdog = netlink_u32(attrs[PAXOS_KV_A_TIMEOUT]),
		.age = netlink_u64(attrs[PAXOS_KV_A_AGE]),
		.took = netlink_u64(attrs[PAXOS_KV_A_TOOK]),
	};
	return 0;
}

static void judge_lease(struct fencing *fencing, const struct own *own)
{
	const char *danger = own->waits ? "lose its lease" : "be reset";
	uint32_t limit = own->ttl / 4;
	struct fence_times times;

	fence_times(&times, own->ttl, own->watchdog);
	if (own->watchdog && times.young < limit)
		limit = times.young;
	if (own->armed && own->age > own->ttl / 2) {
		warning_caution(WARNING_SLOW_LEASE,
				"this host's lease of %g s was last renewed %g s ago: the host may %s. Check the network and the other members",
				own->ttl / 1000.0, own->age / 1000.0, danger);
		fencing->slow = SLOW_LOOKS;
	} else if (own->armed && own->took > limit / 2) {
		warning_caution(WARNING_SLOW_LEASE,
				"renewing this host's lease took %g s; above %g s the host may %s. Check the log disks and the network, or raise Lease in dlm.conf",
				own->took / 1000.0, limit / 1000.0, danger);
		fencing->slow = SLOW_LOOKS;
	} else if (!fencing->slow || !--fencing->slow) {
		warning_clear(WARNING_SLOW_LEASE);
	}
}

static int take_group(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	const struct nlattr *member[PAXOS_A_MEMBER_MAX + 1], *attr;
	const struct own *own = context;
	unsigned int voters = 0;

	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_A_MEMBER)
			continue;
		netlink_parse_nested(attr, member, PAXOS_A_MEMBER_MAX);
		voters += netlink_u8(member[PAXOS_A_MEMBER_ROLE]) ==
			  PAXOS_NL_ROLE_VOTER;
	}
	if (own->armed && voters > 1 &&
	    (netlink_u8(attrs[PAXOS_A_Q1]) == voters ||
	     netlink_u8(attrs[PAXOS_A_Q2]) == voters))
		warning_caution(WARNING_NO_SPARE,
				"the group needs all of its %u voters: if any of them stops, this host %s. Add a tie-breaker (OPERATING.md)",
				voters, own->waits ? "freezes" : "is reset");
	else
		warning_clear(WARNING_NO_SPARE);
	return 0;
}

static bool is_alive(const struct keys *keys, uint64_t lease)
{
	unsigned int i;

	for (i = 0; i < keys->n; i++)
		if (keys->leases[i] == lease)
			return true;
	return false;
}

static bool begins(const char *key, const char *prefix)
{
	return !strncmp(key, prefix, strlen(prefix));
}

static int take_key(void *context, const struct nlmsghdr *message,
		    const struct nlattr *const attrs[])
{
	const struct nlattr *pair[PAXOS_KV_A_PAIR_MAX + 1], *name, *value;
	struct keys *keys = context;
	struct fence_host host;
	char key[64];

	(void)message;
	if (!attrs[PAXOS_KV_A_PAIR])
		return -EPROTO;
	netlink_parse_nested(attrs[PAXOS_KV_A_PAIR], pair, PAXOS_KV_A_PAIR_MAX);
	name = pair[PAXOS_KV_A_PAIR_KEY];
	value = pair[PAXOS_KV_A_PAIR_VALUE];
	if (!name || !value)
		return -EPROTO;
	if (!paxos_keys_owner(mnl_attr_get_payload(name),
			      mnl_attr_get_payload_len(name), 0))
		return 0;
	snprintf(key, sizeof(key), "%.*s", mnl_attr_get_payload_len(name),
		 (const char *)mnl_attr_get_payload(name));
	if (!strcmp(key, PAXOS_KEYS_MAINTENANCE))
		keys->maintenance = true;
	else if (begins(key, FENCE_HOST_KEYS) && keys->n < PAXOS_NL_MEMBERS_MAX)
		keys->leases[keys->n++] =
			netlink_u64(pair[PAXOS_KV_A_PAIR_LEASE]);
	else if (begins(key, PAXOS_KEYS_FENCE) &&
		 !is_alive(keys, strtoull(key + strlen(PAXOS_KEYS_FENCE), NULL,
					  10)) &&
		 fence_host_parse(&host, mnl_attr_get_payload(value),
				  mnl_attr_get_payload_len(value)))
		keys->unfenced = host;
	return 0;
}

static int list(struct netlink *store, uint32_t group, const char *prefix,
		struct keys *keys)
{
	struct nlmsghdr *message = netlink_begin(store, PAXOS_KV_CMD_GET, group);

	message->nlmsg_flags |= NLM_F_DUMP;
	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(prefix), prefix);
	return netlink_ask(store, take_key, keys);
}

static void judge_keys(struct fencing *fencing, const struct keys *keys)
{
	const struct fence_host *host = &keys->unfenced;

	if (keys->maintenance)
		warning_caution(WARNING_MAINTENANCE,
				"maintenance mode: no host is reset, fenced or recovered. End it with paxosctl maintenance off");
	else
		warning_clear(WARNING_MAINTENANCE);
	if (!host->id) {
		fencing->unfenced = 0;
		warning_clear(WARNING_UNFENCED);
	} else if (++fencing->unfenced >= UNFENCED_LOOKS) {
		warning_caution(WARNING_UNFENCED,
				"host %u (%s) has lost its lease and is not fenced, so its lockspaces wait: see paxosctl dlm. If it is off, run paxosctl fence --off %u",
				host->id, host->name, host->id);
	}
}

void fencing_measure(struct fencing *fencing, struct netlink *kernel,
		     struct netlink *store, uint32_t group)
{
	struct keys keys = { .n = 0 };
	struct own own;

	netlink_begin(store, PAXOS_KV_CMD_FENCE_GET, group);
	if (!netlink_ask(store, take_own, &own)) {
		judge_lease(fencing, &own);
		netlink_begin(kernel, PAXOS_CMD_GROUP_GET, group);
		netlink_ask(kernel, take_group, &own);
	}
	if (!list(store, group, FENCE_HOST_KEYS, &keys) &&
	    !list(store, group, PAXOS_KEYS_FENCE, &keys) &&
	    !list(store, group, PAXOS_KEYS_MAINTENANCE, &keys))
		judge_keys(fencing, &keys);
}

void fencing_clear(struct fencing *fencing)
{
	static const struct keys none;

	judge_keys(fencing, &none);
	warning_clear(WARNING_SLOW_LEASE);
	warning_clear(WARNING_NO_SPARE);
}
