// SPDX-License-Identifier: GPL-2.0
#include "kv/replica/replica.h"

/*
 * The time of leases. The leader renews them in its memory, and proposes their expiry.
 * ../README.md has the argument, and the rules that are cited here.
 */
#define EXPIRE_MIN	16
#define PROPOSE_MS	5000	/* timeout for the entries of this file */

static u64 lease_time(const struct kv_lease *lease, u64 begun)
{
	return begun + min_t(u64, lease->ttl, S64_MAX / 2);
}

/*
 * &kv_store.renew. The time of a lease begins when the grant or keep is seen here, so the
 * lease never ends too early. It still wakes when it was to wake before, and is put off then.
 */
void kv_lease_begin(struct kv_store *store, struct kv_lease *lease)
{
	lease->deadline = lease_time(lease, kv_now_ms());
	/* a keep has beaten its end, for which somebody may wait */
	if (lease->wake > lease->deadline)
		kv_lease_wake(store, lease, lease->deadline);
}

/* When the time of @lease is over, as far as this host knows. */
u64 kv_lease_deadline(const struct kv_replica *replica, const struct kv_lease *lease)
{
	return max(lease->deadline, lease_time(lease, replica->since));
}

/* Renew nothing in memory until another KV_KEEP_ALL of this host was applied. */
static void reign_end(struct kv_reign *reign)
{
	reign->seq = 0;
	reign->revision = 0;
}

/* Look at all that this leader has proposed (rule 4). False: it cannot. It may rest. */
static bool reign_foresee(struct kv_replica *replica)
{
	u32 steps = 0;
	u64 slot;
	int len;

	while (!replica->error && !paxos_halted(replica->handle)) {
		slot = max(kv_slot(replica->store), replica->store->foreseen) + 1;
		len = paxos_peek_proposed(replica->handle, &slot, replica->peeked,
					  sizeof(replica->peeked));
		if (len < 0)
			return len == -ENODATA;
		kv_foresee(replica->store, slot, replica->peeked, len);
		kv_step(replica->store, &steps, 4);
	}
	return false;
}

static bool reign_renews(struct kv_replica *replica, u64 id, bool reigns)
{
	struct kv_lease *lease = kv_lease_find(replica->store, id);

	/* rule 3 */
	if (!lease || (replica->reign.revision && lease->deadline <= kv_now_ms()))
		return false;
	kv_lease_begin(replica->store, lease);
	return reigns && lease->renewed >= replica->reign.revision &&
	       kv_lease_lasts(replica->store, lease);
}

/* &paxos_handle_ops.answer: a bit for each lease in @bytes that was renewed. */
u64 kv_reign_answer(void *context, const void *bytes, u32 len, u64 *answer)
{
	struct kv_replica *replica = context;
	struct kv_reign *reign = &replica->reign;
	bool able, reigns;
	u64 applied;
	__le64 id;
	u32 i;

	mutex_lock(&replica->mutex);
	reign->wanted = true;
	able = replica->handle && paxos_leads(replica->handle) && reign_foresee(replica);
	if (!able)
		reign_end(reign);
	reigns = reign->revision && reign->number == paxos_reign(replica->handle);
	for (i = 0; i < min_t(u32, len / sizeof(id), KV_BATCH_MAX); i++) {
		memcpy(&id, bytes + i * sizeof(id), sizeof(id));
		if (reign_renews(replica, le64_to_cpu(id), reigns))
			*answer |= BIT_ULL(i);
	}
	applied = kv_slot(replica->store);
	mutex_unlock(&replica->mutex);
	return able ? applied : 0;
}

static void reign_proposed(struct paxos_request *request)
{
	/* pairs with reign_propose() */
	smp_store_release(&container_of(request, struct kv_reign, request)->proposing, false);
}

/* Rule 2. It may rest. */
static void reign_propose(struct kv_replica *replica)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };
	struct kv_reign *reign = &replica->reign;

	/* pairs with reign_proposed() */
	if (smp_load_acquire(&reign->proposing) || reign->revision ||
	    (reign->seq && reign->request.result == PAXOS_RESULT_CHOSEN) || !reign_foresee(replica))
		return;
	spin_lock_bh(&replica->lock);
	reign->seq = reign->seq ?: kv_seq_next(replica, reign->number);
	spin_unlock_bh(&replica->lock);
	kv_entry_numbers(&writer, KV_KEEP_ALL, reign->number, 0);
	kv_entry_sign(&writer, replica->instance, reign->seq);
	reign->request = (struct paxos_request){ .done = reign_proposed };
	reign->proposing = true;
	if (paxos_propose_vital(replica->handle, &reign->request, bytes, writer.len, PROPOSE_MS))
		reign->proposing = false;
}

/* A leader may be renewing in memory, whatever was known before (rule 6). */
static void reign_begun(struct kv_replica *replica)
{
	spin_lock_bh(&replica->lock);
	replica->reign.begun++;
	replica->reign.vacant = 0;
	spin_unlock_bh(&replica->lock);
}

/* An entry has granted, kept or ended a lease, or has kept all. */
void kv_reign_applied(struct kv_replica *replica, const struct kv_result *result)
{
	const bool ours = result->instance == replica->instance;
	struct kv_reign *reign = &replica->reign;

	lockdep_assert_held(&replica->mutex);
	if (result->type != KV_KEEP_ALL) {
		/* so that not even its first keep needs the log */
		if (ours && !reign->wanted)
			kv_keeps_probe(replica);
		return;
	}
	reign->wanted = true;
	reign_begun(replica);
	if (ours && reign->seq && result->seq == reign->seq) {
		reign->revision = replica->store->applied;
		replica->store->foreseen = 0;
	}
}

/* A snapshot has replaced the store. It does not say how much time its leases have left. */
void kv_reign_loaded(struct kv_replica *replica)
{
	lockdep_assert_held(&replica->mutex);
	replica->anew = true;
	reign_end(&replica->reign);
	reign_begun(replica);
}

/*
 * Propose the end of a lease. The entry has no effect if the lease was kept in the log
 * since. If the proposal is lost, another one is made PROPOSE_MS later. However
 * many leases end at once, half of the calls are left for users. However
 * busy users are, EXPIRE_MIN leases end in a tick; @ended have in this one.
 */
static int lease_expire(struct kv_replica *replica, struct kv_lease *lease, u32 ended)
{
	const struct kv_rank rank = { .places = KV_PLACES_EXPIRE };
	struct kv_answer nobody = { .skb = NULL };
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };

	if (ended >= EXPIRE_MIN && READ_ONCE(replica->n_calls) >= KV_CALLS_MAX / 2)
		return -EAGAIN;
	/* rule 1: the lead may have changed since the tick began, or be about to */
	if (paxos_reign(replica->handle) != replica->reign.number ||
	    lease->renewed > replica->store->applied)
		return -EAGAIN;
	kv_entry_numbers(&writer, KV_REVOKE, lease->id, lease->renewed);
	return kv_call(replica, &nobody, &writer, rank, GFP_NOIO, PROPOSE_MS);
}

/* When may a follower propose the end of @lease, whose time was over at @deadline? Rule 6. */
static u64 lease_abandoned(struct kv_replica *replica, const struct kv_lease *lease, u64 deadline,
			   u64 now)
{
	u64 vacant;

	if (paxos_level(replica->handle) < KV_VERSION_REIGNS)
		return lease_time(lease, deadline);
	spin_lock_bh(&replica->lock);
	vacant = replica->reign.vacant;
	spin_unlock_bh(&replica->lock);
	if (!vacant)
		kv_keeps_probe(replica);
	return lease_time(lease, max(deadline, vacant ?: now));
}

/*
 * A host's lease gets more time instead of ending while fencing is suspended. However many
 * leases there are, only those that wake before the next tick are looked at. Returns the
 * milliseconds until the first of them ends, or KV_TICK_MS. It may rest.
 */
static u32 leases_watch(struct kv_replica *replica, bool leads)
{
	const u64 now = kv_now_ms();
	struct kv_lease *lease;
	u32 ended = 0, steps = 0;
	u64 wake;

	/* after a rest the leases may be those of a snapshot, whose time has not begun */
	while (!replica->anew && (lease = kv_lease_woken(replica->store, now + KV_TICK_MS))) {
		wake = kv_lease_deadline(replica, lease);
		if (wake <= now && !leads)
			wake = lease_abandoned(replica, lease, wake, now);
		if (wake <= now && kv_events->suspended(replica, lease->id)) {
			wake = lease_time(lease, now);
		} else if (wake <= now) {
			if (lease_expire(replica, lease, ended++))
				break;
			wake = now + PROPOSE_MS;
		}
		if (wake == lease->wake)
			return leads ? wake - now : KV_TICK_MS;
		kv_lease_wake(replica->store, lease, wake);
		kv_step(replica->store, &steps, 1);
	}
	return KV_TICK_MS;
}

/* @leads: paxos_leads(), a moment ago. Returns the ms until the next tick. It may rest. */
u32 kv_reign_tick(struct kv_replica *replica, bool leads)
{
	const u64 number = paxos_reign(replica->handle);
	struct kv_reign *reign = &replica->reign;
	u32 rest;

	lockdep_assert_held(&replica->mutex);
	WRITE_ONCE(replica->keeps.asks, paxos_level(replica->handle) >= KV_VERSION_REIGNS);
	leads &= !!number;
	/* rule 5; and while the group could not decide anything, nobody could keep a lease */
	if (replica->anew || (number && number != reign->number) ||
	    (leads ? !replica->led : !replica->quorum))
		replica->since = kv_now_ms();
	replica->anew = false;
	if (number != reign->number)
		reign_end(reign);
	reign->number = number;
	rest = leases_watch(replica, leads);
	if (leads && reign->wanted && replica->keeps.asks && kv_lease_after(replica->store, 0))
		reign_propose(replica);
	return rest;
}
