// SPDX-License-Identifier: GPL-2.0
/*
 * before-shutdown: wait while an armed host needs this host's vote.
 *
 * Heartbeats cannot stop two voters from leaving at once, each counting on the other. So a
 * voter first puts a marker, dlm/stop/ID, on condition that no other marker has changed. The
 * value is its incarnation, so a reboot voids the marker even before its lease expires.
 */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include "fence.h"
#include "member/config.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

#define WAIT_MS		120000
#define CALL_MS		3000
#define MARKER_MS	60000	/* for the agent to stop, and for the others to notice */
#define TEXT_SIZE	24	/* of a marker's key or value */
#define NAMES_SIZE	(PAXOS_NL_MEMBERS_MAX * (FENCE_NAME_MAX + 16))

const struct option_spec shutdown_options[] = {
	OPTION_GROUP,
	{ "config", 'c', "FILE", "the group of this paxosd.conf" },
	{ "timeout", 't', "TIME", "how long to wait at most (default: 120s)" },
	OPTION_END
};

/*
 * @lease: for the marker, or 0; @granted: when it was requested
 * @armed: the other armed hosts, in words; @longest: of their leases, in ms
 */
struct departure {
	struct store store;
	struct group_state state;
	struct warnings warnings;
	uint64_t lease, granted;
	char armed[NAMES_SIZE];
	uint32_t longest;
};

static bool shutdown_votes(const struct group_state *state)
{
	const struct group_member *self = members_find(state, state->self);

	return self && self->role == PAXOS_NL_ROLE_VOTER && state->agent;
}

/* This host does not count: whatever could disarm it has already stopped. */
static bool shutdown_find_armed(struct departure *departure)
{
	const struct group_state *state = &departure->state;
	struct fence_host host;
	size_t n = 0;

	departure->longest = 0;
	for (unsigned int i = 0; i < state->n_members; i++) {
		const uint8_t id = state->members[i].id;

		if (id == state->self || !fence_is_armed(&departure->store, id, &host))
			continue;
		n += snprintf(departure->armed + n, NAMES_SIZE - n, "%shost %u (%s)",
			      n ? ", " : "", id, host.name);
		departure->longest = MAX(departure->longest, host.lease_ms);
	}
	return n;
}

/* Without the agent's judgement, go by what the kernel knows. */
static struct control_vitals shutdown_vitals(const struct warnings *warnings,
					     const struct group_member *member)
{
	const struct control_health *health = &warnings->health;

	for (unsigned int i = 0; i < health->n_members; i++)
		if (health->members[i].id == member->id)
			return health->members[i];
	return (struct control_vitals){
		.able = member->up && !member->numbers[PAXOS_A_MEMBER_SUSPECTED],
		.stoppable = true,
	};
}

static bool marker_holds(const struct paxos_pair *marker, const struct group_member *member)
{
	char text[TEXT_SIZE];
	uint64_t incarnation;

	snprintf(text, sizeof(text), "%.*s", (int)marker->value.length,
		 (const char *)marker->value.at);
	return parse_number(text, 0, UINT64_MAX, &incarnation) &&
	       incarnation >= member->numbers[PAXOS_A_MEMBER_INCARNATION];
}

/* Put this host's marker if the @n compares of @items hold. @items has room for one more. */
static bool marker_put(struct departure *departure, struct paxos_item *items, size_t n)
{
	const struct paxos_request grant = { .op = PAXOS_OP_GRANT, .ttl = MARKER_MS };
	const struct paxos_request txn = { .op = PAXOS_OP_TXN, .items = items, .n_items = n + 1 };
	char key[TEXT_SIZE], value[TEXT_SIZE];
	const struct paxos_result *result;

	if (!departure->lease || now_ms() - departure->granted > MARKER_MS / 6) {
		departure->granted = now_ms();
		result = paxos_call(departure->store.client, &grant);
		departure->lease = result->error ? 0 : result->lease;
	}
	if (!departure->lease)
		return false;
	snprintf(key, sizeof(key), PAXOS_KEYS_STOP "%u", departure->state.self);
	snprintf(value, sizeof(value), "%" PRIu64, departure->state.incarnation);
	items[n] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), paxos_string(value),
			     departure->lease);
	result = paxos_call(departure->store.client, &txn);
	return !result->error && result->succeeded;
}

/* True: a quorum stays without this host, and none of it will count on this host. */
static bool shutdown_claim(struct departure *departure)
{
	const struct group_state *state = &departure->state;
	struct paxos_item items[PAXOS_NL_MEMBERS_MAX];
	char keys[PAXOS_NL_MEMBERS_MAX][TEXT_SIZE];
	size_t n = 0;

	for (unsigned int i = 0; i < state->n_members; i++) {
		const struct group_member *member = &state->members[i];
		const struct control_vitals vitals = shutdown_vitals(&departure->warnings, member);
		const struct paxos_result *marker;

		if (member->id == state->self && !vitals.stoppable)
			return false;
		if (member->id == state->self || member->role != PAXOS_NL_ROLE_VOTER || !vitals.able)
			continue;
		snprintf(keys[i], TEXT_SIZE, PAXOS_KEYS_STOP "%u", member->id);
		marker = store_known(&departure->store, keys[i], 0);
		if (marker->n_pairs && marker_holds(marker->pairs, member))
			continue;
		items[n++] = paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(keys[i]),
				      PAXOS_KV_RELATION_EQUAL,
				      marker->n_pairs ? marker->pairs->mod : 0);
	}
	return n >= MAX(state->q1, state->q2) && marker_put(departure, items, n);
}

static int shutdown_wait(struct departure *departure, struct kernel *kernel)
{
	const struct paxos_request barrier = { .op = PAXOS_OP_BARRIER };
	struct group_state *state = &departure->state;
	struct store *store = &departure->store;
	const uint32_t limit = argument(store->arguments, "timeout") ? store->timeout : WAIT_MS;
	const uint64_t start = now_ms();
	char said[NAMES_SIZE] = "";
	uint64_t answered = start;

	for (;; change_nap()) {
		bool blocked, current;

		if (view_get(kernel, store->group, state))
			return view_complain(store->arguments, kernel, store->group);
		if (!shutdown_votes(state) || !fence_holds_store(state))
			return EXIT_FINE;
		warnings_get(state->id, CALL_MS, &departure->warnings);
		/* The kernel still counts members whose agents have stopped. */
		blocked = standing_no_quorum(state) || departure->warnings.health.blocked;
		current = !blocked && !paxos_call(store->client, &barrier)->error;
		if (current)
			answered = now_ms();
		if (!shutdown_find_armed(departure) || (current && shutdown_claim(departure)))
			return EXIT_FINE;
		/* Once waiting, outlast any election or outage that the armed hosts survive. */
		if (!current && (*said ? now_ms() - answered > departure->longest : blocked)) {
			complain("group %u: no quorum: not waiting for %s", state->id,
				 departure->armed);
			return EXIT_NO_QUORUM;
		}
		if (now_ms() - start >= limit)
			break;
		if (strcmp(said, departure->armed))
			complain("group %u: this host's vote is needed: waiting up to %g s for %s to release shared storage",
				 state->id, limit / 1000.0, departure->armed);
		memcpy(said, departure->armed, sizeof(said));
	}
	complain("group %u: gave up after %g s: %s may be reset when this host stops", state->id,
		 limit / 1000.0, departure->armed);
	return EXIT_ERROR;
}

int run_shutdown(const struct arguments *arguments)
{
	const char *path = argument(arguments, "config");
	static struct departure departure;
	static struct config config;
	struct kernel *kernel;
	char error[512];
	int result;

	if (path && argument(arguments, "group"))
		return wrong(arguments, "--config and --group exclude each other");
	/* The resolver may have stopped already. */
	if (path && config_read_offline(&config, path, error, sizeof(error)))
		return wrong(arguments, "%s", error);
	if (store_open_group(arguments, config.group, &departure.store))
		return EXIT_ERROR;
	paxos_client_set_timeout(departure.store.client, CALL_MS);
	paxos_client_set_reserve(departure.store.client, PAXOS_KV_RESERVE_ALL);
	kernel = view_connect(arguments);
	result = kernel ? shutdown_wait(&departure, kernel) : EXIT_ERROR;
	kernel_close(kernel);
	store_close(&departure.store);
	return result;
}
