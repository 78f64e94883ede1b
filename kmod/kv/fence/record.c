// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/string.h>
#include "kv/fence/fence.h"

/* What the store records of fencing: which hosts may write, and the modes of the cluster. */

#define RETRACT_MS	3000

/* Is @lease that of a host which was armed, and is not fenced? */
bool kv_fence_recorded(const struct kv_replica *replica, u64 lease)
{
	char key[FENCE_RECORD_SIZE];
	struct kv_pair pair;

	lockdep_assert_held(&replica->mutex);
	return !kv_get(replica->store, key, kv_fence_record(key, lease), 0, &pair);
}

/* 0: there is no such key. */
static u64 key_revision(const struct kv_replica *replica, const char *key)
{
	struct kv_pair pair;

	lockdep_assert_held(&replica->mutex);
	return kv_get(replica->store, key, strlen(key), 0, &pair) ? 0 : pair.mod;
}

static void retract_done(struct paxos_request *request)
{
	kfree(request);
}

/*
 * Delete the record of this host, which has been disarmed but lacks the agent that paxos-dlm would
 * need for that. If this fails, the host is fenced. If it comes late, the record was rewritten.
 */
void kv_fence_retract(struct kv_replica *replica, u64 lease)
{
	u8 bytes[PAXOS_VITAL_MAX], key[FENCE_RECORD_SIZE];
	struct kv_item item = { .key = key, .key_len = kv_fence_record(key, lease) };
	struct kv_writer writer = { .bytes = bytes };
	struct paxos_request *request;

	BUILD_BUG_ON(sizeof(struct kv_header) + sizeof(struct kv_counts) +
		     2 * (sizeof(struct kv_wire_item) + sizeof(key)) > sizeof(bytes));
	item.number = key_revision(replica, key);
	request = item.number ? kzalloc(sizeof(*request), GFP_NOIO) : NULL;
	if (!request)
		return;
	item.target = KV_ON_MOD;
	item.what = KV_EQUAL;
	kv_entry_txn(&writer);
	kv_entry_item(&writer, KV_IF, &item);
	item = (struct kv_item){ .what = KV_DELETE, .key = key, .key_len = item.key_len };
	kv_entry_item(&writer, KV_THEN, &item);
	kv_entry_reserves(&writer, KV_RESERVES);
	request->done = retract_done;
	if (paxos_propose_vital(replica->handle, request, bytes, writer.len, RETRACT_MS))
		kfree(request);
}

/* Is @lease that of an armed host, in a maintenance mode that was not inherited? */
bool kv_fence_suspended(const struct kv_replica *replica, u64 lease)
{
	u64 since = key_revision(replica, PAXOS_KEYS_MAINTENANCE);

	return since && since > key_revision(replica, PAXOS_KEYS_START) &&
	       kv_fence_recorded(replica, lease);
}

/* When maintenance mode ends, a host that has only just come back needs time to renew. */
void kv_fence_follow_mode(struct kv_replica *replica)
{
	bool on = key_revision(replica, PAXOS_KEYS_MAINTENANCE);

	if (replica->maintenance && !on)
		replica->anew = true;
	replica->maintenance = on;
}

/* This host's store is enough once it has applied a grant, a keep or a barrier. */
bool kv_fence_inert(const struct kv_replica *replica)
{
	return key_revision(replica, PAXOS_KEYS_INERT);
}

/*
 * May the host with @lease still write? This host's store is enough: it knows
 * the lease, and neither a host's lease nor its key in dlm/fence/ ever comes back:
 * its id was not chosen (see kv_fence_keep()).
 */
static int may_write(struct paxos_kv *kv, u64 lease)
{
	char key[FENCE_RECORD_SIZE];
	struct paxos_kv_page page = { .size = 0 };
	struct paxos_kv_lease is;
	int len = kv_fence_record(key, lease);
	int err;

	err = paxos_kv_lease(kv, lease, &is);
	if (err != -EKEYEXPIRED)
		return err ?: 1;
	/* no room for the pair: it is there */
	err = paxos_kv_get(kv, key, len, true, &page, 0);
	return err == -ENOENT ? 0 : err == -ENOSPC ? 1 : err;
}

/**
 * paxos_fence_void() - wait until everything that a host held is void
 * @kv: the store
 * @lease: of that host; this host must have seen a key with it
 * @timeout_ms: how long to wait; 0: do not wait
 *
 * When this returns 0, the lease has ended, so its host has restarted or was
 * never armed; and if paxos-dlm fences that host, it is done. Nobody can write
 * under that lease any more.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait. Not from done().
 * Return: 0; -ETIMEDOUT: not yet; -EINTR; or an error of paxos_kv_lease().
 */
int paxos_fence_void(struct paxos_kv *kv, u64 lease, u32 timeout_ms)
{
	u64 give_up = kv_now_ms() + timeout_ms;
	int err;

	while ((err = may_write(kv, lease)) > 0) {
		if (kv_now_ms() >= give_up)
			return -ETIMEDOUT;
		/* as often as the store looks for leases that are over */
		schedule_timeout_killable(HZ / 10);
		if (fatal_signal_pending(current))
			return -EINTR;
	}
	return err;
}
EXPORT_SYMBOL_GPL(paxos_fence_void);
