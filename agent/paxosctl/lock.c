// SPDX-License-Identifier: GPL-2.0
/*
 * lock and elect: run a command only while this process holds a lock, or has
 * won an election, which is a lock whose holder has a value.
 *
 * A process that wants a lock puts its own key below lock/NAME/ (elect/NAME/),
 * under a lease that it keeps alive. The key's create revision is its place in
 * the queue and, once it holds the lock, its fencing token: the log orders
 * them, so a later holder has a higher token.
 *
 * The lease cannot end before its time has passed since the last renewal was
 * chosen, and that is later than when this process sent it. So the command is
 * ended, by this host's clock, a fifth of that time before another process can
 * get the lock.
 */
#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "child.h"
#include "print.h"
#include "recipe.h"

#define WATCH_MS	1000
#define LOOK_MS		100	/* how often to look at the lock */
#define PREFIX_SIZE	512

const struct option_spec lock_options[] = {
	OPTION_GROUP,
	{ "wait", 'w', "TIME", "how long to wait for it (default: forever)" },
	{ "timeout", 't', "TIME", "the same as --wait" },
	{ "ttl", 0, "TIME", "time until a dead host loses it (default: 10s)" },
	{ "shared", 's', NULL, "hold it together with others that share it" },
	{ "show", 0, NULL, "only print who holds it and who waits for it" },
	OPTION_END
};

const struct option_spec elect_options[] = {
	OPTION_GROUP,
	{ "wait", 'w', "TIME", "how long to wait to win (default: forever)" },
	{ "timeout", 't', "TIME", "the same as --wait" },
	{ "ttl", 0, "TIME", "time until a dead host loses it (default: 10s)" },
	{ "value", 'v', "TEXT", "what others see (default: this host's name)" },
	{ "show", 0, NULL, "only print who has won" },
	OPTION_END
};

/**
 * struct lock - a lock that is wanted or held
 * @store: of the main thread
 * @what: "lock" or "election"
 * @value: for others to see
 * @prefix: of the keys of everybody who wants it
 * @key: its own
 * @lease: the lease of @key
 * @token: create revision of @key
 * @safe: until then, as now_ms(), nobody else can hold it
 * @first: nobody else wanted it when @key was put
 * @deleted: somebody deleted @key, and with it the place in the queue
 * @told: the loss was reported
 * @held: when it was won after a wait, in seconds, until its key says so
 * @give_up: when to stop waiting
 */
struct lock {
	struct store store;
	const char *what;
	const char *value;
	char prefix[PREFIX_SIZE];
	char key[PREFIX_SIZE + 32];
	bool shared;
	uint32_t ttl;
	uint64_t lease;
	uint64_t token;
	bool first;
	_Atomic uint64_t safe;
	atomic_bool deleted;
	bool told;
	_Atomic time_t held;
	uint64_t give_up;
};

static uint64_t safe_until(const struct lock *lock, uint64_t sent)
{
	return sent + lock->ttl / 5 * 4;
}

static bool safe(struct lock *lock)
{
	return now_ms() < atomic_load(&lock->safe);
}

static void pause_for(uint32_t ms)
{
	const struct timespec pause = {
		.tv_sec = ms / 1000,
		.tv_nsec = ms % 1000 * 1000000L,
	};

	nanosleep(&pause, NULL);
}

static volatile sig_atomic_t interrupted;

static void interrupt(int signal)
{
	interrupted = signal;
}

/*
 * After a first signal, leave the queue before ending. A second one ends the
 * process at once.
 */
static void heed_interrupts(void)
{
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };
	const struct sigaction action = {
		.sa_handler = interrupt,
		.sa_flags = SA_RESETHAND,
	};
	struct sigaction before;
	size_t i;

	for (i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		if (!sigaction(signals[i], NULL, &before) &&
		    before.sa_handler != SIG_IGN)
			sigaction(signals[i], &action, NULL);
}

static int ended_before(const struct lock *lock)
{
	return wrong(lock->store.arguments, atomic_load(&lock->deleted) ?
		     "its key was deleted before the %s was won" :
		     "the lease ended before the %s was won", lock->what);
}

/**
 * struct own - is the lock's own key there?
 * @token: its create revision; a key with another one is somebody else's
 */
struct own {
	uint64_t token;
	bool here;
};

static void take_own(struct nlattr **pair, void *arg)
{
	struct own *own = arg;

	own->here = nla_get_u64(pair[PAXOS_KV_A_PAIR_CREATE]) == own->token;
}

/* Was the key gone in @revision, which this host knows? False if unknown. */
static bool was_deleted(const struct store *store, const struct lock *lock,
			uint64_t revision)
{
	struct own own = { .token = lock->token };

	return !store_known(store, lock->key, revision, take_own, &own) &&
	       !own.here;
}

/* Wait for a while, or until something happens to the key. */
static void rest(const struct store *store, const struct lock *lock,
		 uint64_t revision)
{
	if (store_wait(store, lock->key, strlen(lock->key), true, revision + 1,
		       lock->ttl / 4))
		pause_for(lock->ttl / 4);
}

/* Show others since when it is held, not since when it was wanted. */
static void tell_held(const struct store *store, struct lock *lock)
{
	const time_t held = atomic_exchange(&lock->held, 0);
	struct changed changed = { 0 };
	char owner[LOCK_OWNER_SIZE];
	struct nl_msg *request;

	if (!held)
		return;
	lock_owner(owner, held);
	request = store_request(store, PAXOS_KV_CMD_TXN);
	item_put(request, PAXOS_KV_SECTION_IF, PAXOS_KV_TARGET_CREATE,
		 PAXOS_KV_RELATION_EQUAL, lock->key, NULL, 0, lock->token);
	item_put(request, PAXOS_KV_SECTION_THEN, 0, PAXOS_KV_OPERATION_PUT,
		 lock->key, owner, strlen(owner), lock->lease);
	store_change(store, request, &changed);
}

/* A separate thread keeps the lease alive, whatever the command does. */
static void *keep(void *arg)
{
	struct lock *lock = arg;
	struct store store = lock->store;
	struct changed changed;
	uint64_t sent;

	store.timeout = lock->ttl / 4;
	/* it tries again; if that fails, too, the main thread says so */
	store.quiet = true;
	store.kernel = kernel_open_family(PAXOS_KV_GENL_NAME);
	if (!store.kernel)
		return NULL;
	rest(&store, lock, lock->token);
	while (safe(lock)) {
		memset(&changed, 0, sizeof(changed));
		sent = now_ms();
		if (change_lease(&store, PAXOS_KV_CMD_KEEP, lock->lease,
				 &changed)) {
			if (changed.status == PAXOS_KV_STATUS_NO_LEASE)
				atomic_store(&lock->safe, 0);
			pause_for(lock->ttl / 16);
		} else if (was_deleted(&store, lock, changed.revision)) {
			atomic_store(&lock->deleted, true);
			atomic_store(&lock->safe, 0);
		} else {
			atomic_store(&lock->safe, safe_until(lock, sent));
			tell_held(&store, lock);
			rest(&store, lock, changed.revision);
		}
	}
	return NULL;
}

static void put_item(const struct lock *lock, struct nl_msg *request,
		     unsigned int section)
{
	item_put(request, section, 0, PAXOS_KV_OPERATION_PUT, lock->key,
		 lock->value, strlen(lock->value), lock->lease);
}

/* Put the key into the queue; @put->succeeded: nobody else is in it. */
static int put_key(struct lock *lock, struct changed *put)
{
	struct store *store = &lock->store;
	char end[PREFIX_SIZE];
	struct nl_msg *request = store_request(store, PAXOS_KV_CMD_TXN);
	int result;

	/* All keys of the lock are below the first that does not begin like them. */
	snprintf(end, sizeof(end), "%s", lock->prefix);
	end[strlen(end) - 1]++;
	item_put(request, PAXOS_KV_SECTION_IF, PAXOS_KV_TARGET_RANGE_VERSION,
		 PAXOS_KV_RELATION_EQUAL, lock->prefix, end, strlen(end), 0);
	put_item(lock, request, PAXOS_KV_SECTION_THEN);
	put_item(lock, request, PAXOS_KV_SECTION_ELSE);
	store->optional = true;
	result = store_change(store, request, put);
	store->optional = false;
	if (!result || !store_lacks_feature(store))
		return result;
	/* Below feature level 2, await() has to look. */
	request = store_request(store, PAXOS_KV_CMD_TXN);
	put_item(lock, request, PAXOS_KV_SECTION_THEN);
	result = store_change(store, request, put);
	put->succeeded = false;
	return result;
}

/* Get a lease, and put the key into the queue. */
static int enqueue(struct lock *lock)
{
	struct changed granted = { 0 }, put = { 0 };
	uint64_t sent = now_ms();
	int result;

	result = change_lease(&lock->store, PAXOS_KV_CMD_GRANT, lock->ttl,
			      &granted);
	if (result)
		return result;
	lock->lease = granted.lease;
	atomic_store(&lock->safe, safe_until(lock, sent));
	snprintf(lock->key, sizeof(lock->key), "%s%c%" PRIu64, lock->prefix,
		 lock->shared ? PAXOS_KEYS_SHARED : PAXOS_KEYS_ALONE,
		 lock->lease);
	result = put_key(lock, &put);
	lock->token = put.revision;
	lock->first = put.succeeded;
	return result;
}

/**
 * struct queue - who is in the way
 * @here: the lock's own key is still there
 * @ahead: create revision of the last key that goes first; 0: none
 * @length: of @key
 * @key: of @ahead
 */
struct queue {
	struct lock *lock;
	bool here;
	uint64_t ahead;
	size_t length;
	char key[PAXOS_KV_KEY_MAX];
};

static void take_place(struct nlattr **pair, void *arg)
{
	struct nlattr *key = pair[PAXOS_KV_A_PAIR_KEY];
	struct queue *queue = arg;
	const struct lock *lock = queue->lock;
	size_t prefix = strlen(lock->prefix), length = nla_len(key);
	uint64_t create = nla_get_u64(pair[PAXOS_KV_A_PAIR_CREATE]);

	if (length <= prefix || length > sizeof(queue->key))
		return;
	if (create == lock->token) {
		queue->here = true;
	} else if (create > queue->ahead &&
		   paxos_keys_ahead(lock->token, lock->shared, create,
				    ((const char *)nla_data(key))[prefix])) {
		queue->ahead = create;
		queue->length = length;
		memcpy(queue->key, nla_data(key), length);
	}
}

/*
 * Wait until nobody is ahead: EXIT_FINE. Errors may pass meanwhile, for example
 * while an agent is restarted; only the end of the lease matters.
 */
static int await(struct lock *lock)
{
	struct store *store = &lock->store;
	bool waited = false;

	if (lock->first && safe(lock) && !interrupted)
		return EXIT_FINE;
	for (;;) {
		struct queue queue = { .lock = lock };
		uint64_t revision = 0;
		int result;

		if (interrupted)
			return EXIT_ERROR;
		store->quiet = true;
		result = recipe_each(store, lock->prefix, &revision, take_place,
				     &queue);
		if (result && safe(lock) && now_ms() < lock->give_up) {
			pause_for(LOOK_MS);
			continue;
		}
		store->quiet = false;
		if (result)
			return store_complain(store);
		if (!queue.here && safe(lock))
			atomic_store(&lock->deleted, true);
		if (!queue.here || !safe(lock))
			return ended_before(lock);
		if (!queue.ahead) {
			if (waited && !strcmp(lock->what, "lock"))
				atomic_store(&lock->held, time(NULL));
			return EXIT_FINE;
		}
		waited = true;
		if (now_ms() >= lock->give_up)
			return wrong(store->arguments,
				     "the %s is held by others", lock->what);
		store->quiet = true;
		if (store_wait(store, queue.key, queue.length, true,
			       revision + 1, WATCH_MS))
			pause_for(LOOK_MS);
	}
}

static int lost(struct lock *lock, const char *meanwhile)
{
	lock->told = true;
	return wrong(lock->store.arguments, "the %s is lost%s; %s", lock->what,
		     atomic_load(&lock->deleted) ? ": its key was deleted" : "",
		     meanwhile);
}

/*
 * Returns the command's exit status; or EXIT_ERROR if the lock was lost before
 * the command's end was noticed, as this process may have been stopped.
 */
static int supervise(struct lock *lock, struct child *child)
{
	int status;

	for (;;) {
		bool ended = child_ended(child, &status);
		uint64_t now = now_ms(), until = atomic_load(&lock->safe);

		if (now >= until) {
			child_kill(child);
			return lost(lock, ended ?
				    "the command may have gone on without it" :
				    "the command was killed");
		}
		if (ended)
			return WIFEXITED(status) ? WEXITSTATUS(status) :
						   128 + WTERMSIG(status);
		/* The lock may be taken away earlier, or the host may sleep. */
		child_pause(child, -1, until - now < LOOK_MS ? until - now :
							   LOOK_MS);
	}
}

static int hold(struct lock *lock, char **words)
{
	struct child child;
	char token[32];
	int result;

	snprintf(token, sizeof(token), "%" PRIu64, lock->token);
	setenv("PAXOS_TOKEN", token, 1);
	child_block(&child);
	if (interrupted)
		return EXIT_ERROR;
	/* this process may have been stopped meanwhile */
	if (!safe(lock))
		return ended_before(lock);
	if (child_start(&child, words, 0))
		return wrong(lock->store.arguments, "cannot fork: %s",
			     strerror(errno));
	result = supervise(lock, &child);
	child_release(&child);
	return result;
}

/* Block all signals in that thread: the command relies on it. */
static int begin_keeping(struct lock *lock)
{
	sigset_t all, before;
	pthread_t keeper;
	int error;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	error = pthread_create(&keeper, NULL, keep, lock);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return error ? wrong(lock->store.arguments, "cannot create a thread") :
		       EXIT_FINE;
}

/*
 * Let the next process in at once; if this fails, it waits for the lease's end.
 * Returns whether the key was there to the end.
 */
static bool let_go(struct lock *lock)
{
	struct changed changed = { 0 };

	lock->store.quiet = true;
	if (!change_lease(&lock->store, PAXOS_KV_CMD_REVOKE, lock->lease,
			  &changed)) {
		atomic_store(&lock->deleted, !changed.deleted);
		return changed.deleted;
	}
	if (changed.status == PAXOS_KV_STATUS_NO_LEASE)
		return false;
	(void)wrong(lock->store.arguments,
		    "cannot release it: others may have to wait for up to %u ms",
		    lock->ttl);
	return true;
}

static int take_and_hold(struct lock *lock, char **words)
{
	bool held = false, kept;
	int result;

	heed_interrupts();
	result = enqueue(lock);
	if (!lock->lease)
		return result;
	if (!result)
		result = begin_keeping(lock);
	if (!result)
		result = await(lock);
	if (!result) {
		held = true;
		result = hold(lock, words);
	}
	/* read it now: the keeper clears it once the lease is revoked */
	kept = atomic_load(&lock->safe);
	/* if only the key is gone, the lease still exists */
	if (safe(lock) || atomic_load(&lock->deleted))
		kept &= let_go(lock);
	if (held && !kept && !lock->told)
		result = lost(lock, "the command may have gone on without it");
	return result;
}

/* Check the arguments, and open the store. */
static int prepare(const struct arguments *arguments, struct lock *lock)
{
	const char *name = arguments->operands[0];
	uint32_t timeout;
	bool given;

	lock->ttl = TTL_MS;
	lock->give_up = UINT64_MAX;
	if (check_name(arguments, name) ||
	    argument_ttl(arguments, "ttl", &lock->ttl))
		return EXIT_ERROR;
	if (argument_wait(arguments, &timeout, &given))
		return EXIT_ERROR;
	if (given)
		lock->give_up = now_ms() + timeout;
	snprintf(lock->prefix, sizeof(lock->prefix), "%s%s/",
		 strcmp(lock->what, "lock") ? PAXOS_KEYS_ELECT :
					      PAXOS_KEYS_LOCK, name);
	if (store_open(arguments, &lock->store))
		return EXIT_ERROR;
	lock->store.timeout = lock->ttl / 4;
	return EXIT_FINE;
}

/* The other thread may be in a call: it ends with the process. */
static int finish(int result)
{
	sigset_t signal;

	if (interrupted) {
		sigemptyset(&signal);
		sigaddset(&signal, interrupted);
		raise(interrupted);
		sigprocmask(SIG_UNBLOCK, &signal, NULL);
	}
	if (print_flush())
		result = EXIT_ERROR;
	exit(result);
}

int run_lock(const struct arguments *arguments)
{
	char owner[LOCK_OWNER_SIZE];
	struct lock lock = {
		.what = "lock",
		.value = owner,
		.shared = argument(arguments, "shared"),
	};
	int result;

	if (!argument(arguments, "show") && arguments->n_operands < 2)
		return wrong(arguments, "give the command after --, or --show");
	lock_owner(owner, time(NULL));
	if (prepare(arguments, &lock))
		return EXIT_ERROR;
	if (!argument(arguments, "show"))
		return finish(take_and_hold(&lock, arguments->operands + 1));
	result = lock_show(&lock.store, lock.prefix);
	store_close(&lock.store);
	return result;
}

/**
 * struct winner - who stands first
 * @token: its fencing token; 0: nobody does
 * @value: what it shows
 */
struct winner {
	uint64_t token;
	size_t length;
	char value[PAXOS_NL_VALUE_MAX];
};

static void take_winner(struct nlattr **pair, void *arg)
{
	struct nlattr *value = pair[PAXOS_KV_A_PAIR_VALUE];
	uint64_t create = nla_get_u64(pair[PAXOS_KV_A_PAIR_CREATE]);
	struct winner *winner = arg;

	if (winner->token && winner->token < create)
		return;
	winner->token = create;
	winner->length = nla_len(value);
	memcpy(winner->value, nla_data(value), winner->length);
}

static int show(const struct lock *lock)
{
	static struct winner winner;
	uint64_t revision = 0;
	int result;

	result = recipe_each(&lock->store, lock->prefix, &revision, take_winner,
			     &winner);
	if (result)
		return result;
	if (!winner.token)
		return wrong(lock->store.arguments, "nobody was elected");
	if (print_json) {
		json_object(NULL);
		json_bytes("value", winner.value, winner.length);
		json_number("token", winner.token);
		json_end();
	} else {
		print_escaped(winner.value, winner.length);
		print("  token %" PRIu64 "\n", winner.token);
	}
	return EXIT_FINE;
}

int run_elect(const struct arguments *arguments)
{
	const char *value = argument(arguments, "value");
	struct lock lock = { .what = "election" };
	char host[256] = "";
	int result;

	if (!argument(arguments, "show") && arguments->n_operands < 2)
		return wrong(arguments, "give the command after --, or --show");
	if (!value && gethostname(host, sizeof(host) - 1))
		return wrong(arguments, "this host has no name: give --value");
	lock.value = value ? value : host;
	if (prepare(arguments, &lock))
		return EXIT_ERROR;
	if (!argument(arguments, "show"))
		return finish(take_and_hold(&lock, arguments->operands + 1));
	result = show(&lock);
	store_close(&lock.store);
	return result;
}
