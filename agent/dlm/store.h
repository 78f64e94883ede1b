/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_STORE_H
#define _PAXOS_DLM_STORE_H

/*
 * The store of paxos_kv as the threads of paxos-dlm use it: compare-and-put, and
 * watches. Each thread has a store of its own, so nobody waits for another's
 * answer.
 *
 * Errors are negative errnos, and store->error says them as a sentence. -ENOLINK:
 * no leader or no quorum; -EUNATCH: no agent; -ENOENT: no such group.
 */

#include <stdbool.h>
#include <stdint.h>
#include <linux/paxos_kv.h>
#include "common/netlink.h"

#define STORE_FULL "the store is full: allow more with paxosctl kv limit"

struct store_watch;

/**
 * struct store - one thread's way to the store of a group
 * @group: its number
 * @timeout: how long one call may take, ms; may be set after store_open()
 * @reserve: what its requests may use; all of it, unless set after store_open()
 * @probed: the family that @has_reserve is about
 * @has_reserve: the module knows PAXOS_KV_A_RESERVE; older ones reject it
 * @seen: the latest revision that this thread knows of. After a store_txn() that
 *	returned 1, it is the @mod of the keys that were put
 * @error: why the last call failed
 * @netlink: for questions
 * @watches: each with a socket of its own
 * @poll: readable when a watch has something
 * @timer: when to try again to watch
 */
struct store {
	uint32_t group;
	uint32_t timeout;
	enum paxos_kv_reserve reserve;
	uint16_t probed;
	bool has_reserve;
	uint64_t seen;
	char error[256];
	struct netlink netlink;
	struct store_watch *watches;
	int poll;
	int timer;
};

/* Valid during the visit. @key ends with a 0, @value where @length says. */
struct store_pair {
	const char *key;
	const void *value;
	uint32_t length;
	uint64_t create, mod, lease;
};

/* A result other than 0 ends the list, and is returned. */
typedef int (*store_visit)(void *context, const struct store_pair *pair);

int store_open(struct store *store, uint32_t group);
void store_close(struct store *store);

/* Begin a command that waits for up to @timeout ms, with @store->reserve. */
struct nlmsghdr *store_begin(struct store *store, struct netlink *netlink,
			     uint8_t cmd, uint32_t timeout);

/*
 * store_list - all pairs whose key begins with @prefix, in the order of the keys
 *
 * They are of one revision, which is never older than what an earlier call of this
 * @store returned or changed. With @quorum, they also have everything that was
 * chosen before the call; without, this host is asked alone. After an error,
 * @visit was not called. Users' keys below dlm/ are skipped: paxos_keys_owner().
 */
int store_list(struct store *store, const char *prefix, bool quorum,
	       store_visit visit, void *context);

/* The same for @key alone: as a prefix, dlm/host/1 would also find dlm/host/10. */
int store_get(struct store *store, const char *key, bool quorum,
	      store_visit visit, void *context);

/* @mod: the revision in which @key was last changed; 0: there is no such key. */
struct store_if {
	const char *key;
	uint64_t mod;
};

/* @value NULL: delete @key. @lease 0: it belongs to no lease. */
struct store_change {
	const char *key;
	const void *value;
	uint32_t length;
	uint64_t lease;
};

/*
 * store_txn - one transaction: if all @ifs hold, make all @changes
 *
 * Returns 1: done; 0: a compare failed, and nothing was changed; or an error.
 * -ETIME: nobody knows. It may have been done, or may yet be: even after a later
 * transaction, if the compares hold again by then. -ENOSPC: the store is full;
 * -ENOKEY: there is no such lease; -EMSGSIZE: it has over 32 KiB in all. After
 * every error but -ETIME, nothing was changed and never will be.
 */
int store_txn(struct store *store, const struct store_if *ifs,
	      unsigned int n_ifs, const struct store_change *changes,
	      unsigned int n_changes);

/*
 * store_watch - from now on, watch the keys that begin with @prefix
 *
 * store_fd() becomes readable when one of them has changed, and store_changed()
 * then returns 1. So list after this call, and again after each such 1, and
 * nothing is missed. News may come without a reason, for example after an agent
 * was started again. What is watched already stays so.
 */
int store_watch(struct store *store, const char *prefix);
void store_unwatch(struct store *store, const char *prefix);
int store_fd(const struct store *store);
/* Take the news, without waiting. 1: there were some; 0: none. */
int store_changed(struct store *store);

#endif
