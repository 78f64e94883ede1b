// SPDX-License-Identifier: GPL-2.0
/* The members that Servers names, and their addresses. */
#include <netdb.h>
#include <sodium.h>
#include <stdatomic.h>
#include <unistd.h>
#include "base/metrics.h"
#include "base/say.h"
#include "gateway/net/place.h"
#include "gateway/worker.h"
#include "remote.h"

#define PLAIN	   "http://"
#define PLAIN_PORT 8500
#define TLS_PORT   8501

struct resolution {
	struct job job;
	struct server *server;
	union address address;
	bool found;
};

struct server servers[SETTINGS_LIST], *server_in_use;
atomic_ulong server_renewals;
static atomic_ulong failures;

static const char *server_resolve(const struct server *server, union address *address)
{
	return address_resolve(address, server->place, server->tls ? TLS_PORT : PLAIN_PORT, AF_INET);
}

const char *servers_add(const char *value)
{
	struct server *server = &servers[options.n_servers];
	size_t length = strlen(value);
	const char *place;

	if (options.n_servers == SETTINGS_LIST)
		return "given at most 8 times";
	length -= length && value[length - 1] == '/';
	snprintf(server->text, sizeof(server->text), "%.*s", (int)length, value);
	server->tls = !layout_after(server->text, PLAIN);
	place = layout_after(server->text, server->tls ? PLACE_TLS : PLAIN) ?: server->text;
	server->place = place;
	if (length >= sizeof(server->text) || strchr(place, '/') ||
	    (!address_is_name(place) && server_resolve(server, &server->address)))
		return "a member's gateway, such as one.example.org, 192.0.2.1:8501 or [2001:db8::1]";
	place += *place == '[';
	snprintf(server->host, sizeof(server->host), "%.*s",
		 (int)strcspn(place, place > server->place ? "]%" : ":"), place);
	server->number = options.n_servers++;
	TAILQ_INIT(&server->links);
	TAILQ_INIT(&server->waiting);
	return NULL;
}

const char *servers_check(const struct settings *settings)
{
	const struct server *server;

	for (server = servers; server < servers + options.n_servers; server++) {
		if (server->tls && !settings->server_ca[0])
			return "Servers needs ServerCA, the CA that has signed the members' certificates";
		if (!server->tls && !settings->allow_plaintext && !address_loopback(&server->address))
			return "Servers has http://, which sends data and tokens unencrypted: use https://, or set AllowPlaintext = yes";
	}
	return NULL;
}

struct server *server_draw(void)
{
	return &servers[randombytes_uniform(options.n_servers)];
}

/* One that is too busy for new connections is failing, but still renews leases. */
static unsigned int server_merit(const struct server *server)
{
	return server ? 1 + 4 * links_ready(server) + 2 * !server->failing + !!server->reserve : 0;
}

/* A dead member's clients spread over the others. */
struct server *server_next(unsigned int tried)
{
	struct server *first = server_draw(), *server = first, *best = NULL;

	if (!(tried & 1 << server_in_use->number) && !server_in_use->failing)
		return server_in_use;
	do {
		if (!(tried & 1 << server->number) && server_merit(server) > server_merit(best))
			best = server;
		server = &servers[(server->number + 1) % options.n_servers];
	} while (server != first);
	return best;
}

void servers_start(void)
{
	struct server *server;
	union address address;

	for (server = servers; server < servers + options.n_servers; server++)
		if (!server_resolve(server, &address))
			server->address = address;
	server_in_use = server_draw();
}

const char *servers_current(void)
{
	return server_in_use->place;
}

static void resolution_run(struct job *job)
{
	struct resolution *it = (struct resolution *)job;

	it->found = !server_resolve(it->server, &it->address);
}

static void resolution_done(struct job *job)
{
	struct resolution *it = (struct resolution *)job;

	if (it->found)
		it->server->address = it->address;
	it->server->resolving = false;
}

/* Its name may have another address by now. */
static void server_resolve_again(struct server *server)
{
	static struct resolution resolutions[SETTINGS_LIST];
	struct resolution *it = &resolutions[server->number];
	static struct worker *worker;

	if (server->resolving || !address_is_name(server->place))
		return;
	worker = worker ?: worker_new(consul->event, "names", SETTINGS_LIST);
	*it = (struct resolution){
		.job = { .run = resolution_run, .done = resolution_done }, .server = server,
	};
	server->resolving = worker && !worker_add(worker, &it->job);
}

void server_failed(struct server *server, const char *why)
{
	failures++;
	if (!server->failing && !consul->stops)
		say_warning("cannot use the member at %s: %s", server->text, why);
	server->failing = true;
	server_resolve_again(server);
}

static bool server_find_address(const struct server *server)
{
	const int fd = socket(server->address.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	union address own;
	socklen_t size = sizeof(own);
	bool found;

	if (fd < 0)
		return false;
	found = !connect(fd, &server->address.any, address_size(&server->address)) &&
		!getsockname(fd, &own.any, &size) &&
		!getnameinfo(&own.any, size, options.address, sizeof(options.address), NULL, 0,
			     NI_NUMERICHOST);
	*strchrnul(options.address, '%') = '\0';
	close(fd);
	return found;
}

bool servers_find_address(void)
{
	struct server *server;

	for (server = servers; !options.address[0] && server < servers + options.n_servers; server++)
		if (!server_find_address(server))
			server_failed(server, "its name does not resolve, or there is no route to it");
	return options.address[0];
}

void servers_metrics(struct metrics_page *page)
{
	metrics_single(page, "member_connections", "gauge", "A client's connections to members.",
		       links_count());
	metrics_single(page, "member_failures_total", "counter",
		       "Requests of a client that a member did not answer.", failures);
	metrics_single(page, "member_renewals_total", "counter",
		       "Renewals of a client's lease that have succeeded.", server_renewals);
}
