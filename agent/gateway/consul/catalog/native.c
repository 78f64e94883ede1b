// SPDX-License-Identifier: GPL-2.0
/*
 * Copies the instances of `paxosctl service register` into the catalog. The key service/NAME/ID
 * becomes the service NAME/ID of NODE_NATIVE, under the same lease, so both vanish together.
 *
 * An instance is dirty when its key or its copy has changed. Every gateway then reads the key
 * and updates the copy, unless the instance has become dirty again since the read began. So a
 * slow gateway never overwrites a newer copy, and only one of them commits each change.
 */
#include <linux/paxos_keys.h>
#include "gateway/consul/native.h"
#include "gateway/consul/options.h"
#include "gateway/store/scan.h"
#include "internal.h"

#define COPIES		LAYOUT_SERVICE NODE_NATIVE "/"
#define DIRTY_MOST	4096	/* the watch pauses while so many wait */
#define RETRY_US	(SECOND / 2)

/**
 * struct native - the copier
 * @dirty: an object whose keys are the dirty instances, oldest first
 * @lost: changes may have been missed, so a scan is due
 * @busy: it scans, or works on the instance @id
 * @revision, @sub: where the watch continues
 * @copy, @lease: what the copy of @id should be; NULL: there should be none
 */
static struct native {
	json_t *dirty;
	bool lost, busy;
	uint64_t revision;
	uint32_t sub;
	char id[NAME_MOST + 1];
	json_t *copy;
	uint64_t lease;
	struct store_call watch, read;
	struct collection instances;
	struct update update;
	struct timer timer;
} native = { .lost = true };

static void step(struct timer *timer);

static void schedule(bool failed)
{
	if (failed || !native.timer.fire)
		timer_set(&native.timer, failed ? RETRY_US : 0, step);
}

/* Instances whose names the catalog cannot hold are left out. */
static void mark(const char *id, size_t length)
{
	char name[NAME_MOST + 1];

	if (!catalog_is_name(id, length))
		return;
	snprintf(name, sizeof(name), "%.*s", (int)length, id);
	if (!native.dirty)
		native.dirty = json_object();
	if (json_object_set_new(native.dirty, name, json_null()))
		native.lost = true;
}

static bool is_instance(const struct paxos_pair *pair)
{
	return paxos_keys_owner(pair->key.at, pair->key.length, pair->lease) ==
	       PAXOS_KEYS_OF_SERVICE;
}

/* Other keys matter only if they replace an instance. A copy that is under way marks itself. */
static void mark_keys(const struct paxos_pair *pairs, size_t n)
{
	const size_t skip = strlen(PAXOS_KEYS_SERVICE);
	char copy[KEY_SIZE];

	for (; n; n--, pairs++) {
		const char *id = (const char *)pairs->key.at + skip;
		const int length = pairs->key.length - skip;

		snprintf(copy, sizeof(copy), COPIES "%.*s", length, id);
		if (is_instance(pairs) || mirror_get(copy))
			mark(id, length);
	}
}

static void mark_copy(const struct record *record)
{
	const char *id = record && record->lease ? layout_after(record->key, COPIES) : NULL;

	if (!id)
		return;
	mark(id, strlen(id));
	schedule(false);
}

static void plan_removal(struct update *update)
{
	const struct record *copy = mirror_get(KEY(COPIES, NULL, native.id));
	const struct record *first = mirror_next(COPIES, NULL);

	if (!first || (first == copy && !mirror_next(COPIES, first)))
		catalog_delete_node(update, NODE_NATIVE);
	else
		catalog_delete_service(update, NODE_NATIVE, native.id);
}

static void plan(struct update *update)
{
	if (native.lost || json_object_get(native.dirty, native.id))
		return;
	if (!native.copy) {
		plan_removal(update);
		return;
	}
	if (!mirror_get(LAYOUT_NODE NODE_NATIVE))
		update_put(update, LAYOUT_NODE NODE_NATIVE,
			   json_pack("{ss,ss,ss,sn,sn}", "ID", "", "Node", NODE_NATIVE,
				     "Address", "", "TaggedAddresses", "Meta"), 0);
	update_put(update, KEY(COPIES, NULL, native.id), json_incref(native.copy), native.lease);
}

static void finish(bool failed)
{
	if (failed)
		mark(native.id, strlen(native.id));
	json_decref(native.copy);
	native.copy = NULL;
	native.busy = false;
	schedule(failed);
}

static void updated(struct update *update)
{
	finish(update->fault.code);
}

static void take_instance(struct store_call *call, const struct paxos_result *answer)
{
	const bool exists = !answer->error && answer->n_pairs && is_instance(answer->pairs);

	(void)call;
	if (exists) {
		native.copy = native_record(native.id, from_store(answer->pairs->value));
		native.lease = answer->pairs->lease;
	}
	if (answer->error || (exists && !native.copy))
		finish(true);
	else
		update_submit(&native.update, NODE_NATIVE, plan, updated);
}

static void read_instance(const char *id)
{
	struct paxos_request get = {
		.flags = PAXOS_F_SMALL,
		.key = paxos_string(KEY(PAXOS_KEYS_SERVICE, NULL, id)),
	};

	native.busy = true;
	snprintf(native.id, sizeof(native.id), "%s", id);
	json_object_del(native.dirty, native.id);
	store_read(consul->store, &native.read, READ_LATEST, &get, take_instance);
}

/* Of the scan or the watch. */
static void take_keys(int error, const struct paxos_pair *pairs, size_t n, uint64_t next,
		      uint32_t sub)
{
	native.revision = next;
	native.sub = sub;
	if (error)
		native.lost = true;
	else
		mark_keys(pairs, n);
	schedule(error);
}

static void watched(struct store_call *call, const struct paxos_result *answer)
{
	(void)call;
	take_keys(answer->error, answer->pairs, answer->n_pairs, answer->revision, answer->sub);
}

static void watch(void)
{
	const struct paxos_request request = {
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_PREFIX | PAXOS_F_SMALL,
		.key = paxos_string(PAXOS_KEYS_SERVICE),
		.revision = native.revision,
		.sub = native.sub,
	};

	store_ask(consul->store, &native.watch, &request, watched);
}

static void scanned(struct collection *all, int error, const struct paxos_pair *pairs, size_t n)
{
	const struct record *copy;

	native.busy = false;
	take_keys(error, pairs, n, all->revision + 1, 0);
	collection_end(all);
	mirror_for_each(copy, COPIES)
		mark_copy(copy);
	/* The last lease may have ended while no gateway ran. Any removal drops an empty node. */
	if (mirror_get(LAYOUT_NODE NODE_NATIVE))
		mark("", 0);
}

static void rescan(void)
{
	store_forget(consul->store, &native.watch);
	native.lost = false;
	native.busy = true;
	native.instances.scan = (struct scan){
		.purpose = READ_LATEST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_KEYS,
		.key = paxos_string(PAXOS_KEYS_SERVICE),
	};
	native.instances.done = scanned;
	collection_start(&native.instances, consul->store);
}

static void step(struct timer *timer)
{
	const size_t waiting = json_object_size(native.dirty);

	(void)timer;
	if (native.busy)
		return;
	if (native.lost) {
		rescan();
		return;
	}
	if (!native.watch.asked && waiting < DIRTY_MOST)
		watch();
	if (waiting)
		read_instance(json_object_iter_key(json_object_iter(native.dirty)));
}

static void changed(const struct record *was, const struct record *is, uint64_t revision)
{
	(void)revision;
	mark_copy(was);
	mark_copy(is);
}

static void loaded(void)
{
	native.lost = true;
	schedule(false);
}

void native_start(void)
{
	static struct observer observer = { .changed = changed, .loaded = loaded };

	mirror_observe(&observer);
}
