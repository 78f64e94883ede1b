// SPDX-License-Identifier: GPL-2.0
#include "fence/lease.h"

#define CALL(store, ...) store_call(store, (struct paxos_request){ __VA_ARGS__ })

int lease_state(struct store *store, struct lease_state *state)
{
	const struct paxos_result *result = CALL(store, .op = PAXOS_OP_FENCE_GET);

	*state = (struct lease_state){
		.lease = result->lease,
		.ttl = result->ttl,
		.remaining = result->remaining,
		.watchdog = result->fence.watchdog,
		.unfed = result->fence.unfed,
		.armed = result->fence.armed,
		.waits = result->fence.waits,
	};
	return result->error;
}

int lease_grant(struct store *store, uint32_t ttl, uint64_t *lease)
{
	const struct paxos_result *result =
		CALL(store, .op = PAXOS_OP_GRANT, .ttl = ttl);

	*lease = result->lease;
	return result->error;
}

int lease_revoke(struct store *store, uint64_t lease)
{
	return CALL(store, .op = PAXOS_OP_REVOKE, .lease = lease)->error;
}

int lease_retime(struct store *store, uint64_t lease, uint32_t ttl)
{
	return CALL(store, .op = PAXOS_OP_FENCE_KEEP, .lease = lease,
		    .ttl = ttl)->error;
}

int lease_keep(struct store *store, uint64_t lease)
{
	return lease_retime(store, lease, 0);
}

int lease_arm(struct store *store, bool armed)
{
	struct lease_state state;

	return lease_state(store, &state) ?:
	       CALL(store, .op = PAXOS_OP_FENCE_ARM, .number = armed,
		    .flags = state.waits ? PAXOS_F_WAITS : 0)->error;
}

int lease_wait(struct store *store, bool waits)
{
	return CALL(store, .op = PAXOS_OP_FENCE_WAITS, .number = waits)->error;
}

int lease_give_watchdog(struct store *store, int fd, uint32_t timeout)
{
	return CALL(store, .op = PAXOS_OP_FENCE_GIVE, .number = fd,
		    .ttl = timeout)->error;
}

int lease_borrow_watchdog(struct store *store, uint32_t timeout)
{
	const struct paxos_result *result =
		CALL(store, .op = PAXOS_OP_FENCE_TAKE, .ttl = timeout);

	return result->error ?: result->fence.descriptor;
}

int lease_take_watchdog(struct store *store)
{
	return lease_borrow_watchdog(store, 0);
}
