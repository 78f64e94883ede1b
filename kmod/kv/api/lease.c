// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include "kv/api/api.h"

/* linux/paxos_kv.h: the leases of kernel subsystems. */

/**
 * paxos_kv_grant() - begin a lease
 * @kv: the store
 * @ttl_ms: the lease ends if it was not kept for this long; its keys are
 *          deleted with it. A host that holds the store counts this time from
 *          when it heard of the grant or keep, or began to lead. So the lease
 *          may end late (after twice the time if the leader's host does not
 *          hold the store), but never too early
 * @lease: receives the id of the lease
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn(). After -ETIME or -EINTR there may be a lease that
 * nobody knows; it ends by itself.
 */
int paxos_kv_grant(struct paxos_kv *kv, u64 ttl_ms, u64 *lease, u32 timeout_ms)
{
	return kv_user_numbers(kv, KV_GRANT, ttl_ms, lease, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_kv_grant);

/**
 * paxos_kv_keep() - keep a lease: its time begins again
 * @kv: the store
 * @lease: id of the lease
 * @timeout_ms: as for paxos_kv_submit()
 *
 * It does not wait for long work on earlier entries, so this host may not have
 * applied those when it returns.
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn(); -EKEYEXPIRED: the lease has ended, or dates from
 * before a restore or a recovery.
 */
int paxos_kv_keep(struct paxos_kv *kv, u64 lease, u32 timeout_ms)
{
	return kv_user_numbers(kv, KV_KEEP, lease, NULL, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_kv_keep);

/**
 * paxos_kv_revoke() - end a lease, and delete its keys
 * @kv: the store
 * @lease: id of the lease
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn(); -EKEYEXPIRED: the lease has already ended.
 */
int paxos_kv_revoke(struct paxos_kv *kv, u64 lease, u32 timeout_ms)
{
	return kv_user_numbers(kv, KV_REVOKE, lease, NULL, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_kv_revoke);

typedef struct kv_lease *(*kv_lease_of)(const struct kv_store *store, u64 id);

/* Describe the lease that @find returns for @id; if there is none: @none. */
static int tell_lease(struct paxos_kv *kv, kv_lease_of find, u64 id, int none,
		      struct paxos_kv_lease *what)
{
	struct kv_replica *replica = kv->replica;
	const struct kv_lease *lease;
	u64 now = kv_now_ms(), deadline;
	int err;

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica);
	lease = find(replica->store, id);
	if (!err && !lease)
		err = none;
	if (!err) {
		deadline = kv_lease_deadline(replica, lease);
		*what = (struct paxos_kv_lease){
			.id = lease->id,
			.ttl_ms = lease->ttl,
			.remaining_ms = deadline > now ? deadline - now : 0,
			.renewed = lease->renewed,
		};
	}
	mutex_unlock(&replica->mutex);
	return err;
}

/**
 * paxos_kv_lease() - what this host knows about a lease
 * @kv: the store
 * @lease: id of the lease
 * @what: filled
 *
 * Context: Process context, sleeps. Not from done().
 * Return: 0; -EKEYEXPIRED: this host knows no such lease; or -ESHUTDOWN,
 * -ENOTRECOVERABLE, -EPROTO, -EBADMSG as in linux/paxos_kv.h.
 */
int paxos_kv_lease(struct paxos_kv *kv, u64 lease, struct paxos_kv_lease *what)
{
	return tell_lease(kv, kv_lease_find, lease, -EKEYEXPIRED, what);
}
EXPORT_SYMBOL_GPL(paxos_kv_lease);

/**
 * paxos_kv_lease_after() - list the leases that this host knows
 * @kv: the store
 * @lease: 0 for the first lease; or an id, of a lease that may have ended
 * @what: filled with the lease with the next higher id
 *
 * Leases may begin and end between two calls. A lease that exists all the time
 * is never left out.
 *
 * Context: Process context, sleeps. Not from done().
 * Return: 0; -ENOENT: there is none after @lease; or as paxos_kv_lease().
 */
int paxos_kv_lease_after(struct paxos_kv *kv, u64 lease,
			 struct paxos_kv_lease *what)
{
	return tell_lease(kv, kv_lease_after, lease, -ENOENT, what);
}
EXPORT_SYMBOL_GPL(paxos_kv_lease_after);
