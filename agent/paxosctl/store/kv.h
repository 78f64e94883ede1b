/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_KV_H
#define _PAXOSCTL_KV_H

#include <linux/paxos_keys.h>
#include "lib/paxosclient.h"
#include "paxosctl/cli/command.h"
#include "paxosctl/cli/print.h"

#define OPTION_RESERVED { "reserved", 0, NULL, \
	"allow keys that belong to other commands" }
#define OPTION_SERIALIZABLE { "serializable", 's', NULL, \
	"read the local replica, which may be stale" }
#define OPTION_VALUE_FILE { "file", 'f', "FILE", "read the value from this file" }

/*
 * A group's store. @result: of the last request, and valid until the next one.
 * @claims: of the gateways, once a check has read them; @claims_latest: from a quorum.
 * @grant: what the whole command needs, as paxos_keys_grant() puts it; or "".
 */
struct store {
	const struct arguments *arguments;
	struct paxos_client *client;
	const struct paxos_result *result;
	struct paxos_result *claims;
	bool claims_latest;
	uint32_t group;
	uint32_t timeout;
	char grant[PAXOS_KEYS_GRANT_SIZE];
};

/*
 * value_given - get operand @i; or else --file; or else standard input, also for "-"
 *
 * Returns EXIT_FINE with *value, which stays valid until values_free(); or
 * EXIT_ERROR after a complaint.
 */
int value_given(const struct arguments *arguments, unsigned int i,
		struct paxos_bytes *value);
/* The same for the file @path, or for "-". */
int value_read(const struct arguments *arguments, const char *path,
	       struct paxos_bytes *value);
/* The same, but a value that is too long is cut after PAXOS_KV_VALUE_MAX + 1 bytes. */
int value_load(const struct arguments *arguments, const char *path,
	       struct paxos_bytes *value);
void values_free(void);
/* Returns 0, or -1 after a complaint. */
int store_open(const struct arguments *arguments, struct store *store);
/* The same for @group, unless that is 0. */
int store_open_group(const struct arguments *arguments, uint32_t group,
		     struct store *store);
void store_close(struct store *store);
/* Open the store, call the command's on_store(), and close it. Returns an exit status. */
int store_run(const struct arguments *arguments);
/* Explain an error of the library, or 0. Returns an exit status. */
int store_complain(const struct store *store, int error, const char *text);
/* Returns EXIT_FINE, or another exit status after a complaint. */
int store_call(struct store *store, const struct paxos_request *request);
/* The same for a transaction. */
int store_txn(struct store *store, const struct paxos_item *items, size_t n);

/* Takes one key with its value from an answer. */
typedef void (*pair_fn)(const struct paxos_pair *pair, void *arg);
/* The same for all keys with @prefix; linearizable. */
int store_each(struct store *store, const char *prefix, pair_fn take, void *arg);
/* The same without the values. */
int store_each_key(struct store *store, const char *prefix, pair_fn take, void *arg);
/* Read @key as this host knows it, in @revision (0: now). Does not complain. */
const struct paxos_result *store_known(struct store *store, const char *key,
				       uint64_t revision);

/* EXIT_FINE, or EXIT_ERROR after a complaint that @key is too long. */
int check_key(const struct arguments *arguments, const char *key);
/* For paxos_keys_owner(): would the key be reserved if it had a lease? */
#define ANY_LEASE	1
/* What the key of @pair is reserved for. */
enum paxos_keys_of pair_owner(const struct paxos_pair *pair);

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
 * Returns an exit status, after a complaint unless it is EXIT_FINE.
 */
int check_operation(struct store *store, const struct operation *operation);
/*
 * check_revoke - may this command end lease @id?
 *
 * Without --reserved it must not end the one that a host is fenced by, or one with
 * reserved keys. Returns an exit status, after a complaint unless it is EXIT_FINE.
 */
int check_revoke(const struct arguments *arguments, uint64_t id);
/* Check and carry out kv del; sets the revision and count of @deleted. */
int delete_checked(struct store *store, const struct operation *operation,
		   struct paxos_result *deleted);
/* The words of txn, in the order of the enums of paxos_kv.h from 1 on, then NULL. */
extern const char *const kv_targets[];
extern const char *const kv_relations[];
extern const char *const kv_operations[];
/* Print a key with its value. */
void pair_print(const struct paxos_pair *pair);

/*
 * kv get --quorum: show what each member's store holds under @key. @slot: the
 * end of the log according to a quorum, 0: no quorum answered. Returns an exit
 * status.
 */
int quorum_show(const struct arguments *arguments, uint32_t group,
		const char *key, uint64_t slot);

/*
 * kv limit: can the RAM of each other member hold a store of @limit
 * bytes, which has @present now? Returns an exit status, and warns of what is unknown.
 */
int limit_check(const struct arguments *arguments, uint32_t group, uint64_t limit,
		uint64_t present);

/* kv watch, of one key or of all that begin with it. */
int watch_keys(const struct arguments *arguments, const char *key, bool exact);

#endif
