/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _LINUX_PAXOS_QUEUE_H
#define _LINUX_PAXOS_QUEUE_H

/*
 * Queues for kernel subsystems that use a store of paxos_kv.ko. They share
 * their keys with `paxosctl queue` (kmod/kv/README.md): the same name and group
 * is the same queue.
 *
 * First in, first out. Each item is delivered at least once: it is claimed for
 * a time, and delivered again if it was not acknowledged in that time. A change
 * to the store itself happens exactly once if paxos_queue_ack() makes it in the
 * same transaction.
 *
 * Names and ids have 1 to PAXOS_QUEUE_NAME_MAX bytes, without / and zero bytes.
 * For errors, see linux/paxos_kv.h.
 */

#include <linux/paxos_kv.h>

#define PAXOS_QUEUE_NAME_MAX	255
#define PAXOS_QUEUE_TTL_MIN	1000		/* ms */
#define PAXOS_QUEUE_DEAD	0xffffffffU	/* for paxos_queue_release() */

/**
 * struct paxos_queue_claim - a claim on an item that was delivered
 * @token: the claim's mod revision; later claims on the item have higher ones
 * @lease: that the claim belongs to
 * @id_len: of @id
 * @id: of the item
 * @deliveries: 1 the first time
 */
struct paxos_queue_claim {
	u64 token;
	u64 lease;
	u16 id_len;
	char id[PAXOS_QUEUE_NAME_MAX];
	u64 deliveries;
};

/**
 * struct paxos_queue_terms - for paxos_queue_take()
 * @ttl_ms: as for paxos_queue_pop()
 * @wait_ms: how long to wait for an item
 * @attempts: items that were delivered so often become dead letters instead; 0: none do
 * @dead: take a dead letter. Not with @attempts
 */
struct paxos_queue_terms {
	u32 ttl_ms;
	u32 wait_ms;
	u16 attempts;
	bool dead;
};

/**
 * struct paxos_queue_state - from paxos_queue_stat()
 * @items: all but the dead letters
 * @claimed: how many of them are claimed
 * @delayed: how many of them are delayed
 * @dead: the dead letters
 * @pushed: when the oldest item was pushed, in seconds since 1970; 0: unknown
 * @oldest_len: of @oldest; 0: there is no item
 * @oldest: its id
 */
struct paxos_queue_state {
	u64 items;
	u64 claimed;
	u64 delayed;
	u64 dead;
	u64 pushed;
	u16 oldest_len;
	char oldest[PAXOS_QUEUE_NAME_MAX];
};

/* The kernel-doc is with the functions, in kmod/kv. */
int paxos_queue_push(struct paxos_kv *kv, const char *name, size_t name_len,
		     const char *id, size_t id_len, const void *value,
		     u32 value_len, u32 timeout_ms);
int paxos_queue_pop(struct paxos_kv *kv, const char *name, size_t name_len,
		    u32 ttl_ms, struct paxos_queue_claim *claim,
		    struct paxos_kv_page *page, u32 timeout_ms);
int paxos_queue_len(struct paxos_kv *kv, const char *name, size_t name_len,
		    u64 *items, u64 *claimed, u32 timeout_ms);
int paxos_queue_keep(struct paxos_kv *kv, const char *name, size_t name_len,
		     const struct paxos_queue_claim *claim, u32 timeout_ms);
int paxos_queue_ack(struct paxos_kv *kv, const char *name, size_t name_len,
		    const struct paxos_queue_claim *claim,
		    const struct paxos_kv_item *with, u32 n_with,
		    u32 timeout_ms);
int paxos_queue_take(struct paxos_kv *kv, const char *name, size_t name_len,
		     const struct paxos_queue_terms *terms, struct paxos_queue_claim *claim,
		     struct paxos_kv_page *page, u32 timeout_ms);
int paxos_queue_release(struct paxos_kv *kv, const char *name, size_t name_len,
			const struct paxos_queue_claim *claim, u32 delay_ms, u32 timeout_ms);
int paxos_queue_stat(struct paxos_kv *kv, const char *name, size_t name_len,
		     struct paxos_queue_state *state, u32 timeout_ms);
int paxos_queue_next(struct paxos_kv *kv, char name[PAXOS_QUEUE_NAME_MAX + 1], u32 timeout_ms);

#endif
