// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include "gateway/store/space.h"
#include "migrate/show.h"
#include "view.h"

static int lease_order(const void *a, const void *b)
{
	const struct lease *one = a, *other = b;

	return (one->id > other->id) - (one->id < other->id);
}

void view_sort_leases(struct view *view)
{
	qsort(view->leases, view->n_leases, sizeof(*view->leases), lease_order);
}

const struct lease *view_lease(const struct view *view, int64_t id)
{
	return bsearch(&(struct lease){ .id = id }, view->leases, view->n_leases,
		       sizeof(*view->leases), lease_order);
}

bool view_expired(const struct view *view, const struct api_key_value *pair)
{
	return pair->lease && !view_lease(view, pair->lease);
}

uint64_t view_compare_leases(const struct view *source, const struct view *copy)
{
	const struct lease *lease, *copied;
	uint64_t found = 0;

	for (lease = source->leases; lease < source->leases + source->n_leases; lease++) {
		copied = view_lease(copy, lease->id);
		if ((copied && copied->ttl == lease->ttl) || found++ >= SHOWN_MAX)
			continue;
		if (copied)
			show("lease %016" PRIx64 ": TTL %" PRId64 " in %s, %" PRId64 " in %s",
			     lease->id, lease->ttl, source->name, copied->ttl, copy->name);
		else
			show("lease %016" PRIx64 ": only in %s", lease->id, source->name);
	}
	return found;
}

/* The first field in which two versions of a key differ, or NULL. */
static const char *difference(const struct api_key_value *a,
			      const struct api_key_value *b, unsigned int what)
{
	if (what & COMPARE_VALUES && space_order(&a->value, &b->value))
		return "value";
	if (a->lease != b->lease)
		return "lease";
	if (!(what & COMPARE_REVISIONS))
		return NULL;
	if (a->create_revision != b->create_revision)
		return "create revision";
	if (a->mod_revision != b->mod_revision)
		return "mod revision";
	return a->version != b->version ? "version" : NULL;
}

uint64_t view_compare(struct view *source, struct view *copy, unsigned int what)
{
	const struct api_key_value *a = source->next(source), *b = copy->next(copy);
	uint64_t found = 0, done = 0;
	const char *field;
	int order;

	while (a || b) {
		order = !a ? 1 : !b ? -1 : space_order(&a->key, &b->key);
		if (order) {
			const struct api_key_value *only = order < 0 ? a : b;

			if (!view_expired(source, only) && found++ < SHOWN_MAX)
				show("key '%s': only in %s", show_bytes(only->key),
				     order < 0 ? source->name : copy->name);
		} else {
			field = difference(a, b, what);
			if (field && found++ < SHOWN_MAX)
				show("key '%s': the %s differs", show_bytes(a->key), field);
		}
		if (order <= 0) {
			show_progress(++done, source->count);
			a = source->next(source);
		}
		if (order >= 0)
			b = copy->next(copy);
	}
	return found + view_compare_leases(source, copy);
}
