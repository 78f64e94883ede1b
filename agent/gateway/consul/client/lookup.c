// SPDX-License-Identifier: GPL-2.0
/* DNS queries take turns on a few connections, so that a burst does not open hundreds. */
#include "gateway/consul/dns.h"
#include "gateway/consul/fleet.h"
#include "remote.h"

#define AT_A_TIME 4
#define PATIENCE  SECOND
/* By then, its client has asked again. */
#define TOO_LATE  (2 * SECOND)

struct lookup {
	struct remote remote;
	struct dns_query *query;
	uint64_t since;

	STAILQ_ENTRY(lookup) link;
};

static STAILQ_HEAD(lookups, lookup) waiting = STAILQ_HEAD_INITIALIZER(waiting);
static unsigned int running;

static void lookup_end(struct lookup *lookup, bool answered)
{
	const struct buffer *body = &lookup->remote.body;

	dns_answered(lookup->query, buffer_at(body), answered ? body->length : 0);
	remote_clear(&lookup->remote);
	free(lookup);
}

static void lookup_send(struct lookup *lookup)
{
	const struct dns_query *query = lookup->query;
	char target[64];

	snprintf(target, sizeof(target), FLEET_DNS "?%s%s", options.default_token ? "own" : "",
		 query->tcp ? "&tcp" : "");
	remote_write(&lookup->remote, "GET", remote_text(target),
		     options.default_token ?: options.agent_token, "",
		     (struct bytes){ query->bytes, query->length });
	running++;
	remote_send(&lookup->remote);
}

static void lookups_run(void)
{
	struct lookup *lookup;

	while (running < AT_A_TIME && (lookup = STAILQ_FIRST(&waiting))) {
		STAILQ_REMOVE_HEAD(&waiting, link);
		if (timer_now() - lookup->since < TOO_LATE)
			lookup_send(lookup);
		else
			lookup_end(lookup, false);
	}
}

static void lookup_answered(struct remote *remote, const char *failure)
{
	running--;
	lookup_end(owner_of(remote, struct lookup, remote), !failure && remote->status == 200);
	lookups_run();
}

static void lookup_begin(struct dns_query *query)
{
	struct lookup *lookup = malloc(sizeof(*lookup));

	if (!lookup)
		return dns_answered(query, NULL, 0);
	*lookup = (struct lookup){
		.remote = {
			.done = lookup_answered, .patience = PATIENCE, .rank = RANK_BRIEF,
			.repeatable = true,
		},
		.query = query, .since = timer_now(),
	};
	STAILQ_INSERT_TAIL(&waiting, lookup, link);
	lookups_run();
}

void lookups_start(void)
{
	dns_remote = lookup_begin;
}
