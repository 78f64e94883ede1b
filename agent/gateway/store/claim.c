// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <sys/param.h>
#include "base/daemon.h"
#include "base/say.h"
#include "claim.h"
#include "consistency.h"
#include "gateway/dialect.h"
#include "gateway/gateway.h"
#include "group.h"
#include "scope.h"

/* No Prefix begins with a slash. Each new claim also puts this key itself. */
#define CLAIMS	   "/gateways/"
#define CLAIM_SIZE (sizeof(CLAIMS) + SETTINGS_TEXT)
#define INNER_MOST 16
#define START_US   2000000

/**
 * struct claim - ours, on its way into the store
 * @key: its key
 * @rival: the key of a claim that overlaps, or ""
 * @inner: the @n_inner prefixes of those within ours whose keys are yet to be counted
 * @foreign: how many keys the others of them have
 * @revision: at which all was read; @guard: the mod revision of CLAIMS then
 * @waited_for: claim_start() has not returned; @settled: it need not wait any longer
 * @refusal: why the gateway must not serve, or ""
 */
static struct claim {
	struct gateway *gateway;
	struct store_call ask;
	char key[CLAIM_SIZE], rival[CLAIM_SIZE];
	char inner[INNER_MOST][SETTINGS_TEXT];
	unsigned int n_inner;
	uint64_t foreign, revision, guard;
	bool waited_for, settled;
	char refusal[DAEMON_ERROR];
} claim;

static void claim_read(void);

static const char *claim_prefix(const char *key)
{
	const char *slash = strchr(key + strlen(CLAIMS), '/');

	return slash ? slash + 1 : "";
}

/* After other errors, such as a full store, it is better to serve than not to. */
static void claim_failed(int error)
{
	if (store_timed_out(error) || error == -ESTALE)
		claim_read();
	else
		claim.settled = true;
}

static void claim_refuse(void)
{
	snprintf(claim.refusal, sizeof(claim.refusal),
		 "Prefix = %s overlaps %s, which another gateway uses: choose another Prefix. If that gateway is gone for good, run: paxosctl kv del --reserved %s",
		 claim.gateway->settings.prefix, claim_prefix(claim.rival), claim.rival);
	claim.settled = true;
	if (claim.waited_for)
		return;
	say_error("%s", claim.refusal);
	claim.gateway->failed = true;
	claim.gateway->stops = true;
}

static void claim_accept(void)
{
	if (claim.rival[0])
		say_warning("Prefix = %s overlaps %s, which another gateway uses: the clients of one can change the keys of the other",
			    claim.gateway->settings.prefix, claim_prefix(claim.rival));
	claim.settled = true;
}

static void claim_written(struct store_call *ask, const struct paxos_result *answer)
{
	(void)ask;
	if (answer->error)
		claim_failed(answer->error);
	else if (answer->succeeded)
		claim_accept();
	else
		claim_read();
}

static void claim_write(void)
{
	struct paxos_item items[3 + FIRST_KEYS] = {
		paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(CLAIMS), PAXOS_KV_RELATION_EQUAL,
			 claim.guard),
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(CLAIMS), paxos_string(""), 0),
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(claim.key), paxos_string(""), 0),
	};
	const bool first = !claim.revision && dialect.first_keys;

	if (first)
		dialect.first_keys(claim.gateway, items + 3);
	store_ask(claim.gateway->store, &claim.ask, &(struct paxos_request){
		.op = PAXOS_OP_TXN, .items = items, .n_items = first ? 3 + FIRST_KEYS : 3,
	}, claim_written);
}

static void claim_count(void);

/* Earlier releases allowed overlaps. A Prefix that has keys of its own stays usable. */
static void claim_counted(struct store_call *ask, const struct paxos_result *answer)
{
	(void)ask;
	if (answer->error) {
		claim_failed(answer->error);
	} else if (claim.n_inner) {
		claim.n_inner--;
		claim.foreign += answer->count;
		claim_count();
	} else if (answer->count > claim.foreign) {
		claim_write();
	} else {
		claim_refuse();
	}
}

static void claim_count(void)
{
	store_read(claim.gateway->store, &claim.ask, READ_FOLLOW_UP, &(struct paxos_request){
		.flags = PAXOS_F_PREFIX | PAXOS_F_COUNT,
		.key = paxos_string(claim.n_inner ? claim.inner[claim.n_inner - 1] :
						    claim.gateway->settings.prefix),
		.revision = claim.revision,
	}, claim_counted);
}

/* Note the claim @key if it overlaps ours. One with the very same prefix matters most. */
static void claim_compare(const char *key)
{
	const char *own = claim.gateway->settings.prefix, *other = claim_prefix(key);

	if (!other[0] || strncmp(own, other, MIN(strlen(own), strlen(other))))
		return;
	if (!claim.rival[0] || !strcmp(own, other))
		strcpy(claim.rival, key);
	if (strlen(other) > strlen(own) && claim.n_inner < INNER_MOST)
		snprintf(claim.inner[claim.n_inner++], SETTINGS_TEXT, "%s", other);
}

static void claim_listed(struct store_call *ask, const struct paxos_result *answer)
{
	const struct paxos_pair *pair;
	char key[CLAIM_SIZE];
	bool claimed = false;
	size_t i;

	(void)ask;
	if (answer->error) {
		claim_failed(answer->error);
		return;
	}
	claim.revision = answer->revision;
	for (i = 0; i < answer->n_pairs; i++) {
		pair = &answer->pairs[i];
		snprintf(key, sizeof(key), "%.*s", (int)pair->key.length,
			 (const char *)pair->key.at);
		if (!strcmp(key, CLAIMS))
			claim.guard = pair->mod;
		else if (!strcmp(key, claim.key))
			claimed = true;
		else
			claim_compare(key);
	}
	if (claimed)
		claim_accept();
	else if (!claim.rival[0])
		claim_write();
	else if (strcmp(claim_prefix(claim.rival), claim.gateway->settings.prefix))
		claim_count();
	else
		claim_refuse();
}

static void claim_read(void)
{
	claim.rival[0] = '\0';
	claim.n_inner = 0;
	claim.foreign = 0;
	claim.guard = 0;
	store_read(claim.gateway->store, &claim.ask, READ_LATEST, &(struct paxos_request){
		.flags = PAXOS_F_PREFIX | PAXOS_F_KEYS,
		.key = paxos_string(CLAIMS),
	}, claim_listed);
}

static void claim_key(char key[CLAIM_SIZE], const struct settings *settings)
{
	snprintf(key, CLAIM_SIZE, CLAIMS "%s/%.64s", dialect.name, settings->prefix);
}

void claim_scope(struct scope *scope, const struct settings *settings)
{
	char key[CLAIM_SIZE];

	claim_key(key, settings);
	scope_add(scope, CLAIMS, SCOPE_READ);
	scope_add(scope, CLAIMS, SCOPE_WRITE_KEY);
	scope_add(scope, key, SCOPE_WRITE_KEY);
}

int claim_start(struct gateway *gateway, char *error, size_t size)
{
	uint64_t start, now;

	claim = (struct claim){ .gateway = gateway, .waited_for = true };
	claim_key(claim.key, &gateway->settings);
	claim_read();
	sd_event_now(gateway->event, CLOCK_MONOTONIC, &start);
	for (now = start; now < start + START_US && !claim.settled && !gateway->stops &&
	     store_group(gateway->store)->leader;
	     sd_event_now(gateway->event, CLOCK_MONOTONIC, &now))
		if (sd_event_run(gateway->event, START_US / 20) < 0)
			break;
	claim.waited_for = false;
	if (!claim.refusal[0])
		return 0;
	snprintf(error, size, "%s", claim.refusal);
	return EXIT_REFUSES;
}
