// SPDX-License-Identifier: GPL-2.0
/*
 * The methods of etcd's Auth behind the real gate, and the reads and writes that they permit.
 * Several clients call at once or hang up, while the store lags and fails.
 *
 * - Every answer is one that model.c gives at some time during the call.
 * - A change is committed at most once, and only if the model allows it at that moment.
 * - Every call ends, and is unavailable only if the store failed meanwhile.
 */
#include <limits.h>
#include <sodium.h>
#include "gateway/etcd/auth/token.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/etcd/services.h"
#include "gateway/gateway.h"
#include "gateway/net/carrier.h"
#include "gateway/net/connection.h"
#include "host.h"
#include "model.h"

#define STEPS		256
#define CALLS		(2 * STEPS + 64)
#define AT_ONCE		4
#define LONGEST_NAME	(PAXOS_KV_KEY_MAX + 1 - sizeof(HOST_SPACE AUTH_KEY_USER))
#define TEXT(literal)	{ (const uint8_t *)(literal), sizeof(literal) - 1 }
#define AUTH(name)	"/etcdserverpb.Auth/" name
#define KV(name)	"/etcdserverpb.KV/" name

unsigned int fuzz_runs = 200;

/**
 * struct client - one call
 * @call: NULL after its end, or after the client has hung up
 * @request: as the method gets it
 * @since, @faults: &run.now and &run.faults when it began
 * @unguarded: this gateway had not yet heard that authentication is on
 */
struct client {
	struct question question;
	struct call *call;
	const void *request;
	unsigned int since, faults;
	bool unguarded, committed;
	uint64_t digest;
};

/* @now: the last of @models. @tokens, @tenures: of each user's last login. */
static struct run {
	struct client clients[CALLS], *committer;
	unsigned int n, now, faults, tenures[NAMES];
	char tokens[NAMES][AUTH_TOKEN_SIZE];
} run;

static struct model models[CALLS];
static struct wire wire;
static struct gateway gateway = { .settings.prefix = HOST_PREFIX, .wire = &wire };
static uint8_t filler[PAXOS_KV_LONG_KEY_MAX], drawn[8] = "a";

static const char *const paths[VERBS] = {
	AUTH("Authenticate"), AUTH("AuthEnable"), AUTH("AuthDisable"), AUTH("AuthStatus"),
	AUTH("UserAdd"), AUTH("UserGet"), AUTH("UserList"), AUTH("UserDelete"),
	AUTH("UserChangePassword"), AUTH("UserGrantRole"), AUTH("UserRevokeRole"),
	AUTH("RoleAdd"), AUTH("RoleGet"), AUTH("RoleList"), AUTH("RoleDelete"),
	AUTH("RoleGrantPermission"), AUTH("RoleRevokePermission"),
	KV("Range"), KV("Put"), KV("DeleteRange"),
};

static const struct bytes names[NAMES] = {
	TEXT("root"), TEXT("a"), { drawn, sizeof(drawn) }, { filler, LONGEST_NAME },
	{ filler, LONGEST_NAME + 1 }, TEXT(""),
};

static const struct bytes passwords[PASSWORDS] = {
	TEXT("a"), TEXT(""), { filler, 72 }, { filler, 73 }, TEXT("a\0b"),
};

static const struct bytes keys[KEYS] = {
	TEXT(""), TEXT("\0"), TEXT("a"), TEXT("a\0"), TEXT("ab"), TEXT("b"),
	{ filler, sizeof(filler) }, TEXT("\xff"),
};

static unsigned int number_of(const struct bytes *text, const struct bytes *all, unsigned int n)
{
	while (n && space_order(text, &all[n - 1]))
		n--;
	must(n, "an answer has a name or key that no client sent");
	return n - 1;
}

/* The tenure in which the password was right; 0 if there were several. */
static unsigned int login_tenure(const struct client *client)
{
	unsigned int found = 0;

	for (unsigned int i = client->since; i <= run.now; i++) {
		const unsigned int tenure = models[i].user[client->question.user].tenure;

		if (model_ask(&models[i], &client->question).error)
			continue;
		if (found && found != tenure)
			return 0;
		found = tenure;
	}
	return found;
}

static void client_reply(void *stream, const struct message *message, const void *reply)
{
	const struct auth_response *response = reply;
	const struct auth_permission *permissions = response->permissions.items;
	const struct bytes *listed = response->names.items;
	struct client *client = stream;
	const enum name user = client->question.user;

	client->digest = 2 * response->revision + response->enabled;
	for (size_t i = 0; i < response->names.n; i++) {
		must(!i || space_order(&listed[i - 1], &listed[i]) < 0, "names are not sorted");
		client->digest |= 1 << number_of(&listed[i], names, NAMES);
	}
	for (size_t i = 0; i < response->permissions.n; i++) {
		const struct auth_permission *each = &permissions[i];

		must(!i || space_order(&each[-1].key, &each->key) <= 0, "keys are not sorted");
		client->digest += model_permission(number_of(&each->key, keys, KEYS),
						   number_of(&each->range_end, keys, KEYS),
						   each->type);
	}
	if (client->question.verb != LOGIN)
		return;
	sprintf(run.tokens[user], "%.*s", (int)response->token.length, response->token.at);
	run.tenures[user] = login_tenure(client);
}

static bool client_expects(const struct client *client, enum grpc_status status, const char *text)
{
	if (status == GRPC_UNAVAILABLE)
		return client->faults != run.faults;
	if (client->committed || client->unguarded)
		return status == GRPC_OK;
	for (unsigned int i = client->since; i <= run.now; i++) {
		struct model model = models[i];
		const struct outcome outcome = model_ask(&model, &client->question);
		const struct auth_refusal *refusal = &auth_refusals[outcome.error];

		if (!outcome.changes && outcome.digest == client->digest &&
		    status == refusal->status && !strcmp(text, refusal->text ?: ""))
			return true;
	}
	return false;
}

static void client_trace(const struct client *client, const char *what)
{
	const struct question *q = &client->question;

	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "%td: %s by %d, user %d, role %d, keys %d to %d: %s\n",
			client - run.clients, paths[q->verb], q->caller, q->user, q->role, q->key,
			q->end, what);
}

static void client_end(void *stream, enum grpc_status status, const char *text)
{
	struct client *client = stream;

	client_trace(client, status ? text : "succeeds");
	must(client_expects(client, status, text), "the model gives another answer");
	client->call = NULL;
}

static void client_vouch(void *stream)
{
}

static struct model *model_next(void)
{
	models[run.now + 1] = models[run.now];
	return &models[++run.now];
}

static void client_committed(void)
{
	struct client *client = run.committer;

	client_trace(client, "commits");
	must(!client->committed, "a change is committed twice");
	must(model_ask(model_next(), &client->question).changes, "the model refuses a change");
	client->committed = true;
}

typeof(auth_admin) __real_auth_admin, __wrap_auth_admin, __wrap_kv_range;
typeof(kv_put) __wrap_kv_put __attribute__((alias("__wrap_kv_range")));
typeof(kv_delete_range) __wrap_kv_delete_range __attribute__((alias("__wrap_kv_range")));

/* Note whose transaction is next. An older client may have had the same address. */
void __wrap_auth_admin(struct call *call, const void *request)
{
	if (!host_is_asked(HOST_TXN))
		for (unsigned int i = 0; i < run.n; i++)
			if (run.clients[i].request == request)
				run.committer = &run.clients[i];
	__real_auth_admin(call, request);
}

void __wrap_kv_range(struct call *call, const void *request)
{
	call_end(call);
}

static struct bytes hash_draw(enum hash kind, struct input *in)
{
	static const char *const good[] = { "$2a$04$", "$2b$10$", "$2y$14$" };
	static const char *const bad[] = { "$2a$03$", "$2a$15$", "$2x$10$", "$2a$4$", "$2a$10$!" };
	const bool resized = kind == HASH_BAD && rarely(in, 3);
	char setting[40], hash[64] = "";
	static char text[128];

	sprintf(setting, "%s%024d", kind == HASH_BAD && !resized ? PICK(in, bad) : PICK(in, good),
		0);
	host_hash(hash, "a", setting);
	sodium_bin2base64(text, sizeof(text), (uint8_t *)hash,
			  resized ? 59 + 2 * choose(in, 2) : 60, sodium_base64_VARIANT_ORIGINAL);
	return from_store(paxos_string(text));
}

/* Encode and decode it, so that it has only the fields of its method. */
static const void *request_make(struct call *call, const struct question *q, struct input *in)
{
	const struct message *message = call_method_of(call)->request;
	const struct bytes key = keys[q->key], end = keys[q->end];
	const struct api_range_request range = { .key = key, .range_end = end };
	const struct api_put_request put = { .key = key, .prev_kv = q->option };
	const struct api_delete_range_request delete = {
		.key = key, .range_end = end, .prev_kv = q->option,
	};
	struct auth_permission permission = { q->type, key, end };
	struct auth_options options = { q->option };
	const struct auth_request auth = {
		.user = names[q->user], .role = names[q->role], .key = key, .range_end = end,
		.password = passwords[q->password],
		.hashed_password = q->hash ? hash_draw(q->hash, in) : (struct bytes){ 0 },
		.options = q->option || q->type ? &options : NULL,
		.permission = q->option ? NULL : &permission,
	};
	const void *const others[VERBS] = { [RANGE] = &range, [PUT] = &put, [DELETE] = &delete };
	struct arena *arena = call_arena(call);
	void *request = arena_take(arena, message->size), *bytes;
	struct tail tail = { 0 };

	protobuf_write(message, others[q->verb] ?: &auth, &tail);
	bytes = arena_take(arena, tail.length + 1);
	if (tail.length)
		memcpy(bytes, tail_at(&tail), tail.length);
	must(!protobuf_read(message, request, (struct bytes){ bytes, tail.length }, arena),
	     "a request cannot be decoded");
	free(tail.bytes);
	return request;
}

/* A token counts before the certificate, even if it is damaged and the certificate is root's. */
static void client_identify(struct client *client, struct input *in)
{
	struct question *q = &client->question;
	const struct bytes name = names[q->caller];
	const unsigned int how = choose(in, 16);
	char text[AUTH_TOKEN_SIZE + 8], *letter;

	if (how < 4 || !run.tenures[q->caller]) {
		sprintf(text, "%.*s", (int)name.length, name.at);
		call_identify(client->call, NULL, &(struct connection){ .peer = text });
		return;
	}
	sprintf(text, "%s%s", how == 4 ? "Bearer " : "", run.tokens[q->caller]);
	q->token = run.tenures[q->caller];
	if (how == 5) {
		letter = &text[choose(in, strlen(text) - 1)];
		*letter = *letter == 'A' ? 'B' : 'A';
		q->token = UINT_MAX;
	}
	call_identify(client->call, text, &(struct connection){ .peer = "root" });
}

static void client_start(struct question question, struct input *in)
{
	static const struct carrier carrier = {
		.reply = client_reply, .end = client_end, .vouch = client_vouch,
	};
	const struct method *method = call_method(from_store(paxos_string(paths[question.verb])));
	struct client *client = &run.clients[run.n++];

	*client = (struct client){
		.question = question, .since = run.now, .faults = run.faults,
		.call = call_new(&wire, method, &carrier, client, 0),
		.unguarded = question.verb >= RANGE && host_is_asked(HOST_WATCH) &&
			     !auth_enabled() && auth_cache.state->mod != host_state(),
	};
	client_trace(client, "begins");
	client->request = request_make(client->call, &question, in);
	client_identify(client, in);
	call_take(client->call, client->request);
}

static enum name name_draw(struct input *in)
{
	const unsigned int number = choose(in, 16);

	return number < NAMES ? number : number % 3 ? NAME_A : NAME_ROOT;
}

static struct question question_draw(struct input *in)
{
	static const enum verb often[] = { LOGIN, LOGIN, ROLE_GRANT, ROLE_GRANT, RANGE, DELETE };
	struct question q = { .verb = rarely(in, 3) ? PICK(in, often) : choose(in, VERBS) };

	q.caller = q.verb >= RANGE || rarely(in, 3) ? name_draw(in) : NAME_ROOT;
	q.option = rarely(in, 4);
	q.role = name_draw(in);
	q.type = choose(in, 4);
	if (q.verb < ROLE_ADD) {
		q.user = name_draw(in);
		q.password = choose(in, PASSWORDS + 2) % PASSWORDS;
		q.hash = choose(in, 3);
	} else {
		q.key = choose(in, KEYS);
		q.end = choose(in, KEYS + 2) % KEYS;
	}
	return q;
}

static void settle_without(enum host_part slow)
{
	for (unsigned int idle = 0, i = 0; idle < HOST_PARTS; i++) {
		must(i < 100000, "the gateway keeps asking the store");
		idle = i % HOST_PARTS != slow && host_step(i % HOST_PARTS, 0) ? 0 : idle + 1;
	}
}

static void settle(void)
{
	settle_without(HOST_PARTS);
	must(!wire.calls, "a call does not end");
}

static void ask(struct question question)
{
	client_start(question, &(struct input){ 0 });
	settle();
}

static void disturb(struct input *in)
{
	struct client *client = &run.clients[run.n - 1 - choose(in, AT_ONCE) % run.n];
	const unsigned int how = choose(in, 16);

	if (how < 6) {
		run.faults++;
		host_step(how % HOST_WORKER, how < 3 ? -ETIMEDOUT : -ENOMEM);
	} else if (how < 8) {
		host_step(HOST_WATCH, -ESTALE);
	} else if (how < 12 && client->call) {
		call_gone(client->call);
		client->call = NULL;
	} else if (how < 14 && host_state()) {
		host_touch_state(false);
	} else if (models[run.now].enabled) {
		/* The manual's remedy for a lost password. */
		host_touch_state(true);
		model_next()->enabled = false;
		models[run.now].changes = 0;
	}
}

/* A user logs in or writes while root takes that right away, and one part of the host is slow. */
static void race(struct input *in)
{
	static const enum verb uses[] = { LOGIN, PUT };
	static const enum verb changes[] = { USER_PASSWORD, USER_REVOKE, ROLE_REVOKE };
	const enum host_part slow = choose(in, 2) ? HOST_WORKER : HOST_WATCH;
	const unsigned int first = choose(in, 2);
	struct question both[2] = {
		{ .user = NAME_A, .role = NAME_A, .key = KEY_A, .end = KEY_AB,
		  .password = PASSWORD_LONGEST },
		{ .caller = NAME_A, .user = NAME_A, .key = KEY_A },
	};

	both[0].verb = PICK(in, changes);
	both[1].verb = PICK(in, uses);
	for (int i = 0; i < 2; i++) {
		client_start(both[i ^ first], in);
		settle_without(slow);
	}
	host_step(slow, 0);
	settle_without(slow);
}

static void step(struct input *in)
{
	const unsigned int how = choose(in, 9);

	if (how < 3 && wire.calls < AT_ONCE) {
		client_start(question_draw(in), in);
	} else if (how == 3) {
		settle();
	} else if (how == 4) {
		disturb(in);
	} else if (how == 5 && !wire.calls) {
		race(in);
	} else if (how == 6) {
		settle_without(choose(in, HOST_PARTS));
	} else {
		for (unsigned int parts = input_u8(in), i = 0; i < 8; i++)
			if (parts >> i & 1)
				host_step(i / 2, 0);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	static const struct question setup[] = {
		{ STATUS }, { USER_ADD }, { USER_GRANT }, { ROLE_ADD },
		{ USER_ADD, .user = NAME_A }, { ROLE_ADD, .role = NAME_A },
		{ USER_GRANT, .user = NAME_A, .role = NAME_A },
		{ ROLE_GRANT, .role = NAME_A, .key = KEY_A, .end = KEY_AB, .type = AUTH_WRITE },
		{ ENABLE }, { LOGIN, .user = NAME_A },
	};
	struct input in = { bytes, bytes + size };
	const size_t prepared = choose(&in, 32);

	memset(&run, 0, sizeof(run));
	memset(filler, 'x', sizeof(filler));
	for (size_t i = 1; i < sizeof(drawn); i++)
		drawn[i] = 1 + choose(&in, 127);
	wire.gateway = &gateway;
	host_reset(1 + choose(&in, 8), client_committed);
	auth_start(&gateway);
	for (size_t i = 0; i <= prepared && i < sizeof(setup) / sizeof(*setup); i++)
		ask(setup[i]);
	for (int i = 0; i < STEPS && in.at < in.end; i++)
		step(&in);
	settle();
	for (enum name name = 0; name <= NAME_LONGEST; name++) {
		ask((struct question){ USER_GET, .user = name });
		ask((struct question){ ROLE_GET, .role = name });
	}
	auth_cache_clear();
	return 0;
}
