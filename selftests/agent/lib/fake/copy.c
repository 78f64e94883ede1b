// SPDX-License-Identifier: GPL-2.0
/*
 * The store of a member that is behind. Members that have applied the whole log hold the same
 * data, so they share the group's store, and a test without faults pays for only one.
 */
#include "fake.h"

static int snapshot_read(void *file, void *bytes, size_t len)
{
	return fread(bytes, 1, len, file) == len ? 0 : -EIO;
}

static void store_clone(struct kv_store *to, struct kv_store *from)
{
	static u8 piece[KV_PIECE_MAX];
	struct kv_view *view = kv_view_pin(from);
	struct kv_lease *lease;
	FILE *file = tmpfile();
	int len;

	if (!view || !file)
		abort();
	while ((len = kv_view_read(from, view, piece, sizeof(piece))) > 0)
		fwrite(piece, 1, len, file);
	kv_view_unpin(from, view);
	rewind(file);
	kv_store_init(to, must_alloc, free);
	if (kv_store_load(to, snapshot_read, NULL, file))
		abort();
	fclose(file);
	to->renew = from->renew;
	for (lease = kv_lease_after(to, 0); lease; lease = kv_lease_next(lease))
		lease->deadline = kv_lease_find(from, lease->id)->deadline;
}

struct copy *copy_new(struct replica *replica)
{
	struct copy *copy = must_alloc(sizeof(*copy));

	store_clone(&copy->store, &replica->store);
	copy->lacking = replica->lacking;
	STAILQ_INIT(&copy->backlog);
	return copy;
}

void copy_feed(struct copy *copy, const void *bytes, u32 len)
{
	struct datagram *value = datagram_new(bytes, len);

	STAILQ_INSERT_TAIL(&copy->backlog, value, next);
}

void copy_catch_up(struct copy *copy)
{
	struct datagram *value;

	while ((value = STAILQ_FIRST(&copy->backlog))) {
		struct kv_result result = { .found = NULL };

		STAILQ_REMOVE_HEAD(&copy->backlog, next);
		value_apply(value, &copy->store, &copy->lacking, &result);
		free(value);
	}
}

void copy_free(struct copy *copy)
{
	struct datagram *value;

	if (!copy)
		return;
	while ((value = STAILQ_FIRST(&copy->backlog))) {
		STAILQ_REMOVE_HEAD(&copy->backlog, next);
		free(value);
	}
	kv_store_clear(&copy->store);
	free(copy);
}
