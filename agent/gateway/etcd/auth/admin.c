// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include <stdlib.h>
#include <unistd.h>
#include "edit.h"
#include "gate.h"
#include "gateway/etcd/answer.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/etcd/services.h"
#include "gateway/net/caller.h"
#include "gateway/net/carrier.h"
#include "password.h"
#include "sync.h"

/*
 * A change is computed from the cache, and committed only if the state key is still the
 * cached one. So it is atomic with the check of the caller. Each gateway commits one
 * change at a time, because concurrent ones would only make each other fail.
 */

#define TRIES_MAX 100
/* Until no gateway believes that authentication is off, even with clocks 10 % fast and slow. */
#define ENABLE_US (AUTH_TRUST_US * 5 / 4)

/**
 * struct admin - a call of Auth other than Authenticate; lives in the call's arena
 * @hashed: @hashing has the hash of its password
 * @next: in @queue
 */
struct admin {
	struct auth_hashing hashing;
	struct call *call;
	bool hashed;
	unsigned int tries;
	struct admin *next;
};

/**
 * struct committer - this gateway's changes
 * @current: the one that is being committed, or NULL
 * @enables: it turns authentication on, so its answer waits for @timer
 * @queue: the others, oldest first; @last: where the next one goes
 */
static struct committer {
	struct store_call ask;
	struct auth_wait wait;
	struct admin *current, *queue, **last;
	bool enables;
	sd_event_source *timer;
} committer = { .last = &committer.queue };

static void admin_reply(struct call *call, struct auth_response *response)
{
	struct gateway *gateway = call_gateway(call);

	response->header = answer_header(gateway, store_seen(gateway->store));
	call_reply(call, response);
}

/* They share one round, after which the first that still wants to commits. */
static void commit_release(void)
{
	struct admin *admin;

	committer.current = NULL;
	while ((admin = committer.queue)) {
		committer.queue = admin->next;
		auth_gate_again(admin->call);
	}
	committer.last = &committer.queue;
}

static void commit_end(void)
{
	committer.timer = sd_event_source_disable_unref(committer.timer);
	admin_reply(committer.current->call, &(struct auth_response){ 0 });
	commit_release();
}

static int commit_waited(sd_event_source *source, uint64_t now, void *context)
{
	(void)source;
	(void)now;
	(void)context;
	commit_end();
	return 0;
}

/* The change is made, even if this round or the timer has failed. */
static void commit_seen(struct auth_wait *wait, const struct paxos_result *failure)
{
	(void)wait;
	(void)failure;
	if (!committer.enables ||
	    sd_event_add_time(call_gateway(committer.current->call)->event, &committer.timer,
			      CLOCK_MONOTONIC, gateway_now() + ENABLE_US, 1, commit_waited,
			      NULL) < 0)
		commit_end();
}

static void commit_take(struct store_call *ask, const struct paxos_result *answer)
{
	struct admin *admin = committer.current;

	(void)ask;
	if (!answer->error && answer->succeeded) {
		/* So that this gateway enforces it before the client hears of it. */
		committer.wait.done = commit_seen;
		auth_sync_wait(&committer.wait, auth_sync_next());
		return;
	}
	if (answer->error)
		answer_fail(admin->call, answer);
	else if (++admin->tries == TRIES_MAX)
		auth_fail(admin->call, AUTH_BUSY);
	else
		auth_gate_again(admin->call);
	commit_release();
}

static struct paxos_item commit_put(struct paxos_bytes key, const struct auth_value *value,
				    struct tail *tail)
{
	protobuf_write(&auth_value, value, tail);
	return paxos_put(PAXOS_KV_SECTION_THEN, key,
			 (struct paxos_bytes){ tail_at(tail), tail->length }, 0);
}

static enum auth_error commit_start(struct admin *admin, struct auth_edit *edit)
{
	const struct paxos_bytes state = paxos_string(AUTH_KEY_STATE);
	struct tail tails[2] = { 0 };
	char text[sizeof(AUTH_KEY_USER) + PAXOS_KV_KEY_MAX];
	struct paxos_bytes key = { text, 0 };
	struct paxos_item items[4];
	size_t n = 0;

	/* A user's name is part of each token, so these keys are never long. */
	if (auth_sync_space().length + strlen(AUTH_KEY_USER) + edit->name.length > PAXOS_KV_KEY_MAX)
		return AUTH_TOO_LARGE;
	items[n++] = paxos_if(PAXOS_KV_TARGET_MOD, state, PAXOS_KV_RELATION_EQUAL,
			      auth_cache.state->mod);
	if (edit->kind) {
		key.length = (char *)mempcpy(stpcpy(text, edit->kind), edit->name.at,
					     edit->name.length) - text;
		items[n++] = edit->deletes ?
			paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key) :
			commit_put(key, &edit->value, &tails[0]);
	}
	if (edit->deletes && bytes_are(from_store(key), AUTH_KEY_ROLE "root"))
		items[n++] = paxos_put(PAXOS_KV_SECTION_THEN,
				       paxos_string(AUTH_KEY_ROOT_DELETED),
				       paxos_string(""), 0);
	edit->state.changes++;
	randombytes_buf(&edit->state.stamp, sizeof(edit->state.stamp));
	items[n++] = commit_put(state, &edit->state, &tails[1]);
	if (!tails[0].failed && !tails[1].failed) {
		committer.current = admin;
		committer.enables = edit->state.enabled && !auth_enabled();
		store_ask(edit->gateway->store, &committer.ask, &(struct paxos_request){
			.op = PAXOS_OP_TXN, .space = auth_sync_space(),
			.items = items, .n_items = n,
		}, commit_take);
	}
	free(tails[0].bytes);
	free(tails[1].bytes);
	return committer.current ? AUTH_OK : AUTH_BUSY;
}

static void admin_hashed(struct job *job)
{
	struct admin *admin = (struct admin *)job;

	admin->hashed = true;
	if (admin->hashing.hash[0])
		auth_gate_again(admin->call);
	else
		auth_fail(admin->call, AUTH_BUSY);
}

static enum auth_error admin_hash(struct admin *admin, const struct auth_request *request)
{
	enum auth_error error;

	admin->hashing.job.done = admin_hashed;
	if (request->password.length || !request->hashed_password.length)
		return auth_password_check(request->password) ?:
		       auth_password_hash(call_gateway(admin->call), &admin->hashing,
					  request->password, (struct bytes){ 0 });
	error = auth_password_import(&admin->hashing, request->hashed_password);
	if (!error)
		admin_hashed(&admin->hashing.job);
	return error;
}

/*
 * A restore may have turned authentication off. No local user may then lock the others out, or
 * add an account that stays. A gateway that root has not started runs as the user who has.
 */
static bool admin_trusted(const struct call *call)
{
	const struct credentials *credentials = call_credentials(call);
	uid_t uid;

	return auth_enabled() || credentials->audience == AUDIENCE_CHOSEN ||
	       (!call_abandoned(call) && !caller_uid(credentials->fd, &uid) &&
		(!uid || uid == geteuid()));
}

/* Return: an error, or AUTH_OK if the call was answered or is under way. */
static enum auth_error admin_try(struct admin *admin, struct auth_edit *edit)
{
	const struct auth_editor *editor = auth_editor_of(call_method_of(admin->call));
	const enum auth_error error = editor->edit(edit);

	if (error)
		return error;
	if (!edit->changes) {
		admin_reply(admin->call, &edit->response);
		return AUTH_OK;
	}
	if (!admin_trusted(admin->call))
		return AUTH_NOT_ROOT;
	if (editor->sets_password && !edit->value.no_password && !admin->hashed)
		return admin_hash(admin, edit->request);
	if (!committer.current)
		return commit_start(admin, edit);
	admin->next = NULL;
	*committer.last = admin;
	committer.last = &admin->next;
	return AUTH_OK;
}

/* Called again after every wait. */
void auth_admin(struct call *call, const void *request)
{
	struct admin *admin = *call_context(call) ?: answer_take(call, sizeof(*admin));
	struct auth_edit edit = { .request = request, .state = auth_cache.state->value };
	enum auth_error error;

	if (!admin)
		return;
	*call_context(call) = admin;
	admin->call = call;
	edit.gateway = call_gateway(call);
	edit.hash = from_store(paxos_string(admin->hashing.hash));
	edit.arena = arena_new(REQUEST_MEMORY);
	error = edit.arena ? admin_try(admin, &edit) : AUTH_BUSY;
	arena_free(edit.arena);
	if (error)
		auth_fail(call, error);
}
