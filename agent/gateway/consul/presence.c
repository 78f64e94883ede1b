// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include "base/say.h"
#include "catalog.h"
#include "client.h"
#include "gateway/store/group.h"
#include "history.h"
#include "options.h"
#include "presence.h"
#include "session.h"
#include "stats.h"
#include "uuid.h"

#define START	 (3 * SECOND)
#define TAKEN	 "another host's gateway is the node %s: give each its own NodeName"

/*
 * @lease: of LAYOUT_ALIVE; 0: none. @current: the records have this run's settings, unless there
 * was no room for them, and they are @overdue.
 */
static struct {
	struct update update;
	struct store_call ask;
	struct timer timer;
	uint64_t lease;
	bool updates, current, overdue, fails;
} presence;

static void presence_tick(struct timer *timer);

static const struct record *alive_record(void)
{
	return mirror_get(KEY(LAYOUT_ALIVE, options.node, NULL));
}

static uint64_t alive_number(const char *name)
{
	const struct record *alive = alive_record();

	return alive ? json_integer_value(json_object_get(alive->json, name)) : 0;
}

/* A member that was removed can do no more harm. */
static bool name_is_taken(void)
{
	const struct group *group = store_group(consul->store);
	const uint64_t member = alive_number("Member");

	if (alive_record() && *record_text(alive_record(), "Client"))
		return true;
	return member != group->self && member <= PAXOS_NL_MEMBERS_MAX &&
	       group->addresses[member].any.sa_family != AF_UNSPEC;
}

bool presence_established(void)
{
	const struct record *check = mirror_get(KEY(LAYOUT_CHECK, options.node, CHECK_ALIVE));

	if (!alive_record() || !check || strcmp(record_text(check, "Status"), "passing"))
		return false;
	return presence.current && alive_record()->lease == presence.lease &&
	       mirror_get(KEY(LAYOUT_SERVICE, options.node, SERVICE_SELF));
}

json_t *presence_check(const char *node, bool alive)
{
	return json_pack("{ss ss ss ss ss ss ss ss s{}}", "Node", node, "CheckID", CHECK_ALIVE,
			 "Name", "Serf Health Status", "Status", alive ? "passing" : "critical",
			 "Notes", "", "Output",
			 alive ? "Agent alive and reachable" : "Agent not live or unreachable",
			 "ServiceID", "", "Type", "", "Definition");
}

json_t *presence_node(json_t *agent)
{
	char text[UUID_SIZE];
	sd_id128_t id;

	crypto_generichash(id.bytes, sizeof(id), (const uint8_t *)options.node,
			   strlen(options.node), NULL, 0);
	return json_pack("{ss ss ss s{ss ss} so so*}", "ID", uuid_text(id, text),
			 "Node", options.node, "Address", options.address,
			 "TaggedAddresses", "lan", options.address, "wan", options.address,
			 "Meta", json_incref(options.meta) ?: json_object(),
			 "Agent", agent);
}

void presence_put(struct update *update, const char *key, json_t *json)
{
	const struct record *old = mirror_get(key);

	if (old && json && !json_equal(old->json, json) && update_economizes(update))
		json_decref(json);
	else
		update_put(update, key, json, 0);
}

static void presence_register(struct update *update)
{
	const struct group *group = store_group(consul->store);
	json_t *self = json_pack("{ss si}", "Service", SERVICE_SELF,
				 "Port", address_port(&group->addresses[group->self]));

	if (name_is_taken())
		fault_set(&update->fault, 500, TAKEN, options.node);
	if (presence.lease)
		update_put(update, KEY(LAYOUT_ALIVE, options.node, NULL),
			   json_pack("{si si}", "Member", group->self, "TTL", options.node_timeout),
			   presence.lease);
	presence_put(update, KEY(LAYOUT_NODE, options.node, NULL), presence_node(NULL));
	update_put(update, KEY(LAYOUT_CHECK, options.node, CHECK_ALIVE),
		   presence_check(options.node, presence.lease), 0);
	presence_put(update, KEY(LAYOUT_SERVICE, options.node, SERVICE_SELF),
		     catalog_parse_service(options.node, self, "Service", &update->fault));
	json_decref(self);
}

void presence_plan(struct update *update)
{
	if (!mirror_get(KEY(LAYOUT_NODE, options.node, NULL)) || (!is_client() && name_is_taken()))
		presence_register(update);
}

static void presence_registered(struct update *update)
{
	if (update->fault.code && !presence.fails)
		say_warning("cannot register this node: %s", update->fault.text);
	presence.fails = update->fault.code;
	presence.current = !presence.fails;
	presence.overdue = update->economizes;
	presence.updates = false;
	stats.alive = presence_established();
}

static void presence_renewed(struct store_call *ask, const struct paxos_result *result)
{
	const uint64_t period = options.node_timeout * 1000ULL / PRESENCE_RENEWALS;

	(void)ask;
	if (!result->error && !presence.lease)
		presence.lease = result->lease;
	if (result->error == -EKEYEXPIRED)
		presence.lease = 0;
	stats.alive = !result->error && presence_established();
	timer_set(&presence.timer, result->error ? period / 4 : period, presence_tick);
	if (result->error || (stats.alive && !presence.overdue) || presence.updates)
		return;
	presence.updates = true;
	update_submit(&presence.update, options.node, presence_register, presence_registered);
}

static void presence_tick(struct timer *timer)
{
	struct paxos_request request = { .op = PAXOS_OP_GRANT, .ttl = options.node_timeout };

	(void)timer;
	/* The lease outlives a restart, so that an upgrade ends no sessions. */
	if (!name_is_taken() && alive_number("TTL") == options.node_timeout &&
	    !history_inherited(alive_record()->mod))
		presence.lease = alive_record()->lease;
	if (presence.lease)
		request = (struct paxos_request){ .op = PAXOS_OP_KEEP, .lease = presence.lease };
	store_ask(consul->store, &presence.ask, &request, presence_renewed);
}

/* After a restore, the lease's id may be someone else's. */
static void presence_loaded(void)
{
	store_forget(consul->store, &presence.ask);
	timer_cancel(&presence.timer);
	presence.lease = 0;
	presence_tick(NULL);
}

/* Two gateways of one node would undo each other's services and checks. */
static void presence_changed(const struct record *was, const struct record *is, uint64_t revision)
{
	(void)was, (void)revision;
	if (!is || !layout_after(is->key, LAYOUT_ALIVE) || consul->failed || !name_is_taken())
		return;
	/* Worth a restart: if that gateway has stopped, its lease ends soon. */
	say_error(TAKEN, options.node);
	consul->failed = true;
	consul->stops = true;
}

void presence_start(void)
{
	static struct observer observer = {
		.changed = presence_changed, .loaded = presence_loaded,
	};
	const uint64_t end = timer_now() + START;

	mirror_observe(&observer);
	while (!presence_established() && !consul->stops && timer_now() < end)
		sd_event_run(consul->event, SECOND / 10);
}
