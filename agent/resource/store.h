/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_STORE_H
#define _PAXOS_RESOURCE_STORE_H

/*
 * The client library as the threads of paxos-dlm use it: compare-and-put, and
 * watches. Each thread has a store of its own, so nobody waits for another's
 * answer.
 *
 * Errors are those of lib/paxosclient.h, and store->error says them as a sentence.
 */

#include "lib/paxosclient.h"

struct store_watch;

/**
 * struct store - one thread's way to the store of a group
 * @client: for blocking calls; they may take 2 s and use all of the reserve, unless
 *	that is changed. NULL: the store is not open
 * @seen: the revision of the last list or transaction. After a store_txn() that
 *	returned 1, it is the @mod of the keys that were put
 * @error: why the last call failed
 * @watcher: for @watches. A blocking call on the same client would take their
 *	answers, and leave store_fd() silent
 * @poll: readable when @watcher or @timer is
 * @timer: when to try again to watch
 */
struct store {
	struct paxos_client *client;
	uint64_t seen;
	char error[256];
	struct paxos_client *watcher;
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

/* It must not use the store. A result other than 0 ends the list, and is returned. */
typedef int (*store_visit)(void *context, const struct store_pair *pair);

/* Close it even if this fails. A store that is all zeros may be closed, too. */
int store_open(struct store *store, uint32_t group);
void store_close(struct store *store);

/* paxos_call(), which also sets @store->error. */
const struct paxos_result *store_call(struct store *store,
				      struct paxos_request request);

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
 * PAXOS_UNKNOWN: it may have been done, or may yet be: even after a later
 * transaction, if the compares hold again by then.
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
