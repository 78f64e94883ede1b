// SPDX-License-Identifier: GPL-2.0
/* /v1/status and /v1/operator: the leader and the members of the group, as this host knows them. */
#include "gateway/consul/options.h"
#include "gateway/store/group.h"
#include "internal.h"

static bool is_member(const struct group *group, unsigned int id)
{
	return id <= PAXOS_NL_MEMBERS_MAX && group->addresses[id].any.sa_family != AF_UNSPEC;
}

static json_t *show_member(const struct group *group, unsigned int id)
{
	char name[ADDRESS_NAME_SIZE];

	return json_string(is_member(group, id) ? address_name(&group->addresses[id], name) : "");
}

json_t *catalog_show_leader(void)
{
	const struct group *group = store_group(consul->store);

	return show_member(group, group->leader);
}

static void get_leader(struct request *request)
{
	reply_json(request, 200, catalog_show_leader());
}

static void get_peers(struct request *request)
{
	const struct group *group = store_group(consul->store);
	json_t *peers = json_array();
	unsigned int id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (is_member(group, id) && !group->learners[id])
			catalog_append(&peers, show_member(group, id));
	reply_json(request, 200, peers);
}

/* The node of the gateway that runs on that member. */
static const char *node_of(unsigned int id)
{
	const struct record *alive;

	mirror_for_each(alive, LAYOUT_ALIVE)
		if (json_integer_value(json_object_get(alive->json, "Member")) == id)
			return layout_after(alive->key, LAYOUT_ALIVE);
	return "(unknown)";
}

/* The leader's report may be older than the others, and Consul's command subtracts unsigned. */
static json_int_t last_index(const struct group *group, unsigned int id)
{
	uint64_t most = group->commit;

	if (id != group->leader)
		return id == group->self ? group->commit : group->commits[id];
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (is_member(group, id) && group->commits[id] > most)
			most = group->commits[id];
	return most;
}

static void get_configuration(struct request *request)
{
	const struct group *group = store_group(consul->store);
	json_t *servers;
	unsigned int id;

	if (!request_may(request, RESOURCE_OPERATOR, "", LEVEL_READ))
		return;
	if (!group->leader && !request_option(request, "stale")) {
		reply_error(request, -ENOLINK);
		return;
	}
	servers = json_array();
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (is_member(group, id))
			catalog_append(&servers, json_pack(
				"{so ss so sb sb ss sI}", "ID", json_sprintf("%u", id),
				"Node", node_of(id), "Address", show_member(group, id),
				"Leader", id == group->leader, "Voter", !group->learners[id],
				"ProtocolVersion", "3", "LastIndex", last_index(group, id)));
	reply_json(request, 200, json_pack("{so sI}", "Servers", servers,
					   "Index", (json_int_t)group->epoch));
}

const struct route status_routes[] = {
	{ HTTP_GET, "/v1/status/leader", get_leader },
	{ HTTP_GET, "/v1/status/peers", get_peers },
	{ HTTP_GET, "/v1/operator/raft/configuration", get_configuration },
	{ 0 }
};
