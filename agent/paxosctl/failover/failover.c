// SPDX-License-Identifier: GPL-2.0
/* The commands that steer services. They only change keys; paxos-failover acts on them. */
#include <poll.h>
#include <stdlib.h>
#include "failover.h"
#include "hosts.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

#define NAME_MS	5000	/* for a host to report its name */
#define TRIAL_MS 5000	/* after a move. An owner looks at its units every 2 s */
#define LOOK_MS	200
#define OPTION_QUORUM { "timeout", 't', "TIME", "how long to wait for a quorum (default: 5s)" }

const struct option_spec failover_options[] = {
	OPTION_GROUP,
	OPTION_QUORUM,
	OPTION_END
};

const struct option_spec failover_add_options[] = {
	OPTION_GROUP,
	OPTION_QUORUM,
	{ "file", 'f', "FILE", "read the settings from this file, or -" },
	OPTION_END
};

const struct option_spec failover_drain_options[] = {
	OPTION_GROUP,
	OPTION_QUORUM,
	{ "off", 0, NULL, "let the host take services again" },
	OPTION_END
};

const struct option_spec failover_retry_options[] = {
	OPTION_GROUP,
	OPTION_QUORUM,
	{ "stopped", 0, NULL, "confirm that its former owner does not run it" },
	OPTION_END
};

/* A host's name may be known only once it has reported. */
static int find_host(struct store *store, const char *host, uint8_t *found)
{
	/* This opens the local replica, which has the names, and brings it up to date. */
	return store_call(store, &(struct paxos_request){ .op = PAXOS_OP_BARRIER }) ?:
	       host_find(store->arguments, store->group, host, NAME_MS, found);
}

/* After a mistyped id, the administrator would take down a host that was not drained. */
static int check_member(struct store *store, uint8_t id)
{
	static struct group_state state;

	return view_read(store->arguments, &store->group, &state) ?:
	       members_find(&state, id) ? EXIT_FINE :
	       wrong(store->arguments, "group %u has no member %u", store->group, id);
}

/* Set a field to the member id @value, or delete it if that is 0. */
static int set_field(struct store *store, const char *name, const char *field, uint8_t host,
		     uint8_t value)
{
	char number[4];

	snprintf(number, sizeof(number), "%u", value);
	return service_set(store, name, field, host, value ? number : NULL);
}

/* As service_read(), but gives @host time to report. */
static int await_report(struct store *store, const char *name, uint8_t host)
{
	int result;

	do
		result = service_read(store, name, "");
	while (!result && !service_has_report(host) && service_nap());
	return result;
}

/* Has a service that was healthy @before failed on another host since? Then @why says how. */
static bool has_failed(const struct placement *before, char why[PLACEMENT_LINE])
{
	for_each_host(id) {
		const struct placement_host *host = &service.hosts[id];
		const char *failure = host->failures > before->hosts[id].failures ? host->failure :
				      host->report.role == ROLE_RUNNING ? host->report.trouble : "";

		if (*failure && id != before->owner && service_is_healthy(before))
			return snprintf(why, PLACEMENT_LINE, "%s failed on host %u: %s", service.name, id,
					failure);
	}
	return false;
}

/* Follow a service that leaves the owner that it had @before, until it fails or has lasted. */
static int await_trial(struct store *store, const struct placement *before)
{
	int result = service_follow(store, before->name, service_failures(before));
	const uint64_t end = now_ms() + TRIAL_MS;
	char why[PLACEMENT_LINE];

	while (!result && service.owner != before->owner && !has_failed(before, why) && now_ms() < end) {
		poll(NULL, 0, LOOK_MS);
		result = service_read(store, before->name, "");
	}
	return result;
}

/* If it fails, send it back. That first undoes a drain, so *@drained is no longer certain. */
static int await_move(struct store *store, const struct placement *before, bool *drained)
{
	const char *name = before->name;
	char why[PLACEMENT_LINE];
	int result = await_trial(store, before);

	if (!has_failed(before, why))
		return result ?: service_settle(store, name);
	tell("%s\n", why);
	if (drained) {
		*drained = false;
		result = set_field(store, PLACEMENT_ALL, "drain", before->owner, 0);
		if (result)
			return result;
		wrong(store->arguments, "host %u is not drained", before->owner);
	}
	return set_field(store, name, "move", 0, before->owner) ?: service_await_start(store, name) ?:
	       wrong(store->arguments, "%s. It is %s on host %u", why,
		     service.owner == before->owner ? "back" : "now", service.owner);
}

int run_failover_move(struct store *store)
{
	static struct placement before;
	const struct arguments *arguments = store->arguments;
	const char *name = store->arguments->operands[0];
	const char *host = arguments->n_operands > 1 ? arguments->operands[1] : NULL;
	char why[PLACEMENT_LINE];
	uint8_t to = 0;
	int result;

	result = service_read(store, name, "") ?: (host ? find_host(store, host, &to) : 0) ?:
		 await_report(store, name, to);
	if (result)
		return result;
	to = to ?: placement_successor(&service);
	if (!to)
		return service_complain(store);
	before = service;
	if (to != service.owner) {
		if (placement_obstacle(&service, to, why))
			return wrong(arguments, "host %u cannot take %s: %s", to, name, why);
		if (service.prefer && service.prefer == service.owner)
			return wrong(arguments, "%s would return to host %u, which it prefers: use paxosctl failover prefer or drain",
				     name, service.prefer);
		result = set_field(store, name, "move", 0, to);
	}
	result = result ?: await_move(store, &before, NULL);
	if (result || service.owner == to)
		return result;
	return wrong(arguments, "%s did not stay on host %u: %s", name, to,
		     placement_obstacle(&service, to, why) ?: "see its journal");
}

int run_failover_prefer(struct store *store)
{
	const char *name = store->arguments->operands[0];
	const char *host = store->arguments->operands[1];
	uint8_t id = 0;
	int result;

	result = service_read(store, name, "");
	if (!result && strcmp(host, "none"))
		result = find_host(store, host, &id);
	result = result ?: set_field(store, name, "prefer", 0, id);
	if (!result && id)
		tell("%s prefers host %u\n", name, id);
	else if (!result)
		tell("%s prefers no host\n", name);
	return result;
}

/* Follow each service that host @id had in @list. */
static int await_departures(struct store *store, const struct paxos_result *list, uint8_t id)
{
	static struct placement before;
	int worst = EXIT_FINE, result;
	bool drained = true;

	for (size_t at = 0; drained && placement_next(&before, list, &at);) {
		if (before.owner != id)
			continue;
		result = await_report(store, before.name, 0) ?: await_move(store, &before, &drained);
		if (!result && !placement_is_drained(&service, id))
			return wrong(store->arguments, "host %u is not drained: another command has undone that", id);
		if (!result && service.owner == id)
			result = service_complain(store);
		worst = result > worst ? result : worst;
	}
	if (drained)
		tell("host %u takes no services until paxosctl failover drain --off %u\n", id, id);
	return worst;
}

int run_failover_drain(struct store *store)
{
	const bool off = argument(store->arguments, "off");
	struct paxos_result *list;
	uint8_t id;
	int result;

	result = find_host(store, store->arguments->operands[0], &id) ?:
		 (off ? EXIT_FINE : check_member(store, id)) ?:
		 set_field(store, PLACEMENT_ALL, "drain", id, off ? 0 : id) ?:
		 store_call(store, &(struct paxos_request){
			.op = PAXOS_OP_LIST,
			.flags = PAXOS_F_PREFIX,
			.key = paxos_string(PLACEMENT_KEYS),
			.revision = off ? 0 : store->result->revision,
		 });
	if (result)
		return result;
	if (off) {
		tell("host %u takes services again\n", id);
		return EXIT_FINE;
	}
	list = paxos_result_copy(store->result);
	if (!list)
		abort();
	result = await_departures(store, list, id);
	free(list);
	return result;
}

static int confirm_stop(struct store *store, const char *name)
{
	char why[PLACEMENT_LINE];

	if (service.stop.ms != PLACEMENT_NEVER || !placement_delay(&service, service.stop.host, why))
		return wrong(store->arguments, "%s is not waiting for a silent host that could not stop it: see paxosctl failover list",
			     name);
	return service_note_stop(store, name);
}

int run_failover_retry(struct store *store)
{
	const char *name = store->arguments->operands[0];
	int result = service_read(store, name, "");

	if (!result && argument(store->arguments, "stopped"))
		result = confirm_stop(store, name);
	result = result ?: service_delete(store, name, "failed/");
	if (!result)
		tell("the failures of %s are forgotten\n", name);
	return result;
}

static int set_mode(struct store *store, enum placement_mode mode)
{
	const char *name = store->arguments->operands[0];
	const int result = service_read(store, name, "");

	/* A pause would let it start. */
	if (!result && mode == PLACEMENT_PAUSED && service.mode == PLACEMENT_STOPPED)
		return wrong(store->arguments, "%s is stopped, and cannot be paused", name);
	return result ?: service_set(store, name, "mode", 0, mode ? placement_modes[mode] : NULL);
}

int run_failover_stop(struct store *store)
{
	const char *name = store->arguments->operands[0];
	const int result = set_mode(store, PLACEMENT_STOPPED) ?: service_await_stop(store, name);

	if (!result)
		tell("%s is stopped until paxosctl failover start %s\n", name, name);
	return result;
}

int run_failover_pause(struct store *store)
{
	const char *name = store->arguments->operands[0];
	const int result = set_mode(store, PLACEMENT_PAUSED);

	if (!result)
		tell("%s does not fail over until paxosctl failover start %s\n", name, name);
	return result;
}

int run_failover_start(struct store *store)
{
	return set_mode(store, PLACEMENT_NORMAL) ?:
	       service_await_start(store, store->arguments->operands[0]);
}

int run_failover_forget(struct store *store)
{
	const char *name = store->arguments->operands[0];
	int result = service_read(store, name, PAXOS_VOLUME_LOCK);

	if (!result && service.shared)
		return wrong(store->arguments, "%s has a shared definition: use paxosctl failover remove", name);
	for_each_host(id)
		if (!result && service.hosts[id].report.role)
			result = wrong(store->arguments, "stop paxos-%s@%s on host %u (%s) first",
				       placement_volume(&service) ? "volume" : "failover",
				       placement_volume(&service) ?: name, id,
				       service.hosts[id].report.name);
	result = result ?: service_delete(store, name, "");
	if (!result)
		tell("%s is forgotten\n", name);
	return result;
}
