// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "base/crc.h"
#include "runtime/wait.h"
#include "sync/replica.h"
#include "sync/snapshot/unused_store.h"

#define TRIES		100
#define AGAIN_MS	20

/*
 * An empty store in version 1 of kmod/kv/core/saved.h, which every build
 * loads: two records of 48 bytes.
 */
static const uint8_t image[96] = {
	[0] = 1,			/* the head */
	[8] = 1,			/* version */
	[12] = 'P', 'X', 'K', 'S',
	[32] = 0, 0, 0, 4,		/* the default limit, 64 MiB */
	[48] = 4,			/* the end */
};

bool unused_store_is(const struct snapshot_content *content, unsigned int i)
{
	return !strcmp(content->sections[i].name, STORE_NAME) &&
	       content->sections[i].length == sizeof(image) &&
	       content->sections[i].crc == ~crc32c(~0U, image, sizeof(image));
}

bool unused_store_so_far(const struct snapshot *snapshot)
{
	const struct snapshot_content *content = &snapshot->content;
	struct wal_index *index = &storage.index;
	uint64_t proven = 0;
	unsigned int i;

	for (i = 0; i < content->n; i++)
		if (unused_store_is(content, i))
			proven = content->about.slot;
	return wal_index_first(index) <= proven + 1 &&
	       !atomic_load(&index->store_used) &&
	       !names_have(&snapshot->needed, STORE_NAME) &&
	       snapshot->consumers.n < SNAPSHOT_SECTIONS_MAX;
}

/* @left: slots that the kernel has not shown yet. */
struct scan {
	struct wal_index *index;
	uint64_t left;
};

static int scan_value(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	const struct nlattr *value = attrs[PAXOS_A_VALUE];
	struct scan *scan = context;

	(void)message;
	if (value)
		wal_index_value(scan->index, mnl_attr_get_payload(value),
				mnl_attr_get_payload_len(value));
	scan->left--;
	return 0;
}

/*
 * Look at the values up to @slot that only the kernel has: the disk thread may
 * be waiting for this snapshot before it writes them. False: some were missed.
 */
static bool scan_kernel(uint64_t slot)
{
	const uint64_t stored = wal_index_chosen(&storage.index);
	struct scan scan = { &storage.index, slot - stored };
	struct nlmsghdr *message;

	if (stored >= slot)
		return true;
	message = netlink_begin(&netlinks.consumer, PAXOS_CMD_LOG_GET,
				process.config.group);
	message->nlmsg_flags |= NLM_F_DUMP;
	mnl_attr_put_u64(message, PAXOS_A_FIRST, stored + 1);
	mnl_attr_put_u64(message, PAXOS_A_LAST, slot);
	return !netlink_ask(&netlinks.consumer, scan_value, &scan) && !scan.left;
}

bool unused_store_up_to(struct snapshot *snapshot, uint64_t slot)
{
	unsigned int tries = 0;

	while (!scan_kernel(slot))
		if (++tries == TRIES || agent_sleep(AGAIN_MS))
			return false;
	return unused_store_so_far(snapshot);
}

int unused_store_save(struct snapshot_writer *writer)
{
	return snapshot_section_begin(writer, STORE_NAME) ?:
	       snapshot_bytes(writer, image, sizeof(image)) ?:
	       snapshot_section_end(writer);
}
