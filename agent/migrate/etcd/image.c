// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "gateway/store/space.h"
#include "image.h"
#include "kv/core/internal.h"
#include "snapshot/configuration.h"
#include "migrate/show.h"
#include "snapshot/file.h"

#define FILE_NAME "the temporary snapshot"

static void *allocate(size_t size)
{
	return needed(malloc(size));
}

static int history_order(const void *a, const void *b)
{
	const struct api_key_value *one = *(void *const *)a, *other = *(void *const *)b;

	if (one->mod_revision != other->mod_revision)
		return one->mod_revision < other->mod_revision ? -1 : 1;
	return space_order(&one->key, &other->key);
}

static void add_keys(struct kv_store *store, struct api_key_value **pairs, size_t n,
		     const char *prefix)
{
	const size_t skip = strlen(prefix);
	uint8_t key[KV_LONG_KEY_MAX];
	struct kv_pair pair = { .key = key };
	size_t i;

	qsort(pairs, n, sizeof(*pairs), history_order);
	memcpy(key, prefix, skip);
	show_phase("building the store");
	for (i = 0; i < n; i++) {
		const struct api_key_value *from = pairs[i];

		memcpy(key + skip, from->key.at, from->key.length);
		pair.key_len = skip + from->key.length;
		store->extended |= pair.key_len > KV_KEY_MAX;
		pair.value = from->value.at;
		pair.value_len = from->value.length;
		pair.sub = pair.mod == (u64)from->mod_revision ? pair.sub + 1 : 0;
		pair.mod = from->mod_revision;
		pair.create = from->create_revision;
		pair.version = from->version;
		pair.lease = space_lease(from->lease);
		kv_version_add(store, NULL, &pair);
		free(pairs[i]);
		show_progress(i + 1, n);
	}
	free(pairs);
}

static int write_store(struct snapshot_writer *writer, struct kv_store *store)
{
	static uint8_t piece[SNAPSHOT_BYTES_MAX];
	struct kv_view *view = kv_view_pin(store);
	int length, result = 0;

	while (!result && (length = kv_view_read(store, view, piece, sizeof(piece))))
		result = snapshot_bytes(writer, piece, length);
	kv_view_unpin(store, view);
	return result;
}

void image_write(int fd, const struct view *source, struct api_key_value **pairs,
		 size_t n, const char *prefix, uint64_t limit)
{
	/* Without a cluster id, the restore takes it for an import, and keeps only the store. */
	struct snapshot_about about = {
		.group = 1,
		.epoch = 1,
		.member = 1,
		.slot = source->revision,
		.time = time(NULL),
	};
	uint8_t checkpoint[SNAPSHOT_CHECKPOINT_MAX];
	const size_t length = configuration_first_checkpoint(checkpoint, 0, 0, 0, NULL);
	struct snapshot_writer writer;
	struct kv_store store;
	size_t i;

	kv_store_init(&store, allocate, free);
	store.applied = source->revision;
	store.limit = limit;
	/* etcd's clients expect large values. */
	store.large = true;
	for (i = 0; i < source->n_leases; i++)
		kv_lease_add(&store, space_lease(source->leases[i].id),
			     (u64)source->leases[i].ttl * 1000, store.applied);
	add_keys(&store, pairs, n, prefix);
	show("writing the snapshot");
	if (snapshot_begin(&writer, fd, &about, checkpoint, length) ||
	    snapshot_section_begin(&writer, STORE_NAME) ||
	    write_store(&writer, &store) || snapshot_section_end(&writer) ||
	    snapshot_end(&writer))
		errx(EXIT_FAILURE, FILE_NAME ": %s. TMPDIR chooses its directory",
		     writer.error);
	kv_store_clear(&store);
}

/* @at: how much of the reader's block has been taken. */
struct input {
	struct snapshot_reader reader;
	uint32_t at;
};

static int read_store(void *context, void *bytes, size_t length)
{
	struct input *input = context;
	struct snapshot_reader *reader = &input->reader;
	size_t part;

	while (length) {
		if (reader->type != SNAPSHOT_DATA || input->at == reader->length) {
			if (snapshot_read(reader) <= 0)
				return -EIO;
			input->at = 0;
			continue;
		}
		part = reader->length - input->at;
		part = part < length ? part : length;
		bytes = mempcpy(bytes, reader->bytes + input->at, part);
		input->at += part;
		length -= part;
	}
	return 0;
}

static bool take_pair(void *context, const struct kv_pair *pair)
{
	*(struct kv_pair *)context = *pair;
	return true;
}

static const struct api_key_value *image_next(struct view *view)
{
	struct image *image = (struct image *)view;
	const size_t skip = strlen(image->prefix);
	struct kv_pair *found = &image->found;
	struct kv_range range = {
		.prefix = image->prefix,
		.prefix_len = skip,
		.after = found->key,
		.after_len = found->key_len,
		.limit = 1,
	};

	if (kv_get_range(&image->store, &range, take_pair, found) || !range.count)
		return NULL;
	image->pair = (struct api_key_value){
		.key = { found->key + skip, found->key_len - skip },
		.value = { found->value, found->value_len },
		.create_revision = found->create,
		.mod_revision = found->mod,
		.version = found->version,
		.lease = space_lease_shown(found->lease),
	};
	return &image->pair;
}

static void list_leases(struct image *image)
{
	const struct kv_lease *first = kv_lease_after(&image->store, KV_LEASE_CHOSEN);
	struct view *view = &image->view;
	const struct kv_lease *lease;
	size_t n = 1;

	for (lease = first; lease; lease = kv_lease_next(lease))
		n++;
	view->leases = needed(calloc(n, sizeof(*view->leases)));
	for (lease = first; lease; lease = kv_lease_next(lease))
		view->leases[view->n_leases++] =
			(struct lease){ space_lease_shown(lease->id), lease->ttl / 1000 };
}

void image_load(struct image *image, int fd, const char *prefix)
{
	struct input input = { .at = 0 };
	int result;

	*image = (struct image){
		.view.name = "the import",
		.view.next = image_next,
		.prefix = prefix,
	};
	kv_store_init(&image->store, allocate, free);
	show("loading the snapshot");
	result = snapshot_open_fd(&input.reader, fd, FILE_NAME) ?:
		 kv_store_load(&image->store, read_store, NULL, &input);
	if (result)
		errx(EXIT_FAILURE, "cannot load " FILE_NAME ": %s",
		     input.reader.error[0] ? input.reader.error : strerror(-result));
	snapshot_close(&input.reader);
	list_leases(image);
}

void image_rewind(struct image *image)
{
	image->found = (struct kv_pair){ 0 };
}
