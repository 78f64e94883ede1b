// SPDX-License-Identifier: GPL-2.0
/*
 * queue work: run a command for each item. As under a lock, the command is killed a fifth of
 * the TTL before its claim can expire, counted from before the last renewal was sent.
 */
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include "paxosctl/cli/child.h"
#include "paxosctl/cli/interrupt.h"
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

#define ATTEMPTS	5
#define DELAY_MS	1000
#define DOUBLINGS_MAX	10
#define PAUSE_MS	1000	/* after an error that may pass */
#define LOOK_MS		100
#define CANNOT_RUN	127

const struct option_spec queue_work_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "ttl", 0, "TIME", "how long a claim outlives us (default: 30s)" },
	{ "attempts", 0, "N", "deliveries before a dead letter (default: 5)" },
	{ "delay", 0, "TIME", "before a retry; it doubles (default: 1s)" },
	{ "wait", 'w', "TIME", "exit after so long without an item" },
	OPTION_END
};

/**
 * struct worker - the state of queue work
 * @pop: the request for the next item; @popped: its result, or NULL
 * @claim: a request that names the current item; @id: that item, escaped
 * @call: the pop or renewal under way; @sent: when it was sent
 * @renewed: when the last one was sent that succeeded
 * @error: of the last renewal
 * @cgroup: serves one command after the other
 */
struct worker {
	struct store store;
	struct paxos_request pop, claim;
	struct paxos_result *popped;
	char *id;
	struct paxos_call *call;
	uint64_t sent, renewed;
	uint32_t delay;
	int error;
	struct cgroup cgroup;
};

/* A module that is being reloaded has no group at first. That of 1.6 then refuses claims. */
static bool may_pass(int error)
{
	return error == PAXOS_UNKNOWN || error == -ENOLINK || error == -EUNATCH ||
	       error == -EAGAIN || error == -ETIMEDOUT || error == -ENOSPC || error == -ENOMEM ||
	       error == -ESHUTDOWN || error == -ENOPROTOOPT || error == -ENOENT ||
	       error == -EPROTONOSUPPORT;
}

static uint64_t safe_until(const struct worker *worker)
{
	return worker->renewed + worker->pop.ttl - worker->pop.ttl / 5;
}

static void renewed(void *context, const struct paxos_result *result)
{
	struct worker *worker = context;

	worker->call = NULL;
	worker->error = result->error;
	if (!result->error)
		worker->renewed = worker->sent;
}

static void renew(struct worker *worker)
{
	struct paxos_request extend = worker->claim;
	const uint64_t now = now_ms();

	extend.op = PAXOS_OP_EXTEND;
	extend.timeout = worker->pop.ttl / 4;
	if (worker->call || now < worker->renewed + extend.timeout || now < worker->sent + LOOK_MS)
		return;
	worker->sent = now;
	worker->call = paxos_submit(worker->store.client, &extend, renewed, worker);
}

/* Returns the command's exit status; -1: the claim is lost. */
static int supervise(struct worker *worker, struct child *child)
{
	struct paxos_client *client = worker->store.client;
	int status = SIGKILL, signal;

	while (!child_finished(child, &status)) {
		if (now_ms() >= safe_until(worker) || (worker->error && !may_pass(worker->error)))
			return -1;
		renew(worker);
		signal = child_pause(child, paxos_client_fd(client), LOOK_MS);
		if (signal && signal != SIGUSR1 && signal != SIGUSR2)
			interrupted = signal;
		paxos_client_dispatch(client, 0);
		child_limit(child, safe_until(worker));
	}
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	return now_ms() >= safe_until(worker) ? -1 : 128 + WTERMSIG(status);
}

static int set_number(const char *name, uint64_t number)
{
	char text[32];

	snprintf(text, sizeof(text), "%" PRIu64, number);
	return setenv(name, text, 1);
}

/* The item is in a file, so that a command that does not read it holds nobody up. */
static bool hand_over(const struct paxos_result *popped)
{
	const struct paxos_bytes value = popped->pairs->value;
	const int file = memfd_create("item", MFD_CLOEXEC);
	bool fine;

	if (file < 0)
		return false;
	fine = pwrite(file, value.at, value.length, 0) == (ssize_t)value.length &&
	       dup2(file, STDIN_FILENO) == STDIN_FILENO;
	close(file);
	return fine && !setenv("PAXOS_ITEM", popped->pairs->key.at, 1) &&
	       !set_number("PAXOS_TOKEN", popped->revision) &&
	       !set_number("PAXOS_DELIVERIES", popped->deliveries);
}

/* Returns as supervise(). */
static int run(struct worker *worker)
{
	const struct arguments *arguments = worker->store.arguments;
	int status = CANNOT_RUN;
	struct child child;

	child_block(&child);
	cgroup_prepare(&worker->cgroup);
	if (interrupted) {
		status = 128 + interrupted;
	} else if (now_ms() >= safe_until(worker)) {
		status = -1;
	} else if (!hand_over(worker->popped) ||
		   child_start(&child, arguments->operands + 1, safe_until(worker),
			       &worker->cgroup)) {
		wrong(arguments, "cannot run the command: %s", strerror(errno));
	} else {
		status = supervise(worker, &child);
		if (status < 0)
			child_kill(&child);
		child_release(&child);
	}
	sigprocmask(SIG_UNBLOCK, &child.signals, NULL);
	paxos_cancel(worker->call);
	worker->call = NULL;
	return status;
}

/* Acknowledge or release the item, for as long as the claim may last. */
static void settle(struct worker *worker, enum paxos_op op)
{
	const struct paxos_result *result;
	bool unknown = false;

	worker->claim.op = op;
	for (;; poll(NULL, 0, LOOK_MS)) {
		result = paxos_call(worker->store.client, &worker->claim);
		unknown |= result->error == PAXOS_UNKNOWN;
		if (result->error == -ENOSPC && worker->claim.ttl) {
			wrong(worker->store.arguments, "item %s cannot be delayed: %s", worker->id,
			      result->text);
			/* Wait with it instead, so that it does not use up its attempts at once. */
			poll(NULL, 0, PAUSE_MS);
			worker->claim.ttl = 0;
		}
		if (!may_pass(result->error) || interrupted || now_ms() >= safe_until(worker))
			break;
	}
	if (result->error && (result->error != -EKEYEXPIRED || (op == PAXOS_OP_ACK && !unknown)))
		wrong(worker->store.arguments, "cannot %s item %s: %s",
		      op == PAXOS_OP_ACK ? "acknowledge" : "release", worker->id, result->text);
}

static void plan_retry(struct worker *worker, int status)
{
	const uint64_t attempt = worker->popped->deliveries ?: 1;
	const bool last = worker->pop.limit && attempt >= worker->pop.limit;
	char delay[DURATION_SIZE];

	if (last)
		worker->claim.flags = PAXOS_F_DEAD;
	else
		worker->claim.ttl = (uint64_t)worker->delay <<
				    (attempt <= DOUBLINGS_MAX ? attempt - 1 : DOUBLINGS_MAX);
	wrong(worker->store.arguments, "item %s: attempt %" PRIu64 " ended with status %d; %s%s",
	      worker->id, attempt, status, last ? "it becomes a dead letter" : "the next is in ",
	      last ? "" : print_duration(delay, worker->claim.ttl * 1000000));
}

/* Returns EXIT_FINE to go on. */
static int work(struct worker *worker)
{
	const struct paxos_result *popped = worker->popped;
	int status;

	worker->claim = (struct paxos_request){
		.key = worker->pop.key, .id = popped->pairs->key, .revision = popped->revision,
	};
	worker->id = text_escaped(worker->claim.id.at, worker->claim.id.length);
	worker->error = 0;
	status = run(worker);
	if (status < 0)
		wrong(worker->store.arguments, "the claim on item %s is lost; the command was killed",
		      worker->id);
	else if (status == CANNOT_RUN)
		wrong(worker->store.arguments, "the command cannot run (status 127): giving up");
	else if (status && !interrupted)
		plan_retry(worker, status);
	settle(worker, status ? PAXOS_OP_RELEASE : PAXOS_OP_ACK);
	free(worker->id);
	return status == CANNOT_RUN ? status : EXIT_FINE;
}

static void take(void *context, const struct paxos_result *result)
{
	struct worker *worker = context;

	worker->call = NULL;
	worker->popped = paxos_result_copy(result);
	worker->renewed = worker->sent + result->remaining - worker->pop.ttl;
}

/* Sets @popped, unless a signal comes or memory is short. */
static void pop(struct worker *worker)
{
	struct paxos_client *client = worker->store.client;

	free(worker->popped);
	worker->popped = NULL;
	worker->call = paxos_submit(client, &worker->pop, take, worker);
	while (worker->call && !interrupted) {
		poll(&(struct pollfd){ paxos_client_fd(client), POLLIN, 0 }, 1, PAUSE_MS);
		/* The clock first, so that a delay in between errs on the safe side. */
		worker->sent = now_ms();
		paxos_client_dispatch(client, 0);
	}
	/* A claim may be under way. Its item is given back, and need not wait for the TTL. */
	if (worker->call)
		paxos_client_dispatch(client, LOOK_MS);
}

static int work_all(struct worker *worker)
{
	const struct paxos_result *popped;
	int result = EXIT_FINE, told = 0;

	while (!result && !interrupted) {
		pop(worker);
		popped = worker->popped;
		if (!popped)
			return interrupted ? EXIT_FINE : wrong(worker->store.arguments, "no memory");
		if (popped->error == -ENODATA || popped->error == -EBUSY)
			break;
		if (!popped->error) {
			result = work(worker);
		} else if (!may_pass(popped->error) || worker->pop.number != UINT64_MAX) {
			result = store_complain(&worker->store, popped->error, popped->text);
		} else {
			if (popped->error != told)
				wrong(worker->store.arguments, "%s; trying again", popped->text);
			poll(NULL, 0, PAUSE_MS);
		}
		told = popped->error;
	}
	return result;
}

/* Under Restart=, a mistyped command would turn one item after another into a dead letter. */
static int check_command(const struct arguments *arguments, const char *command)
{
	char *path = strdupa(getenv("PATH") ?: "/bin:/usr/bin"), file[PATH_MAX];
	const char *directory;

	if (strchr(command, '/') && !access(command, X_OK))
		return EXIT_FINE;
	while (!strchr(command, '/') && (directory = strsep(&path, ":"))) {
		snprintf(file, sizeof(file), "%s/%s", *directory ? directory : ".", command);
		if (!access(file, X_OK))
			return EXIT_FINE;
	}
	return wrong(arguments, "cannot run '%s': %s", command, strerror(errno));
}

/* Release a claim that cannot exist, to learn now whether the store and the grant will do. */
static int check_store(struct worker *worker)
{
	const struct paxos_result *result = paxos_call(worker->store.client, &(struct paxos_request){
		.op = PAXOS_OP_RELEASE,
		.flags = PAXOS_F_DEAD,
		.key = worker->pop.key,
		.id = worker->pop.key,
		.revision = UINT64_MAX,
	});
	const int error = result->error;

	if (error == -EKEYEXPIRED || (may_pass(error) && error != -EPROTONOSUPPORT))
		return EXIT_FINE;
	return store_complain(&worker->store, error, result->text);
}

/* Unlike SIG_IGN, this is not inherited by the command. */
static void overlook(int signal)
{
	(void)signal;
}

int run_queue_work(const struct arguments *arguments)
{
	struct worker worker = {
		.pop.op = PAXOS_OP_POP,
		.pop.key = paxos_string(arguments->operands[0]),
		.pop.limit = ATTEMPTS,
		.delay = DELAY_MS,
	};
	uint32_t ttl = CLAIM_MS, wait = 0;
	int result;

	if (arguments->n_operands < 2)
		return wrong(arguments, "give the command after --");
	if (check_name(arguments, arguments->operands[0]) ||
	    argument_time(arguments, "ttl", TTL_MIN_MS, &ttl) ||
	    argument_time(arguments, "wait", 0, &wait) ||
	    argument_time(arguments, "delay", 0, &worker.delay) ||
	    argument_number(arguments, "attempts", 0, PAXOS_ATTEMPTS_MAX, &worker.pop.limit) ||
	    check_command(arguments, arguments->operands[1]))
		return EXIT_ERROR;
	/* Items take the place of standard input, so nothing else may get its descriptor. */
	if (dup2(STDERR_FILENO, STDIN_FILENO) < 0 || store_open(arguments, &worker.store))
		return EXIT_ERROR;
	worker.pop.ttl = ttl;
	worker.pop.number = argument(arguments, "wait") ? wait : UINT64_MAX;
	heed_interrupts();
	signal(SIGUSR1, overlook);
	signal(SIGUSR2, overlook);
	result = check_store(&worker) ?: work_all(&worker);
	cgroup_remove(&worker.cgroup);
	free(worker.popped);
	store_close(&worker.store);
	return result;
}
