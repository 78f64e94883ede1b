// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/genetlink.h>
#include "answer.h"
#include "cluster.h"
#include "common/netlink.h"
#include "gateway/group.h"
#include "services.h"

/*
 * etcdserverpb.Cluster. Each gateway writes its URL into the store, below a prefix that
 * clients do not see.
 */

#define URLS	"etcd-urls/"
#define ID_SIZE	16

static void url_key(char *key, size_t size, unsigned int id)
{
	snprintf(key, size, URLS "%u", id);
}

/* Our URL, on its way into the store. */
struct advertisement {
	struct store_call ask;
	struct gateway *gateway;
	char key[sizeof(URLS) + ID_SIZE];
};

static void write_url(struct store_call *ask, struct nlmsghdr *message)
{
	const struct advertisement *ours = (struct advertisement *)ask;
	const char *url = ours->gateway->settings.advertise;
	struct nlattr *item;

	store_put_timeout(ask, message);
	item = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, PAXOS_KV_SECTION_THEN);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT, PAXOS_KV_OPERATION_PUT);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY, strlen(ours->key), ours->key);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, strlen(url), url);
	mnl_attr_nest_end(message, item);
}

static void wrote_url(struct store_call *ask, const struct store_answer *answer)
{
	struct advertisement *ours = (struct advertisement *)ask;

	/* It took a while to find out that there is no quorum. */
	if (answer->error == -ETIMEDOUT)
		store_ask(ours->gateway->store, ask);
}

static void write_look(struct store_call *ask, struct nlmsghdr *message)
{
	const struct advertisement *ours = (struct advertisement *)ask;

	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(ours->key), ours->key);
	mnl_attr_put_u8(message, PAXOS_KV_A_EXACT, 1);
	store_put_timeout(ask, message);
}

/* An entry is only worth it if the URL has changed. */
static void looked(struct store_call *ask, const struct store_answer *answer)
{
	const struct nlattr *pair[PAXOS_KV_A_PAIR_MAX + 1] = { NULL };
	struct advertisement *ours = (struct advertisement *)ask;
	const char *url = ours->gateway->settings.advertise;
	const struct nlattr *is;

	if (answer->error) {
		wrote_url(ask, answer);
		return;
	}
	if (answer->attrs[PAXOS_KV_A_PAIR])
		netlink_parse_nested(answer->attrs[PAXOS_KV_A_PAIR], pair,
				     PAXOS_KV_A_PAIR_MAX);
	is = pair[PAXOS_KV_A_PAIR_VALUE];
	if (is && mnl_attr_get_payload_len(is) == strlen(url) &&
	    !memcmp(mnl_attr_get_payload(is), url, strlen(url)))
		return;
	ask->cmd = PAXOS_KV_CMD_TXN;
	ask->read = false;
	ask->write = write_url;
	ask->done = wrote_url;
	store_ask(ours->gateway->store, ask);
}

void cluster_start(struct gateway *gateway)
{
	static struct advertisement ours;

	ours = (struct advertisement){
		.gateway = gateway,
		.ask = {
			.cmd = PAXOS_KV_CMD_GET,
			.read = true,
			.write = write_look,
			.done = looked,
		},
	};
	url_key(ours.key, sizeof(ours.key), store_group(gateway->store)->self);
	store_ask(gateway->store, &ours.ask);
}

/* What belongs to one member of the list. */
struct member {
	char name[ID_SIZE];
	char peer[ADDRESS_NAME_SIZE + 8];
	struct bytes peer_url, client_url;
};

struct listing {
	struct store_call ask;
	struct call *call;
	struct api_member members[PAXOS_NL_MEMBERS_MAX];
	struct member more[PAXOS_NL_MEMBERS_MAX + 1];
};

static void write_listing(struct store_call *ask, struct nlmsghdr *message)
{
	(void)ask;
	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(URLS), URLS);
}

static struct bytes text(const char *text)
{
	return (struct bytes){ .at = (const uint8_t *)text,
			       .length = strlen(text) };
}

static void take_url(struct listing *listing, const struct nlattr *pair)
{
	const struct nlattr *attrs[PAXOS_KV_A_PAIR_MAX + 1];
	const struct nlattr *key, *url;
	char name[sizeof(URLS) + ID_SIZE];
	unsigned long id;

	netlink_parse_nested(pair, attrs, PAXOS_KV_A_PAIR_MAX);
	key = attrs[PAXOS_KV_A_PAIR_KEY];
	url = attrs[PAXOS_KV_A_PAIR_VALUE];
	if (!key || !url || mnl_attr_get_payload_len(key) >= sizeof(name))
		return;
	snprintf(name, sizeof(name), "%.*s", mnl_attr_get_payload_len(key),
		 mnl_attr_get_str(key));
	id = strtoul(name + strlen(URLS), NULL, 10);
	if (id <= PAXOS_NL_MEMBERS_MAX)
		listing->more[id].client_url = (struct bytes){
			.at = mnl_attr_get_payload(url),
			.length = mnl_attr_get_payload_len(url),
		};
}

static void show_member(struct listing *listing, struct api_member *shown,
			const struct group *group, unsigned int id)
{
	struct member *member = &listing->more[id];
	char address[ADDRESS_NAME_SIZE];

	shown->id = id;
	shown->is_learner = group->learners[id];
	snprintf(member->peer, sizeof(member->peer), "udp://%s",
		 address_name(&group->addresses[id], address));
	member->peer_url = text(member->peer);
	shown->peer_urls = (struct list){ .items = &member->peer_url, .n = 1 };
	/* One without a name has not been started, as clients see it. */
	if (!member->client_url.length)
		return;
	snprintf(member->name, sizeof(member->name), "%u", id);
	shown->name = text(member->name);
	shown->client_urls = (struct list){ .items = &member->client_url, .n = 1 };
}

static void answer_listing(struct store_call *ask,
			   const struct store_answer *answer)
{
	struct listing *listing = (struct listing *)ask;
	struct gateway *gateway = call_gateway(listing->call);
	const struct group *group = store_group(gateway->store);
	struct api_member_list_response response = {
		.header = answer_header(gateway, store_seen(gateway->store)),
		.members = { .items = listing->members },
	};
	const struct nlattr *attr;
	unsigned int id;

	if (answer->error) {
		answer_fail(listing->call, answer);
		return;
	}
	mnl_attr_for_each(attr, answer->message, sizeof(struct genlmsghdr))
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_PAIR)
			take_url(listing, attr);
	listing->more[group->self].client_url = text(gateway->settings.advertise);
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (group->addresses[id].any.sa_family != AF_UNSPEC)
			show_member(listing,
				    &listing->members[response.members.n++],
				    group, id);
	call_reply(listing->call, &response);
}

void cluster_member_list(struct call *call, const void *request)
{
	struct listing *listing = answer_take(call, sizeof(*listing));

	(void)request;
	if (!listing)
		return;
	listing->call = call;
	listing->ask.cmd = PAXOS_KV_CMD_GET;
	listing->ask.read = true;
	listing->ask.write = write_listing;
	listing->ask.done = answer_listing;
	store_ask(call_gateway(call)->store, &listing->ask);
}
