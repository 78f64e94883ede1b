// SPDX-License-Identifier: GPL-2.0
/*
 * A program on the simulated hosts, which uses libpaxosclient.
 *
 *	client keys	reads and writes for ever
 *	client burst	writes as fast as it can, for two seconds
 *	client propose N SIZE	proposes N values, and prints the slot and the name of each
 *	client offer NAME N AT-ONCE PAUSE TIMEOUT	proposes NAME-1 to NAME-N, and prints how each ends
 *	client flood N [SIZE]	keeps N proposals under way for ever, whatever becomes of them
 *	client import N SIZE KEYS MS	keeps N puts under way for so long; prints bytes a second, and failures
 *	client timed MS [RESERVE]	writes a small key now and then for so long; prints the longest write in ms
 *	client batch N [SIZE]	makes N transactions at once, which read a key of SIZE bytes
 *	client push QUEUE N MS	pushes the items 0 to N - 1, delayed for so long
 *	client put KEY	writes one large value
 *	client leases N	keeps N leases of 3 s in quick succession, five times
 *	client lock	takes and releases a lock for ever
 *	client hold	takes a lock of its host's own, prints a line, and exits when it loses it
 *	client token	takes and releases a lock, and prints its fencing token
 *	client ledger	compares all keys that were written once with what was acknowledged
 */

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>
#include "history.h"
#include "lib/paxosclient.h"
#include "life.h"

#define LEDGER		"ledger/"
#define QUEUE		"queue/q/"
#define VALUE_MAX	30000
#define BURST_MAX	300
#define PROPOSALS_MAX	64
#define ERA_SLOTS	1000000	/* a restore or a recovery skips more */

static struct paxos_client *client;
static uint64_t seen[REGISTERS];

static const struct paxos_result *transact(const struct paxos_item *items, size_t n)
{
	return paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_TXN,
		.items = items,
		.n_items = n,
	});
}

static const struct paxos_result *put(const char *key, struct paxos_bytes value)
{
	const struct paxos_item item = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), value, 0);

	return transact(&item, 1);
}

/* From 1 to 8 bytes, which differ from key to key. */
static struct paxos_bytes ledger_value(uint64_t number, uint64_t *bytes)
{
	*bytes = draw_from(&number, UINT64_MAX);
	return (struct paxos_bytes){ bytes, 1 + *bytes % sizeof(*bytes) };
}

static void write_once(void)
{
	const uint64_t number = ledger_write();
	const struct paxos_result *result;
	uint64_t bytes;
	char key[32];

	snprintf(key, sizeof(key), LEDGER "%" PRIu64, number);
	result = put(key, ledger_value(number, &bytes));
	ledger_written(number, result->error, result->revision);
}

/* An item is a key of the ledger, too: it stays in the queue until a worker has put it there. */
static void push(void)
{
	const uint64_t number = ledger_write();
	const struct paxos_result *result;
	uint64_t bytes;
	char id[32];

	snprintf(id, sizeof(id), "%" PRIu64, number);
	result = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_PUSH,
		.key = paxos_string("q"),
		.id = paxos_string(id),
		.value = ledger_value(number, &bytes),
		.ttl = one_in(4) ? 1 + draw(5000) : 0,
	});
	ledger_written(number, result->error, result->revision);
}

/* Enter @item in the ledger, if its claim still holds. It must @until then, unless @boot is reverted. */
static bool enter(const struct paxos_result *item, uint64_t until, unsigned int boot)
{
	const struct paxos_result *result;
	struct paxos_item items[2];
	char claim[64], key[32];

	snprintf(claim, sizeof(claim), QUEUE "claim/%s", (const char *)item->pairs->key.at);
	snprintf(key, sizeof(key), LEDGER "%s", (const char *)item->pairs->key.at);
	items[0] = paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(claim), PAXOS_KV_RELATION_EQUAL,
			    item->revision);
	items[1] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), item->pairs->value, 0);
	result = transact(items, 2);
	if (!result->error && !result->succeeded && machine_now() < until && boot == this_host->boots &&
	    result->revision - item->revision < ERA_SLOTS)
		fail("host%u loses its claim on an item too early", this_host->number);
	return !result->error && result->succeeded;
}

/* Somebody else may have claimed it meanwhile, or it may have become a dead letter. */
static void release_and_remove(struct paxos_request request)
{
	if (paxos_call(client, &request)->error)
		return;
	request = (struct paxos_request){
		.op = PAXOS_OP_REMOVE, .flags = request.flags & PAXOS_F_DEAD, .key = request.key,
		.id = request.id,
	};
	if (!paxos_call(client, &request)->error)
		reached("an item is removed");
}

/* Only an item that is in the ledger may leave the queue. */
static void settle(const struct paxos_result *item, bool entered)
{
	const unsigned int way = draw(4);
	const struct paxos_request release = {
		.op = PAXOS_OP_RELEASE,
		.flags = !way ? PAXOS_F_DEAD : one_in(3) ? PAXOS_F_UNCOUNTED : 0,
		.ttl = way == 1 ? 1 + draw(5000) : 0,
		.key = paxos_string("q"),
		.id = item->pairs->key,
		.value = paxos_string(one_in(2) ? "a reason" : ""),
		.revision = item->revision,
	};

	if (!entered)
		paxos_call(client, &release);
	else if (one_in(4))
		release_and_remove(release);
	else
		paxos_call(client, &(struct paxos_request){
			.op = PAXOS_OP_ACK, .key = release.key, .id = release.id, .revision = item->revision,
		});
}

/* Acknowledge an item, release it in any way, remove it, or forget it. */
static void use_queue(void)
{
	struct paxos_request request = { .op = PAXOS_OP_POP, .key = paxos_string("q"), .ttl = LOCK_TTL };
	const unsigned int fate = draw(8), boot = this_host->boots;
	struct paxos_result *item;
	uint64_t until;

	if (one_in(2))
		push();
	if (one_in(8) && paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_ADVANCE, .key = request.key, .ttl = draw(5000),
	})->count)
		reached("a delay is ended early");
	request.flags = one_in(6) ? PAXOS_F_DEAD : 0;
	request.limit = request.flags ? 0 : draw(3);
	request.number = draw(100);
	until = machine_now() + LOCK_TTL * MILLISECOND * 4 / 5;
	item = paxos_result_copy(paxos_call(client, &request));
	if (!item->error && fate && (fate <= 3 || enter(item, until, boot)))
		settle(item, fate > 3);
	if (!item->error && item->deliveries > 1)
		reached("an item is delivered again");
	free(item);
}

/* It fills the log. The history of these would fill the store, and the small disks. */
static void write_bulk(void)
{
	static char bytes[VALUE_MAX];
	const struct paxos_bytes value = { bytes, 1 + draw(settings.value_size) };
	const uint64_t begun = world_now;
	const struct paxos_result *result;

	draw_bytes(bytes, 64);
	result = paxos_call(client, &(struct paxos_request){ .op = PAXOS_OP_PROPOSE, .value = value });
	if (!result->error)
		ledger_precedes(begun, result->revision);
}

static void call_register(unsigned int number, enum kind kind)
{
	const uint64_t value = kind == GET ? 0 : history_new_value(), expected = seen[number];
	const struct call call = history_call(number, kind, value, kind == CAS ? expected : 0);
	const struct paxos_result *result;
	struct paxos_item items[2];
	uint64_t found = 0;
	char key[32];

	snprintf(key, sizeof(key), "register/%u/%u", call.era, number);
	items[0] = paxos_if(PAXOS_KV_TARGET_VALUE, paxos_string(key), PAXOS_KV_RELATION_EQUAL, 0);
	items[0].value = (struct paxos_bytes){ &expected, sizeof(expected) };
	items[1] = paxos_put(PAXOS_KV_SECTION_THEN, items[0].key,
			     (struct paxos_bytes){ &value, sizeof(value) }, 0);
	result = kind == CAS ? transact(items, 2) : kind == PUT ? transact(items + 1, 1) :
		 paxos_call(client, &(struct paxos_request){ .op = PAXOS_OP_GET, .key = items[0].key });
	if (kind == GET && !result->error && result->n_pairs)
		memcpy(&found, result->pairs->value.at, sizeof(found));
	history_return(call, result->error, kind != CAS || result->succeeded, found);
	seen[number] = kind == GET ? found : value;
}

static void use_register(void)
{
	const unsigned int number = draw(REGISTERS);

	call_register(number, draw(2) ? GET : seen[number] && draw(2) ? CAS : PUT);
}

/* One of several transactions that are under way at once. */
struct together {
	enum { TO_LEDGER, TO_REGISTER, TO_READ, TO_FAIL, TO_KINDS } kind;
	uint64_t number, revision;
	struct call call;
	int error;
};

static unsigned int together_open;

static void together_ends(void *context, const struct paxos_result *result)
{
	struct together *one = context;

	together_open--;
	one->error = result->error;
	one->revision = result->revision;
	if (one->kind == TO_LEDGER)
		ledger_written(one->number, result->error, result->revision);
	else if (one->kind == TO_REGISTER)
		history_return(one->call, result->error, true, 0);
	if (result->error)
		return;
	if (one->kind == TO_FAIL || !result->succeeded ||
	    (one->kind == TO_LEDGER ? result->n_pairs != 1 || result->pairs->mod != result->revision :
	     result->n_pairs && (one->kind != TO_READ || result->pairs->mod >= result->revision)))
		fail("host%u gets the answer to another transaction", this_host->number);
	one->number = result->n_pairs ? result->pairs->value.length : 0;
}

static void together_submit(struct together *one, unsigned int place)
{
	struct paxos_item items[2] = { paxos_put(PAXOS_KV_SECTION_THEN, paxos_string("batch"),
						 paxos_string(""), 0) };
	uint64_t value;
	char key[32];

	if (one->kind == TO_LEDGER) {
		one->number = ledger_write();
		snprintf(key, sizeof(key), LEDGER "%" PRIu64, one->number);
		items[0] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key),
				     ledger_value(one->number, &value), 0);
	} else if (one->kind == TO_REGISTER) {
		value = history_new_value();
		one->call = history_call(place % REGISTERS, PUT, value, 0);
		snprintf(key, sizeof(key), "register/%u/%u", one->call.era, place % REGISTERS);
		items[0] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key),
				     (struct paxos_bytes){ &value, sizeof(value) }, 0);
	} else if (one->kind == TO_FAIL) {
		items[0].what = PAXOS_KV_OPERATION_TOUCH;
		items[0].key = paxos_string("nobody puts this");
	}
	items[1] = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_GET, items[0].key);
	together_open += !!paxos_submit(client, &(struct paxos_request){
		.op = PAXOS_OP_TXN,
		.items = items + (one->kind == TO_READ),
		.n_items = 1 + (one->kind == TO_LEDGER),
	}, together_ends, one);
}

/* The library makes batches of these. Only the first @writes may write, which spares the disks. */
static struct together *write_together(unsigned int count, unsigned int writes)
{
	struct together *all = calloc(count, sizeof(*all));
	unsigned int i, j;

	paxos_client_set_batch(client, true);
	for (i = 0; i < count; i++) {
		all[i].kind = i < writes ? draw(TO_KINDS) : TO_READ;
		together_submit(&all[i], i);
	}
	while (together_open)
		paxos_client_dispatch(client, -1);
	paxos_client_set_batch(client, false);
	if (all[1].error == PAXOS_UNKNOWN && all[2].error == PAXOS_UNKNOWN)
		reached("a batch has an unknown outcome");
	for (i = 0; i < count; i++)
		for (j = 0; j < i; j++)
			if (!all[i].error && !all[j].error && all[i].revision == all[j].revision)
				fail("two transactions on host%u have one revision", this_host->number);
	return all;
}

static int batch(unsigned int count, unsigned int size)
{
	static const char bytes[VALUE_MAX];
	struct together *all;
	unsigned int i;

	if (size && put("batch", (struct paxos_bytes){ bytes, size })->error)
		return 1;
	all = write_together(count, 0);
	for (i = 0; i < count; i++)
		if (all[i].error || all[i].number != size)
			fail("transaction %u has error %d, and finds %" PRIu64 " bytes", i, all[i].error,
			     all[i].number);
	free(all);
	return 0;
}

static int put_large(const char *key)
{
	static const char bytes[VALUE_MAX];

	return put(key, (struct paxos_bytes){ bytes, sizeof(bytes) })->error;
}

static void write_ballast(void)
{
	static const struct paxos_request count = {
		.op = PAXOS_OP_GET,
		.flags = PAXOS_F_PREFIX | PAXOS_F_COUNT,
		.key = { "ballast/", sizeof("ballast/") - 1 },
	};
	const struct paxos_result *result;
	char key[32];

	while (!(result = paxos_call(client, &count))->error && result->count < settings.ballast) {
		snprintf(key, sizeof(key), "ballast/%" PRIu64, result->count);
		put_large(key);
	}
}

static void use_keys(void)
{
	static void (*const calls[])(void) = { write_once, write_bulk, use_register, use_register };
	unsigned int n;

	/* The store stays small enough for the disks. */
	while (paxos_call(client, &(struct paxos_request){ .op = PAXOS_OP_HISTORY, .number = 100 })->error)
		poll(NULL, 0, 1000);
	if (settings.ballast)
		write_ballast();
	for (;;) {
		poll(NULL, 0, draw(2 * settings.think / MILLISECOND));
		for (n = one_in(40) ? 20 : 1; n--;)
			calls[draw(COUNT(calls))]();
		if (one_in(8))
			use_queue();
		if (settings.batches && one_in(8))
			free(write_together(one_in(8) ? 3 + draw(140) : 3 + draw(4), 5));
	}
}

static int burst(void)
{
	const uint64_t end = machine_now() + 2 * SECOND;
	unsigned int n;

	for (n = 0; n < BURST_MAX && machine_now() < end; n++)
		write_once();
	return 0;
}

static unsigned int proposals_open;

static void proposal_ends(void *name, const struct paxos_result *result)
{
	if (result->error)
		fail("host%u cannot propose: %s", this_host->number, result->text);
	printf("%" PRIu64 "  %s\n", result->revision, (char *)name);
	free(name);
	proposals_open--;
}

static int propose(unsigned int count, unsigned int size)
{
	static char bytes[VALUE_MAX];
	const struct paxos_request request = { .op = PAXOS_OP_PROPOSE, .value = { bytes, size } };
	int length;

	paxos_client_set_timeout(client, 60000);
	memset(bytes, '.', size);
	while (count || proposals_open) {
		for (; count && proposals_open < PROPOSALS_MAX; count--, proposals_open++) {
			length = sprintf(bytes, "value-%" PRIu64, history_new_value());
			bytes[length++] = '.';
			paxos_submit(client, &request, proposal_ends, strndup(bytes, length));
		}
		paxos_client_dispatch(client, -1);
	}
	return 0;
}

static void offer_ends(void *name, const struct paxos_result *result)
{
	printf("%s %" PRIu64 " %s\n", !result->error ? "chosen" : result->error == PAXOS_UNKNOWN ? "unknown" :
	       "refused", result->revision, (char *)name);
	fflush(stdout);
	free(name);
	proposals_open--;
}

static int offer(const char *prefix, unsigned int count, unsigned int at_once, int pause, int timeout)
{
	struct paxos_request request = { .op = PAXOS_OP_PROPOSE, .timeout = timeout };
	char name[64];

	for (unsigned int n = 1; n <= count; n++) {
		snprintf(name, sizeof(name), "%s-%u", prefix, n);
		request.value = paxos_string(name);
		if (!paxos_submit(client, &request, offer_ends, strdup(name)))
			return 1;
		proposals_open++;
		paxos_client_dispatch(client, 0);
		while (proposals_open >= (n < count ? at_once : 1))
			paxos_client_dispatch(client, -1);
		poll(NULL, 0, pause);
	}
	return 0;
}

static void flood_ends(void *context, const struct paxos_result *result)
{
	proposals_open--;
}

static void flood(unsigned int count, unsigned int size)
{
	static const char bytes[VALUE_MAX];
	const struct paxos_request request = { .op = PAXOS_OP_PROPOSE, .value = { bytes, size } };

	for (;; poll(NULL, 0, 20)) {
		for (; proposals_open < count; proposals_open++)
			paxos_submit(client, &request, flood_ends, NULL);
		paxos_client_dispatch(client, -1);
	}
}

static uint64_t imported, import_failures;

static void import_ends(void *context, const struct paxos_result *result)
{
	proposals_open--;
	imported += !result->error;
	import_failures += !!result->error;
}

static int import(unsigned int count, unsigned int size, unsigned int keys, uint64_t duration)
{
	const struct paxos_bytes value = { calloc(1, size), size };
	const uint64_t began = machine_now();
	struct paxos_item item;
	const struct paxos_request request = { .op = PAXOS_OP_TXN, .items = &item, .n_items = 1 };
	uint64_t failures;
	unsigned int n = 0;
	char key[32];

	paxos_client_set_timeout(client, 30000);
	while (proposals_open || machine_now() < began + duration) {
		for (; proposals_open < count && machine_now() < began + duration; proposals_open++) {
			snprintf(key, sizeof(key), "import/%u", n++ % keys);
			item = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), value, 0);
			if (!paxos_submit(client, &request, import_ends, NULL))
				return 1;
		}
		failures = import_failures;
		paxos_client_dispatch(client, 100);
		if (import_failures > failures)
			poll(NULL, 0, 200);
	}
	printf("%.0f %" PRIu64 "\n", (double)imported * size * SECOND / (machine_now() - began),
	       import_failures);
	return 0;
}

static void push_ends(void *context, const struct paxos_result *result)
{
	if (result->error)
		fail("host%u cannot push: %s", this_host->number, result->text);
	proposals_open--;
}

static int push_many(const char *queue, unsigned int count, uint64_t delay)
{
	struct paxos_request request = { .op = PAXOS_OP_PUSH, .key = paxos_string(queue), .ttl = delay };
	unsigned int n = 0;
	char id[16];

	paxos_client_set_timeout(client, 30000);
	paxos_client_set_batch(client, true);
	while (n < count || proposals_open) {
		for (; n < count && proposals_open < PROPOSALS_MAX; n++, proposals_open++) {
			snprintf(id, sizeof(id), "%u", n);
			request.id = paxos_string(id);
			paxos_submit(client, &request, push_ends, NULL);
		}
		paxos_client_dispatch(client, -1);
	}
	return 0;
}

static int write_timed(uint64_t duration, unsigned int reserve)
{
	const uint64_t end = machine_now() + duration;
	uint64_t began, longest = 0;
	const struct paxos_result *result;

	paxos_client_set_timeout(client, 30000);
	paxos_client_set_reserve(client, reserve);
	for (; (began = machine_now()) < end; poll(NULL, 0, draw(100))) {
		result = put("timed", paxos_string("x"));
		if (result->error)
			fail("a small write fails on host%u: %s", this_host->number, result->text);
		longest = MAX(longest, machine_now() - began);
	}
	printf("%" PRIu64 "\n", (uint64_t)(longest / MILLISECOND));
	return 0;
}

static int keep_leases(unsigned int count)
{
	struct paxos_request request = { .op = PAXOS_OP_GRANT, .ttl = 3000 };
	uint64_t *leases = calloc(count, sizeof(*leases));
	unsigned int i;

	for (i = 0; i < count; i++)
		leases[i] = paxos_call(client, &request)->lease;
	for (i = 0; i < 5 * count; i++, proposals_open++) {
		request = (struct paxos_request){ .op = PAXOS_OP_KEEP, .lease = leases[i % count] };
		paxos_submit(client, &request, import_ends, NULL);
		paxos_client_dispatch(client, 0);
		poll(NULL, 0, i % count ? 1 : 1000);
	}
	while (proposals_open)
		paxos_client_dispatch(client, -1);
	free(leases);
	return import_failures;
}

/* By this host's clock, so that the work goes on after a pause. */
static uint64_t own_time(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * SECOND + now.tv_nsec;
}

static void hold(struct paxos_lock *lock)
{
	const uint64_t end = own_time() + draw(6 * SECOND);
	uint64_t now, remaining;

	while (own_time() < end) {
		now = machine_now();
		remaining = paxos_lock_remaining(lock);
		if (!remaining) {
			reached("a lock is lost");
			return;
		}
		lock_held(paxos_lock_token(lock), now, remaining * MILLISECOND);
		paxos_client_dispatch(client, 500);
	}
}

static void use_lock(void)
{
	struct paxos_lock *lock;

	for (;;) {
		poll(NULL, 0, draw(12000));
		lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "one", paxos_string(""), LOCK_TTL,
					NULL, NULL);
		if (!lock)
			continue;
		if (!paxos_lock_wait(lock, 5000))
			hold(lock);
		lock_releasing();
		paxos_lock_release(lock);
	}
}

static int hold_own_lock(void)
{
	struct paxos_lock *lock;
	const char *why;
	char name[32];

	snprintf(name, sizeof(name), "host%u", this_host->number);
	lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, name, paxos_string(""), LOCK_TTL, NULL, NULL);
	if (!paxos_lock_wait(lock, 60000))
		printf("held\n");
	fflush(stdout);
	while (paxos_lock_remaining(lock))
		paxos_client_dispatch(client, 500);
	paxos_lock_error(lock, &why);
	fprintf(stderr, "%s\n", why);
	return 1;
}

static int print_token(void)
{
	struct paxos_lock *lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "door", paxos_string(""),
						   LOCK_TTL, NULL, NULL);

	if (paxos_lock_wait(lock, 60000))
		return 1;
	printf("%" PRIu64 "\n", paxos_lock_token(lock));
	paxos_lock_release(lock);
	paxos_client_close(client);
	return 0;
}

static bool is_timer_in_force(const struct paxos_result *queue, const struct paxos_pair *timer)
{
	char place[64];

	snprintf(place, sizeof(place), "order.delay%s", strrchr(timer->key.at, '/'));
	for (size_t i = 0; i < queue->n_pairs; i++)
		if (!strcmp(queue->pairs[i].key.at, place))
			return queue->pairs[i].mod == timer->mod;
	return false;
}

/* Add the items that have a place in the queue at @revision to the *@n *@keys. */
static int list_queue(uint64_t revision, uint64_t **keys, size_t *n)
{
	const struct paxos_result *result = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.space = paxos_string(QUEUE),
		.revision = revision,
	});
	size_t i, items = 0, places = 0, delays = 0;
	const char *key;

	*keys = reallocarray(*keys, *n + result->n_pairs + 1, sizeof(**keys));
	for (i = 0; i < result->n_pairs; i++) {
		key = result->pairs[i].key.at;
		delays += !strncmp(key, "order.delay/", 12) && !result->pairs[i].lease;
		if (!strncmp(key, "item/", 5))
			items++;
		else if (!strncmp(key, "paxos.due/", 10))
			delays -= is_timer_in_force(result, &result->pairs[i]);
		else if (strncmp(key, "claim/", 6))
			(*keys)[*n + places++] = strtoull(strchr(key, '/') + 1, NULL, 10);
	}
	if (places != items)
		fail("host%u has %zu items in %zu places", this_host->number, items, places);
	if (delays)
		fail("host%u has %zd more delayed items than timers", this_host->number, delays);
	*n += places;
	return result->error;
}

static int compare_ledger(void)
{
	const uint64_t since = machine_now();
	const struct paxos_result *result = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX,
		.key = paxos_string(LEDGER),
	});
	struct paxos_bytes value;
	uint64_t *keys, bytes;
	size_t i;

	if (result->error) {
		fprintf(stderr, "%s: %s\n", strerror(-result->error), result->text);
		return 1;
	}
	keys = calloc(result->n_pairs + 1, sizeof(*keys));
	for (i = 0; i < result->n_pairs; i++) {
		keys[i] = strtoull((const char *)result->pairs[i].key.at + strlen(LEDGER), NULL, 10);
		value = ledger_value(keys[i], &bytes);
		if (result->pairs[i].value.length != value.length ||
		    memcmp(result->pairs[i].value.at, value.at, value.length))
			fail("host%u has a wrong value in key %" PRIu64, this_host->number, keys[i]);
	}
	if (list_queue(result->revision, &keys, &i))
		return 1;
	ledger_compare(since, keys, i);
	free(keys);
	for (i = 0; i < REGISTERS; i++)
		call_register(i, GET);
	paxos_client_close(client);
	return 0;
}

int main(int argc, char **argv)
{
	client = paxos_client_open(1);
	paxos_client_set_timeout(client, 3000);
	if (!strcmp(argv[1], "keys"))
		use_keys();
	if (!strcmp(argv[1], "flood"))
		flood(atoi(argv[2]), argc > 3 ? atoi(argv[3]) : 5);
	if (!strcmp(argv[1], "offer"))
		return offer(argv[2], atoi(argv[3]), atoi(argv[4]), atoi(argv[5]), atoi(argv[6]));
	if (!strcmp(argv[1], "import"))
		return import(atoi(argv[2]), atoi(argv[3]), atoi(argv[4]), atoi(argv[5]) * MILLISECOND);
	if (!strcmp(argv[1], "timed"))
		return write_timed(atoi(argv[2]) * MILLISECOND, argc > 3 ? atoi(argv[3]) : 0);
	if (!strcmp(argv[1], "batch"))
		return batch(atoi(argv[2]), argc > 3 ? atoi(argv[3]) : 0);
	if (!strcmp(argv[1], "push"))
		return push_many(argv[2], atoi(argv[3]), atoi(argv[4]));
	if (!strcmp(argv[1], "put"))
		return put_large(argv[2]) ? 1 : 0;
	if (!strcmp(argv[1], "leases"))
		return !!keep_leases(atoi(argv[2]));
	if (!strcmp(argv[1], "lock"))
		use_lock();
	if (!strcmp(argv[1], "hold"))
		return hold_own_lock();
	if (!strcmp(argv[1], "token"))
		return print_token();
	if (!strcmp(argv[1], "propose"))
		return propose(atoi(argv[2]), atoi(argv[3]));
	return strcmp(argv[1], "burst") ? compare_ledger() : burst();
}
