/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_CONSUMER_H
#define _PAXOSD_KERNEL_CONSUMER_H

/*
 * Consumers are the subsystems of this kernel that have the group open. One
 * function for each netlink command.
 */

#include <stdbool.h>
#include "member/netlink.h"
#include "storage/snapshot/content.h"
#include "sync/snapshot/verdict.h"

/**
 * struct consumer - a kernel subsystem
 * @next: the slot that it applies next; 0: it needs a snapshot
 * @digests: it has a digest; the fields after this one are about that
 * @differs: enum paxos_nl_differs
 */
struct consumer {
	uint32_t id;
	char name[SNAPSHOT_NAME_MAX + 1];
	uint64_t next;
	bool saves;
	bool loads;
	bool wants;
	bool digests;
	uint8_t differs;
	uint32_t digest_version;
	uint64_t agreed;
	struct digest_point points[PAXOS_NL_DIGESTS];
};

struct consumers {
	uint64_t commit;
	unsigned int n;
	struct consumer list[SNAPSHOT_SECTIONS_MAX];
};

/* What the kernel says about a snapshot that has begun. */
struct consumer_snapshot {
	uint64_t slot;
	uint32_t epoch;
	uint32_t length;
	uint8_t checkpoint[WAL_CHECKPOINT_MAX];
	struct consumers consumers;
};

/*
 * Results are 0 or a negative errno, with netlink->error set; what they mean is
 * in linux/paxos.h. @agent is the port of the socket that is attached.
 */
int consumer_list(struct netlink *netlink, uint32_t group,
		  struct consumers *consumers);
bool consumers_have_store(const struct consumers *consumers);
int consumer_begin_snapshot(struct netlink *netlink, uint32_t group,
			    uint32_t agent,
			    struct consumer_snapshot *snapshot);
/* @bytes has room for SNAPSHOT_BYTES_MAX; @length 0: that was all. */
int consumer_pull(struct netlink *netlink, uint32_t group, uint32_t agent,
		  uint32_t id, uint8_t *bytes, uint32_t *length);
int consumer_end_snapshot(struct netlink *netlink, uint32_t group,
			  uint32_t agent);
/* @slot 0: from the first slot on, without a checkpoint. */
int consumer_feed(struct netlink *netlink, uint32_t group, uint32_t agent,
		  uint32_t id, bool loads, uint64_t slot, const void *checkpoint,
		  uint32_t length);
/* @length 0: that was all. */
int consumer_section(struct netlink *netlink, uint32_t group, uint32_t agent,
		     uint32_t id, const void *bytes, uint32_t length);
int consumer_refuse(struct netlink *netlink, uint32_t group, uint32_t agent,
		    uint32_t id);
/* @what: PAXOS_NL_FEED_AGREES, _DIFFERS or _RELOAD. */
int consumer_verdict(struct netlink *netlink, uint32_t group, uint32_t agent,
		     uint32_t id, uint8_t what, uint64_t slot);
/*
 * What status shows: the newest snapshot is at @slot; @unsaved: the log waits
 * for another; @missing: a subsystem that is absent although its state belongs
 * in it, or "".
 */
int consumer_report(struct netlink *netlink, uint32_t group, uint32_t agent,
		    uint64_t slot, bool unsaved, const char *missing);
/* Call kernel_learn_add() for each value after it, then netlink_ask(). */
void consumer_begin_values(struct netlink *netlink, uint32_t group,
			   uint32_t agent, uint32_t id);

#endif
