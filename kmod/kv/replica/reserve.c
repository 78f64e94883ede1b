// SPDX-License-Identifier: GPL-2.0
#include "kv/replica/replica.h"

/* Which requests may use the reserved places, and the reserved room. */

/* @reserve: enum paxos_kv_reserve; @kept: the lease that it keeps, or 0 */
struct kv_rank kv_rank_of(u8 reserve, u64 kept)
{
	static const struct kv_rank ranks[] = {
		[PAXOS_KV_RESERVE_PLACES] = { 0, KV_PLACES_ASKED, 0 },
		[PAXOS_KV_RESERVE_HALF] = { 0, KV_PLACES_ASKED, KV_RESERVES / 2 },
		[PAXOS_KV_RESERVE_ALL] = { 0, KV_PLACES_ALL, KV_RESERVES },
	};
	struct kv_rank rank = ranks[reserve];

	rank.kept = kept;
	if (kept && !reserve)
		rank.places = kept & KV_LEASE_CHOSEN ? KV_PLACES_KEEP_CHOSEN :
						       KV_PLACES_KEEP;
	return rank;
}

struct kv_rank kv_nl_rank(const struct genl_info *info)
{
	const struct nlattr *reserve = info->attrs[PAXOS_KV_A_RESERVE];
	const struct nlattr *lease = info->attrs[PAXOS_KV_A_LEASE];
	bool keeps = lease && info->genlhdr->cmd == PAXOS_KV_CMD_KEEP;

	return kv_rank_of(reserve ? nla_get_u8(reserve) : 0,
			  keeps ? nla_get_u64(lease) : 0);
}

/*
 * Fencing and locks rest on leases. While the store has none, all of the
 * member's proposals are for everybody.
 */
void kv_reserve_tick(struct kv_replica *replica)
{
	bool needed = kv_lease_after(replica->store, 0);

	lockdep_assert_held(&replica->mutex);
	if (needed != replica->reserving)
		paxos_reserve(replica->handle, needed);
	replica->reserving = needed;
}
