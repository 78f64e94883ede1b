// SPDX-License-Identifier: GPL-2.0
/* What each operation of a transaction does, and its errors in Consul's words. */

#include <inttypes.h>
#include "history.h"
#include "lock.h"
#include "session.h"
#include "txn.h"

#define ERROR_SIZE (LONG_KEY_SIZE + 256)
/* So that the store's answer has room for all of them. */
#define BLIND_SETS 64
#define BLIND_KEYS 4096	/* bytes */

struct cell {
	struct kv_node node;
	struct entry entry;
};

static int cell_order(const struct kv_node *node, const void *key)
{
	return strcmp(((const struct cell *)node)->entry.key, key);
}

struct entry *verbs_know(struct txn *txn, const struct entry *entry)
{
	struct cell *cell = (struct cell *)kv_tree_find(&txn->cells, cell_order, entry->key);

	if (cell)
		return &cell->entry;
	cell = arena_take(txn->arena, sizeof(*cell));
	if (!cell) {
		txn->batch.failed = true;
		return NULL;
	}
	cell->entry = *entry;
	kv_tree_insert(&txn->cells, &cell->node, cell_order, entry->key, NULL);
	return &cell->entry;
}

/* The known entry below @prefix that follows @after; if that is NULL, the first. */
static struct entry *next_below(struct txn *txn, const char *prefix, struct entry *after)
{
	struct cell *cell = (void *)(after ?
		kv_tree_step(&owner_of(after, struct cell, entry)->node, 1) :
		kv_tree_seek(&txn->cells, cell_order, prefix));

	return cell && layout_after(cell->entry.key, prefix) ? &cell->entry : NULL;
}

__attribute__((format(printf, 3, 4)))
static void fail(struct txn *txn, struct step *step, const char *format, ...)
{
	char *text = arena_take(txn->arena, ERROR_SIZE);
	va_list args;

	txn->failed = true;
	txn->batch.failed |= !text;
	step->error = text;
	va_start(args, format);
	vsnprintf(text, text ? ERROR_SIZE : 0, format, args);
	va_end(args);
}

static void show(struct txn *txn, struct entry entry, bool with_value)
{
	if (!rights_allow(txn->request->rights, RESOURCE_KEY, entry.key, LEVEL_READ))
		return;
	if (!with_value)
		entry.value.length = 0;
	buffer_add(&txn->results, &entry, sizeof(entry));
}

static void write_entry(struct txn *txn, const struct step *step, struct entry *entry,
			const char *session, uint64_t lock_index)
{
	const struct entry *given = &step->given;

	if (!entry->mod || entry->flags != given->flags || entry->lock_index != lock_index ||
	    strcmp(entry->session, session) || space_order(&entry->value, &given->value)) {
		/* A lock can be released in a full store. */
		if (*session || !*entry->session || given->value.length > entry->value.length)
			batch_grows(&txn->batch, given->value.length);
		entry->value = given->value;
		entry->flags = given->flags;
		entry->session = session;
		entry->lock_index = lock_index;
		entry->mod = txn->revision + 1;
		entry->create = entry->create ?: entry->mod;
		entry_put(&txn->batch, entry, false);
	}
	show(txn, *entry, false);
}

/* No client can know the index of what this transaction has written. */
static bool has_index(const struct txn *txn, const struct step *step, const struct entry *entry)
{
	return (entry->mod == step->given.mod || history_index(entry->mod) == step->given.mod) &&
	       entry->mod <= txn->revision;
}

static void verb_set(struct txn *txn, struct step *step, struct entry *entry)
{
	write_entry(txn, step, entry, entry->session, 0);
}

/* The store tells the rest of the result when it commits. */
static void verb_set_blind(struct txn *txn, struct step *step, struct entry *entry)
{
	batch_grows(&txn->batch, step->given.value.length);
	entry_put(&txn->batch, &step->given, true);
	entry_peek(&txn->batch, entry->key);
	entry->flags = step->given.flags;
	show(txn, *entry, false);
}

static bool shares_key(const struct txn *txn, const struct step *step)
{
	const struct step *other;
	const char *rest;

	for (other = txn->steps; other < txn->steps + txn->n_steps; other++) {
		rest = layout_after(step->given.key, other->given.key);
		if (other != step && rest && (!*rest || other->verb->flags & VERB_TREE))
			return true;
	}
	return false;
}

void verbs_simplify(struct txn *txn)
{
	static const struct verb blind = { "set", VERB_WRITES | VERB_BLIND, verb_set_blind };
	struct step *step;
	size_t bytes = 0, sets = 0;

	for (step = txn->steps; step < txn->steps + txn->n_steps; step++) {
		if (step->verb->apply != verb_set || sets++ >= BLIND_SETS || shares_key(txn, step))
			continue;
		bytes += strlen(step->given.key);
		if (bytes <= BLIND_KEYS)
			step->verb = &blind;
	}
}

static void verb_cas(struct txn *txn, struct step *step, struct entry *entry)
{
	if (has_index(txn, step, entry))
		verb_set(txn, step, entry);
	else
		fail(txn, step, "failed to set key \"%s\", index is stale", entry->key);
}

static void verb_lock(struct txn *txn, struct step *step, struct entry *entry)
{
	const char *id = step->given.session;
	const struct record *session = mirror_get(KEY(LAYOUT_SESSION, id, NULL));

	step->invalid = !session_valid(session);
	if (!*id) {
		fail(txn, step, "missing session");
	} else if (session_malformed(id)) {
		fail(txn, step, "%s", session_malformed(id));
	} else if (step->invalid) {
		fail(txn, step, "invalid session \"%s\"", id);
	} else if (*entry->session && strcasecmp(entry->session, id)) {
		fail(txn, step, "failed to lock key \"%s\", lock is already held", entry->key);
	} else if (*entry->session) {
		batch_guard(&txn->batch, session->key, session->mod);
		write_entry(txn, step, entry, entry->session, entry->lock_index);
	} else {
		batch_guard(&txn->batch, session->key, session->mod);
		lock_take(&txn->batch, entry->key, session);
		write_entry(txn, step, entry, id, entry->lock_index + 1);
	}
}

static void verb_unlock(struct txn *txn, struct step *step, struct entry *entry)
{
	step->invalid = !*step->given.session;
	if (step->invalid) {
		fail(txn, step, "missing session");
	} else if (strcasecmp(entry->session, step->given.session)) {
		fail(txn, step,
		     "failed to unlock key \"%s\", lock isn't held, or is held by another session",
		     entry->key);
	} else {
		lock_release(&txn->batch, entry->key);
		write_entry(txn, step, entry, "", entry->lock_index);
	}
}

static void verb_delete(struct txn *txn, struct step *step, struct entry *entry)
{
	entry_delete(&txn->batch, step->given.key, false);
	*entry = (struct entry){ .key = entry->key, .session = "" };
}

static void verb_delete_cas(struct txn *txn, struct step *step, struct entry *entry)
{
	if (entry->mod && has_index(txn, step, entry))
		verb_delete(txn, step, entry);
	else if (entry->mod)
		fail(txn, step, "failed to delete key \"%s\", index is stale", entry->key);
}

static void verb_delete_tree(struct txn *txn, struct step *step, struct entry *entry)
{
	entry_delete(&txn->batch, step->given.key, true);
	while ((entry = next_below(txn, step->given.key, entry)))
		*entry = (struct entry){ .key = entry->key, .session = "" };
}

static void verb_get(struct txn *txn, struct step *step, struct entry *entry)
{
	if (entry->mod)
		show(txn, *entry, true);
	else
		fail(txn, step, "key \"%s\" doesn't exist", entry->key);
}

static void verb_get_tree(struct txn *txn, struct step *step, struct entry *entry)
{
	while ((entry = next_below(txn, step->given.key, entry)))
		if (entry->mod)
			show(txn, *entry, true);
}

static void verb_check_index(struct txn *txn, struct step *step, struct entry *entry)
{
	if (!entry->mod)
		fail(txn, step, "failed to check index, key \"%s\" doesn't exist", entry->key);
	else if (!has_index(txn, step, entry))
		fail(txn, step, "failed index check for key \"%s\", current modify index %" PRIu64
		     " != %" PRIu64, entry->key, history_index(entry->mod), step->given.mod);
	else
		show(txn, *entry, false);
}

static void verb_check_session(struct txn *txn, struct step *step, struct entry *entry)
{
	const struct record *session = mirror_get(KEY(LAYOUT_SESSION, entry->session, NULL));

	if (!entry->mod)
		fail(txn, step, "failed to check session, key \"%s\" doesn't exist", entry->key);
	else if (strcasecmp(entry->session, step->given.session))
		fail(txn, step,
		     "failed session check for key \"%s\", current session \"%s\" != \"%s\"",
		     entry->key, entry->session, step->given.session);
	else if (session && !session_valid(session))
		fail(txn, step, "invalid session \"%s\"", entry->session);
	else
		show(txn, *entry, false);
}

static void verb_check_not_exists(struct txn *txn, struct step *step, struct entry *entry)
{
	if (entry->mod)
		fail(txn, step, "key \"%s\" exists", entry->key);
}

static void verb_unknown(struct txn *txn, struct step *step, struct entry *entry)
{
	(void)entry;
	fail(txn, step, "unknown KV verb \"%s\"", step->name);
}

const struct verb *verb_named(const char *name)
{
	static const struct verb verbs[] = {
		{ "set", VERB_WRITES, verb_set },
		{ "cas", VERB_WRITES, verb_cas },
		{ "lock", VERB_WRITES | VERB_LOCKS, verb_lock },
		{ "unlock", VERB_WRITES, verb_unlock },
		{ "delete", VERB_WRITES | VERB_BLIND, verb_delete },
		{ "delete-cas", VERB_WRITES, verb_delete_cas },
		{ "delete-tree", VERB_WRITES | VERB_BLIND | VERB_TREE, verb_delete_tree },
		{ "get", 0, verb_get },
		{ "get-tree", VERB_TREE, verb_get_tree },
		{ "check-index", 0, verb_check_index },
		{ "check-session", 0, verb_check_session },
		{ "check-not-exists", 0, verb_check_not_exists },
		{ NULL, VERB_BLIND, verb_unknown },
	};
	const struct verb *verb = verbs;

	while (verb->name && strcmp(verb->name, name))
		verb++;
	return verb;
}

/* As in Consul, gets are only filtered, and check-not-exists counts as a write. */
static bool is_allowed(const struct txn *txn, const struct step *step)
{
	const struct rights *rights = txn->request->rights;
	const struct verb *verb = step->verb;
	const bool writes = verb->flags & VERB_WRITES ||
			    (verb->apply == verb_check_not_exists && !rights_read_only(rights));

	if (verb->apply == verb_delete_tree)
		return rights_allow_tree(rights, step->given.key);
	return verb->apply == verb_get || verb->apply == verb_get_tree ||
	       rights_allow(rights, RESOURCE_KEY, step->given.key, writes ? LEVEL_WRITE : LEVEL_READ);
}

static void check_delay(struct txn *txn, struct step *step)
{
	const char *key = LONG_KEY(LAYOUT_DELAY, step->given.key);
	const struct record *delay = mirror_get(key);

	/* An absent key may be locked, and deleted with its session, before this commits. */
	batch_guard(&txn->batch, key, delay ? delay->mod : 0);
	if (lock_delayed(delay))
		fail(txn, step, "failed to lock key \"%s\" due to lock delay", step->given.key);
}

void verbs_apply(struct txn *txn)
{
	struct step *step, *end = txn->steps + txn->n_steps;
	struct entry *entry;

	/* If there are any of these errors, Consul reports no others. */
	for (step = txn->steps; step < end; step++) {
		if (!*step->given.key && step->verb->apply != verb_delete_tree)
			fail(txn, step, "Must provide key");
		else if (!is_allowed(txn, step))
			fail(txn, step, RIGHTS_DENIED);
		else if (step->verb->flags & VERB_LOCKS)
			check_delay(txn, step);
	}
	if (txn->failed)
		return;
	for (step = txn->steps; step < end; step++) {
		entry = verbs_know(txn, &(struct entry){ .key = step->given.key, .session = "" });
		if (entry)
			step->verb->apply(txn, step, step->verb->flags & VERB_TREE ? NULL : entry);
	}
}
