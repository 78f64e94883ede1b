/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _DM_PAXOS_VOLUME_H
#define _DM_PAXOS_VOLUME_H

#include <linux/device-mapper.h>
#include <linux/paxos_fence.h>
#include <uapi/linux/paxos_keys.h>

#define DM_MSG_PREFIX "paxos"

/**
 * struct volume - a lock that a mapped device holds
 * @node: among all of them; volumes_mutex protects it and @targets
 * @targets: how many use it: those of the live table, and of the next one
 * @device: the mapped device
 * @group: of the store
 * @name: as in the table
 * @kv: the store
 * @lock: held for as long as the volume exists
 * @holder: this host
 */
struct volume {
	struct list_head node;
	unsigned int targets;
	struct mapped_device *device;
	u32 group;
	char name[PAXOS_VOLUME_NAME_MAX + 1];
	struct paxos_kv *kv;
	struct paxos_fenced_lock *lock;
	struct paxos_fenced_holder holder;
};

int volume_init(void);
/* Process context. After an error, @ti->error is set. */
struct volume *volume_get(struct dm_target *ti, u32 group, const char *name);
void volume_put(struct volume *volume);

#endif
