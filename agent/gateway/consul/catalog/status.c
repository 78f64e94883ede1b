// SPDX-License-Identifier: GPL-2.0
/* /v1/status: the leader and the voters of the group, as this host knows them. */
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

const struct route status_routes[] = {
	{ HTTP_GET, "/v1/status/leader", get_leader },
	{ HTTP_GET, "/v1/status/peers", get_peers },
	{ 0 }
};
