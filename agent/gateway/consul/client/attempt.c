// SPDX-License-Identifier: GPL-2.0
/* Chooses the member for each request, and tries the others when it fails. */
#include "remote.h"

/* Longer than the time between two renewals, by default. */
#define QUIET	   (SECOND * 5 / 2)
#define PING	   (2 * SECOND)
#define PING_OPEN  (10 * SECOND)	/* with a handshake */
#define STANDBY	   10			/* renewals between two pings of the standby */

static struct server *remote_next(const struct remote *remote)
{
	return remote->pinned ? NULL : server_next(remote->tried);
}

static void remote_late(struct timer *timer)
{
	struct remote *remote = owner_of(timer, struct remote, timer);

	link_leave(remote);
	remote_ended(remote, "it does not answer in time", false);
}

static void server_watch(struct timer *timer);
static void remote_give_up(struct timer *timer);

static void remote_try(struct timer *timer)
{
	struct remote *remote = owner_of(timer, struct remote, timer);
	struct server *server = remote->server;

	if (remote->rewrite && remote->reached)
		remote->rewrite(remote);
	remote->tried |= 1 << server->number;
	remote->renewals = server_renewals;
	remote->status = 0;
	remote->sent = false;
	buffer_free(&remote->head);
	buffer_free(&remote->body);
	timer_set(timer, remote->patience, remote_late);
	if (!server->watch.fire && !server->ping.done)
		timer_set(&server->watch, QUIET, server_watch);
	if (!server->address.any.sa_family)
		remote_ended(remote, "its name does not resolve", false);
	else if (remote->text.failed)
		timer_set(timer, 0, remote_give_up);
	else
		link_begin(remote);
}

static void server_pinged(struct remote *ping, const char *failure)
{
	struct server *server = owner_of(ping, struct server, ping);

	remote_clear(ping);
	ping->done = NULL;
	if (!failure && server != server_in_use)
		server_works(server);
	/* A handshake has a time limit of its own, and shows that the host is up. */
	if (failure && timer_now() - server->heard >= QUIET && !links_shake(server))
		links_fail(server, "it has fallen silent");
	timer_set(&server->watch, failure ? QUIET / 5 : QUIET, server_watch);
}

/* With the token, because a member that is short of connections closes anonymous ones. */
static void server_ping(struct server *server, uint64_t patience)
{
	timer_cancel(&server->watch);
	server->ping = (struct remote){
		.done = server_pinged, .patience = patience, .rank = RANK_BRIEF, .repeatable = true,
		.server = server, .pinned = true,
	};
	remote_write(&server->ping, "GET", remote_text("/"),
		     options.agent_token ?: options.default_token, "", remote_text(""));
	remote_try(&server->ping.timer);
}

/* A gateway answers "/" without its group, so this tells a dead member from a slow group. */
static void server_watch(struct timer *timer)
{
	struct server *server = owner_of(timer, struct server, watch);
	const uint64_t quiet = timer_now() - server->heard;

	if (!links_busy(server))
		return;
	if (quiet < QUIET)
		return timer_set(timer, QUIET - quiet, server_watch);
	/* That answer will do, and a ping beside it might cost a slow member a handshake. */
	if (links_expect(server))
		return timer_set(timer, QUIET / 5, server_watch);
	server_ping(server, PING);
}

static void remote_begin(struct remote *remote)
{
	timer_cancel(&remote->timer);
	remote->begun = true;
	remote->part(remote, (struct bytes){ NULL, 0 });
}

static void remote_swap_kept(struct remote *remote)
{
	const typeof(remote->kept) kept = remote->kept;

	remote->kept = (typeof(kept)){ remote->status, remote->head, remote->body };
	remote->status = kept.status;
	remote->head = kept.head;
	remote->body = kept.body;
}

static void remote_give_up(struct timer *timer)
{
	struct remote *remote = owner_of(timer, struct remote, timer);

	if (remote->sent && !remote->repeatable)
		return remote->done(remote, REMOTE_UNKNOWN);
	if (remote->begun || !remote->kept.status)
		return remote->done(remote, REMOTE_NONE);
	remote_swap_kept(remote);
	remote->length = remote->body.length;
	if (remote->part) {
		remote_begin(remote);
		remote->part(remote, (struct bytes){ buffer_at(&remote->body), remote->length });
	}
	remote->done(remote, NULL);
}

void remote_send(struct remote *remote)
{
	remote->server = remote->server ?: remote_next(remote);
	remote_try(&remote->timer);
}

/* If the group has worked in the meantime, the members that failed before may be back. */
static void remote_forgive(struct remote *remote)
{
	if (remote->rewrite && remote->renewals != server_renewals)
		remote->tried = 1 << remote->server->number;
}

static void remote_follow(struct remote *remote)
{
	remote->tried = 0;
	remote->server = server_in_use;
	timer_set(&remote->timer, 0, remote_try);
}

/* Keep a connection to the member that would be next, but add no handshake to a rush. */
static void standby_prepare(void)
{
	struct server *standby = server_next(1 << server_in_use->number);

	if (!standby || standby->ping.done || links_busy(standby))
		return;
	if (links_ready(standby) && server_renewals % STANDBY == 0)
		server_ping(standby, PING);
	else if (!standby->reserve && !server_in_use->n_waiting)
		server_ping(standby, PING_OPEN);
}

/* Only this member is known to have a quorum. Another might keep a stale query waiting. */
void server_has_renewed(struct server *server)
{
	struct server *other;

	server_works(server);
	server_renewals++;
	server_in_use = server;
	for (other = servers; other < servers + n_servers; other++)
		if (other != server)
			links_recall(other, remote_follow);
	standby_prepare();
}

static void remote_succeeded(const struct remote *remote)
{
	server_works(remote->server);
	if (remote->tried != 1U << remote->server->number || server_in_use->failing)
		server_in_use = remote->server;
}

/*
 * Consul's API answers many bad requests with 500, so that status says nothing about the member.
 * With 503, the member has not begun the request.
 */
void remote_answered(struct remote *remote)
{
	const bool error = remote->status == 503 || (remote->status == 500 && remote->repeatable);

	remote_forgive(remote);
	remote->refused = error && remote_next(remote);
	if (!remote->pinned && remote->status < 500)
		remote_succeeded(remote);
	if (remote->part && !remote->refused)
		remote_begin(remote);
}

void remote_ended(struct remote *remote, const char *why, bool reused)
{
	const bool again = !remote->begun && (remote->repeatable || !remote->sent || !why);

	timer_cancel(&remote->timer);
	if (!why && !remote->refused)
		return remote->done(remote, NULL);
	if (!why)
		remote_swap_kept(remote);
	/* The member may have closed an idle connection just as it was used. */
	if (why && !reused)
		server_failed(remote->server, why);
	remote_forgive(remote);
	if (again && !reused)
		remote->server = remote_next(remote);
	timer_set(&remote->timer, 0, again && remote->server ? remote_try : remote_give_up);
}
