// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <string.h>
#include <unistd.h>
#include "../../genl.h"
#include "zookeeper_session.h"

/* Short enough that some faults outlast it. */
#define SESSION_MS	5000
#define XID_EVENT	(-1)
#define XID_SET_WATCHES	(-8)

void zk_drop(struct zk_session *session)
{
	if (session->fd >= 0)
		close(session->fd);
	session->fd = -1;
}

struct zk_frame *zk_begin(struct zk_session *session, enum zk_op op,
			  const char *path)
{
	zk_put(&session->request, 4, ++session->sent);
	zk_put(&session->request, 4, op);
	zk_put_text(&session->request, path);
	return &session->request;
}

static void take_event(struct zk_session *session)
{
	char path[ZK_TEXT_SIZE];

	session->answer.at += 8;	/* type and state */
	zk_take_text(&session->answer, path);
	fprintf(session->trace, "event %s\n", path);
	for (unsigned int i = 0; i < session->watch_count; i++)
		if (!strcmp(session->watches[i].path, path))
			session->watches[i].armed = false;
}

int zk_await(struct zk_session *session, enum zk_error tolerated)
{
	struct zk_frame *answer = &session->answer;
	int32_t xid, error;
	int64_t zxid;

	for (;;) {
		if (session->fd < 0 || !zk_receive(session->fd, answer)) {
			zk_drop(session);
			return ZK_CONNECTION_LOSS;
		}
		xid = zk_take(answer, 4);
		zxid = zk_take(answer, 8);
		error = zk_take(answer, 4);
		if (xid != XID_EVENT)
			break;
		take_event(session);
	}
	if (xid != XID_SET_WATCHES && xid != ++session->answered)
		genl_fail("answer %d came in place of %d", xid, session->answered);
	if (zxid > 0) {
		fprintf(session->trace, "answer %" PRId64 "\n", zxid);
		session->zxid = zxid;
	}
	if (error == ZK_SESSION_EXPIRED || error == ZK_SESSION_MOVED ||
	    error == ZK_SYSTEM_ERROR)
		zk_drop(session);
	else if (error && error != tolerated)
		genl_fail("request %d ended with error %d", xid, error);
	return error;
}

static void put_watches(struct zk_session *session, bool children)
{
	const char *paths[KEYS_MAX + 1];
	unsigned int count = 0;

	for (unsigned int i = 0; i < session->watch_count; i++)
		if (session->watches[i].armed &&
		    session->watches[i].children == children)
			paths[count++] = session->watches[i].path;
	zk_put(&session->request, 4, count);
	while (count--)
		zk_put_text(&session->request, paths[count]);
}

static bool restore_watches(struct zk_session *session)
{
	struct zk_frame *request = &session->request;

	zk_put(request, 4, XID_SET_WATCHES);
	zk_put(request, 4, ZK_SET_WATCHES);
	zk_put(request, 8, session->zxid);
	put_watches(session, false);
	zk_put(request, 4, 0);	/* on nodes that do not exist */
	put_watches(session, true);
	zk_send(session->fd, request);
	return !zk_await(session, 0);
}

static void forget(struct zk_session *session)
{
	fprintf(session->trace, "expired\n");
	session->id = 0;
	session->zxid = 0;
	memset(session->password, 0, sizeof(session->password));
	for (unsigned int i = 0; i < session->watch_count; i++)
		session->watches[i].armed = false;
}

static bool greet(struct zk_session *session)
{
	struct zk_frame *request = &session->request, *answer = &session->answer;

	zk_put(request, 4, 0);	/* the protocol's version */
	zk_put(request, 8, session->zxid);
	zk_put(request, 4, SESSION_MS);
	zk_put(request, 8, session->id);
	zk_put(request, 4, sizeof(session->password));
	zk_put(request, 8, session->password[0]);
	zk_put(request, 8, session->password[1]);
	zk_put(request, 1, false);	/* read-only */
	zk_send(session->fd, request);
	if (!zk_receive(session->fd, answer))
		return false;
	answer->at += 4;
	if (zk_take(answer, 4) <= 0) {
		forget(session);
		return false;
	}
	session->id = zk_take(answer, 8);
	answer->at += 4;
	session->password[0] = zk_take(answer, 8);
	session->password[1] = zk_take(answer, 8);
	return true;
}

bool zk_open(struct zk_session *session, const char *host)
{
	zk_drop(session);
	session->answered = session->sent;
	session->fd = zk_connect(host, session->timeout_ms);
	if (session->fd < 0 || !greet(session)) {
		zk_drop(session);
		return false;
	}
	fprintf(session->trace, "connects %s\n", host);
	return restore_watches(session);
}
