// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include "catalog/internal.h"
#include "gateway/store/consistency.h"
#include "history.h"
#include "options.h"
#include "query.h"
#include "session.h"
#include "topic.h"
#include "update.h"

#define LOOKUP "failed session lookup: index error: "

const char *session_malformed(const char *id)
{
	unsigned int i;

	if (strlen(id) != UUID_SIZE - 1)
		return LOOKUP "UUID must be 36 characters";
	for (i = 0; id[i]; i++)
		if (id[i] != '-' && !isxdigit((unsigned char)id[i]))
			return LOOKUP "Invalid UUID";
	return NULL;
}

bool session_valid(const struct record *session)
{
	return session && !history_inherited(session->create);
}

static json_t *session_show(const struct record *session)
{
	json_t *json = json_copy(session->json);

	json_object_del(json, "Needs");
	return catalog_indexed(json, session);
}

static bool session_may(const struct request *request, const struct record *session,
			enum level level)
{
	return rights_allow(request->rights, RESOURCE_SESSION, record_text(session, "Node"), level);
}

static void session_add(struct draft *draft, const struct record *session)
{
	if (session_may(draft->request, session, LEVEL_READ))
		draft_add(draft, NULL, session_show(session));
}

static bool sessions_all(struct draft *draft)
{
	return draft_walk(draft, LAYOUT_SESSION, "[]", session_add);
}

static bool sessions_by_node(struct draft *draft)
{
	return draft_walk(draft, KEY(BY_NODE, draft->request->rest, ""), "[]", session_add);
}

static void sessions_by_id(struct request *request)
{
	const struct record *session = mirror_get(KEY(LAYOUT_SESSION, request->rest, NULL));

	if (session && !session_may(request, session, LEVEL_READ))
		session = NULL;
	reply_json(request, 200, session ? json_pack("[o]", session_show(session)) : json_array());
}

static void session_look_up(struct request *request, void (*answer)(struct request *request))
{
	if (!*request->rest)
		reply_text(request, 400, "Missing session");
	else if (session_malformed(request->rest))
		reply_text(request, 500, "%s", session_malformed(request->rest));
	else
		query_mirror(request, KEY(LAYOUT_SESSION, request->rest, NULL), answer);
}

static void session_info(struct request *request)
{
	session_look_up(request, sessions_by_id);
}

static void session_list(struct request *request)
{
	query_list(request, LAYOUT_SESSION, sessions_all);
}

static void session_node(struct request *request)
{
	if (*request->rest)
		query_list(request, KEY(BY_NODE, request->rest, ""), sessions_by_node);
	else
		reply_text(request, 400, "Missing node name");
}

static void session_plan_end(struct update *update)
{
	update_end_session(update, update->request->rest);
}

static void session_end(struct request *request)
{
	/* Another gateway may have ended it, and not have released all its locks yet. */
	const struct record *left = mirror_get(KEY(LAYOUT_SESSION, request->rest, NULL)) ?:
				    mirror_next(KEY(BY_SESSION, request->rest, ""), NULL);

	if (left && !session_may(request, left, LEVEL_WRITE))
		reply_text(request, 403, RIGHTS_DENIED);
	else if (left)
		update_request(request, record_text(left, "Node"), session_plan_end, "true");
	else
		reply_encoded(request, 200, "true");
}

static void session_destroy(struct request *request)
{
	session_look_up(request, session_end);
}

static void session_renewed(struct request *request, int error)
{
	const struct record *session = mirror_get(KEY(LAYOUT_SESSION, request->rest, NULL));

	if (!session_valid(session) || error == -EKEYEXPIRED || session_expired(session))
		reply_text(request, 404, "Session id '%s' not found", request->rest);
	else if (error)
		reply_error(request, error);
	else
		sessions_by_id(request);
}

static void session_kept(struct store_call *ask, const struct paxos_result *result)
{
	session_renewed(owner_of(ask, struct request, ask), result->error);
}

static void session_keep(struct request *request)
{
	const struct record *ttl = mirror_get(KEY(LAYOUT_TTL, request->rest, NULL));
	const struct record *session = mirror_get(KEY(LAYOUT_SESSION, request->rest, NULL));

	if (session && !session_may(request, session, LEVEL_WRITE))
		reply_text(request, 403, RIGHTS_DENIED);
	else if (session_valid(session) && ttl)
		store_ask(consul->store, &request->ask, &(struct paxos_request){
			.op = PAXOS_OP_KEEP, .lease = ttl->lease,
		}, session_kept);
	else
		session_renewed(request, 0);
}

static void session_confirmed(struct store_call *ask, const struct paxos_result *result)
{
	struct request *request = owner_of(ask, struct request, ask);
	const struct record *ttl = mirror_get(KEY(LAYOUT_TTL, request->rest, NULL));

	if (result->error)
		reply_error(request, result->error);
	else if (ttl && result->n_pairs && result->pairs->mod == ttl->mod && !feed_outdated())
		session_keep(request);
	else
		session_look_up(request, session_keep);
}

/* If a quorum confirms what the mirror has, this need not wait for the feed, which may be busy. */
static void session_renew(struct request *request)
{
	const struct record *ttl = NULL;
	struct paxos_request get = space_read(consul);

	if (!session_malformed(request->rest))
		ttl = mirror_get(KEY(LAYOUT_TTL, request->rest, NULL));
	if (!ttl) {
		session_look_up(request, session_keep);
		return;
	}
	get.key = paxos_string(ttl->key);
	store_read(consul->store, &request->ask, READ_LATEST, &get, session_confirmed);
}

bool session_expired(const struct record *session)
{
	int64_t ns;

	if (!parse_duration(record_text(session, "TTL"), &ns) || !ns)
		return !session_valid(session) && history_settled();
	return !mirror_get(KEY(LAYOUT_TTL, record_text(session, "ID"), NULL));
}

static void session_changed(const struct record *was, const struct record *is, uint64_t revision)
{
	const struct record *session = is ?: was;

	if (!layout_after(session->key, LAYOUT_SESSION))
		return;
	topic_touch(session->key, revision);
	topic_touch(LAYOUT_SESSION, revision);
	topic_touch(KEY(BY_NODE, record_text(session, "Node"), ""), revision);
}

void sessions_start(void)
{
	static struct observer observer = { .changed = session_changed };

	mirror_observe(&observer);
}

const struct route session_routes[] = {
	{ HTTP_PUT, "/v1/session/create", session_create },
	{ HTTP_PUT, "/v1/session/destroy/", session_destroy },
	{ HTTP_PUT, "/v1/session/renew/", session_renew },
	{ HTTP_GET, "/v1/session/info/", session_info },
	{ HTTP_GET, "/v1/session/node/", session_node },
	{ HTTP_GET, "/v1/session/list", session_list },
	{ 0 },
};
