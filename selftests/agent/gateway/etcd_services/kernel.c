// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "kernel.h"
#include "lib/client.h"
#include "lib/fake/fake.h"

#define CALLS 65536

struct kernel kernel;

/* @nests: it is a transaction that kernel.flat refuses. */
static struct question {
	struct store_call *call;
	struct paxos_call *encoded;
	bool nests;
} questions[CALLS];
static size_t n_calls;

static struct paxos_client client = { .group = 1, .long_keys = true };
static struct kv_store *const state = &fake.replicas[0].store;
static struct port port;
static bool held[32];
static uint64_t seen;

static u8 entry[KV_ENTRY_MAX];
static struct kv_writer staged;

void kernel_stage(const char *key, const char *value)
{
	kv_entry_item(&staged, KV_THEN, &(struct kv_item){
		.what = value ? KV_PUT : KV_DELETE,
		.key = (const u8 *)key, .key_len = strlen(key),
		.value = (const u8 *)value, .value_len = value ? strlen(value) : 0,
	});
}

static void stage_begin(void)
{
	staged = (struct kv_writer){ .bytes = entry };
	kv_entry_txn(&staged);
}

void kernel_commit(void)
{
	struct kv_result result = { .found = NULL };

	kernel.revision = replica_apply(fake.replicas, entry, staged.len, &result);
	if (staged.err || result.status)
		abort();
	stage_begin();
}

void kernel_put(const char *key, const char *value)
{
	kernel_stage(key, value);
	kernel_commit();
}

const struct version *kernel_get(const char *key, uint64_t revision)
{
	static struct version version;
	struct kv_pair pair;
	int error;

	state->compacted = 0;
	error = kv_get(state, key, strlen(key), revision, &pair);
	if (error == -ENOENT)
		return NULL;
	if (error || revision < state->due.compacted)
		abort();
	version = (struct version){ pair.mod, pair.create, pair.version, pair.lease, "" };
	snprintf(version.value, sizeof(version.value), "%.*s", (int)pair.value_len, pair.value);
	return &version;
}

void kernel_recreate(uint64_t revision)
{
	if (fake.groups)
		fake_stop();
	fake_start(0);
	stage_begin();
	for (kernel.revision = 0; kernel.revision < revision;)
		kernel_commit();
}

static void ignore(struct port *unused)
{
}

void kernel_start(uint64_t revision)
{
	kernel_stop();
	kernel_recreate(revision);
	port_open(&port, 1, SIZE_MAX, ignore);
	seen = revision;
}

void kernel_stop(void)
{
	memset(&kernel, 0, sizeof(kernel));
	memset(held, 0, sizeof(held));
	while (n_calls)
		free(questions[--n_calls].encoded);
}

void kernel_hold(uint8_t cmd, bool hold)
{
	held[cmd] = hold;
}

static void set(struct nlattr *attr, const void *value)
{
	memcpy(mnl_attr_get_payload(attr), value, mnl_attr_get_payload_len(attr));
}

/* The error that the test has ordered for it, or 0. */
static int ordered_error(const struct question *question)
{
	const struct paxos_call *encoded = question->encoded;
	const bool watch = encoded->op == PAXOS_OP_WATCH;
	int *fail = watch ? &kernel.fail_watch : &kernel.fail;
	const int error = *fail;

	*fail = 0;
	if (error)
		return error;
	if (watch && kernel.too_large && kernel.too_large == number(encoded->main.revision))
		return -ENOMEM;
	return kernel.flat && question->nests ? -E2BIG : 0;
}

/* The fake answers at once. What @answer points to stays on the port. */
static void ask_fake(const struct question *question, struct paxos_result *answer)
{
	struct paxos_call *encoded = question->encoded;
	const struct nlmsghdr *message;
	int left;

	fake.now = kernel.now;
	fake.pairs_max = kernel.pairs;
	fake.brief = kernel.brief;
	/* Without a sweep, so that kernel_get() still sees the past. */
	state->compacted = kernel.compacted;
	state->watched = kernel.compacted;
	fake_request(&port, encoded->main.header);
	kernel.revision = state->applied;
	kernel.compacted = state->compacted;
	for (;; port_pop(&port)) {
		message = (const void *)STAILQ_FIRST(&port.queue)->bytes;
		left = STAILQ_FIRST(&port.queue)->length;
		for (; mnl_nlmsg_ok(message, left); message = mnl_nlmsg_next(message, &left)) {
			*answer = (struct paxos_result){ .text = "" };
			decode(encoded, message, answer);
			if (!(encoded->traits & DUMPS) || message->nlmsg_type < NLMSG_MIN_TYPE)
				return;
			answer->partial = true;
			question->call->done(question->call, answer);
		}
	}
}

/* False: it has to wait. */
static bool respond(const struct question *question, struct paxos_result *answer)
{
	struct paxos_call *encoded = question->encoded;
	const struct genlmsghdr *header = mnl_nlmsg_get_payload(encoded->main.header);

	if (held[header->cmd])
		return false;
	answer->error = ordered_error(question);
	if (!answer->error)
		ask_fake(question, answer);
	if (encoded->traits & WAITS && !answer->error && !answer->n_pairs) {
		/* A watch that waits keeps up with the store. */
		set(encoded->main.revision, &answer->revision);
		set(encoded->main.sub, &answer->sub);
		port_close(&port);
		return false;
	}
	kernel.asked[header->cmd]++;
	if (encoded->op != PAXOS_OP_WATCH && answer->revision > seen)
		seen = answer->revision;
	if (encoded->op == PAXOS_OP_WATCH && answer->revision > seen + 1 &&
	    answer->revision <= kernel.revision + 1)
		seen = answer->revision - 1;
	return true;
}

static void unlist(size_t i)
{
	questions[i].call->asked = false;
	free(questions[i].encoded);
	memmove(&questions[i], &questions[i + 1], (--n_calls - i) * sizeof(*questions));
}

static bool answer_call(size_t i)
{
	const struct question question = questions[i];
	struct paxos_result answer = { .text = "", .error = question.encoded->error };

	if (!answer.error && !respond(&question, &answer))
		return false;
	unlist(i);
	question.call->done(question.call, &answer);
	/* Answers are valid for a moment only. */
	port_close(&port);
	return true;
}

bool kernel_step(void)
{
	const size_t first = kernel.shuffle && n_calls ? rand() % n_calls : 0;
	const size_t n = n_calls;
	size_t i;

	if (kernel.shuffle && rand() % 2 && kernel_run_task())
		return true;
	for (i = 0; i < n; i++)
		if (answer_call((first + i) % n))
			return true;
	return kernel_run_task();
}

void kernel_run(void)
{
	while (kernel_step())
		;
}

static bool nests(const struct paxos_request *request)
{
	size_t i;

	for (i = 0; i < request->n_items; i++)
		if (request->items[i].what > PAXOS_KV_OPERATION_GET_RANGE ||
		    request->items[i].target > PAXOS_KV_TARGET_RANGE_LEASE)
			return true;
	return false;
}

void store_ask(struct store *store, struct store_call *call,
	       const struct paxos_request *request, store_done done)
{
	const char *text;
	/* This client cannot fetch large values, so it writes none. */
	const int error = encode_check(request, true, false, &text) ?:
			  encode_uploads(request) ? -EMSGSIZE : 0;
	struct paxos_call *encoded =
		calloc(1, sizeof(*encoded) + (error ? 0 : encode_size(request)));

	if (call->asked || n_calls == CALLS)
		abort();
	encoded->client = &client;
	encoded->error = error;
	if (!error) {
		encode(encoded, request);
		encoded->main.header->nlmsg_type = fake.kv_family;
	}
	if (encoded->main.long_keys)
		mnl_attr_put_u8(encoded->main.header, PAXOS_KV_A_LONG, 1);
	/* With this time-out, a watch is answered even if it has no events. */
	if (encoded->main.timeout)
		set(encoded->main.timeout, &(uint32_t){ 1 });
	call->asked = true;
	call->done = done;
	questions[n_calls++] = (struct question){ call, encoded, nests(request) };
}

void store_forget(struct store *store, struct store_call *call)
{
	size_t i;

	for (i = 0; call->asked && i < n_calls; i++)
		if (questions[i].call == call)
			unlist(i);
}

bool store_deaf(const struct store *store)
{
	return false;
}

uint64_t store_seen(const struct store *store)
{
	return seen;
}

const struct group *store_group(struct store *store)
{
	static const struct group group = { .cluster.bytes[7] = 7, .self = 1 };

	return &group;
}

const struct group *store_group_now(struct store *store)
{
	return store_group(store);
}
