// SPDX-License-Identifier: GPL-2.0
/* Connections to members, which carry one request at a time, and the requests that wait for one. */
#include <errno.h>
#include <netinet/tcp.h>
#include <stdatomic.h>
#include <sys/param.h>
#include <unistd.h>
#include "gateway/consul/options.h"
#include "gateway/net/tls_chain.h"
#include "gateway/net/tls_files.h"
#include "remote.h"

#define CONNECT	   (2 * SECOND)
#define HANDSHAKE  (8 * SECOND)	/* a dead member's clients all come at once */
#define EXTENSIONS 3		/* of that time: a new attempt only adds to the member's work */
#define OPENING	   4		/* at a time, for each member: see PROBATION_CONNECTIONS */
/* An answer on the reserve; until then, it is just slow. */
#define OVERDUE	   MIN(5 * SECOND, options.node_timeout * 1000ULL / 2)
#define IDLE	   (15 * SECOND)
#define SILENCE_S  60		/* after which TCP probes, so that firewalls keep the connection */
#define RECORD	   16384	/* of TLS, so that GnuTLS keeps nothing that epoll cannot see */
#define HEAD_MOST  (128 << 10)
#define BODY_MOST  (64 << 20)	/* of an answer that is not passed on in parts */

/*
 * @timer: while it opens or has no request. @written: of the request, which it has had @since.
 * @reused: it has answered before.
 */
struct link {
	TAILQ_ENTRY(link) among;
	struct server *server;
	struct remote *remote;
	sd_event_source *source;
	gnutls_session_t session;
	unsigned int distrust;	/* why the member's certificate was refused */
	struct tls_files *files;
	struct timer timer;
	struct parser parser;
	enum { LINK_CONNECTS, LINK_SHAKES, LINK_WRITES, LINK_READS, LINK_IDLES } state;
	size_t written;
	uint64_t since;
	unsigned int extensions;
	int fd;
	bool reused, answered;
};

static atomic_uint count;

unsigned int links_count(void)
{
	return count;
}

static void link_expire(struct timer *timer);
static void links_serve(struct server *server);

static void queue_add(struct remote *remote)
{
	struct server *server = remote->server;
	struct remote *before = TAILQ_LAST(&server->waiting, remotes);

	while (before && before->rank < remote->rank)
		before = TAILQ_PREV(before, remotes, queue);
	if (before)
		TAILQ_INSERT_AFTER(&server->waiting, before, remote, queue);
	else
		TAILQ_INSERT_HEAD(&server->waiting, remote, queue);
	server->n_waiting++;
	remote->waits = true;
}

static void queue_remove(struct remote *remote)
{
	TAILQ_REMOVE(&remote->server->waiting, remote, queue);
	remote->server->n_waiting--;
	remote->waits = false;
}

static void queue_fail(struct server *server, unsigned int n, const char *why)
{
	struct remote *remote;

	while (n--) {
		remote = TAILQ_LAST(&server->waiting, remotes);
		/* These will get the reserve. */
		if (remote->rank >= RANK_BRIEF && links_expect(server))
			break;
		queue_remove(remote);
		remote_ended(remote, why, false);
	}
}

/* A connection could not be opened. That fails one request, or all if no other is being opened. */
static void queue_shorten(struct server *server, const char *why)
{
	if (server->n_waiting > server->n_opening)
		queue_fail(server, server->n_opening ? 1 : server->n_waiting, why);
}

static bool link_is_reserve(const struct link *link)
{
	return link == link->server->reserve;
}

static void link_detach(struct link *link)
{
	if (link->remote)
		link->remote->link = NULL;
	link->remote = NULL;
}

static void link_close(struct link *link)
{
	link_detach(link);
	TAILQ_REMOVE(&link->server->links, link, among);
	count--;
	link->server->n_opening -= link->state < LINK_WRITES;
	if (link_is_reserve(link))
		link->server->reserve = NULL;
	timer_cancel(&link->timer);
	sd_event_source_disable_unref(link->source);
	if (link->session)
		gnutls_deinit(link->session);
	tls_files_put(link->files);
	close(link->fd);
	free(link);
}

/* A handshake costs a member far more than a request, so a slow member must not get more of them. */
void link_leave(struct remote *remote)
{
	struct link *link = remote->link;

	if (remote->waits)
		queue_remove(remote);
	if (!link)
		return;
	if (link->state == LINK_READS && (!remote->part || link_is_reserve(link))) {
		link_detach(link);
		timer_set(&link->timer, IDLE, link_expire);
	} else {
		link_close(link);
	}
}

static void link_fail(struct link *link, const char *why)
{
	const bool reused = link->reused && !link->answered, opens = link->state < LINK_WRITES;
	const bool reserve = link_is_reserve(link);
	struct remote *remote = link->remote;
	struct server *server = link->server;

	link_close(link);
	if (remote)
		remote_ended(remote, why, reused);
	else if (opens)
		queue_shorten(server, why);
	if (reserve)
		links_serve(server);
}

/* The member may only be slow. Whatever uses the reserve has a short time limit of its own. */
void links_fail(struct server *server, const char *why)
{
	struct link *link, *next;

	/* After a failure, remote_ended() opens and closes none. */
	for (link = TAILQ_FIRST(&server->links); link; link = next) {
		next = TAILQ_NEXT(link, among);
		if (link_is_reserve(link) || link->state == LINK_SHAKES)
			continue;
		link->reused = false;
		link_fail(link, why);
	}
	queue_fail(server, server->n_waiting, why);
}

static void link_recall(struct remote *remote, void (*resend)(struct remote *remote))
{
	if (remote && remote->rewrite && !remote->begun) {
		link_leave(remote);
		resend(remote);
	}
}

void links_recall(struct server *server, void (*resend)(struct remote *remote))
{
	struct remote *remote, *after;
	struct link *link, *next;

	for (link = TAILQ_FIRST(&server->links); link; link = next) {
		next = TAILQ_NEXT(link, among);
		link_recall(link->remote, resend);
	}
	for (remote = TAILQ_FIRST(&server->waiting); remote; remote = after) {
		after = TAILQ_NEXT(remote, queue);
		link_recall(remote, resend);
	}
}

bool links_shake(const struct server *server)
{
	const struct link *link;

	TAILQ_FOREACH(link, &server->links, among)
		if (link->state == LINK_SHAKES)
			return true;
	return false;
}

bool links_busy(const struct server *server)
{
	const struct link *link;

	TAILQ_FOREACH(link, &server->links, among)
		if (link->remote && link->remote->rank < RANK_BRIEF)
			return true;
	return server->n_waiting && TAILQ_LAST(&server->waiting, remotes)->rank < RANK_BRIEF;
}

bool links_ready(const struct server *server)
{
	return server->reserve && server->reserve->state == LINK_IDLES;
}

bool links_expect(const struct server *server)
{
	return server->reserve && !links_ready(server) &&
	       timer_now() - server->reserve->since < OVERDUE;
}

static void link_expire(struct timer *timer)
{
	struct link *link = owner_of(timer, struct link, timer);

	/* One stays, so that an occasional request needs no handshake. */
	if (link->state == LINK_IDLES && link == TAILQ_FIRST(&server_in_use->links))
		return timer_set(timer, IDLE, link_expire);
	if (link->state != LINK_SHAKES || link->extensions++ == EXTENSIONS)
		return link_fail(link, "cannot connect in time");
	timer_set(timer, HANDSHAKE, link_expire);
	if (timer_now() - link->server->heard >= HANDSHAKE)
		links_fail(link->server, "it accepts connections, but does not answer");
}

static void link_await(struct link *link, uint32_t events)
{
	sd_event_source_set_io_events(link->source, events);
}

void link_pause(struct link *link, bool paused)
{
	/* Its answers are short, and no caller may hold it up. */
	if (!link_is_reserve(link))
		sd_event_source_set_enabled(link->source, paused ? SD_EVENT_OFF : SD_EVENT_ON);
}

/* Valid until the next call. */
static const char *tls_trouble(gnutls_session_t session, int error)
{
	const unsigned int status = ((struct link *)gnutls_session_get_ptr(session))->distrust;
	static char text[128];

	if (error == GNUTLS_E_FATAL_ALERT_RECEIVED) {
		snprintf(text, sizeof(text), "it has refused this client: %s",
			 gnutls_alert_get_name(gnutls_alert_get(session)));
		return text;
	}
	if (error == GNUTLS_E_PREMATURE_TERMINATION || error == GNUTLS_E_PULL_ERROR ||
	    error == GNUTLS_E_PUSH_ERROR)
		return "the connection was closed";
	if (error != GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR)
		return gnutls_strerror(error);
	if (status & GNUTLS_CERT_SIGNER_NOT_FOUND)
		return "its certificate is not signed by ServerCA";
	if (status & GNUTLS_CERT_UNEXPECTED_OWNER)
		return "its certificate is for another name: see ServerName";
	if (status & (GNUTLS_CERT_EXPIRED | GNUTLS_CERT_NOT_ACTIVATED))
		return "its certificate has expired, or is not valid yet";
	return "its certificate is not valid for a server";
}

/* The result of a read or write, or a handshake. Below 0, the link waits or is gone. */
static ssize_t link_check(struct link *link, ssize_t result)
{
	if (result >= 0)
		return result;
	if (link->session && !gnutls_error_is_fatal(result))
		link_await(link, gnutls_record_get_direction(link->session) ? EPOLLOUT : EPOLLIN);
	else if (link->session)
		link_fail(link, tls_trouble(link->session, result));
	else if (errno != EAGAIN)
		link_fail(link, strerror(errno));
	else
		link_await(link, link->state == LINK_WRITES ? EPOLLOUT : EPOLLIN);
	return -1;
}

static bool link_skip(void *context, const char *at, size_t length)
{
	(void)context, (void)at, (void)length;
	return true;
}

/* Once the head is complete. */
static void link_announce(struct link *link)
{
	struct remote *remote = link->remote;
	const uint8_t *end;

	if (!remote || remote->status || !link->parser.has_head)
		return;
	end = memmem(buffer_at(&remote->head), remote->head.length, "\r\n\r\n", 4);
	remote->head.length = end ? end + 4 - buffer_at(&remote->head) : 0;
	remote->status = link->parser.status;
	remote->length = link->parser.length;
	if (memmem(buffer_at(&remote->head), remote->head.length, "\nTransfer-Encoding:", 19))
		remote->length = -1;
	remote_answered(remote);
}

static bool link_take(void *context, const char *at, size_t length)
{
	struct link *link = context;
	struct remote *remote = link->remote;

	if (!remote)
		return true;
	link_announce(link);
	if (remote->begun)
		remote->part(remote, (struct bytes){ (const uint8_t *)at, length });
	else
		buffer_add(&remote->body, at, length);
	return !remote->body.failed && remote->body.length <= BODY_MOST;
}

static void link_idle(struct link *link)
{
	link_detach(link);
	link->state = LINK_IDLES;
	link_pause(link, false);
	link_await(link, EPOLLIN);
	if (link_is_reserve(link))
		return timer_cancel(&link->timer);
	timer_set(&link->timer, IDLE, link_expire);
	TAILQ_REMOVE(&link->server->links, link, among);
	TAILQ_INSERT_HEAD(&link->server->links, link, among);
}

static void link_finish(struct link *link, bool reusable)
{
	struct remote *remote = link->remote;
	struct server *server = link->server;

	link->reused = true;
	if (reusable)
		link_idle(link);
	else
		link_close(link);
	if (remote)
		remote_ended(remote, NULL, false);
	links_serve(server);
}

static void link_read(struct link *link)
{
	struct parser *parser = &link->parser;
	struct remote *remote = link->remote;
	static uint8_t bytes[RECORD];
	ssize_t length, used = 0;

	length = link_check(link, link->session ? gnutls_record_recv(link->session, bytes, RECORD) :
						  recv(link->fd, bytes, RECORD, 0));
	if (length < 0)
		return;
	if (!length || link->state == LINK_IDLES)
		return link_fail(link, "the connection was closed");
	link->answered = true;
	link->server->heard = timer_now();
	if (remote && !remote->status)
		buffer_add(&remote->head, bytes, length);
	while (used < length && parser->parsed != PARSED_END) {
		used += parser_run(parser, bytes + used, length - used);
		if (parser->parsed == PARSED_WRONG ||
		    (parser->has_head && (parser->status < 200 || parser->status > 599)) ||
		    (remote && (remote->head.length > HEAD_MOST || remote->head.failed)))
			return link_fail(link, "its answer is not HTTP, or is too large");
		link_announce(link);
	}
	if (parser->parsed == PARSED_END)
		link_finish(link, parser->keep_alive && used == length);
}

static void link_write(struct link *link)
{
	const struct buffer *text = &link->remote->text;

	while (link->written < text->length) {
		const uint8_t *at = buffer_at(text) + link->written;
		const size_t left = text->length - link->written;
		const ssize_t n = link_check(link, link->session ?
						   gnutls_record_send(link->session, at, left) :
						   send(link->fd, at, left, MSG_NOSIGNAL));

		if (n < 0)
			return;
		link->written += n;
	}
	/* A member executes nothing before it has the whole request. */
	link->remote->sent = true;
	link->remote->reached = true;
	link->state = LINK_READS;
	link_await(link, EPOLLIN);
}

static int link_ready(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	struct link *link = context;
	socklen_t size = sizeof(int);
	int error = 0;

	(void)source, (void)revents;
	switch (link->state) {
	case LINK_CONNECTS:
		getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
		if (error) {
			link_fail(link, strerror(error));
			break;
		}
		link->state = LINK_SHAKES;
		timer_set(&link->timer, HANDSHAKE, link_expire);
		__attribute__((fallthrough));
	case LINK_SHAKES:
		if (link->session && link_check(link, gnutls_handshake(link->session)) < 0)
			break;
		if (link->session)
			link->server->heard = timer_now();
		link->server->n_opening--;
		link_idle(link);
		links_serve(link->server);
		break;
	case LINK_WRITES:
		link_write(link);
		break;
	default:
		link_read(link);
	}
	return 0;
}

static const char *link_server_name(const struct link *link)
{
	return options.server_name[0] ? options.server_name : link->server->host;
}

static int link_verify(gnutls_session_t session)
{
	struct link *link = gnutls_session_get_ptr(session);
	/* The same CA signs the certificates of clients, which must not pass for a member's. */
	gnutls_typed_vdata_st checks[] = {
		{ GNUTLS_DT_DNS_HOSTNAME, (uint8_t *)link_server_name(link), 0 },
		{ GNUTLS_DT_KEY_PURPOSE_OID, (uint8_t *)GNUTLS_KP_TLS_WWW_SERVER, 0 },
	};

	return tls_chain_verify(session, checks, 2, &link->distrust) ?:
	       link->distrust ? GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR : 0;
}

static bool link_secure(struct link *link)
{
	const char *name = link_server_name(link);

	if (gnutls_init(&link->session, GNUTLS_CLIENT | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL |
					GNUTLS_NO_TICKETS | GNUTLS_FORCE_CLIENT_CERT))
		return false;
	link->files = consul->wire->tls_files;
	link->files->users++;
	gnutls_transport_set_int(link->session, link->fd);
	gnutls_session_set_ptr(link->session, link);
	gnutls_session_set_verify_function(link->session, link_verify);
	return !gnutls_priority_set(link->session, link->files->priority) &&
	       !gnutls_credentials_set(link->session, GNUTLS_CRD_CERTIFICATE,
				       link->files->credentials) &&
	       (!address_is_name(name) ||
		!gnutls_server_name_set(link->session, GNUTLS_NAME_DNS, name, strlen(name)));
}

static void tcp_set(int fd, int name, int value)
{
	setsockopt(fd, IPPROTO_TCP, name, &value, sizeof(value));
}

static struct link *link_open(struct server *server)
{
	const union address *address = &server->address;
	const int fd = socket(address->any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct link *link = fd < 0 ? NULL : calloc(1, sizeof(*link));
	int error = ENOMEM;

	if (!link) {
		if (fd >= 0)
			close(fd);
		return NULL;
	}
	link->server = server;
	link->fd = fd;
	TAILQ_INSERT_TAIL(&server->links, link, among);
	server->n_opening++;
	count++;
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){ 1 }, sizeof(int));
	tcp_set(fd, TCP_NODELAY, 1);
	tcp_set(fd, TCP_KEEPIDLE, SILENCE_S);
	timer_set(&link->timer, CONNECT, link_expire);
	if (connect(fd, &address->any, address_size(address)) && errno != EINPROGRESS)
		error = errno;
	else if (sd_event_add_io(consul->event, &link->source, fd, EPOLLOUT, link_ready, link) >= 0 &&
		 (!server->tls || link_secure(link)))
		return link;
	link_close(link);
	errno = error;
	return NULL;
}

static struct link *link_find(const struct remote *remote)
{
	struct link *link = TAILQ_FIRST(&remote->server->links);

	if (remote->rank >= RANK_BRIEF && links_ready(remote->server))
		return remote->server->reserve;
	return link && link->state == LINK_IDLES && !link_is_reserve(link) ? link : NULL;
}

static void link_send(struct link *link, struct remote *remote)
{
	static const struct parser_calls calls = { link_skip, link_skip, link_take };
	struct server *server = link->server;

	if (remote->rank >= RANK_BRIEF && !server->reserve)
		server->reserve = link;
	TAILQ_REMOVE(&server->links, link, among);
	TAILQ_INSERT_TAIL(&server->links, link, among);
	link->remote = remote;
	remote->link = link;
	link->written = 0;
	link->since = timer_now();
	link->answered = false;
	parser_begin(&link->parser, true, &calls, link);
	link->parser.parsed = PARSED_PART;
	timer_cancel(&link->timer);
	link->state = LINK_WRITES;
	link_write(link);
}

static void links_overdue(struct timer *timer)
{
	links_serve(owner_of(timer, struct server, overdue));
}

/* No request is tied to a handshake: it takes whichever connection is free first. */
static void links_serve(struct server *server)
{
	struct remote *remote;
	struct link *link;

	while ((remote = TAILQ_FIRST(&server->waiting)) && (link = link_find(remote))) {
		queue_remove(remote);
		link_send(link, remote);
	}
	if (remote && links_expect(server)) {
		const uint64_t waited = timer_now() - server->reserve->since;

		timer_set(&server->overdue, OVERDUE - MIN(waited, OVERDUE), links_overdue);
		/* Otherwise the whole fleet would answer a slow group with handshakes. */
		if (remote->rank == RANK_LEASE && server->n_waiting == 1)
			return;
	}
	while (server->n_opening < MIN(server->n_waiting, server->failing ? 1 : OPENING))
		if (!link_open(server))
			return queue_shorten(server, strerror(errno));
}

void link_begin(struct remote *remote)
{
	queue_add(remote);
	links_serve(remote->server);
}
