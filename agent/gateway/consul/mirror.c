// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include "base/utf8.h"
#include "gateway/net/timer.h"
#include "mirror.h"

#define ALIAS_SIZE (KEY_SIZE + LONG_KEY_SIZE)
#define ALIVE	   UINT64_MAX
#define PRESENT	   (ALIVE - 1)

/* In instructions: to find a record, to step to the next, to free one, and to parse a byte. */
#define FIND_WORK 2000
#define STEP_WORK 500
#define FREE_WORK 4000
#define BYTE_WORK 200

static struct kv_tree listings;
static struct observer *observers;
/* Both oldest first. The dead stay listed, beside their successors. */
static TAILQ_HEAD(snapshots, snapshot) snapshots = TAILQ_HEAD_INITIALIZER(snapshots);
static STAILQ_HEAD(dead, record) dead = STAILQ_HEAD_INITIALIZER(dead);
static uint64_t changes, view = PRESENT;
/* Held while the mirror is @unsettled. */
static struct snapshot before;
static bool unsettled;

static int listing_order(const struct kv_node *node, const void *key)
{
	return strcmp(((const struct listing *)node)->key, key);
}

/* The first listing in view, from @node on. */
static const struct listing *listing_from(const struct kv_node *node)
{
	const struct record *record;

	for (; node; node = kv_tree_step(node, 1)) {
		record = ((const struct listing *)node)->record;
		if (record->born <= view && view < record->died)
			break;
	}
	return (const struct listing *)node;
}

static struct record *mirror_find(const char *key)
{
	const struct listing *listing = listing_from(kv_tree_seek(&listings, listing_order, key));

	pace_spend(FIND_WORK);
	return listing && !strcmp(listing->key, key) ? listing->record : NULL;
}

const struct record *mirror_get(const char *key)
{
	return mirror_find(key);
}

const struct record *mirror_next(const char *prefix, const struct record *after)
{
	const bool alias = prefix[0] == '~';
	const struct listing *listing;

	pace_spend(after ? STEP_WORK : FIND_WORK);
	listing = listing_from(after ? kv_tree_step(&after->listings[alias].node, 1) :
				       kv_tree_seek(&listings, listing_order, prefix));
	return listing && (listing->key[0] == '~') == alias && layout_after(listing->key, prefix) ?
		       listing->record : NULL;
}

char *mirror_checks_of(char prefix[KEY_SIZE], const char *node, const char *service_id)
{
	layout_key(prefix, BY_SERVICE, node, service_id);
	strcpy(prefix + strnlen(prefix, KEY_SIZE - 2), "\1");
	return prefix;
}

char *mirror_credential(char prefix[CREDENTIAL_SIZE], const char *secret)
{
	uint8_t hash[crypto_generichash_BYTES_MIN];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)secret, strlen(secret), NULL, 0);
	sodium_bin2hex(stpcpy(prefix, BY_SECRET), 2 * sizeof(hash) + 1, hash, sizeof(hash));
	return strcat(prefix, "/");
}

void mirror_observe(struct observer *observer)
{
	observer->next = observers;
	observers = observer;
}

/* Write the second key under which a record is listed, or "". */
static void record_alias(char alias[ALIAS_SIZE], const char *key, json_t *json)
{
	const struct record fields = { .json = json };
	char *at;

	*alias = '\0';
	if (layout_after(key, LAYOUT_SERVICE))
		layout_key(alias, BY_NAME, record_text(&fields, "Service"), "");
	else if (layout_after(key, LAYOUT_SESSION))
		layout_key(alias, BY_NODE, record_text(&fields, "Node"), "");
	else if (layout_after(key, LAYOUT_LOCK))
		layout_key(alias, BY_SESSION, record_text(&fields, "Session"), "");
	else if (layout_after(key, LAYOUT_CHECK))
		mirror_checks_of(alias, record_text(&fields, "Node"),
				 record_text(&fields, "ServiceID"));
	else if (layout_after(key, LAYOUT_POLICY))
		layout_key(alias, BY_POLICY, record_text(&fields, "Name"), "");
	else if (layout_after(key, LAYOUT_TOKEN))
		mirror_credential(alias, record_text(&fields, "SecretID"));
	else
		return;
	at = strcpy(strchr(alias, '\0'), strchr(key, '/') + 1);
	/* So that "web" sorts before "web-2". */
	at = strchr(at, '/');
	if (at && layout_after(key, LAYOUT_SERVICE))
		*at = '\1';
}

/* Takes over @json. */
static struct record *record_new(const char *key, json_t *json, const struct paxos_pair *pair)
{
	char alias[ALIAS_SIZE];
	struct record *record;

	record_alias(alias, key, json);
	record = malloc(sizeof(*record) + strlen(key) + strlen(alias) + 2);
	if (!record) {
		json_decref(json);
		return NULL;
	}
	*record = (struct record){
		.json = json, .create = pair->create, .mod = pair->mod, .lease = pair->lease,
		.seen = timer_now(), .died = ALIVE,
	};
	record->listings[0].key = record->key;
	record->listings[1].key = strcpy(stpcpy(record->key, key) + 1, alias);
	return record;
}

static void record_free(struct record *record)
{
	unsigned int i;

	for (i = 0; i < 2 && record->listings[i].key[0]; i++)
		kv_tree_remove(&listings, &record->listings[i].node, NULL);
	pace_spend(FREE_WORK);
	json_decref(record->json);
	free(record);
}

void mirror_hold(struct snapshot *snapshot)
{
	snapshot->changes = changes;
	TAILQ_INSERT_TAIL(&snapshots, snapshot, link);
}

static void mirror_bury(struct task *task)
{
	const struct snapshot *oldest = TAILQ_FIRST(&snapshots);
	struct record *record;

	while ((record = STAILQ_FIRST(&dead)) && (!oldest || record->died <= oldest->changes)) {
		STAILQ_REMOVE_HEAD(&dead, among_dead);
		record_free(record);
		if (pace_overrun()) {
			pace_queue(task);
			return;
		}
	}
}

void mirror_release(struct snapshot *snapshot)
{
	static struct task burial = { .run = mirror_bury };

	TAILQ_REMOVE(&snapshots, snapshot, link);
	mirror_bury(&burial);
}

const struct snapshot *mirror_before(void)
{
	return unsettled ? &before : NULL;
}

void mirror_settle(void)
{
	const struct observer *observer;

	if (unsettled)
		mirror_release(&before);
	unsettled = false;
	for (observer = observers; observer; observer = observer->next)
		if (observer->settled)
			observer->settled();
}

void mirror_view(const struct snapshot *snapshot)
{
	view = snapshot ? snapshot->changes : PRESENT;
}

static void mirror_replace(struct record *was, struct record *is, uint64_t revision)
{
	const struct observer *observer;
	unsigned int i;

	if (!unsettled)
		mirror_hold(&before);
	unsettled = true;
	changes++;
	if (was)
		was->died = changes;
	if (is)
		is->born = changes;
	if (was && is && was->mod == is->mod)
		is->seen = was->seen;
	for (i = 0; is && i < 2 && is->listings[i].key[0]; i++) {
		is->listings[i].record = is;
		kv_tree_insert(&listings, &is->listings[i].node, listing_order, is->listings[i].key,
			       NULL);
	}
	for (observer = observers; observer && (was || is); observer = observer->next)
		observer->changed(was, is, revision);
	if (was && was->born <= TAILQ_LAST(&snapshots, snapshots)->changes)
		STAILQ_INSERT_TAIL(&dead, was, among_dead);
	else if (was)
		record_free(was);
}

/* Updates find a record by its fields, so one that names another key could never be removed. */
static bool record_fits(const char *key, json_t *json)
{
	const struct record fields = { .json = json };
	const char *node = record_text(&fields, "Node");

	if (strlen(node) > NAME_MOST)
		return false;
	if (layout_after(key, LAYOUT_NODE))
		return !strcmp(key, KEY(LAYOUT_NODE, node, NULL));
	if (layout_after(key, LAYOUT_SERVICE))
		return !strcmp(key, KEY(LAYOUT_SERVICE, node, record_text(&fields, "ID")));
	if (layout_after(key, LAYOUT_CHECK))
		return !strcmp(key, KEY(LAYOUT_CHECK, node, record_text(&fields, "CheckID")));
	if (layout_after(key, LAYOUT_SESSION))
		return !strcmp(key, KEY(LAYOUT_SESSION, record_text(&fields, "ID"), NULL));
	if (layout_after(key, LAYOUT_POLICY))
		return !strcmp(key, KEY(LAYOUT_POLICY, record_text(&fields, "ID"), NULL));
	if (layout_after(key, LAYOUT_TOKEN))
		return !strcmp(key, KEY(LAYOUT_TOKEN, record_text(&fields, "AccessorID"), NULL));
	return true;
}

/* NULL: it counts as absent, or errno is ENOMEM. */
static json_t *record_parse(const char *key, struct paxos_bytes value)
{
	json_t *json;

	if (!strcmp(key, LAYOUT_MODE) || !strcmp(key, LAYOUT_DATACENTER))
		return json_stringn_nocheck(value.at ?: "", value.length);
	json = json_loadb(value.at, value.length, 0, NULL);
	if (json ? record_fits(key, json) : errno == ENOMEM)
		return json;
	json_decref(json);
	/* Transactions compare the revisions of these, and would fail for as long as the key exists. */
	return layout_after(key, LAYOUT_GUARD) || layout_after(key, LAYOUT_DELAY) ? json_array() : NULL;
}

/* What no gateway can have written counts as absent. */
static bool mirror_take(const struct paxos_pair *pair, uint64_t revision)
{
	struct record *record = NULL;
	char key[LONG_KEY_SIZE];
	json_t *json;

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length, (const char *)pair->key.at);
	if (!*key || strlen(key) != pair->key.length || strcmp(key, LAYOUT_VALUE) >= 0 ||
	    !utf8_valid(pair->key.at, pair->key.length))
		return true;
	if (pair->key.length > PAXOS_KV_KEY_MAX && !layout_after(key, LAYOUT_LOCK) &&
	    !layout_after(key, LAYOUT_DELAY))
		return true;
	pace_spend(BYTE_WORK * pair->value.length);
	errno = 0;
	json = pair->version ? record_parse(key, pair->value) : NULL;
	if (json)
		record = record_new(key, json, pair);
	if (!record && errno == ENOMEM)
		return false;
	mirror_replace(mirror_find(key), record, revision);
	return true;
}

bool mirror_apply(const struct paxos_pair *pair)
{
	return mirror_take(pair, pair->mod);
}

/* Delete the next record, unless it is among the pairs. */
static void loading_sift(struct loading *loading)
{
	const struct record *record = loading->next;
	const struct paxos_pair *pairs = loading->pairs;
	size_t i = loading->passed;

	loading->next = mirror_next("", record);
	while (i < loading->n && strcmp(pairs[i].key.at, record->key) < 0)
		i++;
	loading->passed = i;
	if (i == loading->n || pairs[i].key.length != strlen(record->key) ||
	    strcmp(pairs[i].key.at, record->key))
		mirror_replace(record->listings[0].record, NULL, loading->revision);
}

int mirror_load(struct loading *loading)
{
	const struct observer *observer;

	if (!loading->begun)
		loading->next = mirror_next("", NULL);
	loading->begun = true;
	while (loading->next || loading->taken < loading->n) {
		if (loading->next)
			loading_sift(loading);
		else if (!mirror_take(&loading->pairs[loading->taken++], loading->revision))
			return -ENOMEM;
		if (pace_overrun())
			return 1;
	}
	mirror_settle();
	for (observer = observers; observer; observer = observer->next)
		if (observer->loaded)
			observer->loaded();
	return 0;
}
