/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_RECIPES_H
#define _PAXOS_KV_RECIPES_H

/* Locks, elections, services and queues for kernel subsystems, made of keys and leases. */

#include "kv/api/api.h"

struct paxos_keeper;
struct paxos_lock;

/* lock.c: any context */
bool kv_name_fits(const void *name, size_t len);
/* lock.c: softirqs off */
void kv_lock_lose(struct paxos_lock *lock);

/* lock_lease.c: process context */
void kv_keeper_init(struct paxos_keeper *keeper, struct paxos_kv *kv,
		    u32 ttl_ms, void (*lost)(struct paxos_keeper *keeper));
void kv_keeper_start(struct paxos_keeper *keeper, u64 lease, u64 sent,
		     u64 keep_at);
void kv_keeper_stop(struct paxos_keeper *keeper);
/* lock_lease.c: any context */
bool kv_keeper_safe(const struct paxos_keeper *keeper);

/* held.c: process context */
int kv_held_add(struct paxos_lock *lock);
void kv_held_remove(struct paxos_lock *lock);
/* held.c: process context, kv_replica.mutex held */
void kv_held_applied(struct kv_replica *replica);
void kv_held_loaded(struct kv_replica *replica);

#endif
