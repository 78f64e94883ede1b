/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_VOLUME_H
#define _PAXOSCTL_VOLUME_H

#include <sys/types.h>
#include "fence.h"
#include "resource/mapper.h"

/**
 * struct volume - the lock of a volume
 * @lease: of the holder
 * @since: by the holder's clock; 0: not known
 * @host: the holder's member id; 0: not known
 * @holder: its host name: any bytes
 * @due: its lease has ended, and it is not fenced yet
 */
struct volume {
	char name[PAXOS_VOLUME_NAME_MAX + 1];
	uint64_t lease;
	uint64_t token;
	uint64_t since;
	uint8_t host;
	char holder[FENCE_NAME_MAX + 1];
	bool due;
};

/* The caller frees @list. */
struct volumes {
	struct volume *list;
	size_t n;
};

/* Add the lock of @pair to the struct volumes @arg, unless it is malformed. */
void volume_take(const struct paxos_pair *pair, void *arg);
/* Complete @volume from the host that has its lease. False: there is none. */
bool volume_find_host(struct volume *volume, const struct fence_view *view);
/*
 * volumes_get - ask a quorum which volumes are held, and for @view's hosts
 * @name: only this one, or NULL
 * @revision: the answer is no older than this
 *
 * Returns an exit status.
 */
int volumes_get(struct store *store, const char *name, struct volumes *volumes,
		struct fence_view *view, uint64_t *revision);
void volumes_print(const struct volumes *volumes, const struct fence_view *view);
/* Complain that @volume is held, and by whom. Returns EXIT_ERROR. */
int volume_refuse(const struct arguments *arguments, const struct volume *volume,
		  bool maintenance);
/* EXIT_FINE, or EXIT_ERROR after a complaint that no volume can have this name. */
int volume_check_name(const struct arguments *arguments, const char *name);
/* Complain that device-mapper has something else under @name. Returns EXIT_ERROR. */
int volume_is_foreign(const struct arguments *arguments, const char *name);
void volume_print_result(const char *name, bool open, bool changed);
/* Before the volume @name is closed: record the UUID that a mkfs may have given its disk. */
void volume_record_uuid(const struct arguments *arguments, const char *name,
			const struct mapping *mapping);
/* Kill the processes that use @device, and unmount it, as far as possible. */
void volume_evict(const struct arguments *arguments, dev_t device);

#endif
