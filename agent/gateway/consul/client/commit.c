// SPDX-License-Identifier: GPL-2.0
/* The updates of a node take turns, so there is one commit at a time. Nothing else feeds the mirror. */
#include "gateway/consul/agent/files.h"
#include "gateway/consul/catalog/internal.h"
#include "gateway/consul/fleet.h"
#include "remote.h"

#define PATIENCE (5 * SECOND)

/* @loaded: the mirror has been. */
static struct {
	struct remote remote;
	struct update *update;
	void (*done)(struct update *update, bool committed);
	bool loaded;
} commit;

static int pair_order(const void *a, const void *b)
{
	return strcmp(((const struct paxos_pair *)a)->key.at, ((const struct paxos_pair *)b)->key.at);
}

/* False: out of memory. The pair's value must be freed. */
static bool pair_set(struct paxos_pair *pair, const char *key, const json_t *shown)
{
	const json_t *record = json_array_get(shown, 2);
	const char *value = record ? json_dumps(record, JSON_COMPACT) : NULL;

	*pair = (struct paxos_pair){
		.key = paxos_string(key), .value = { value, value ? strlen(value) : 0 },
		.create = json_integer_value(json_array_get(shown, 0)),
		.mod = json_integer_value(json_array_get(shown, 1)), .version = !!value,
	};
	return value || !record;
}

/* If this fails halfway, the digest differs from the members', so the next commit repairs it. */
static bool commit_apply(json_t *records, bool whole)
{
	struct paxos_pair *pairs = calloc(json_object_size(records) + 1, sizeof(*pairs));
	struct loading loading = { .pairs = pairs };
	int left = pairs ? 1 : -ENOMEM;
	const char *key;
	json_t *shown;
	size_t i;

	json_object_foreach(records, key, shown)
		if (left > 0 && !pair_set(&pairs[loading.n++], key, shown))
			left = -ENOMEM;
	if (left > 0)
		qsort(pairs, loading.n, sizeof(*pairs), pair_order);
	while (whole && left > 0)
		left = mirror_load(&loading);
	for (i = 0; i < loading.n; i++) {
		if (left > 0 && !mirror_apply(&pairs[i]))
			left = -ENOMEM;
		free((void *)pairs[i].value.at);
	}
	mirror_settle();
	free(pairs);
	return left >= 0;
}

static void commit_answered(struct remote *remote, const char *failure)
{
	struct update *update = commit.update;
	const bool writes = update->batch.operations.n;
	json_t *answer;
	bool whole;

	answer = remote_json(remote, failure && writes && remote->reached ? REMOTE_UNKNOWN : failure,
			     &update->fault);
	whole = json_is_true(json_object_get(answer, "Whole"));
	remote_clear(remote);
	if (answer && !commit_apply(json_object_get(answer, "Records"), whole))
		fault_set(&update->fault, 500, "Out of memory: the outcome is unknown");
	commit.loaded |= !update->fault.code;
	json_decref(answer);
	commit.done(update, !whole);
}

static json_t *commit_changes(const struct batch *batch)
{
	json_t *changes = batch->failed ? NULL : json_object(), *record;
	const struct paxos_item *item;
	char key[KEY_SIZE];

	for (item = batch->operations.at; item < batch->operations.at + batch->operations.n; item++) {
		if (item->what == PAXOS_KV_OPERATION_ROOM)
			continue;
		snprintf(key, sizeof(key), "%.*s", (int)item->key.length, (const char *)item->key.at);
		record = item->what == PAXOS_KV_OPERATION_DELETE ? json_null() :
			 json_loadb(item->value.at, item->value.length, 0, NULL);
		catalog_set(&changes, key, record);
	}
	return changes;
}

/* A caller speaks for its own registration: see rights.c. The files have their own tokens. */
static json_t *commit_tokens(const struct update *update)
{
	json_t *tokens = json_pack("[s?]", update->request ? request_option(update->request, "token") :
							      options.default_token);

	json_array_extend(tokens, json_object_get(files_current, "Tokens"));
	return tokens;
}

void commit_send(struct update *update, void (*done)(struct update *update, bool committed))
{
	commit.update = update;
	commit.done = done;
	commit.remote = (struct remote){ .done = commit_answered, .patience = PATIENCE };
	remote_send_node(&commit.remote, FLEET_COMMIT,
			 json_pack("{sI,so,so}",
				   "Digest", commit.loaded ? catalog_digest(options.node) : 0,
				   "Changes", commit_changes(&update->batch),
				   "Tokens", commit_tokens(update)));
}
