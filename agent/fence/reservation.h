/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_RESERVATION_H
#define _PAXOS_FENCE_RESERVATION_H

/*
 * The commands for persistent reservations, on one path. They block, and return 0
 * or a negative errno. -EBADE is a reservation conflict.
 */

#include <stdint.h>
#include "resource/paths.h"

#define RESERVATION_KEYS 2048

/**
 * struct reservation - what a disk reports
 * @held: it takes writes from registered hosts only
 * @keys: one for each registered path of each host
 * @n_keys: how many there are
 */
struct reservation {
	bool held;
	uint64_t keys[RESERVATION_KEYS];
	unsigned int n_keys;
};

/*
 * -EOPNOTSUPP: the disk has no persistent reservations; -EBUSY: it has one of a
 * type that we do not use.
 */
int reservation_read(const struct path *path, struct reservation *reservation);
/* How often @key is registered. */
unsigned int reservation_count(const struct reservation *reservation,
			       uint64_t key);

/* 0 if @path is registered with @key, -EBADE if not. It never registers. */
int reservation_check(const struct path *path, uint64_t key);
/* This succeeds for a fenced host, too: see register_paths() in disk.c. */
int reservation_register(const struct path *path, uint64_t key);
int reservation_unregister(const struct path *path, uint64_t key);
int reservation_reserve(const struct path *path, uint64_t key);
int reservation_release(const struct path *path, uint64_t key);
int reservation_preempt(const struct path *path, uint64_t key, uint64_t dead);

#endif
