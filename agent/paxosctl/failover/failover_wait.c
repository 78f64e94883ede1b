// SPDX-License-Identifier: GPL-2.0
/* A command changes a service's keys, and follows what paxos-failover makes of that. */
#include <poll.h>
#include "failover.h"

#define LOOK_MS		200
#define SILENCE_MS	65000	/* the report of a dead host lasts for its Lease */
#define REPORT_MS	5000	/* for a paxos-failover that has just started */

struct placement service;

int service_read(struct store *store, const char *name, const char *kind)
{
	const struct paxos_result *list;

	if (placement_name_fits(strncmp(name, kind, strlen(kind)) ? name : name + strlen(kind))) {
		list = placement_read(store->client, name, 0, &service);
		if (list->error || service.known)
			return store_complain(store, list->error, list->text);
	}
	return wrong(store->arguments, "no service is called '%s': see paxosctl failover list", name);
}

int service_set(struct store *store, const char *name, const char *field, uint8_t host,
		const char *value)
{
	char text[PLACEMENT_KEY];
	const struct paxos_bytes key = placement_key(text, name, field, host);

	return store_txn(store, (struct paxos_item[]){
		value ? paxos_put(PAXOS_KV_SECTION_THEN, key, paxos_string(value), 0) :
			paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key),
	}, 1);
}

int service_delete(struct store *store, const char *name, const char *prefix)
{
	char key[PLACEMENT_KEY];

	snprintf(key, sizeof(key), PLACEMENT_KEYS "%s/%s", name, prefix);
	return store_txn(store, (struct paxos_item[]){
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, paxos_string(key)),
	}, 1);
}

bool service_nap(void)
{
	static int waited_ms;

	if (waited_ms >= REPORT_MS)
		return false;
	poll(NULL, 0, LOOK_MS);
	waited_ms += LOOK_MS;
	return true;
}

bool service_has_report(uint8_t host)
{
	for_each_host(id)
		if (service.hosts[id].report.role && (host ? id == host : id != service.owner))
			return true;
	return false;
}

unsigned int service_failures(const struct placement *placement)
{
	unsigned int n = 0;

	for_each_host(id)
		n += placement->hosts[id].failures;
	return n;
}

bool service_is_healthy(const struct placement *placement)
{
	const struct host_report *owner = &placement->hosts[placement->owner].report;

	return owner->role == ROLE_RUNNING && !*owner->trouble;
}

int service_complain(struct store *store)
{
	char text[PLACEMENT_LINE];
	const enum placement_health health = placement_judge(&service, 0, text);
	const char *why = placement_hold(&service);

	if (health == PLACEMENT_DOWN || (health && !why))
		return wrong(store->arguments, "%s", text);
	/* All that is fine for the status: a stop, maintenance mode, and a Follow that fails. */
	return wrong(store->arguments, "%s does not move: %s", service.name,
		     why ?: "Follow succeeds on none of its standbys");
}

/* Has a stop failed, on a host that says so or has fallen silent since? */
static bool is_stuck(void)
{
	const struct host_report *owner = &service.hosts[service.owner].report;
	char why[PLACEMENT_LINE];

	return (owner->role == ROLE_STOPPING && *owner->trouble) ||
	       (service.stop.ms == PLACEMENT_NEVER && placement_delay(&service, service.stop.host, why));
}

static void show_owner(void)
{
	const struct host_report *owner = &service.hosts[service.owner].report;
	static char shown[PLACEMENT_LINE];
	char line[PLACEMENT_LINE];

	snprintf(line, sizeof(line), "%s is %s on host %u (%s)%s%s", service.name,
		 role_names[owner->role], service.owner, owner->name,
		 *owner->trouble ? ": " : "", owner->trouble);
	if (strcmp(line, shown))
		tell("%s\n", strcpy(shown, line));
}

int service_follow(struct store *store, const char *name, unsigned int failures)
{
	enum role role;
	bool staying;
	int result;

	for (; !(result = service_read(store, name, "")); poll(NULL, 0, LOOK_MS)) {
		if (service_failures(&service) > failures)
			break;
		if (is_stuck() || (!service.owner && !placement_successor(&service)))
			return service_complain(store);
		role = service.hosts[service.owner].report.role;
		staying = role == ROLE_RUNNING && !placement_handover(&service);
		if (staying || role == ROLE_STARTING || role == ROLE_STOPPING)
			show_owner();
		if (staying)
			break;
	}
	return result;
}

/* The hosts would go on for ever. This gives up once there has been a failure for each. */
int service_settle(struct store *store, const char *name)
{
	unsigned int failures = service_failures(&service);

	for_each_host(id)
		failures += !!service.hosts[id].report.role;
	return service_follow(store, name, failures) ?:
	       service_is_healthy(&service) ? EXIT_FINE : service_complain(store);
}

int service_await_start(struct store *store, const char *name)
{
	int result;

	do
		result = service_read(store, name, "");
	while (!result && !service.owner && !placement_successor(&service) && service_nap());
	return result ?: service_settle(store, name);
}

int service_note_stop(struct store *store, const char *name)
{
	char text[PLACEMENT_KEY];
	const struct paxos_bytes key = placement_key(text, name, "stop", 0);

	return store_txn(store, (struct paxos_item[]){
		paxos_if(PAXOS_KV_TARGET_MOD, key, PAXOS_KV_RELATION_EQUAL, service.stop.mod),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key),
	}, 2);
}

int service_await_stop(struct store *store, const char *name)
{
	const uint64_t end = now_ms() + SILENCE_MS;
	uint64_t heard = now_ms(), mod = 0;
	enum role role;
	int result;

	for (; !(result = service_read(store, name, "")) && placement_holder(&service);
	     poll(NULL, 0, LOOK_MS)) {
		role = service.hosts[placement_holder(&service)].report.role;
		if (role || service.owner || service.stop.mod != mod)
			heard = now_ms();
		mod = service.stop.mod;
		if (is_stuck())
			return service_complain(store);
		if (role == ROLE_STOPPING && service.owner)
			show_owner();
		if (role == ROLE_RUNNING && now_ms() >= end)
			return wrong(store->arguments, "%s is still running on host %u. If that host's paxos-failover@%s is older than this tool, restart it",
				     name, placement_holder(&service), name);
		/* As a standby would, if there is none. */
		if (now_ms() - heard > service.stop.ms && !role && !service.owner) {
			result = service_note_stop(store, name);
			if (result)
				break;
		}
	}
	return result;
}
