// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "base/wrong.h"
#include "dlm/plock/space.h"

void space_prefix(const char *name, char prefix[SPACE_KEY_MAX])
{
	snprintf(prefix, SPACE_KEY_MAX, "dlm/ls/%s/plock/", name);
}

static void inode_key(const char *name, uint64_t inode, char key[SPACE_KEY_MAX])
{
	snprintf(key, SPACE_KEY_MAX, "dlm/ls/%s/plock/%016" PRIx64, name, inode);
}

static void session_key(const char *name, unsigned int host,
			char key[SPACE_KEY_MAX])
{
	snprintf(key, SPACE_KEY_MAX, "dlm/ls/%s/plocker/%u", name, host);
}

/* --- Sessions --------------------------------------------------------------- */

struct sessions {
	struct {
		uint64_t life, create, mod;
	} of[PLOCKS_HOSTS];
};

static int take_session(void *context, const struct store_pair *pair)
{
	struct sessions *sessions = context;
	const char *id = strrchr(pair->key, '/') + 1;
	unsigned long host = strtoul(id, NULL, 10);
	char life[17];

	if (!host || host >= PLOCKS_HOSTS)
		return 0;
	snprintf(life, sizeof(life), "%.*s", (int)pair->length,
		 (const char *)pair->value);
	sessions->of[host].life = strtoull(life, NULL, 16);
	sessions->of[host].create = pair->create;
	sessions->of[host].mod = pair->mod;
	return 0;
}

static int list_sessions(const char *name, struct store *store,
			 struct sessions *sessions)
{
	char prefix[SPACE_KEY_MAX];

	memset(sessions, 0, sizeof(*sessions));
	snprintf(prefix, sizeof(prefix), "dlm/ls/%s/plocker/", name);
	return store_list(store, prefix, false, take_session, sessions);
}

static int learn_sessions(struct space *space, struct store *store)
{
	struct sessions sessions;
	int error = list_sessions(space->name, store, &sessions);
	unsigned int i;

	if (error)
		return error;
	for (i = 0; i < PLOCKS_HOSTS; i++)
		space->sessions[i] = sessions.of[i].create;
	space->guard = sessions.of[space->self].mod;
	if (space->session != sessions.of[space->self].create)
		space->session = 0;
	return 0;
}

int space_end_others(const char *name, struct store *store,
		     const uint64_t lives[PLOCKS_HOSTS])
{
	char keys[PLOCKS_HOSTS][SPACE_KEY_MAX];
	struct store_change changes[PLOCKS_HOSTS];
	struct store_if ifs[PLOCKS_HOSTS];
	struct sessions sessions;
	unsigned int i, n;
	int result;

	do {
		result = list_sessions(name, store, &sessions);
		if (result)
			return result;
		for (i = 1, n = 0; i < PLOCKS_HOSTS; i++) {
			if (!sessions.of[i].mod ||
			    (lives[i] && sessions.of[i].life == lives[i]))
				continue;
			session_key(name, i, keys[n]);
			ifs[n] = (struct store_if){ keys[n],
						    sessions.of[i].mod };
			changes[n] = (struct store_change){ .key = keys[n] };
			n++;
		}
		if (!n)
			return 0;
		/* another host may be faster */
		result = store_txn(store, ifs, n, changes, n);
	} while (!result || result == PAXOS_UNKNOWN);
	return result < 0 ? result : 0;
}

/*
 * Put the own key, again if it is there: what this host has sent before and does not
 * know the outcome of is void from now on.
 */
static int renew(struct space *space, struct store *store, uint64_t mod)
{
	char key[SPACE_KEY_MAX], life[17];
	struct store_change change = { .key = key, .value = life, .length = 16 };
	struct store_if is = { .key = key, .mod = mod };

	session_key(space->name, space->self, key);
	snprintf(life, sizeof(life), "%016" PRIx64, space->life);
	return store_txn(store, &is, 1, &change, 1);
}

int space_enter(struct space *space, struct store *store)
{
	struct sessions sessions;
	int result;

	do {
		result = list_sessions(space->name, store, &sessions);
		if (result)
			return result;
		result = renew(space, store, sessions.of[space->self].mod);
	} while (!result || result == PAXOS_UNKNOWN);
	if (result < 0)
		return result;
	space->session = sessions.of[space->self].create ?: store->seen;
	space->doubtful = false;
	return learn_sessions(space, store);
}

/* Before anything else is changed after an unknown outcome. */
static int make_certain(struct space *space, struct store *store)
{
	int result;

	if (!space->doubtful)
		return 0;
	do {
		result = learn_sessions(space, store);
		if (result || !space->session)
			return result;
		result = renew(space, store, space->guard);
	} while (!result || result == PAXOS_UNKNOWN);
	if (result < 0)
		return result;
	space->doubtful = false;
	return learn_sessions(space, store);
}

int space_leave(struct space *space, struct store *store)
{
	char key[SPACE_KEY_MAX];
	struct store_change change = { .key = key };
	struct store_if is = { .key = key };
	int result;

	session_key(space->name, space->self, key);
	do {
		result = learn_sessions(space, store);
		if (result || !space->session)
			return result;
		is.mod = space->guard;
		result = store_txn(store, &is, 1, &change, 1);
	} while (!result || result == PAXOS_UNKNOWN);
	return result < 0 ? result : 0;
}

static bool is_known(void *context, uint64_t session)
{
	const struct space *space = context;
	unsigned int i;

	for (i = 1; i < PLOCKS_HOSTS; i++)
		if (space->sessions[i] == session)
			return true;
	return false;
}

static bool are_known(struct space *space, const struct locks *locks)
{
	unsigned int i;

	for (i = 0; i < locks->n_held; i++)
		if (!is_known(space, locks->held[i].session))
			return false;
	for (i = 0; i < locks->n_waiting; i++)
		if (!is_known(space, locks->waiting[i].session))
			return false;
	return true;
}

/* --- Locks ------------------------------------------------------------------ */

static int take_locks(void *context, const struct store_pair *pair)
{
	struct inode_locks *locks = context;

	locks->mod = pair->mod;
	locks->length = pair->length;
	return locks_decode(&locks->locks, pair->value, pair->length) ?
		       0 : -EBADMSG;
}

/*
 * Locks whose session is not known may be of one that is new, or has ended. The
 * sessions are looked at after the locks, so one that is missing has ended.
 */
static int look(struct space *space, struct store *store, uint64_t inode,
		bool quorum, struct inode_locks *locks, bool *buried)
{
	char key[SPACE_KEY_MAX];
	int error;

	locks->mod = 0;
	locks->length = 0;
	locks->locks.n_held = 0;
	locks->locks.n_waiting = 0;
	inode_key(space->name, inode, key);
	error = store_list(store, key, quorum, take_locks, locks);
	if (error == -EBADMSG)
		snprintf(store->error, sizeof(store->error),
			 "%s has a format that this version does not support", key);
	if (!error && !are_known(space, &locks->locks))
		error = learn_sessions(space, store);
	if (!error)
		*buried = locks_bury(&locks->locks, is_known, space);
	return error;
}

int space_look(struct space *space, struct store *store, uint64_t inode,
	       bool quorum, struct inode_locks *locks)
{
	bool buried;

	return look(space, store, inode, quorum, locks, &buried);
}

static int nothing(struct locks *locks, const struct lock *want)
{
	(void)locks;
	(void)want;
	return 0;
}

/*
 * Any user can take locks, so these get no reserved room. Giving them up must work
 * in a full store, even if that splits one, but leaves half of the room to recovery.
 */
static enum paxos_kv_reserve reserve_for(space_request request, bool shrinks)
{
	if (request == nothing)
		return PAXOS_KV_RESERVE_ALL;
	if (!shrinks && (request == locks_lock || request == locks_wait))
		return PAXOS_KV_RESERVE_PLACES;
	return PAXOS_KV_RESERVE_HALF;
}

/* As store_txn(). */
static int put(struct space *space, struct store *store, uint64_t inode,
	       space_request request, struct inode_locks *locks)
{
	char key[SPACE_KEY_MAX], own[SPACE_KEY_MAX];
	struct store_change change = { .key = key };
	const struct store_if ifs[] = {
		{ key, locks->mod }, { own, space->guard },
	};
	uint8_t value[LOCKS_BYTES];
	int result;

	inode_key(space->name, inode, key);
	session_key(space->name, space->self, own);
	change.length = locks_encode(&locks->locks, value);
	if (change.length)
		change.value = value;
	paxos_client_set_reserve(store->client,
				 reserve_for(request, change.length < locks->length));
	result = store_txn(store, ifs, 2, &change, 1);
	paxos_client_set_reserve(store->client, PAXOS_KV_RESERVE_ALL);
	return result;
}

int space_change(struct space *space, struct store *store, uint64_t inode,
		 space_request request, const struct lock *want,
		 struct inode_locks *locks, int *answer)
{
	bool quorum = false, buried;
	int result;

	for (;;) {
		result = make_certain(space, store);
		if (!result)
			result = look(space, store, inode, quorum, locks,
				      &buried);
		if (result)
			return result;
		if (!space->session)
			return wrong_with(-EHOSTDOWN, store->error, sizeof(store->error),
					  "the other hosts continued without this one");
		*answer = request(&locks->locks, want);
		/* it may be free by now, and this host not know it */
		if (*answer == -EAGAIN && !quorum) {
			quorum = true;
			continue;
		}
		if (*answer < 0 || (!*answer && !buried))
			return 0;
		result = put(space, store, inode, request, locks);
		if (result == 1)
			return 0;
		space->doubtful = result == PAXOS_UNKNOWN;
		if (!result)
			result = learn_sessions(space, store);
		if (result && !space->doubtful)
			return result;
	}
}

struct inodes {
	uint64_t *of;
	size_t n;
};

static int take_inode(void *context, const struct store_pair *pair)
{
	struct inodes *inodes = context;
	uint64_t *more;

	/* a power of two: full */
	if (!(inodes->n & (inodes->n - 1))) {
		more = reallocarray(inodes->of, inodes->n ? 2 * inodes->n : 1,
				    sizeof(*more));
		if (!more)
			return -ENOMEM;
		inodes->of = more;
	}
	inodes->of[inodes->n++] = strtoull(strrchr(pair->key, '/') + 1, NULL,
					   16);
	return 0;
}

int space_sweep(struct space *space, struct store *store,
		struct inode_locks *locks)
{
	struct inodes inodes = { 0 };
	char prefix[SPACE_KEY_MAX];
	int error, answer;
	size_t i;

	space_prefix(space->name, prefix);
	error = store_list(store, prefix, false, take_inode, &inodes);
	for (i = 0; i < inodes.n && !error; i++)
		error = space_change(space, store, inodes.of[i], nothing, NULL,
				     locks, &answer);
	free(inodes.of);
	return error;
}
