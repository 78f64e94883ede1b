// SPDX-License-Identifier: GPL-2.0
/* Describes the gateways as the servers and clients of a Consul cluster. */
#include "define.h"
#include "gateway/consul/answer.h"
#include "gateway/consul/client.h"
#include "gateway/consul/presence.h"
#include "gateway/net/place.h"
#include "routes.h"

/* Clients choose the features that they use by this. Nomad places no services below 1.8. */
#define API_VERSION "1.8.0"
/* Consul's gossip port. Nothing listens there. */
#define MEMBER_PORT 8301

enum { MEMBER_ALIVE = 1, MEMBER_FAILED = 4 };

static json_t *member(json_t *name, const char *address, const char *id, bool alive, bool client)
{
	return json_pack("{so,ss,si,s{ss,ss,ss,ss,ss,ss},si,si,si,si,si,si,si}",
			 "Name", name, "Addr", address, "Port", MEMBER_PORT,
			 "Tags", "build", API_VERSION ":", "dc", options.datacenter, "id", id,
			 "role", client ? "node" : "consul", "segment", "", "vsn", "2",
			 "Status", alive ? MEMBER_ALIVE : MEMBER_FAILED,
			 "ProtocolMin", 1, "ProtocolMax", 5, "ProtocolCur", 2,
			 "DelegateMin", 2, "DelegateMax", 5, "DelegateCur", 4);
}

static json_t *member_name(const struct request *request, const char *node)
{
	if (*(request_option(request, "wan") ?: ""))
		return json_sprintf("%s.%s", node, options.datacenter);
	return json_string(node);
}

static void add_member(struct draft *draft, const struct record *node)
{
	const char *name = record_text(node, "Node");
	const struct record *check = mirror_get(KEY(LAYOUT_CHECK, name, CHECK_ALIVE));

	if (presence_is_client(node) && *(request_option(draft->request, "wan") ?: ""))
		return;
	if (check && rights_allow(draft->request->rights, RESOURCE_NODE, name, LEVEL_READ))
		draft_add(draft, NULL, member(member_name(draft->request, name),
					      record_text(node, "Address"), record_text(node, "ID"),
					      !strcmp(record_text(check, "Status"), PASSING),
					      presence_is_client(node)));
}

static bool list_members(struct draft *draft)
{
	return draft_walk(draft, LAYOUT_NODE, "[]", add_member);
}

void show_members(struct request *request)
{
	answer_list(request, list_members, NULL);
}

/* What Nomad looks for. A port of -1 is off. */
static json_t *debug_config(void)
{
	json_t *addresses = json_array();
	char name[ADDRESS_NAME_SIZE];
	union address address;
	unsigned int i;
	int port = -1;

	for (i = 0; i < options.n_dns_listen; i++) {
		if (place_address(options.dns_listen[i], &address))
			continue;
		port = port < 0 ? address_port(&address) : port;
		catalog_append(&addresses, json_sprintf("udp://%s", address_name(&address, name)));
	}
	return json_pack("{ss+,si,so,si,sb}", "DNSDomain", options.domain, ".", "DNSPort", port,
			 "DNSAddrs", addresses, "GRPCPort", -1, "ConnectEnabled", false);
}

void show_self(struct request *request)
{
	const struct record *node = mirror_get(KEY(LAYOUT_NODE, options.node, NULL));
	const char *id = node ? record_text(node, "ID") : "";
	json_t *meta = node ? json_object_get(node->json, "Meta") : NULL;
	json_t *config = json_pack("{ss,ss,ss,ss,sb,ss}", "Datacenter", options.datacenter,
				   "NodeName", options.node, "NodeID", id,
				   "Revision", "paxos-" PAXOS_VERSION, "Server", !is_client(),
				   "Version", API_VERSION);
	json_t *state = is_client() ?
		json_pack("{ss,ss}", "server", "false", "server_addr", servers_current()) :
		json_pack("{ss,so}", "server", "true", "leader_addr", catalog_show_leader());

	reply_json(request, 200,
		   json_pack("{so,so,sn,so,s{so},so}", "Config", config,
			     "DebugConfig", debug_config(), "Coord",
			     "Member", member(json_string(options.node), options.address, id, true,
					      is_client()),
			     "Stats", "consul", state,
			     "Meta", json_is_object(meta) ? json_incref(meta) : json_object()));
}
