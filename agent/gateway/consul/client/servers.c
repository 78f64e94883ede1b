// SPDX-License-Identifier: GPL-2.0
/* The members that Servers names, and their addresses. */
#include <netdb.h>
#include <sodium.h>
#include <stdatomic.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/metrics.h"
#include "base/say.h"
#include "gateway/net/place.h"
#include "gateway/worker.h"
#include "remote.h"

#define PLAIN	   "http://"
#define PLAIN_PORT 8500
#define TLS_PORT   8501

/* @error: of getaddrinfo(). */
struct resolution {
	struct job job;
	struct server *entry;
	union address addresses[SERVERS_MAX];
	unsigned int n;
	int error;
};

struct server servers[SERVERS_MAX], *server_in_use;
unsigned int n_servers;
atomic_ulong server_renewals;
static atomic_ulong failures;

static uint16_t server_port(const struct server *server)
{
	return server->tls ? TLS_PORT : PLAIN_PORT;
}

static bool server_has_address(const struct server *server)
{
	return server->address.any.sa_family;
}

static void server_enlist(struct server *server, struct server *entry)
{
	server->entry = entry;
	server->number = server - servers;
	n_servers = server->number + 1;
	TAILQ_INIT(&server->links);
	TAILQ_INIT(&server->waiting);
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
	    (!address_is_name(place) &&
	     address_resolve(&server->address, place, server_port(server), AF_INET)))
		return "a member's gateway, such as one.example.org, 192.0.2.1:8501 or [2001:db8::1]";
	place += *place == '[';
	snprintf(server->host, sizeof(server->host), "%.*s",
		 (int)strcspn(place, place > server->place ? "]%" : ":"), place);
	server_enlist(server, server);
	options.n_servers++;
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
	return &servers[randombytes_uniform(n_servers)];
}

/* One that is too busy for new connections is failing, but still renews leases. */
static unsigned int server_merit(const struct server *server)
{
	return server ? 1 + 8 * server_has_address(server) + 4 * links_ready(server) +
			2 * !server->failing + !!server->reserve : 0;
}

/* A dead member's clients spread over the others. */
struct server *server_next(unsigned int tried)
{
	struct server *first = server_draw(), *server = first, *best = NULL;

	if (!(tried & 1 << server_in_use->number) && !server_in_use->failing &&
	    server_has_address(server_in_use))
		return server_in_use;
	do {
		if (!(tried & 1 << server->number) && server_merit(server) > server_merit(best))
			best = server;
		server = &servers[(server->number + 1) % n_servers];
	} while (server != first);
	return best;
}

const char *servers_current(void)
{
	return server_in_use->place;
}

/* A name often has both kinds of address for each member, and one of loopback on its own host. */
static int address_merit(const union address *address)
{
	return 1 + 2 * !address_loopback(address) + (address->any.sa_family == AF_INET);
}

static void resolution_run(struct job *job)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct resolution *it = (struct resolution *)job;
	const char *port = strchr(it->entry->place, ':');
	struct addrinfo *all;
	int best = 0;

	it->error = getaddrinfo(it->entry->host, NULL, &hints, &all);
	if (it->error)
		return;
	for (const struct addrinfo *one = all; one; one = one->ai_next) {
		union address address = { 0 };

		memcpy(&address, one->ai_addr, MIN(one->ai_addrlen, sizeof(address)));
		address_set_port(&address, port ? atoi(port + 1) : server_port(it->entry));
		if (address_merit(&address) > best) {
			best = address_merit(&address);
			it->n = 0;
		}
		if (address_merit(&address) == best && it->n < SERVERS_MAX)
			it->addresses[it->n++] = address;
	}
	freeaddrinfo(all);
}

static bool resolution_has(const struct resolution *it, const union address *address)
{
	for (unsigned int i = 0; i < it->n; i++)
		if (address_same(&it->addresses[i], address))
			return true;
	return false;
}

/* A new address replaces one that the name no longer has, or else adds a server. */
static void resolution_place(const struct resolution *it, const union address *address)
{
	struct server *server, *entry = it->entry, *spare = NULL;

	for (server = servers; server < servers + n_servers; server++) {
		if (server->entry != entry)
			continue;
		if (address_same(&server->address, address))
			return;
		if (!resolution_has(it, &server->address))
			spare = server;
	}
	if (!spare && n_servers < SERVERS_MAX) {
		spare = server;
		strcpy(spare->host, entry->host);
		spare->place = entry->place;
		spare->tls = entry->tls;
		server_enlist(spare, entry);
	}
	if (spare)
		spare->address = *address;
}

static void resolution_done(struct job *job)
{
	struct resolution *it = (struct resolution *)job;
	struct server *entry = it->entry;

	if (it->error && !entry->resolved)
		say_warning("Servers has %s, which does not resolve: %s", entry->text,
			    gai_strerror(it->error));
	for (unsigned int i = 0; i < it->n; i++)
		resolution_place(it, &it->addresses[i]);
	/* Otherwise all clients would begin with the first address. */
	if (!server_renewals && !entry->resolved)
		server_in_use = server_draw();
	entry->resolving = false;
	entry->resolved = timer_now();
}

/* Never in the loop: this host's resolver may be this very process. */
static void server_resolve(struct server *entry)
{
	static struct resolution resolutions[SETTINGS_LIST];
	struct resolution *it = &resolutions[entry->number];
	static struct worker *worker;

	if (entry->resolving || !address_is_name(entry->place) ||
	    (entry->resolved && timer_now() - entry->resolved < SECOND))
		return;
	worker = worker ?: worker_new(consul->event, "names", SETTINGS_LIST);
	*it = (struct resolution){
		.job = { .run = resolution_run, .done = resolution_done }, .entry = entry,
	};
	entry->resolving = worker && !worker_add(worker, &it->job);
}

void servers_start(void)
{
	for (unsigned int i = 0; i < options.n_servers; i++)
		server_resolve(&servers[i]);
	server_in_use = server_draw();
}

/* Valid until the next call. */
static const char *server_name(const struct server *server)
{
	static char text[SETTINGS_TEXT + ADDRESS_NAME_SIZE + 4];
	char name[ADDRESS_NAME_SIZE];

	if (!address_is_name(server->place))
		return server->text;
	snprintf(text, sizeof(text), "%s (%s)", server->entry->text,
		 address_name(&server->address, name));
	return text;
}

void server_works(struct server *server)
{
	if (server->failing)
		say_notice("the member at %s answers again", server_name(server));
	server->failing = false;
}

void server_failed(struct server *server, const char *why)
{
	/* Its name may have other addresses by now. */
	server_resolve(server->entry);
	if (!server_has_address(server))
		return;
	failures++;
	if (!server->failing && !consul->stops)
		say_warning("cannot use the member at %s: %s", server_name(server), why);
	server->failing = true;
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
	for (struct server *server = servers; server < servers + n_servers; server++) {
		if (server_has_address(server) && (options.address[0] || server_find_address(server)))
			return true;
		/* The choice must not depend on how fast a name resolves. */
		if (!options.address[0] && server->resolving && !server->resolved)
			break;
		server_failed(server, "there is no route to it");
	}
	return false;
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
