/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_PULL_H
#define _PAXOSD_SNAPSHOT_PULL_H

#include <stdatomic.h>
#include "kernel/consumer.h"

/**
 * struct snapshot_pull - where the sections of a snapshot come from
 * @agent: port of the socket that is attached to @group
 * @size: is raised to the bytes that were written, for other threads; or NULL
 */
struct snapshot_pull {
	struct netlink *netlink;
	uint32_t group;
	uint32_t agent;
	_Atomic uint64_t *size;
};

/*
 * The kernel's stream has had no bytes, or no room, from @since on: wait a
 * little. True: the agent stops.
 */
bool snapshot_naps(uint64_t since);

/*
 * Copy the sections of a snapshot that has begun from the kernel to @writer.
 * Returns 0, or -1 with a sentence in writer->error.
 */
int snapshot_pull(const struct snapshot_pull *pull,
		  const struct consumers *consumers,
		  struct snapshot_writer *writer);

#endif
