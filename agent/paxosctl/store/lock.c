// SPDX-License-Identifier: GPL-2.0
/*
 * lock and elect: run a command only while this process holds a lock, or has
 * won an election, which is a lock whose holder has a value.
 *
 * agent/lib/lock.c takes and renews the lock, and says for how long nobody else
 * can have it. The command is killed when that time is up, by this process or,
 * if it cannot act, by the command's guard. Otherwise the lock is held until the
 * command and all its descendants have ended.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "paxosctl/cli/child.h"
#include "paxosctl/cli/interrupt.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

#define WAIT_MS		1000	/* in case a signal comes just before the wait */
#define LOOK_MS		100	/* how often to look at the command */
#define PREFIX_SIZE	512

const struct option_spec lock_options[] = {
	OPTION_GROUP,
	{ "wait", 'w', "TIME", "how long to wait for it (default: forever)" },
	{ "timeout", 't', "TIME", "the same as --wait" },
	{ "ttl", 0, "TIME", "TTL of the holder's lease (default: 10s)" },
	{ "shared", 's', NULL, "take it in shared mode" },
	{ "show", 0, NULL, "only print who holds it and who waits for it" },
	OPTION_END
};

const struct option_spec elect_options[] = {
	OPTION_GROUP,
	{ "wait", 'w', "TIME", "how long to wait to win (default: forever)" },
	{ "timeout", 't', "TIME", "the same as --wait" },
	{ "ttl", 0, "TIME", "TTL of the holder's lease (default: 10s)" },
	{ "value", 'v', "TEXT", "what others see (default: this host's name)" },
	{ "show", 0, NULL, "only print who has won" },
	OPTION_END
};

/**
 * struct lock - a lock that is wanted or held
 * @what: "lock" or "election"
 * @claim: the library's side of it
 * @waited: others were ahead
 * @told: the loss was reported
 * @give_up: when to stop waiting
 */
struct lock {
	struct store store;
	const char *what;
	enum paxos_lock_kind kind;
	struct paxos_lock *claim;
	uint32_t ttl;
	bool waited;
	bool told;
	uint64_t give_up;
};

static bool has_ended(const struct lock *lock)
{
	return paxos_lock_state(lock->claim) == PAXOS_LOCK_ENDED;
}

/* Show others since when a lock is held, not since when it was wanted. */
static void changed(void *context, struct paxos_lock *claim)
{
	const enum paxos_lock_state state = paxos_lock_state(claim);
	char owner[LOCK_OWNER_SIZE];
	struct lock *lock = context;

	lock->waited |= state == PAXOS_LOCK_WAITING;
	if (state != PAXOS_LOCK_HELD || !lock->waited ||
	    lock->kind == PAXOS_LOCK_ELECTION)
		return;
	lock_owner(owner, time(NULL));
	paxos_lock_set(claim, paxos_string(owner));
}

static int not_won(struct lock *lock)
{
	const struct paxos_request barrier = { .op = PAXOS_OP_BARRIER };
	const struct arguments *arguments = lock->store.arguments;
	const char *text;
	const int error = paxos_lock_error(lock->claim, &text);

	if (error == -EIDRM)
		return wrong(arguments, "its key was deleted before the %s was won",
			     lock->what);
	if (error && (error != -EKEYEXPIRED || !paxos_lock_token(lock->claim)))
		return store_complain(&lock->store, error, text);
	/* A lost quorum explains more, and has its own exit status. */
	return store_call(&lock->store, &barrier) ?:
	       wrong(arguments, error ? "the lease ended before the %s was won" :
		     "the %s is held by others", lock->what);
}

/* Wait until nobody is ahead: EXIT_FINE. */
static int await(struct lock *lock)
{
	while (!interrupted) {
		const uint64_t now = now_ms();
		const uint64_t left = now < lock->give_up ? lock->give_up - now : 0;
		const int error = paxos_lock_wait(lock->claim,
						  left < WAIT_MS ? left : WAIT_MS);

		if (!error)
			return EXIT_FINE;
		if (error != -EINTR && (!left || has_ended(lock)))
			return not_won(lock);
	}
	return EXIT_ERROR;
}

/* Until then, as now_ms(), nobody else can hold it. */
static uint64_t safe_until(const struct lock *lock)
{
	/* The clock first, so that a delay in between errs on the safe side. */
	const uint64_t now = now_ms();

	return now + paxos_lock_remaining(lock->claim);
}

static int lost(struct lock *lock, int error, bool killed)
{
	lock->told = true;
	return wrong(lock->store.arguments, "the %s is lost%s; the command %s",
		     lock->what, error == -EIDRM ? ": its key was deleted" : "",
		     killed ? "was killed" : "may have kept running without it");
}

/*
 * Returns the command's exit status; or EXIT_ERROR if the lock was lost before
 * the command's end was noticed, as this process may have been stopped.
 */
static int supervise(struct lock *lock, struct child *child, uint64_t until)
{
	struct paxos_client *client = lock->store.client;
	uint64_t later;
	int status;

	for (;;) {
		const bool ended = child_finished(child, &status);

		if (now_ms() >= until || has_ended(lock)) {
			child_kill(child);
			return lost(lock, paxos_lock_error(lock->claim, NULL),
				    !ended || status == SIGKILL);
		}
		if (ended)
			return WIFEXITED(status) ? WEXITSTATUS(status) :
						   128 + WTERMSIG(status);
		later = safe_until(lock);
		child_limit(child, later);
		/* Otherwise the guard may have acted on the former deadline. */
		if (now_ms() < until)
			until = later;
		child_pause(child, paxos_client_fd(client), LOOK_MS);
		paxos_client_dispatch(client, 0);
	}
}

static int hold(struct lock *lock, char **words)
{
	struct cgroup cgroup = { 0 };
	struct child child;
	uint64_t until;
	char token[32];
	int result;

	snprintf(token, sizeof(token), "%" PRIu64, paxos_lock_token(lock->claim));
	setenv("PAXOS_TOKEN", token, 1);
	child_block(&child);
	if (interrupted)
		return EXIT_ERROR;
	until = safe_until(lock);
	/* this process may have been stopped meanwhile */
	if (has_ended(lock)) {
		lock->told = true;
		return not_won(lock);
	}
	cgroup_prepare(&cgroup);
	if (child_start(&child, words, until, &cgroup)) {
		result = wrong(lock->store.arguments, "cannot fork: %s",
			       strerror(errno));
	} else {
		result = supervise(lock, &child, until);
		child_release(&child);
	}
	cgroup_remove(&cgroup);
	return result;
}

static int take_and_hold(struct lock *lock, const char *value)
{
	const struct arguments *arguments = lock->store.arguments;
	bool held, ended;
	int result, error;

	heed_interrupts();
	lock->claim = paxos_lock_start(lock->store.client, lock->kind,
				       arguments->operands[0], paxos_string(value),
				       lock->ttl, changed, lock);
	if (!lock->claim && errno == EMSGSIZE)
		return wrong(arguments, "--value has %d bytes at most",
			     PAXOS_LOCK_VALUE_MAX);
	if (!lock->claim)
		return wrong(arguments, "%s", strerror(errno));
	result = await(lock);
	held = !result;
	if (held)
		result = hold(lock, arguments->operands + 1);
	ended = has_ended(lock);
	error = paxos_lock_release(lock->claim);
	if (error == -EIDRM || error == -EKEYEXPIRED)
		return held && !lock->told ? lost(lock, error, false) : result;
	if (error && !ended)
		wrong(arguments,
		      "cannot release it: others may have to wait for up to %u ms",
		      lock->ttl);
	return result;
}

/* Check the arguments, and open the store. */
static int prepare(const struct arguments *arguments, struct lock *lock)
{
	uint32_t timeout;
	bool given;

	lock->ttl = TTL_MS;
	lock->give_up = UINT64_MAX;
	if (check_name(arguments, arguments->operands[0]) ||
	    argument_time(arguments, "ttl", TTL_MIN_MS, &lock->ttl))
		return EXIT_ERROR;
	if (argument_wait(arguments, &timeout, &given))
		return EXIT_ERROR;
	if (given)
		lock->give_up = now_ms() + timeout;
	if (store_open(arguments, &lock->store))
		return EXIT_ERROR;
	paxos_client_set_timeout(lock->store.client, lock->ttl / 4);
	return EXIT_FINE;
}

/* Close the store, and die of the signal that ended the wait, if one did. */
static int finish(struct lock *lock, int result)
{
	store_close(&lock->store);
	die_if_interrupted();
	return result;
}

int run_lock(const struct arguments *arguments)
{
	char owner[LOCK_OWNER_SIZE], prefix[PREFIX_SIZE];
	struct lock lock = {
		.what = "lock",
		.kind = argument(arguments, "shared") ? PAXOS_LOCK_SHARED :
							PAXOS_LOCK_EXCLUSIVE,
	};

	if (!argument(arguments, "show") && arguments->n_operands < 2)
		return wrong(arguments, "give the command after --, or --show");
	lock_owner(owner, time(NULL));
	if (prepare(arguments, &lock))
		return EXIT_ERROR;
	if (!argument(arguments, "show"))
		return finish(&lock, take_and_hold(&lock, owner));
	snprintf(prefix, sizeof(prefix), PAXOS_KEYS_LOCK "%s/",
		 arguments->operands[0]);
	return finish(&lock, lock_show(&lock.store, prefix));
}

static int show_winner(const struct store *store, const char *name)
{
	const struct paxos_result *leader = paxos_election_leader(store->client, name);
	const struct paxos_pair *winner = leader->pairs;

	if (leader->error)
		return store_complain(store, leader->error, leader->text);
	if (!leader->n_pairs)
		return wrong(store->arguments, "nobody was elected");
	if (print_json) {
		json_put_object(NULL);
		json_bytes("value", winner->value.at, winner->value.length);
		json_number("token", winner->create);
		json_end();
	} else {
		print_escaped(winner->value.at, winner->value.length);
		print("  token %" PRIu64 "\n", winner->create);
	}
	return EXIT_FINE;
}

int run_elect(const struct arguments *arguments)
{
	const char *value = argument(arguments, "value");
	struct lock lock = { .what = "election", .kind = PAXOS_LOCK_ELECTION };
	char host[256] = "";

	if (!argument(arguments, "show") && arguments->n_operands < 2)
		return wrong(arguments, "give the command after --, or --show");
	if (!value && gethostname(host, sizeof(host) - 1))
		return wrong(arguments, "this host has no name: give --value");
	if (prepare(arguments, &lock))
		return EXIT_ERROR;
	if (!argument(arguments, "show"))
		return finish(&lock, take_and_hold(&lock, value ?: host));
	return finish(&lock, show_winner(&lock.store, arguments->operands[0]));
}
