// SPDX-License-Identifier: GPL-2.0
/* What kmod/kv does by itself around the core: leases run out, and history goes. */
#include "fake.h"

struct fake fake;

static void lease_begin(struct kv_store *store, struct kv_lease *lease)
{
	if (__builtin_add_overflow(fake.now, lease->ttl, &lease->deadline))
		lease->deadline = UINT64_MAX;
	kv_lease_wake(store, lease, lease->deadline);
}

void replica_restart_leases(struct replica *replica)
{
	struct kv_lease *lease;

	for (lease = kv_lease_after(&replica->store, 0); lease; lease = kv_lease_next(lease))
		lease_begin(&replica->store, lease);
}

void fake_start(u64 now)
{
	struct replica *replica;

	fake = (struct fake){
		.members = 3,
		.groups = 1,
		.ram = 16ULL << 30,
		.log_family = 32,
		.kv_family = 33,
		.now = now,
		.ballot = 0x101,
		.leader = 1,
	};
	for (replica = fake.replicas; replica < fake.replicas + FAKE_GROUPS; replica++) {
		kv_store_init(&replica->store, must_alloc, free);
		replica->store.renew = lease_begin;
		TAILQ_INIT(&replica->watches);
		TAILQ_INIT(&replica->waiters);
	}
}

/* Close the ports first. */
void fake_stop(void)
{
	struct replica *replica;
	unsigned int i;

	for (replica = fake.replicas; replica < fake.replicas + FAKE_GROUPS; replica++) {
		for (i = 0; i < FAKE_LOG && i <= replica->store.applied; i++)
			free(replica->log[i]);
		for (i = 1; i <= fake.members; i++)
			copy_free(replica->copies[i]);
		kv_store_clear(&replica->store);
	}
}

/* The lowest slot that the log still has. */
u64 replica_first(const struct replica *replica)
{
	const u64 last = replica->store.applied;

	return last > FAKE_LOG ? last - FAKE_LOG + 1 : 1;
}

void value_apply(const struct datagram *value, struct kv_store *store, u64 *lacking,
		 struct kv_result *result)
{
	/* Only a proposed value that passes for an entry of a later version fails. */
	if (kv_apply(store, store->applied + 1, value->bytes, value->length, result))
		abort();
	while (kv_sweep_due(store))
		kv_sweep(store);
	if (result->need && !kv_can_fit(store, result->need))
		*lacking = result->need;
	else if (result->empty || kv_can_fit(store, *lacking))
		*lacking = 0;
}

u64 replica_apply(struct replica *replica, const void *bytes, u32 len,
		  struct kv_result *result)
{
	struct datagram *value = datagram_new(bytes, len);
	const u64 slot = replica->store.applied + 1;
	unsigned int member;

	free(replica->log[slot % FAKE_LOG]);
	replica->log[slot % FAKE_LOG] = value;
	value_apply(value, &replica->store, &replica->lacking, result);
	for (member = 1; member <= fake.members; member++)
		if (replica->copies[member])
			copy_feed(replica->copies[member], bytes, len);
	return slot;
}

/* All members that are not cut off hear of it. */
bool replica_renew(struct replica *replica, const void *bytes, u32 len, struct kv_result *result)
{
	struct kv_lease *lease;
	struct kv_entry entry;
	unsigned int member;

	if (kv_entry_decode(bytes, len, &entry) || entry.type != KV_KEEP)
		return false;
	lease = kv_lease_find(&replica->store, entry.number);
	if (!lease)
		return false;
	lease_begin(&replica->store, lease);
	result->lease = lease->id;
	for (member = 1; member <= fake.members; member++) {
		struct copy *copy = replica->copies[member];

		if (!copy || !member_leader(member))
			continue;
		lease = kv_lease_find(&copy->store, entry.number);
		if (lease)
			lease_begin(&copy->store, lease);
	}
	return true;
}

static void propose(struct replica *replica, enum kv_type type, u64 number)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };
	struct kv_result result = { .found = NULL };

	kv_entry_numbers(&writer, type, number, 0);
	replica_apply(replica, bytes, writer.len, &result);
}

static void compact(struct replica *replica, u64 revision)
{
	propose(replica, KV_COMPACT_BELOW, revision);
}

bool replica_make_room(struct replica *replica, u64 need)
{
	const u64 surplus = kv_surplus(&replica->store, need);

	if (surplus)
		compact(replica, kv_revision_freeing(&replica->store, surplus));
	return surplus;
}

static void history_tick(struct replica *replica)
{
	const struct kv_store *store = &replica->store;
	const u64 kept = store->history_kept & ~KV_HISTORY_MS;
	u64 revision = 0, more = 1;

	if (kv_history_auto(store) || !fake.leader)
		return;
	if (!(store->history_kept & KV_HISTORY_MS)) {
		revision = store->applied > kept ? store->applied - kept : 0;
		more = kept / 8 ?: 1;
	} else if (fake.now - replica->aged_at >= kept) {
		revision = replica->aged;
		replica->aged = store->applied;
		replica->aged_at = fake.now;
	}
	if (revision > store->compacted + more)
		compact(replica, revision);
}

void fake_tick(u64 now)
{
	const bool due = now / FAKE_TICK_MS != fake.now / FAKE_TICK_MS;
	struct replica *replica;
	struct kv_lease *lease;

	fake.now = now;
	for (replica = fake.replicas; due && replica < fake.replicas + fake.groups;
	     replica++) {
		while (fake.leader && (lease = kv_lease_woken(&replica->store, now)))
			propose(replica, KV_REVOKE, lease->id);
		waiters_tell(replica);
		watches_tell(replica);
		history_tick(replica);
	}
}
