// SPDX-License-Identifier: GPL-2.0
#include "common/utf8.h"
#include "gateway/net/timer.h"
#include "mirror.h"

#define ALIAS_SIZE (2 * KEY_SIZE)

static struct kv_tree listings;
static struct observer *observers;

static int listing_order(const struct kv_node *node, const void *key)
{
	return strcmp(((const struct listing *)node)->key, key);
}

static struct record *mirror_find(const char *key)
{
	const struct listing *listing = (void *)kv_tree_find(&listings, listing_order, key);

	return listing ? listing->record : NULL;
}

const struct record *mirror_get(const char *key)
{
	return mirror_find(key);
}

const struct record *mirror_next(const char *prefix, const struct record *after)
{
	const bool alias = prefix[0] == '~';
	const struct listing *listing;

	listing = (void *)(after ? kv_tree_step(&after->listings[alias].node, 1) :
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
		.seen = timer_now(),
	};
	record->listings[0].key = record->key;
	record->listings[1].key = strcpy(stpcpy(record->key, key) + 1, alias);
	return record;
}

static void mirror_replace(struct record *was, struct record *is, uint64_t revision)
{
	const struct observer *observer;
	unsigned int i;

	if (was && is && was->mod == is->mod)
		is->seen = was->seen;
	for (i = 0; i < 2; i++) {
		if (was && was->listings[i].key[0])
			kv_tree_remove(&listings, &was->listings[i].node, NULL);
		if (!is || !is->listings[i].key[0])
			continue;
		is->listings[i].record = is;
		kv_tree_insert(&listings, &is->listings[i].node, listing_order, is->listings[i].key,
			       NULL);
	}
	for (observer = observers; observer && (was || is); observer = observer->next)
		observer->changed(was, is, revision);
	if (was)
		json_decref(was->json);
	free(was);
}

/* What no gateway can have written counts as absent. */
static bool mirror_take(const struct paxos_pair *pair, uint64_t revision)
{
	struct record *record = NULL;
	char key[KEY_SIZE];
	json_t *json;

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length, (const char *)pair->key.at);
	if (!*key || strlen(key) != pair->key.length || strcmp(key, LAYOUT_VALUE) >= 0 ||
	    !utf8_valid(pair->key.at, pair->key.length))
		return true;
	errno = 0;
	json = pair->version ? json_loadb(pair->value.at, pair->value.length, 0, NULL) : NULL;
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

bool mirror_load(const struct paxos_pair *pairs, size_t n, uint64_t revision)
{
	const struct record *record, *next;
	const struct observer *observer;
	size_t i = 0;

	for (record = mirror_next("", NULL); record; record = next) {
		next = mirror_next("", record);
		while (i < n && strcmp(pairs[i].key.at, record->key) < 0)
			i++;
		if (i == n || strcmp(pairs[i].key.at, record->key))
			mirror_replace(record->listings[0].record, NULL, revision);
	}
	for (i = 0; i < n; i++)
		if (!mirror_take(&pairs[i], revision))
			return false;
	for (observer = observers; observer; observer = observer->next)
		if (observer->loaded)
			observer->loaded();
	return true;
}
