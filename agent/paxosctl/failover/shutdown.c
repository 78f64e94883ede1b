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
	struct group_view view;
	uint64_t lease, granted;
	char armed[NAMES_SIZE];
	uint32_t longest;
};

static bool shutdown_votes(const struct group_view *view)
{
	for (unsigned int i = 0; i < view->n_members; i++)
		if (view->members[i].id == view->self)
			return view->members[i].role == PAXOS_NL_ROLE_VOTER && view->agent.value;
	return false;
}

/* This host does not count: whatever could disarm it has already stopped. */
static bool shutdown_find_armed(struct departure *departure)
{
	const struct group_view *view = &departure->view;
	struct fence_host host;
	size_t n = 0;

	departure->longest = 0;
	for (unsigned int i = 0; i < view->n_members; i++) {
		const uint8_t id = view->members[i].id;

		if (id == view->self || !fence_is_armed(&departure->store, id, &host))
			continue;
		n += snprintf(departure->armed + n, NAMES_SIZE - n, "%shost %u (%s)",
			      n ? ", " : "", id, host.name);
		departure->longest = MAX(departure->longest, host.lease_ms);
	}
	return n;
}

/* Without the agent's judgement, go by what the kernel knows. */
static struct control_vitals shutdown_vitals(const struct group_view *view,
					     const struct member_view *member)
{
	const struct control_health *health = &view->warnings.health;

	for (unsigned int i = 0; i < health->n_members; i++)
		if (health->members[i].id == member->id)
			return health->members[i];
	return (struct control_vitals){
		.able = member->up.value && !member->suspected.value,
		.stoppable = true,
	};
}

static bool marker_holds(const struct paxos_pair *marker, const struct member_view *member)
{
	char text[TEXT_SIZE];
	uint64_t incarnation;

	snprintf(text, sizeof(text), "%.*s", (int)marker->value.length,
		 (const char *)marker->value.at);
	return parse_number(text, 0, UINT64_MAX, &incarnation) &&
	       incarnation >= member->incarnation.value;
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
	snprintf(key, sizeof(key), PAXOS_KEYS_STOP "%u", departure->view.self);
	snprintf(value, sizeof(value), "%" PRIu64, departure->view.incarnation.value);
	items[n] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), paxos_string(value),
			     departure->lease);
	result = paxos_call(departure->store.client, &txn);
	return !result->error && result->succeeded;
}

/* True: a quorum stays without this host, and none of it will count on this host. */
static bool shutdown_claim(struct departure *departure)
{
	const struct group_view *view = &departure->view;
	const unsigned int majority = view_voters(view) / 2 + 1;
	struct paxos_item items[PAXOS_NL_MEMBERS_MAX];
	char keys[PAXOS_NL_MEMBERS_MAX][TEXT_SIZE];
	size_t n = 0;

	for (unsigned int i = 0; i < view->n_members; i++) {
		const struct member_view *member = &view->members[i];
		const struct control_vitals vitals = shutdown_vitals(view, member);
		const struct paxos_result *marker;

		if (member->id == view->self && !vitals.stoppable)
			return false;
		if (member->id == view->self || member->role != PAXOS_NL_ROLE_VOTER || !vitals.able)
			continue;
		snprintf(keys[i], TEXT_SIZE, PAXOS_KEYS_STOP "%u", member->id);
		marker = store_known(&departure->store, keys[i], 0);
		if (marker->n_pairs && marker_holds(marker->pairs, member))
			continue;
		items[n++] = paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(keys[i]),
				      PAXOS_KV_RELATION_EQUAL,
				      marker->n_pairs ? marker->pairs->mod : 0);
	}
	return n >= MAX(view->q1.value ?: majority, view->q2.value ?: majority) &&
	       marker_put(departure, items, n);
}

static int shutdown_wait(struct departure *departure, struct kernel *kernel)
{
	const struct paxos_request barrier = { .op = PAXOS_OP_BARRIER };
	struct group_view *view = &departure->view;
	struct store *store = &departure->store;
	const uint32_t limit = argument(store->arguments, "timeout") ? store->timeout : WAIT_MS;
	const uint64_t start = now_ms();
	char said[NAMES_SIZE] = "";
	uint64_t answered = start;

	for (;; change_nap()) {
		bool blocked, current;

		if (view_get(kernel, store->group, view))
			return view_complain(store->arguments, kernel, store->group);
		if (!shutdown_votes(view) || !fence_holds_store(view))
			return EXIT_FINE;
		warnings_get(view->id, CALL_MS, &view->warnings);
		/* The kernel still counts members whose agents have stopped. */
		blocked = view_no_quorum(view) || view->warnings.health.blocked;
		current = !blocked && !paxos_call(store->client, &barrier)->error;
		if (current)
			answered = now_ms();
		if (!shutdown_find_armed(departure) || (current && shutdown_claim(departure)))
			return EXIT_FINE;
		/* Once waiting, outlast any election or outage that the armed hosts survive. */
		if (!current && (*said ? now_ms() - answered > departure->longest : blocked)) {
			complain("group %u: no quorum: not waiting for %s", view->id,
				 departure->armed);
			return EXIT_NO_QUORUM;
		}
		if (now_ms() - start >= limit)
			break;
		if (strcmp(said, departure->armed))
			complain("group %u: this host's vote is needed: waiting up to %g s for %s to release shared storage",
				 view->id, limit / 1000.0, departure->armed);
		memcpy(said, departure->armed, sizeof(said));
	}
	complain("group %u: gave up after %g s: %s may be reset when this host stops", view->id,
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
