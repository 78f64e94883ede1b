/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_API_H
#define _PAXOS_KV_API_H

/* What linux/paxos_kv.h is built on, for the directories that extend it. */

#include "kv/replica/replica.h"

/* store.c: process context */
struct paxos_kv *kv_user_new(struct kv_replica *replica);
int kv_user_error(struct kv_replica *replica);
int kv_user_barrier(struct kv_replica *replica, u32 timeout_ms);
int kv_user_numbers(struct paxos_kv *kv, enum kv_type type, u64 number,
		    u64 *lease, u32 timeout_ms);
int kv_user_vital(struct paxos_kv *kv, struct paxos_kv_request *request,
		  struct kv_writer *writer, u32 timeout_ms);
/* store.c: any context but hard interrupt */
int kv_user_submit(struct paxos_kv *kv, struct paxos_kv_request *request,
		   enum kv_type type, u64 number, gfp_t gfp, u32 timeout_ms);

/* listen.c: process context */
void kv_listeners_close(struct paxos_kv *kv);
/* listen.c: process context, kv_replica.mutex held */
void kv_listeners_wake(struct kv_replica *replica);

#endif
