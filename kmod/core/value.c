// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

#define TRIM_TRIES	64	/* how many slots to trim for one value */
#define EMPTY_SLOTS	64	/* how many slots one call empties or trims */

/*
 * paxos_value_new - take over or copy the value of @item
 *
 * The caller gets one reference. @spare bytes stay free. If the limit is
 * reached or there is no memory, the oldest chosen values are trimmed. Returns
 * NULL if there is still no room; then nothing has changed, except for what was
 * trimmed.
 */
struct paxos_value *paxos_value_new(struct paxos_core *core,
				    const struct paxos_item *item, u32 spare)
{
	struct paxos_value *value;
	u32 tries = TRIM_TRIES;

	if (!item->origin.member)
		return paxos_value_get(&core->noop);
	while (spare != PAXOS_SPARE_VITAL &&
	       core->value_bytes + sizeof(*value) + item->len + spare >
	       core->settings.bytes)
		if (!paxos_log_trim(core)) {
			/* A replay may still hold values that had already been
			 * replaced: the records of the new ones come later.
			 */
			if (core->state == PAXOS_RESTORING)
				break;
			return NULL;
		}

	if (item->made && *item->made) {
		value = *item->made;
		*item->made = NULL;
	} else {
		do {
			value = core->ops->value_alloc(core, item->len);
		} while (!value && tries-- && paxos_log_trim(core));
		if (!value)
			return NULL;
		if (item->len)
			memcpy(value->bytes, item->bytes, item->len);
	}
	value->refs = 1;
	value->len = item->len;
	value->kind = item->kind;
	value->origin = item->origin;
	core->value_bytes += sizeof(*value) + item->len;
	return value;
}

void paxos_value_put(struct paxos_core *core, struct paxos_value *value)
{
	if (--value->refs || value == &core->noop)
		return;
	core->value_bytes -= sizeof(*value) + value->len;
	core->ops->value_free(core, value);
}

/* Is @item a copy of @value? */
bool paxos_value_is(const struct paxos_value *value,
		    const struct paxos_item *item)
{
	return value->kind == item->kind && value->len == item->len &&
	       value->origin.member == item->origin.member &&
	       value->origin.incarnation == item->origin.incarnation &&
	       value->origin.seq == item->origin.seq &&
	       (!item->len || !memcmp(value->bytes, item->bytes, item->len));
}

/* Fill in @item; its bytes are @value's own. */
void paxos_value_item(const struct paxos_value *value, u64 slot, u64 ballot,
		      struct paxos_item *item)
{
	item->slot = slot;
	item->ballot = ballot;
	item->origin = value->origin;
	item->len = value->len;
	item->kind = value->kind;
	item->bytes = value->bytes;
	item->made = NULL;
}

bool paxos_core_shrink(struct paxos_core *core)
{
	u32 left = EMPTY_SLOTS;

	while (core->value_bytes > core->settings.bytes && paxos_log_trim(core))
		if (!--left)
			return true;
	return false;
}

bool paxos_core_trim(struct paxos_core *core)
{
	return paxos_log_trim(core);
}

bool paxos_core_empty(struct paxos_core *core)
{
	struct paxos_log *log = &core->log;
	u32 left;

	for (left = EMPTY_SLOTS; left && log->first <= log->last; left--)
		paxos_log_forget(core);
	if (log->first <= log->last)
		return true;
	paxos_chunks_shrink(core, &log->chunks, log->chunks.end);
	paxos_chunks_shrink(core, &core->pending, core->pending.end);
	paxos_checkpoint_drop(core);
	return false;
}
