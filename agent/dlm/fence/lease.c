// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <linux/paxos_kv.h>
#include "dlm/fence/lease.h"

static int take_state(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	struct lease_state *state = context;

	(void)message;
	*state = (struct lease_state){
		.lease = netlink_u64(attrs[PAXOS_KV_A_LEASE]),
		.ttl = netlink_u64(attrs[PAXOS_KV_A_TTL]),
		.remaining = netlink_u64(attrs[PAXOS_KV_A_REMAINING]),
		.watchdog = netlink_u32(attrs[PAXOS_KV_A_TIMEOUT]),
		.armed = netlink_u8(attrs[PAXOS_KV_A_ARMED]),
		.waits = netlink_u8(attrs[PAXOS_KV_A_WAITS]),
		.adjustable = attrs[PAXOS_KV_A_WAITS],
	};
	return 0;
}

int lease_state(struct store *store, struct lease_state *state)
{
	memset(state, 0, sizeof(*state));
	netlink_begin(&store->netlink, PAXOS_KV_CMD_FENCE_GET, store->group);
	return netlink_ask(&store->netlink, take_state, state);
}

struct changed {
	uint8_t outcome, status;
	uint64_t lease;
};

static int take_changed(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	struct changed *changed = context;

	(void)message;
	changed->outcome = netlink_u8(attrs[PAXOS_KV_A_OUTCOME]);
	changed->status = netlink_u8(attrs[PAXOS_KV_A_STATUS]);
	changed->lease = netlink_u64(attrs[PAXOS_KV_A_LEASE]);
	return 0;
}

/* The answer comes when the group has chosen; an acknowledgement came before. */
static int change(struct store *store, uint8_t cmd, uint16_t type,
		  uint64_t number, struct changed *changed)
{
	struct netlink *netlink = &store->netlink;
	struct nlmsghdr *message;
	int result;

	memset(changed, 0, sizeof(*changed));
	message = store_begin(store, netlink, cmd, store->timeout);
	mnl_attr_put_u64(message, type, number);
	*netlink->error = '\0';
	result = netlink_send(netlink);
	if (result)
		return result;
	do
		result = netlink_receive(netlink, take_changed, changed);
	while (result == -EAGAIN && !*netlink->error);
	if (result)
		return result;
	if (changed->outcome != PAXOS_NL_OUTCOME_CHOSEN) {
		strcpy(netlink->error, "no quorum in time");
		return -ENOLINK;
	}
	if (changed->status == PAXOS_KV_STATUS_NO_SPACE) {
		strcpy(netlink->error, STORE_FULL);
		return -ENOSPC;
	}
	if (changed->status != PAXOS_KV_STATUS_OK) {
		strcpy(netlink->error, "the lease has ended");
		return -ENOKEY;
	}
	return 0;
}

int lease_grant(struct store *store, uint32_t ttl, uint64_t *lease)
{
	struct changed changed;
	int result = change(store, PAXOS_KV_CMD_GRANT, PAXOS_KV_A_TTL, ttl,
			    &changed);

	*lease = changed.lease;
	return result;
}

int lease_revoke(struct store *store, uint64_t lease)
{
	struct changed changed;

	return change(store, PAXOS_KV_CMD_REVOKE, PAXOS_KV_A_LEASE, lease,
		      &changed);
}

int lease_retime(struct store *store, uint64_t lease, uint32_t ttl)
{
	struct nlmsghdr *message = netlink_begin(&store->netlink,
						 PAXOS_KV_CMD_FENCE_KEEP,
						 store->group);

	if (lease)
		mnl_attr_put_u64(message, PAXOS_KV_A_LEASE, lease);
	if (ttl)
		mnl_attr_put_u64(message, PAXOS_KV_A_TTL, ttl);
	return netlink_ask(&store->netlink, NULL, NULL);
}

int lease_keep(struct store *store, uint64_t lease)
{
	return lease_retime(store, lease, 0);
}

int lease_arm(struct store *store, bool armed)
{
	struct nlmsghdr *message;
	struct lease_state state;
	int result = lease_state(store, &state);

	if (result)
		return result;
	message = netlink_begin(&store->netlink, PAXOS_KV_CMD_FENCE_ARM,
				store->group);
	mnl_attr_put_u8(message, PAXOS_KV_A_ARMED, armed);
	if (state.waits)
		mnl_attr_put_u8(message, PAXOS_KV_A_WAITS, 1);
	return netlink_ask(&store->netlink, NULL, NULL);
}

int lease_wait(struct store *store, bool waits)
{
	struct nlmsghdr *message = netlink_begin(&store->netlink,
						 PAXOS_KV_CMD_FENCE_ARM,
						 store->group);

	mnl_attr_put_u8(message, PAXOS_KV_A_WAITS, waits);
	return netlink_ask(&store->netlink, NULL, NULL);
}

int lease_give_watchdog(struct store *store, int fd, uint32_t timeout)
{
	struct nlmsghdr *message = netlink_begin(&store->netlink,
						 PAXOS_KV_CMD_FENCE_WATCHDOG,
						 store->group);

	mnl_attr_put_u32(message, PAXOS_KV_A_WATCHDOG, fd);
	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, timeout);
	return netlink_ask(&store->netlink, NULL, NULL);
}

static int take_fd(void *context, const struct nlmsghdr *message,
		   const struct nlattr *const attrs[])
{
	(void)message;
	if (attrs[PAXOS_KV_A_WATCHDOG])
		*(int *)context = netlink_u32(attrs[PAXOS_KV_A_WATCHDOG]);
	return 0;
}

int lease_borrow_watchdog(struct store *store, uint32_t timeout)
{
	struct nlmsghdr *message = netlink_begin(&store->netlink,
						 PAXOS_KV_CMD_FENCE_WATCHDOG,
						 store->group);
	int fd = -EPROTO, result;

	if (timeout)
		mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, timeout);
	result = netlink_ask(&store->netlink, take_fd, &fd);
	return result ?: fd;
}

int lease_take_watchdog(struct store *store)
{
	return lease_borrow_watchdog(store, 0);
}
