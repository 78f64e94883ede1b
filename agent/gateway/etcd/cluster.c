// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "answer.h"
#include "cluster.h"
#include "gateway/store/consistency.h"
#include "gateway/store/group.h"
#include "gateway/store/space.h"
#include "services.h"

/*
 * etcdserverpb.Cluster. Each gateway writes its URL into the store, below a prefix that
 * clients do not see, as of/MEMBER/PREFIX.
 */

#define OWN_URL	 "of/%u/%s"
#define ID_SIZE	 16
#define URL_KEY	 (ID_SIZE + SETTINGS_TEXT)
#define OUTDATED 8

enum url_kind { URL_UNKNOWN, URL_OURS, URL_FOREIGN };

/* What @pair is to a gateway with @settings; *@id: its member. */
static enum url_kind url_kind(const struct settings *settings, const struct paxos_pair *pair,
			      unsigned int *id)
{
	char key[URL_KEY], *rest;
	unsigned long number;

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length, (const char *)pair->key.at);
	number = strncmp(key, "of/", 3) ? 0 : strtoul(key + 3, &rest, 10);
	*id = number <= PAXOS_NL_MEMBERS_MAX ? number : 0;
	if (!*id || *rest != '/')
		return URL_UNKNOWN;
	return strcmp(rest + 1, settings->prefix) ? URL_FOREIGN : URL_OURS;
}

/* Our URL, on its way into the store. */
struct advertisement {
	struct store_call ask;
	struct gateway *gateway;
	unsigned int self;
};

static void advertise(struct advertisement *ours);

static void wrote_url(struct store_call *ask, const struct paxos_result *answer)
{
	/* It took a while to find out that there is no quorum. */
	if (store_timed_out(answer->error))
		advertise((struct advertisement *)ask);
}

/* An entry is only worth it if something has changed. */
static void looked(struct store_call *ask, const struct paxos_result *answer)
{
	struct advertisement *ours = (struct advertisement *)ask;
	const struct settings *settings = &ours->gateway->settings;
	const struct paxos_bytes url = paxos_string(settings->advertise);
	struct paxos_item items[OUTDATED + 1];
	char own[URL_KEY];
	const struct paxos_pair *pair;
	bool written = false;
	enum url_kind kind;
	unsigned int id;
	size_t i, n = 0;

	if (answer->error) {
		wrote_url(ask, answer);
		return;
	}
	for (i = 0; i < answer->n_pairs; i++) {
		pair = &answer->pairs[i];
		kind = url_kind(settings, pair, &id);
		if (id != ours->self || !bytes_are(from_store(pair->value), settings->advertise))
			continue;
		written |= kind == URL_OURS;
		/* This URL used to serve another Prefix. */
		if (kind == URL_FOREIGN && n < OUTDATED)
			items[n++] = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE,
					      pair->key);
	}
	snprintf(own, sizeof(own), OWN_URL, ours->self, settings->prefix);
	if (!written)
		items[n++] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(own), url, 0);
	if (n)
		store_ask(ours->gateway->store, ask, &(struct paxos_request){
			.op = PAXOS_OP_TXN, .space = paxos_string(URLS),
			.items = items, .n_items = n,
		}, wrote_url);
}

static void advertise(struct advertisement *ours)
{
	store_read(ours->gateway->store, &ours->ask, READ_LATEST,
		   &(struct paxos_request){ .flags = PAXOS_F_PREFIX, .space = paxos_string(URLS) },
		   looked);
}

/* Then advertise() has nothing to do, and the first put gets revision 2, as in etcd. */
void cluster_first_keys(struct gateway *gateway, struct paxos_item *puts)
{
	static char own[sizeof(URLS) + URL_KEY];
	const struct paxos_bytes url = paxos_string(gateway->settings.advertise);
	const unsigned int self = store_group(gateway->store)->self;

	snprintf(own, sizeof(own), URLS OWN_URL, self, gateway->settings.prefix);
	puts[0] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(own), url, 0);
}

/* Clients learn from any member where else they can go, so tell the others our URL. */
void methods_start(struct gateway *gateway)
{
	static struct advertisement ours;

	ours = (struct advertisement){ .gateway = gateway };
	ours.self = store_group(gateway->store)->self;
	advertise(&ours);
	auth_start(gateway);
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

static struct bytes text(const char *text)
{
	return (struct bytes){ .at = (const uint8_t *)text,
			       .length = strlen(text) };
}

static void take_urls(struct listing *listing, const struct paxos_result *answer,
		      const struct settings *settings)
{
	unsigned int id;

	for (size_t i = 0; i < answer->n_pairs; i++)
		if (url_kind(settings, &answer->pairs[i], &id) == URL_OURS)
			listing->more[id].client_url = from_store(answer->pairs[i].value);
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
			   const struct paxos_result *answer)
{
	struct listing *listing = (struct listing *)ask;
	struct gateway *gateway = call_gateway(listing->call);
	const struct group *group = store_group_now(gateway->store);
	struct api_member_list_response response = {
		.header = answer_header(gateway, store_seen(gateway->store)),
		.members = { .items = listing->members },
	};
	unsigned int id;

	if (answer_failed(listing->call, answer))
		return;
	take_urls(listing, answer, &gateway->settings);
	listing->more[group->self].client_url = text(gateway->settings.advertise);
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (group->addresses[id].any.sa_family != AF_UNSPEC)
			show_member(listing,
				    &listing->members[response.members.n++],
				    group, id);
	call_reply(listing->call, &response);
}

void cluster_member_list(struct call *call, const void *message)
{
	const struct api_member_list_request *request = message;
	struct listing *listing = answer_take(call, sizeof(*listing));

	if (!listing)
		return;
	listing->call = call;
	store_read(call_gateway(call)->store, &listing->ask,
		   read_for_client(!request->linearizable),
		   &(struct paxos_request){ .flags = PAXOS_F_PREFIX, .space = paxos_string(URLS) },
		   answer_listing);
}

/* A member is a whole host, with locks and fencing: not for etcd's clients to change. */
static void refuse_change(struct call *call, const char *command)
{
	call_fail(call, GRPC_UNIMPLEMENTED,
		  "paxos-etcd does not change members: run 'paxosctl member %s' on a member",
		  command);
}

void cluster_member_add(struct call *call, const void *request)
{
	(void)request;
	refuse_change(call, "add ID ADDRESS");
}

void cluster_member_remove(struct call *call, const void *request)
{
	(void)request;
	refuse_change(call, "remove ID");
}

void cluster_member_update(struct call *call, const void *request)
{
	(void)request;
	refuse_change(call, "move ID ADDRESS");
}

void cluster_member_promote(struct call *call, const void *request)
{
	(void)request;
	refuse_change(call, "promote ID");
}
