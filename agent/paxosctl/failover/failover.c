// SPDX-License-Identifier: GPL-2.0
/* The commands that steer services. They only change keys; paxos-failover acts on them. */
#include <poll.h>
#include <stdlib.h>
#include "hosts.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"
#include "paxosctl/store/kv.h"
#include "resource/placement.h"

#define LOOK_MS	200
#define REPORT_MS	5000	/* for a paxos-failover that has just started */
#define OPTION_QUORUM { "timeout", 't', "TIME", "how long to wait for a quorum (default: 5s)" }

const struct option_spec failover_options[] = {
	OPTION_GROUP,
	OPTION_QUORUM,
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

/* The one that was read last. */
static struct placement service;

#define tell(...) (print_json ? (void)0 : (print(__VA_ARGS__), (void)print_flush()))

/* @kind: what @name may begin with. */
static int read_keys(struct store *store, const char *name, const char *kind)
{
	const struct paxos_result *list;

	if (placement_name_fits(strncmp(name, kind, strlen(kind)) ? name : name + strlen(kind))) {
		list = placement_read(store->client, name, 0, &service);
		if (list->error || service.known)
			return store_complain(store, list->error, list->text);
	}
	return wrong(store->arguments, "no service is called '%s': see paxosctl failover list", name);
}

static int read_service(struct store *store, const char *name)
{
	return read_keys(store, name, "");
}

/*
 * systemctl start returns before a host has checked its parts and reported. Returns false
 * once this command has waited long enough for that.
 */
static bool wait_for_reports(void)
{
	static int waited_ms;

	if (waited_ms >= REPORT_MS)
		return false;
	poll(NULL, 0, LOOK_MS);
	waited_ms += LOOK_MS;
	return true;
}

/* A host's name may be known only once it has reported. */
static int find_host(struct store *store, const char *host, uint8_t *found)
{
	/* This opens the local replica, which has the names, and brings it up to date. */
	return store_call(store, &(struct paxos_request){ .op = PAXOS_OP_BARRIER }) ?:
	       host_find(store->arguments, store->group, host, REPORT_MS, found);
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
	char text[PLACEMENT_KEY], number[4];
	const struct paxos_bytes key = placement_key(text, name, field, host);
	struct paxos_item item = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key);

	snprintf(number, sizeof(number), "%u", value);
	if (value)
		item = paxos_put(PAXOS_KV_SECTION_THEN, key, paxos_string(number), 0);
	return store_txn(store, &item, 1);
}

static int delete_fields(struct store *store, const char *name, const char *prefix)
{
	char key[PLACEMENT_KEY];

	snprintf(key, sizeof(key), PLACEMENT_KEYS "%s/%s", name, prefix);
	return store_txn(store, (struct paxos_item[]){
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, paxos_string(key)),
	}, 1);
}

static int complain_of_health(struct store *store)
{
	char text[PLACEMENT_LINE];

	placement_judge(&service, 0, text);
	return wrong(store->arguments, "%s", text);
}

/* Does the takeover wait for a silent host whose stop has failed? */
static bool is_blocked(void)
{
	char why[PLACEMENT_LINE];

	return service.stop.ms == PLACEMENT_NEVER && placement_delay(&service, service.stop.host, why);
}

/* Show the progress of @name until it runs where it will stay, or cannot go on. */
static int follow(struct store *store, const char *name)
{
	char line[PLACEMENT_LINE], shown[PLACEMENT_LINE] = "";
	const struct host_report *owner;
	bool staying;
	int result;

	for (; !(result = read_service(store, name)); poll(NULL, 0, LOOK_MS)) {
		owner = &service.hosts[service.owner].report;
		if (is_blocked() || (service.owner ? owner->role == ROLE_STOPPING && *owner->trouble :
						     !placement_successor(&service)))
			return complain_of_health(store);
		staying = owner->role == ROLE_RUNNING && !placement_handover(&service);
		if (!staying && owner->role != ROLE_STARTING && owner->role != ROLE_STOPPING)
			continue;
		snprintf(line, sizeof(line), "%s is %s on host %u (%s)%s%s", name,
			 role_names[owner->role], service.owner, owner->name,
			 *owner->trouble ? ": " : "", owner->trouble);
		if (strcmp(line, shown))
			tell("%s\n", strcpy(shown, line));
		if (staying)
			break;
	}
	return result;
}

/* Does @host report on the service? 0: any host but its owner. */
static bool has_reported(uint8_t host)
{
	for_each_host(id)
		if (service.hosts[id].report.role && (host ? id == host : id != service.owner))
			return true;
	return false;
}

/* As read_service(), but gives @host time to report. */
static int await_report(struct store *store, const char *name, uint8_t host)
{
	int result;

	do
		result = read_service(store, name);
	while (!result && !has_reported(host) && wait_for_reports());
	return result;
}

int run_failover_move(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	const char *name = store->arguments->operands[0];
	const char *host = arguments->n_operands > 1 ? arguments->operands[1] : NULL;
	char why[PLACEMENT_LINE];
	uint8_t to = 0;
	int result;

	result = read_service(store, name) ?: (host ? find_host(store, host, &to) : 0) ?:
		 await_report(store, name, to);
	if (result)
		return result;
	to = to ?: placement_successor(&service);
	if (!to)
		return complain_of_health(store);
	if (to != service.owner) {
		if (placement_obstacle(&service, to, why))
			return wrong(arguments, "host %u cannot take %s: %s", to, name, why);
		if (service.prefer && service.prefer == service.owner)
			return wrong(arguments, "%s would return to host %u, which it prefers: use paxosctl failover prefer or drain",
				     name, service.prefer);
		result = set_field(store, name, "move", 0, to);
	}
	result = result ?: follow(store, name);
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

	result = read_service(store, name);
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

	for (size_t at = 0; placement_next(&before, list, &at);) {
		if (before.owner != id)
			continue;
		result = await_report(store, before.name, 0) ?: follow(store, before.name);
		if (!result && service.owner == id)
			result = complain_of_health(store);
		worst = result > worst ? result : worst;
	}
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
	tell("host %u takes no services until paxosctl failover drain --off %u\n", id, id);
	return result;
}

static int confirm_stop(struct store *store, const char *name)
{
	char text[PLACEMENT_KEY];
	const struct paxos_bytes key = placement_key(text, name, "stop", 0);

	if (!is_blocked())
		return wrong(store->arguments, "%s is not waiting for a silent host that could not stop it: see paxosctl failover list",
			     name);
	return store_txn(store, (struct paxos_item[]){
		paxos_if(PAXOS_KV_TARGET_MOD, key, PAXOS_KV_RELATION_EQUAL, service.stop.mod),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key),
	}, 2);
}

int run_failover_retry(struct store *store)
{
	const char *name = store->arguments->operands[0];
	int result = read_service(store, name);

	if (!result && argument(store->arguments, "stopped"))
		result = confirm_stop(store, name);
	result = result ?: delete_fields(store, name, "failed/");
	if (!result)
		tell("the failures of %s are forgotten\n", name);
	return result;
}

int run_failover_forget(struct store *store)
{
	const char *name = store->arguments->operands[0];
	int result = read_keys(store, name, PAXOS_VOLUME_LOCK);

	for_each_host(id)
		if (!result && service.hosts[id].report.role)
			result = wrong(store->arguments, "stop paxos-%s@%s on host %u (%s) first",
				       placement_volume(&service) ? "volume" : "failover",
				       placement_volume(&service) ?: name, id,
				       service.hosts[id].report.name);
	result = result ?: delete_fields(store, name, "");
	if (!result)
		tell("%s is forgotten\n", name);
	return result;
}
