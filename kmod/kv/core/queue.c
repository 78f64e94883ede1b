// SPDX-License-Identifier: GPL-2.0
#include <asm/byteorder.h>
#include <linux/build_bug.h>
#include <linux/errno.h>
#include <linux/minmax.h>
#include "change.h"

/*
 * The operations of queues. They work on the keys of linux/paxos_keys.h, so programs that
 * claim and acknowledge with plain transactions can share a queue with those that use these.
 *
 * An item's place is its key in order/ or order.dead/, and its position the create revision.
 * A claim or a delay is a copy of the place, with a lease of its own. If that lease expires,
 * its notification copies value and position back. Meanwhile the place of a claimed item
 * waits at the back, and a delayed item has none, so that claims need not pass over them.
 */
#define DISCARDS_MAX	64		/* places that one claim takes out of the way */
#define SLACK_MAX	(256 << 10)	/* above the limit, so that a full store can be drained */

/* Write the prefixes of a queue's keys. False: @name is not valid. */
bool kv_queue_init(struct kv_queue *queue, const void *name, size_t len)
{
	const size_t head = strlen(PAXOS_KEYS_QUEUE);
	enum kv_part part;
	u8 *key;

	if (!kv_name_fine(name, len))
		return false;
	queue->space = head + len + 1;
	queue->id_len = 0;
	for (part = 0; part < KV_PARTS; part++) {
		key = queue->keys[part];
		queue->prefix[part] = queue->space + strlen(kv_queue_parts[part]);
		memcpy(key, PAXOS_KEYS_QUEUE, head);
		memcpy(key + head, name, len);
		key[head + len] = '/';
		memcpy(key + queue->space, kv_queue_parts[part],
		       queue->prefix[part] - queue->space);
	}
	return true;
}

/* Complete them with an item's @id. False: that is not valid. */
bool kv_queue_name(struct kv_queue *queue, const void *id, size_t len)
{
	enum kv_part part;

	if (!kv_name_fine(id, len))
		return false;
	queue->id_len = len;
	for (part = 0; part < KV_PARTS; part++)
		memcpy(queue->keys[part] + queue->prefix[part], id, len);
	return true;
}

/* What a value lacks is 0: older programs push with an empty one. */
struct kv_place kv_place_read(const void *value, u32 len)
{
	struct kv_place place = { .pushed = 0 };

	memcpy(&place, value, min_t(u32, len, sizeof(place)));
	return place;
}

/* kv_choice.fits: users may have keys of their own below the prefix. */
static bool place_fits(void *context, const struct kv_pair *place)
{
	const u16 *prefix = context;

	return kv_name_fine(place->key + *prefix, place->key_len - *prefix);
}

/**
 * kv_queue_first() - find the first place without a claim
 * @store: it may rest
 * @queue: gets the item's id
 * @from: KV_PART_ORDER or KV_PART_DEAD
 * @revision: of the entry under way, if that is the caller; otherwise 0
 * @place: filled in
 *
 * Return: as kv_get_oldest().
 */
int kv_queue_first(struct kv_store *store, struct kv_queue *queue, enum kv_part from,
		   u64 revision, struct kv_pair *place)
{
	struct kv_range range = {
		.prefix = queue->keys[from],
		.prefix_len = queue->prefix[from],
		.again = revision,
		.at = revision,
	};
	struct kv_choice choice = { .fits = place_fits, .context = &range.prefix_len };
	const struct kv_key *claim;
	int err;

	/* the first place rarely has a claim, so look those up only in a second search */
	while (!(err = kv_get_oldest(store, &range, &choice, place))) {
		kv_queue_name(queue, place->key + range.prefix_len,
			      place->key_len - range.prefix_len);
		claim = kv_key_find(store, queue->keys[KV_PART_CLAIM],
				    queue->prefix[KV_PART_CLAIM] + queue->id_len);
		if (choice.unless || !kv_key_at(claim, range.at))
			break;
		choice.unless = queue->keys[KV_PART_CLAIM];
		choice.unless_len = queue->prefix[KV_PART_CLAIM];
	}
	return err;
}

/* Has @event, of the last entry, made an item ready to be claimed? True once for each. */
bool kv_queue_offers(const struct kv_store *store, const struct kv_pair *event)
{
	const u16 space = kv_queue_space(event->key, event->key_len);
	const struct kv_version *other;
	u8 key[KV_QUEUE_KEY_MAX];

	static_assert(sizeof(PAXOS_KEYS_ORDER) == sizeof(PAXOS_KEYS_CLAIM), "");
	if (!space || event->key_len > sizeof(key) ||
	    kv_queue_part(event->key, event->key_len, space) !=
	    (event->version ? KV_PART_ORDER : KV_PART_CLAIM))
		return false;
	memcpy(key, event->key, event->key_len);
	memcpy(key + space, kv_queue_parts[event->version ? KV_PART_CLAIM : KV_PART_ORDER],
	       strlen(PAXOS_KEYS_ORDER));
	other = kv_key_current(kv_key_find(store, key, event->key_len));
	return event->version ? !other : other && other->revision < event->mod;
}

/**
 * struct step - an operation on one item
 * @change: its entry
 * @queue: its keys
 * @place: the value to put
 * @position: the create revision to put
 * @err: after an error, as after a refusal, nothing more is changed
 */
struct step {
	struct change *change;
	struct kv_queue *queue;
	struct kv_place place;
	u64 position;
	int err;
};

static bool step_failed(const struct step *step)
{
	return step->err || step->change->result->status;
}

static struct kv_name step_key(const struct step *step, enum kv_part part)
{
	const struct kv_queue *queue = step->queue;

	return (struct kv_name){ queue->keys[part], queue->prefix[part] + queue->id_len };
}

static struct kv_version *step_find(const struct step *step, enum kv_part part)
{
	const struct kv_name key = step_key(step, part);

	return kv_key_current(kv_key_find(step->change->store, key.bytes, key.len));
}

static void step_delete(struct step *step, enum kv_part part)
{
	const struct kv_version *version = step_find(step, part);

	if (version && !step_failed(step))
		step->err = kv_change_delete(step->change, version->key);
}

static void step_put(struct step *step, enum kv_part part, u64 position, u64 lease)
{
	const struct kv_name key = step_key(step, part);
	const struct kv_item put = {
		.what = KV_PUT,
		.key = key.bytes,
		.key_len = key.len,
		.value = (const u8 *)&step->place,
		.value_len = sizeof(step->place),
		.number = lease,
	};

	if (!step_failed(step))
		step->err = kv_change_put(step->change, &put, position);
}

/* Copy the place to @part, from where it returns @to that part after @ttl. */
static void step_hold(struct step *step, enum kv_part part, enum kv_part to, u64 ttl)
{
	struct change *change = step->change;
	struct kv_lease *lease;

	if (step_failed(step))
		return;
	lease = kv_lease_add(change->store, change->revision, ttl, change->revision);
	if (!lease) {
		step->err = -ENOMEM;
		return;
	}
	lease->doubt = max(lease->doubt, change->slot);
	kv_lease_renew(change->store, lease, change->revision, ttl);
	change->granted = lease;
	change->result->lease = lease->id;
	change->notify = step_key(step, to);
	step_put(step, part, step->position, lease->id);
}

static void step_bury(struct step *step)
{
	step_delete(step, KV_PART_ORDER);
	step_put(step, KV_PART_DEAD, step->change->revision, 0);
}

static void step_deliver(struct step *step, enum kv_part from, const struct kv_item *claim,
			 const struct kv_version *item)
{
	const u64 deliveries = le64_to_cpu(step->place.deliveries) + (from == KV_PART_ORDER);
	struct kv_result *result = step->change->result;
	struct kv_pair pair;

	step->place.deliveries = cpu_to_le64(deliveries);
	memcpy(step->place.claimant, claim->value, sizeof(step->place.claimant));
	step_put(step, from, step->change->revision, 0);
	step_hold(step, KV_PART_CLAIM, from, claim->number & PAXOS_TERMS_MS);
	if (step_failed(step) || !result->found)
		return;
	kv_version_pair(item, &pair);
	pair.version = deliveries;
	result->found(result->context, &pair);
	step->change->steps += pair.value_len / 1024;
}

static void queue_claim(struct step *step, const struct kv_item *claim)
{
	const enum kv_part from = claim->number & PAXOS_TERMS_DEAD ? KV_PART_DEAD : KV_PART_ORDER;
	const u16 attempts = kv_terms_attempts(claim->number);
	struct change *change = step->change;
	const struct kv_version *item;
	struct kv_pair place;
	u32 i;

	for (i = 0; i < DISCARDS_MAX && !step_failed(step); i++) {
		/* a search may take a whole slice */
		if (i)
			kv_rest(change->store, 0);
		if (kv_queue_first(change->store, step->queue, from, change->revision, &place))
			return;
		step->place = kv_place_read(place.value, place.value_len);
		step->position = place.create;
		item = step_find(step, KV_PART_ITEM);
		/* an older program has pushed this id again, or has acknowledged it */
		if (from == KV_PART_ORDER) {
			step_delete(step, KV_PART_DELAY);
			step_delete(step, KV_PART_DEAD);
		}
		if (!item || (from == KV_PART_DEAD && step_find(step, KV_PART_ORDER))) {
			step_delete(step, from);
		} else if (attempts && le64_to_cpu(step->place.deliveries) >= attempts) {
			step_bury(step);
		} else {
			step_deliver(step, from, claim, item);
			return;
		}
	}
}

/* End the claim, and the lease that came with it. Sets the position, if the claim has it. */
static void step_unclaim(struct step *step, const struct kv_version *claim)
{
	struct change *change = step->change;
	struct kv_lease *lease;

	step->err = kv_change_delete(change, claim->key);
	if (step->err || !kv_version_holds_place(claim))
		return;
	step->position = claim->create;
	lease = kv_lease_find(change->store, claim->lease);
	if (!lease)
		return;
	lease->doubt = max(lease->doubt, change->slot);
	step->err = kv_change_revoke(change, lease);
}

static void queue_release(struct step *step, u64 terms)
{
	const struct kv_version *order = step_find(step, KV_PART_ORDER);
	const struct kv_version *place = order ?: step_find(step, KV_PART_DEAD);

	if (!place)
		return;
	step->place = kv_place_read(place->value, place->value_len);
	step->position = step->position ?: place->create;
	if (terms == PAXOS_TERMS_DEAD) {
		step_bury(step);
		return;
	}
	if (!order) {
		step->place.deliveries = 0;
		step_delete(step, KV_PART_DEAD);
	}
	if (terms) {
		step_delete(step, KV_PART_ORDER);
		step_hold(step, KV_PART_DELAY, KV_PART_ORDER, terms);
	} else {
		step_put(step, KV_PART_ORDER, step->position, 0);
	}
}

static void queue_settle(struct step *step, const struct kv_item *item)
{
	const u16 prefix = step->queue->prefix[KV_PART_CLAIM];
	const struct kv_version *claim;

	kv_queue_name(step->queue, item->key + prefix, item->key_len - prefix);
	claim = step_find(step, KV_PART_CLAIM);
	if (!claim)
		return;
	step_unclaim(step, claim);
	if (item->what == KV_RELEASE) {
		queue_release(step, item->number);
		return;
	}
	step_delete(step, KV_PART_ITEM);
	step_delete(step, KV_PART_ORDER);
	step_delete(step, KV_PART_DEAD);
}

/* KV_CLAIM, KV_ACK or KV_RELEASE. Decoding has checked its key. */
int kv_queue_apply(struct change *change, const struct kv_item *item)
{
	const size_t head = strlen(PAXOS_KEYS_QUEUE);
	struct kv_store *store = change->store;
	struct kv_queue *queue = &store->queue;
	struct step step = { .change = change, .queue = queue };

	kv_queue_init(queue, item->key + head, kv_queue_space(item->key, item->key_len) - head - 1);
	/* history gets more: in a full store, kv_surplus() waits for a 16th of the limit */
	change->slack = store->limit / 8;
	if (!kv_history_auto(store) || store->live - min(store->live, store->limit) > SLACK_MAX)
		change->slack = min_t(u64, change->slack, SLACK_MAX);
	if (item->what == KV_CLAIM)
		queue_claim(&step, item);
	else
		queue_settle(&step, item);
	change->slack = 0;
	return step.err;
}
