// SPDX-License-Identifier: GPL-2.0
/*
 * queue work: run a command for each item. As under a lock, the command is killed a fifth of
 * the TTL before its claim can expire, counted from before the last renewal was sent.
 */
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>
#include "paxosctl/cli/child.h"
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

#define ATTEMPTS	30	/* with DELAY_MS, they take over five hours */
#define DELAY_MS	1000
#define DOUBLINGS_MAX	10
#define PAUSE_MS	1000	/* after an error that may pass */
#define LOOK_MS		100
#define GRACE_MS	10000	/* for a command that was told to end */
#define CANNOT_RUN	127

const struct option_spec queue_work_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "ttl", 0, "TIME", "how long a claim outlives us (default: 30s)" },
	{ "attempts", 0, "N", "deliveries before a dead letter (default: 30)" },
	{ "delay", 0, "TIME", "before a retry; it doubles (default: 1s)" },
	{ "time-limit", 0, "TIME", "stop a command that takes longer" },
	{ "wait", 'w', "TIME", "exit after so long without an item" },
	OPTION_END
};

/**
 * struct worker - the state of queue work
 * @pop: the request for the next item; @popped: its result, or NULL
 * @claim: a request that names the current item; @id: that item, escaped
 * @reason: why its command failed
 * @call: the pop or renewal under way; @sent: when it was sent
 * @renewed: when the last one was sent that succeeded
 * @error: of the last renewal
 * @signals: a signalfd for those that stop the worker; @stops: how many came, @stop the first
 * @time_limit: of a command, or 0; @overdue: this one has exceeded it
 * @kill_at: when the command is killed, once it was told to end; otherwise 0
 * @cgroup: serves one command after the other
 */
struct worker {
	struct store store;
	struct paxos_request pop, claim;
	struct paxos_result *popped;
	char *id, reason[96];
	struct paxos_call *call;
	uint64_t sent, renewed;
	uint32_t delay, time_limit;
	int error, signals, stop;
	unsigned int stops;
	bool overdue;
	uint64_t kill_at;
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

static void note_signal(struct worker *worker, int signal)
{
	if (signal != SIGUSR1 && signal != SIGUSR2 && !worker->stops++)
		worker->stop = signal;
}

/* Wait for @ms, until @fd (-1: none) is readable, or for a signal. No command may be running. */
static void rest(struct worker *worker, int fd, int ms)
{
	struct pollfd polled[] = { { worker->signals, POLLIN, 0 }, { fd, POLLIN, 0 } };
	struct signalfd_siginfo info;

	poll(polled, 2, ms);
	while (polled[0].revents && read(worker->signals, &info, sizeof(info)) > 0)
		note_signal(worker, info.ssi_signo);
}

static void end_command(struct worker *worker, const struct child *child, int signal)
{
	child_signal(child, signal);
	worker->kill_at = worker->kill_at ?: now_ms() + GRACE_MS;
}

static void heed(struct worker *worker, const struct child *child, int signal)
{
	note_signal(worker, signal);
	if (signal == SIGUSR1 || signal == SIGUSR2)
		child_signal(child, signal);
	else if (worker->stops > 1)
		end_command(worker, child, signal);
	else
		wrong(worker->store.arguments,
		      "stopping after item %s; a second signal stops its command", worker->id);
}

/* Returns the command's exit status; -1: the claim is lost. */
static int supervise(struct worker *worker, struct child *child)
{
	const uint64_t limit = worker->time_limit ? now_ms() + worker->time_limit : UINT64_MAX;
	struct paxos_client *client = worker->store.client;
	int status = SIGKILL, signal;

	while (!child_finished(child, &status)) {
		if (now_ms() >= safe_until(worker) || (worker->error && !may_pass(worker->error)))
			return -1;
		if (!worker->kill_at && now_ms() >= limit) {
			worker->overdue = true;
			end_command(worker, child, SIGTERM);
		}
		renew(worker);
		signal = child_await(child, paxos_client_fd(client), LOOK_MS);
		if (signal)
			heed(worker, child, signal);
		paxos_client_dispatch(client, 0);
		child_limit(child, MIN(safe_until(worker), worker->kill_at ?: UINT64_MAX));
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
	sigset_t before;

	sigprocmask(SIG_BLOCK, NULL, &before);
	child_block(&child);
	cgroup_prepare(&worker->cgroup);
	rest(worker, -1, 0);
	if (worker->stops) {
		status = 128 + worker->stop;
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
	sigprocmask(SIG_SETMASK, &before, NULL);
	rest(worker, -1, 0);
	paxos_cancel(worker->call);
	worker->call = NULL;
	return status;
}

/* Without room for its delay, wait with the item: it must not use up its attempts at once. */
static void sit_out(struct worker *worker)
{
	struct paxos_client *client = worker->store.client;
	const uint64_t end = now_ms() + worker->claim.ttl;

	while (!worker->stops && now_ms() < MIN(end, safe_until(worker))) {
		renew(worker);
		rest(worker, paxos_client_fd(client), LOOK_MS);
		paxos_client_dispatch(client, 0);
	}
	paxos_cancel(worker->call);
	worker->call = NULL;
	worker->claim.ttl = 0;
}

/* Acknowledge or release the item, for as long as the claim may last. */
static void settle(struct worker *worker, enum paxos_op op)
{
	const struct paxos_result *result;
	bool unknown = false;

	worker->claim.op = op;
	for (;; rest(worker, -1, LOOK_MS)) {
		result = paxos_call(worker->store.client, &worker->claim);
		unknown |= result->error == PAXOS_UNKNOWN;
		if (result->error == -ENOSPC && worker->claim.ttl) {
			wrong(worker->store.arguments, "item %s cannot be delayed: %s; waiting with it",
			      worker->id, result->text);
			sit_out(worker);
		} else if (!may_pass(result->error) || worker->stops > 1 ||
			   now_ms() >= safe_until(worker)) {
			break;
		}
	}
	if (result->error && (result->error != -EKEYEXPIRED || (op == PAXOS_OP_ACK && !unknown)))
		wrong(worker->store.arguments, "cannot %s item %s: %s",
		      op == PAXOS_OP_ACK ? "acknowledge" : "release", worker->id, result->text);
}

/* In ms, and a little more; UINT64_MAX if it is not known. */
static uint64_t item_age(struct worker *worker)
{
	const uint64_t now = time(NULL) + 1;
	const struct paxos_result *claim;
	char key[RECIPE_KEY];
	uint64_t pushed;

	snprintf(key, sizeof(key), PAXOS_KEYS_QUEUE "%s/" PAXOS_KEYS_CLAIM "/%s",
		 (const char *)worker->claim.key.at, (const char *)worker->claim.id.at);
	claim = store_known(&worker->store, key, 0);
	pushed = claim->n_pairs ? place_number(claim->pairs, PLACE_PUSHED) : 0;
	return !pushed ? UINT64_MAX : now > pushed ? (now - pushed) * 1000 : 0;
}

/*
 * A host whose clock is ahead ends delays early. So a delay also makes up for what the earlier
 * ones lacked: the error then shortens all of an item's retries once, and not each of them.
 * Without a limit, an item has no attempts to save.
 */
static uint64_t delay_after(struct worker *worker, uint64_t attempt)
{
	const uint64_t doublings = MIN(attempt - 1, DOUBLINGS_MAX);
	const uint64_t delay = (uint64_t)worker->delay << doublings;
	const uint64_t earlier = delay * (MIN(attempt, PAXOS_ATTEMPTS_MAX) - doublings) - worker->delay;
	const uint64_t age = worker->pop.limit ? item_age(worker) : UINT64_MAX;

	return delay + (earlier > age ? earlier - age : 0);
}

static void plan_retry(struct worker *worker, int status)
{
	const uint64_t attempt = worker->popped->deliveries ?: 1;
	const bool last = worker->pop.limit && attempt >= worker->pop.limit;
	char delay[DURATION_SIZE];

	snprintf(worker->reason, sizeof(worker->reason), "attempt %" PRIu64 " %s with status %d",
		 attempt, worker->overdue ? "exceeded the time limit, and ended" : "ended", status);
	worker->claim.value = paxos_string(worker->reason);
	if (last)
		worker->claim.flags = PAXOS_F_DEAD;
	else
		worker->claim.ttl = delay_after(worker, attempt);
	wrong(worker->store.arguments, "item %s: %s; %s%s", worker->id, worker->reason,
	      last ? "it becomes a dead letter" : "the next is in ",
	      last ? "" : print_duration(delay, worker->claim.ttl * 1000000));
}

/* A service manager may send its signal to the command, too. */
static bool was_stopped(const struct worker *worker, int status)
{
	return worker->stops > 1 || (worker->stops && status == 128 + worker->stop);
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
	worker->overdue = false;
	worker->kill_at = 0;
	status = run(worker);
	if (status < 0)
		wrong(worker->store.arguments, "the claim on item %s is lost; the command was killed",
		      worker->id);
	else if (status == CANNOT_RUN)
		wrong(worker->store.arguments, "the command cannot run (status 127): giving up");
	else if (worker->overdue || (status && !was_stopped(worker, status)))
		plan_retry(worker, status);
	else if (status)
		worker->claim.flags = PAXOS_F_UNCOUNTED;
	settle(worker, status || worker->overdue ? PAXOS_OP_RELEASE : PAXOS_OP_ACK);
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
	while (worker->call && !worker->stops) {
		rest(worker, paxos_client_fd(client), PAUSE_MS);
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

	while (!result && !worker->stops) {
		pop(worker);
		popped = worker->popped;
		if (!popped)
			return worker->stops ? EXIT_FINE : wrong(worker->store.arguments, "no memory");
		if (popped->error == -ENODATA || popped->error == -EBUSY)
			break;
		if (!popped->error) {
			result = work(worker);
		} else if (!may_pass(popped->error) || worker->pop.number != UINT64_MAX) {
			result = store_complain(&worker->store, popped->error, popped->text);
		} else {
			if (popped->error != told)
				wrong(worker->store.arguments, "%s; trying again", popped->text);
			rest(worker, -1, PAUSE_MS);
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

/* They stay blocked, so none is lost between two commands. */
static int watch_signals(struct worker *worker)
{
	static const int heeded[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2 };
	struct sigaction before;
	sigset_t signals;

	sigemptyset(&signals);
	for (size_t i = 0; i < sizeof(heeded) / sizeof(*heeded); i++)
		if (!sigaction(heeded[i], NULL, &before) && before.sa_handler != SIG_IGN)
			sigaddset(&signals, heeded[i]);
	worker->signals = signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
	if (worker->signals < 0)
		return wrong(worker->store.arguments, "cannot wait for signals: %s", strerror(errno));
	sigprocmask(SIG_BLOCK, &signals, NULL);
	return EXIT_FINE;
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
	    argument_time(arguments, "time-limit", 1, &worker.time_limit) ||
	    argument_number(arguments, "attempts", 0, PAXOS_ATTEMPTS_MAX, &worker.pop.limit) ||
	    check_command(arguments, arguments->operands[1]))
		return EXIT_ERROR;
	/* Items take the place of standard input, so nothing else may get its descriptor. */
	if (dup2(STDERR_FILENO, STDIN_FILENO) < 0 || store_open(arguments, &worker.store))
		return EXIT_ERROR;
	worker.pop.ttl = ttl;
	worker.pop.number = argument(arguments, "wait") ? wait : UINT64_MAX;
	result = watch_signals(&worker) ?: check_store(&worker) ?: work_all(&worker);
	cgroup_remove(&worker.cgroup);
	free(worker.popped);
	store_close(&worker.store);
	return result;
}
