/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CLIENT_REMOTE_H
#define _PAXOS_CONSUL_CLIENT_REMOTE_H

/* An HTTP request to any member. attempt.c chooses one, and link.c talks to it. */

#include <stdatomic.h>
#include "base/address.h"
#include "gateway/consul/client.h"

#define REMOTE_NONE	"No cluster leader: this client reaches none of its Servers"
#define REMOTE_UNKNOWN	"The connection to the member has failed: the outcome is unknown"

#define SERVERS_MAX	16	/* addresses */
#define BRIEF_MOST	1024	/* bytes: a member may close the connection of a long request */

/* Higher ranks get a connection first. From RANK_BRIEF on, they may use the reserved one. */
enum rank { RANK_BLOCKING = -1, RANK_ORDINARY, RANK_BRIEF, RANK_LEASE };

/**
 * struct remote - in the caller's memory until @done or remote_cancel(), and cleared at first
 * @done: called once, never from remote_send(). It calls remote_clear(). With a @failure, there
 *	is no answer, or only a part of it
 * @part: if set, gets the body in pieces, instead of @body. The first call has none
 * @rewrite: set for a blocking query. Writes it anew when it goes to another member
 * @patience: how long each member may take, in us; with @part, only until its answer begins
 * @repeatable: it may go to another member although the first may have executed it
 * @pinned: it goes to no other member than @server
 * @status, @head, @body: of the answer. @head ends with its empty line
 * @length: of the body; -1: unknown
 * @begun: @part has been called
 * @reached: some member has got the request
 *
 * The rest is private. @sent: the current member has got @text; @refused: it is answering with an error,
 * which is @kept, because another may do better. @renewals: how many had succeeded when it was sent.
 * @waits: for a @link, in its server's @queue.
 */
struct remote {
	void (*done)(struct remote *remote, const char *failure);
	void (*part)(struct remote *remote, struct bytes part);
	void (*rewrite)(struct remote *remote);
	uint64_t patience;
	enum rank rank;
	bool repeatable, pinned;
	struct server *server;
	unsigned int status;
	struct buffer head, body;
	ssize_t length;
	bool begun, reached;

	struct buffer text;
	struct link *link;
	TAILQ_ENTRY(remote) queue;
	struct timer timer;
	unsigned int tried;
	unsigned long renewals;
	bool waits, sent, refused;
	struct {
		unsigned int status;
		struct buffer head, body;
	} kept;
};

static inline struct bytes remote_text(const char *text)
{
	return (struct bytes){ (const uint8_t *)text, strlen(text) };
}

/*
 * remote_write() begins the request. It takes care of the @token, which may be NULL, and of the
 * length; @fields ends with CR LF unless it is empty.
 */
void remote_write(struct remote *remote, const char *method, struct bytes target, const char *token,
		  const char *fields, struct bytes body);
void remote_send(struct remote *remote);
/* End it without a call of @done, and clear it. */
void remote_cancel(struct remote *remote);
void remote_clear(struct remote *remote);
/* Send @json, which it takes over, to the route of this node that follows @path. */
void remote_send_node(struct remote *remote, const char *path, json_t *json);
/* The JSON of an answer with status 200, for json_decref(). Otherwise NULL, with @fault. */
json_t *remote_json(const struct remote *remote, const char *failure, struct fault *fault);

/* Between servers.c, attempt.c and link.c. */

/**
 * struct server - an address of one of Servers
 * @text: as it was configured; @place: the same without its scheme
 * @host: the name or address in its certificate
 * @address: without a family until its name is resolved
 * @entry: the first server of that name, which has @resolving and @resolved, the time of that
 * @heard: when it last sent anything. If that is long ago and requests wait, @watch sends a @ping
 * @links: all its connections; those that can take any request come first
 * @reserve: the one that stays open for renewals, so that they need no handshake; or NULL
 * @overdue: ends the wait for the reserve
 * @n_opening: how many are not established yet
 * @waiting: the requests without a connection, by rank
 */
struct server {
	char text[SETTINGS_TEXT], host[SETTINGS_TEXT];
	const char *place;
	union address address;
	struct server *entry;
	unsigned int number;
	bool tls, failing, resolving;
	uint64_t heard, resolved;
	struct timer watch;
	struct remote ping;

	TAILQ_HEAD(links, link) links;
	TAILQ_HEAD(remotes, remote) waiting;
	struct link *reserve;
	struct timer overdue;
	unsigned int n_opening, n_waiting;
};

extern struct server servers[SERVERS_MAX], *server_in_use;
extern unsigned int n_servers;
extern atomic_ulong server_renewals;

struct server *server_draw(void);
/* One that is not in the set @tried, and preferably works; or NULL. */
struct server *server_next(unsigned int tried);
/* It has renewed the lease, so use it from now on, also for the blocking queries that wait. */
void server_has_renewed(struct server *server);
/* Count and log it, and look up its name again. */
void server_failed(struct server *server, const char *why);
void server_works(struct server *server);

/* Send it on the next free connection to its server. remote_ended() follows, perhaps at once. */
void link_begin(struct remote *remote);
/* Stop or resume reading. */
void link_pause(struct link *link, bool paused);
/* Take it off its connection, or out of the queue, without remote_ended(). */
void link_leave(struct remote *remote);
/* Fail the waiting requests of @server, and its connections but for handshakes and the reserve. */
void links_fail(struct server *server, const char *why);
/* Close those whose blocking query waits, and pass each query to @resend. */
void links_recall(struct server *server, void (*resend)(struct remote *remote));
/* Is one of them in its handshake; is there a request below RANK_BRIEF? */
bool links_shake(const struct server *server);
bool links_busy(const struct server *server);
/* Is the reserved one free; does it expect an answer that is not overdue? */
bool links_ready(const struct server *server);
bool links_expect(const struct server *server);
unsigned int links_count(void);

/* The head of the answer has come. */
void remote_answered(struct remote *remote);
/* Its link has let go of it. @why: NULL if the answer is complete. @reused: the link was idle. */
void remote_ended(struct remote *remote, const char *why, bool reused);

/* Set options.address to this host's address on the way to a member. False: there is no way yet. */
bool servers_find_address(void);
/* rights.c: set the request's rights, and pass it to route_request(); or answer it. */
void rights_fetch(struct request *request);

#endif
