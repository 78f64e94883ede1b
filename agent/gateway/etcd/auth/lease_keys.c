// SPDX-License-Identifier: GPL-2.0
#include "gateway/gateway.h"
#include "lease_keys.h"

/*
 * The store lists only as many keys of a lease as fit in one answer. For a larger lease,
 * and for AUTH_ANY_LEASE, search the gaps between the caller's ranges instead. One such
 * search covers all remaining leases.
 */
static void gap_ask(struct auth_lease_check *check);
static void lease_ask(struct auth_lease_check *check);

static bool check_concerns(const struct auth_lease_check *check, uint64_t lease)
{
	const size_t i = auth_leases_before(check->leases, check->n, lease);

	return *check->leases == AUTH_ANY_LEASE ? lease : i < check->n && check->leases[i] == lease;
}

static void check_pass(struct auth_lease_check *check, size_t n)
{
	check->checked = check->leases[n - 1];
	check->leases += n;
	check->n -= n;
	if (check->n)
		lease_ask(check);
	else
		check->done(check, 0);
}

static int check_error(const struct auth_lease_check *check,
		       const struct paxos_result *answer)
{
	const struct paxos_pair *pair = answer->pairs;
	size_t i;

	if (check->generation != auth_cache.generation)
		return -ERESTART;
	if (answer->error)
		return answer->error == -EKEYEXPIRED ? 0 : answer->error;
	for (i = 0; i < answer->n_pairs; i++, pair++)
		if (check_concerns(check, pair->lease) &&
		    !auth_ranges_cover(check->ranges, from_store(pair->key),
				       (struct bytes){ 0 }))
			return -EACCES;
	return 0;
}

static void gap_take(struct store_call *ask, const struct paxos_result *answer)
{
	struct auth_lease_check *check = (struct auth_lease_check *)ask;
	const int error = check_error(check, answer);

	if (error) {
		check->done(check, error);
	} else if (answer->more && answer->n_pairs) {
		/* At the latest revision, which no compaction can overtake. */
		scan_resume(&check->scan, 0, answer->pairs[answer->n_pairs - 1].key);
	} else if (check->gap == check->ranges->n || check->ranges->items[check->gap].to.endless) {
		check_pass(check, check->n);
	} else {
		check->gap++;
		gap_ask(check);
	}
}

static void gap_ask(struct auth_lease_check *check)
{
	const struct auth_ranges *ranges = check->ranges;
	struct scan *scan = &check->scan;

	scan_set(scan, check->gateway, PAXOS_F_RANGE | PAXOS_F_KEYS, paxos_string(""),
		 paxos_string(""));
	scan->purpose = READ_FOLLOW_UP;
	if (check->gap)
		scan->key = to_store(&ranges->items[check->gap - 1].to.key);
	if (check->gap < ranges->n)
		scan->end = to_store(&ranges->items[check->gap].from.key);
	scan_start(scan, check->gateway->store, gap_take);
}

static void lease_take(struct store_call *ask, const struct paxos_result *answer)
{
	struct auth_lease_check *check = (struct auth_lease_check *)ask;
	const int error = check_error(check, answer);

	if (error)
		check->done(check, error);
	else if (answer->more)
		gap_ask(check);
	else
		check_pass(check, 1);
}

static void lease_ask(struct auth_lease_check *check)
{
	struct paxos_request request = space_request(check->gateway, PAXOS_OP_LEASE);

	request.lease = *check->leases;
	request.flags = PAXOS_F_KEYS;
	store_ask(check->gateway->store, &check->scan.ask, &request, lease_take);
}

bool auth_lease_check(struct auth_lease_check *check, struct call *call,
		      const struct auth_caller *caller)
{
	static const struct auth_ranges nothing;
	const size_t size = caller->n_leases * sizeof(*caller->leases);

	if (caller->n_leases > 1 && !check->copy) {
		check->copy = arena_take(call_arena(call), size);
		if (!check->copy)
			return false;
	}
	check->leases = memcpy(check->copy ?: &check->only, caller->leases, size);
	check->n = caller->n_leases;
	check->gateway = call_gateway(call);
	check->generation = auth_cache.generation;
	check->gap = 0;
	check->ranges = caller->user ? auth_user_ranges(caller->user, caller->access) : NULL;
	if (!check->ranges)
		check->ranges = &nothing;
	if (*check->leases == AUTH_ANY_LEASE)
		gap_ask(check);
	else
		lease_ask(check);
	return true;
}
