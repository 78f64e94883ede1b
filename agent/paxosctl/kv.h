/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_KV_H
#define _PAXOSCTL_KV_H

#include <linux/paxos_keys.h>
#include <linux/paxos_kv.h>
#include "command.h"
#include "kernel.h"

#define OPTION_RESERVED { "reserved", 0, NULL, \
	"also keys that belong to other commands" }

/*
 * A group's store: connection and time-out. @quiet: do not complain. @optional: do
 * not complain if store_lacks_feature(), because the caller has a fallback.
 */
struct store {
	const struct arguments *arguments;
	struct kernel *kernel;
	uint32_t group;
	uint32_t timeout;
	bool quiet;
	bool optional;
};

/* The result of a change to the store. */
struct changed {
	unsigned int outcome;
	unsigned int status;
	bool succeeded;
	bool more;
	uint64_t revision;
	uint64_t deleted;
	uint64_t lease;
	void (*pair)(struct nlattr **attrs);	/* what a get found, or NULL */
};

/*
 * value_given - get operand @i, or standard input if it is missing or "-"
 *
 * Returns EXIT_FINE with *value, which stays valid, and *length; or EXIT_ERROR
 * after a complaint.
 */
int value_given(const struct arguments *arguments, unsigned int i,
		const char **value, size_t *length);
/* Returns 0, or -1 after a complaint. */
int store_open(const struct arguments *arguments, struct store *store);
void store_close(struct store *store);
struct nl_msg *store_request(const struct store *store, uint8_t cmd);
/* Did the last request need a higher feature level, or a newer module? */
bool store_lacks_feature(const struct store *store);
/* Say why the kernel refused. Returns an exit status. */
int store_complain(const struct store *store);
/*
 * store_change - propose the change in @request, which it frees
 *
 * While there is no leader, it tries again until the time is up. Returns
 * EXIT_FINE with *changed filled if the change was chosen and its status is OK;
 * else another exit status, after a complaint.
 */
int store_change(const struct store *store, struct nl_msg *request,
		 struct changed *changed);

/* Takes one key with its value from an answer. */
typedef void (*pair_fn)(struct nlattr **attrs, void *arg);
/*
 * store_each - all keys with @prefix, linearizable; *revision: of the answer
 *
 * Returns EXIT_FINE, or another exit status after a complaint.
 */
int store_each(const struct store *store, const char *prefix,
	       uint64_t *revision, pair_fn take, void *arg);
/* Like store_each(), for @key as it was in @revision, which this host knows. */
int store_known(const struct store *store, const char *key, uint64_t revision,
		pair_fn take, void *arg);
/*
 * store_deleted - was the first change to @key after @revision its deletion?
 *
 * False if the history does not say any more.
 */
bool store_deleted(const struct store *store, const char *key,
		   uint64_t revision);
/*
 * Wait for @timeout ms at most, until @key changes in @revision or later;
 * without @exact, until any key changes that begins with @key.
 */
int store_wait(const struct store *store, const char *key, size_t length,
	       bool exact, uint64_t revision, uint32_t timeout);

/* EXIT_FINE, or EXIT_ERROR after a complaint that @key is too long. */
int check_key(const struct arguments *arguments, const char *key);
/* For paxos_keys_owner(): would the key be reserved if it had a lease? */
#define ANY_LEASE	1
/* What the key of @pair is reserved for. */
enum paxos_keys_of pair_owner(struct nlattr **pair);

/**
 * struct operation - what a plain kv command is about to do
 * @what: enum paxos_kv_operation
 * @key: or the prefix, or the start of the range
 * @end: of the range; "": it has none
 * @lease: of a put
 */
struct operation {
	unsigned int what;
	const char *key;
	const char *end;
	uint64_t lease;
};

/*
 * check_operation - refuse to change reserved keys without --reserved
 *
 * Adds to *etcd how many keys of etcd's clients a prefix or range would delete.
 * Returns an exit status, after a complaint unless it is EXIT_FINE.
 */
int check_operation(const struct store *store,
		    const struct operation *operation, uint64_t *etcd);
/* Warn that @count keys of etcd's clients were deleted, if any. */
void warn_etcd(const struct store *store, uint64_t count);
/*
 * check_revoke - may this command end lease @id?
 *
 * Without --reserved it must not end the one that a host is fenced by. Returns an
 * exit status, after a complaint unless it is EXIT_FINE.
 */
int check_revoke(const struct arguments *arguments, uint64_t id);
/* Check and carry out kv del. Like store_change(). */
int delete_checked(const struct store *store, const struct operation *operation,
		   struct changed *changed);
/*
 * Add one item of a transaction. @target is 0 except in compares. An item that
 * no entry can hold is cut, but stays so large that the kernel refuses it.
 * False: @request has no room.
 */
bool item_fits(struct nl_msg *request, unsigned int section,
	       unsigned int target, unsigned int what, const char *key,
	       const void *value, size_t length, uint64_t number);
/* The same for one of a few items, which always fit. */
void item_put(struct nl_msg *request, unsigned int section,
	      unsigned int target, unsigned int what, const char *key,
	      const void *value, size_t length, uint64_t number);
/* The words of txn, in the order of the enums of paxos_kv.h from 1 on, then NULL. */
extern const char *const kv_targets[];
extern const char *const kv_relations[];
extern const char *const kv_operations[];
/* Print a key with its value. */
void pair_print(struct nlattr **attrs);

/*
 * kv get --quorum: show what each member's store holds under @key. @slot: the
 * end of the log according to a quorum, 0: no quorum answered. Returns an exit
 * status.
 */
int quorum_show(const struct arguments *arguments, uint32_t group,
		const char *key, uint64_t slot);

/* kv watch, of one key or of all that begin with it. */
int watch_keys(const struct arguments *arguments, const char *key, bool exact);

extern const struct option_spec kv_get_options[];
extern const struct option_spec kv_put_options[];
extern const struct option_spec kv_del_options[];
extern const struct option_spec kv_txn_options[];
extern const struct option_spec kv_watch_options[];
extern const struct option_spec kv_lease_options[];
extern const struct option_spec kv_change_options[];
extern const struct option_spec kv_status_options[];

int run_kv_get(const struct arguments *arguments);
int run_kv_put(const struct arguments *arguments);
int run_kv_del(const struct arguments *arguments);
int run_kv_txn(const struct arguments *arguments);
int run_kv_watch(const struct arguments *arguments);
int run_kv_lease(const struct arguments *arguments);
int run_kv_compact(const struct arguments *arguments);
int run_kv_limit(const struct arguments *arguments);
int run_kv_history(const struct arguments *arguments);
int run_kv_status(const struct arguments *arguments);

#endif
