// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>
#include "anonymous.h"
#include "base/address.h"
#include "base/say.h"
#include "base/wrong.h"
#include "connection.h"
#include "gateway/dialect.h"
#include "gateway/privsep/paths.h"
#include "gateway/refusal.h"
#include "listen.h"
#include "origin.h"
#include "place.h"

#define BACKLOG 1024
#define STORE	64	/* sockets: see paxos_client_narrow() */
#define FILES	(dialect.connections + ORIGIN_RESERVE + WIRE_SURPLUS + dialect.files + STORE + 64)

union place {
	struct sockaddr any;
	struct sockaddr_un path;
	union address ip;
};

static bool is_loopback(const union place *place)
{
	return place->any.sa_family == AF_UNIX ||
	       ((place->any.sa_family == AF_INET ||
		 place->any.sa_family == AF_INET6) &&
		address_loopback(&place->ip));
}

/* A file to close when no other can be opened. */
static int spare = -1;

/* A client that nobody accepts would wake the loop for ever. */
static void turn_away(int fd)
{
	int client;

	close(spare);
	client = accept4(fd, NULL, NULL, SOCK_CLOEXEC);
	if (client >= 0)
		close(client);
	spare = open("/dev/null", O_RDONLY | O_CLOEXEC);
}

/* Addresses that may not use the reserve share so many @places, however much of it is in use. */
static bool make_surplus_room(struct wire *wire, unsigned int places)
{
	const struct origin *holder = NULL;
	const struct connection *at;

	for (at = wire->connections; at && places; at = at->next) {
		if (!at->surplus || origin_limit(at->origin, wire) > origin_limit(NULL, wire))
			continue;
		places--;
		if (at->anonymous)
			holder = at->origin;
	}
	return places || (holder && anonymous_evict(wire, holder));
}

/* Returns false if there is none for another connection. */
static bool make_room(struct wire *wire, const struct origin *origin)
{
	const uint64_t usual = origin_limit(NULL, wire), places = MIN(WIRE_SURPLUS, usual / 64);
	uint64_t limit = origin_limit(origin, wire);

	/* If no eviction can get it served, it only needs a place in which to hear so. */
	if (wire->counters.connections - wire->n_anonymous >= limit) {
		if (limit == usual && wire->counters.connections >= usual + places &&
		    !make_surplus_room(wire, places))
			return false;
		limit = usual + origin_reserve + places;
	}
	while (wire->counters.connections >= limit)
		if (!anonymous_evict(wire, NULL))
			return false;
	return true;
}

static int take_client(sd_event_source *source, int fd, uint32_t revents,
		       void *context)
{
	static const int on = 1;
	const struct listener *listener = context;
	struct wire *wire = listener->wire;
	union address peer = { .any.sa_family = AF_UNSPEC };
	socklen_t length = sizeof(peer);
	struct connection *connection;
	struct origin *origin;
	int client;

	(void)source;
	(void)revents;
	client = accept4(fd, &peer.any, &length, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (client < 0) {
		if (errno == EMFILE || errno == ENFILE) {
			refusal_note(LIMIT_CONNECTIONS);
			turn_away(fd);
		}
		return 0;
	}
	origin = origin_get(&peer);
	if (!origin || !make_room(wire, origin)) {
		origin_put(origin);
		refusal_note(LIMIT_CONNECTIONS);
		close(client);
		return 0;
	}
	/* Fails on a unix socket, which needs neither. */
	setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	setsockopt(client, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	connection = connection_accept(wire, client, listener->kind);
	if (!connection) {
		origin_put(origin);
		return 0;
	}
	connection->origin = origin;
	if (settings_unguarded(&wire->gateway->settings, listener->kind == WIRE_TLS))
		connection->audience = listener->audience;
	return 0;
}

static enum wire_audience audience_of(const struct settings *settings, int fd, enum wire_kind kind)
{
	union place place = { .any.sa_family = AF_UNSPEC };
	socklen_t length = sizeof(place);

	getsockname(fd, &place.any, &length);
	if (place.any.sa_family == AF_UNIX || (kind == WIRE_TLS && settings->client_ca[0]))
		return AUDIENCE_CHOSEN;
	return is_loopback(&place) ? AUDIENCE_LOCAL : AUDIENCE_ANYONE;
}

/* Takes over @fd. 0, or -1 with errno. */
static int watch(struct gateway *gateway, int fd, enum wire_kind kind)
{
	struct wire *wire = gateway->wire;
	struct listener *listener = &wire->listeners[wire->n_listeners];
	sd_event_source *source;
	int result;

	result = sd_event_add_io(gateway->event, &source, fd, EPOLLIN,
				 take_client, listener);
	if (result < 0) {
		close(fd);
		errno = -result;
		return -1;
	}
	sd_event_source_set_io_fd_own(source, true);
	sd_event_source_set_enabled(source, SD_EVENT_OFF);
	*listener = (struct listener){
		wire, source, kind, audience_of(&gateway->settings, fd, kind),
	};
	if (kind != WIRE_MONITOR)
		wire->audience = MAX(wire->audience, listener->audience);
	wire->n_listeners++;
	return 0;
}

/* All directories above @path. */
static void make_directories(const char *path)
{
	char copy[PATH_MAX], *slash;

	snprintf(copy, sizeof(copy), "%s", path);
	for (slash = strchr(copy + 1, '/'); slash;
	     slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		mkdir(copy, 0755);
		*slash = '/';
	}
}

/* A socket at which nobody answers was left by one that died. */
static int remove_stale(const struct sockaddr_un *address, char *error,
			size_t size)
{
	const char *path = address->sun_path;
	struct stat status;
	int fd, result;

	if (lstat(path, &status))
		return 0;
	if (!S_ISSOCK(status.st_mode))
		return wrong_with(EXIT_REFUSES, error, size,
				  "Listen = %s: the file exists and is not a socket: move it, or choose another path",
				  path);
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	result = fd < 0 ? -1 : connect(fd, (const struct sockaddr *)address,
				       sizeof(*address));
	if (result && errno == ECONNREFUSED)
		result = unlink(path);
	else
		result = 1;
	if (fd >= 0)
		close(fd);
	if (!result)
		return 0;
	return wrong_with(EXIT_REFUSES, error, size,
			  "Listen = %s: another program listens there: stop it, or choose another path",
			  path);
}

static int open_path(const char *path, char *error, size_t size)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int fd, result;

	strcpy(address.sun_path, path);
	make_directories(path);
	result = remove_stale(&address, error, size);
	if (result)
		return -result;
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	/* Its mode becomes that of the path, from the first moment on. */
	if (fd >= 0 && !fchmod(fd, 0600) &&
	    !bind(fd, (struct sockaddr *)&address, sizeof(address)) &&
	    !listen(fd, BACKLOG))
		return fd;
	snprintf(error, size, "Listen = %s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	return -EXIT_FAILURE;
}

/* [::] takes IPv4 as well, unless 0.0.0.0 is listed with the same port. */
static bool has_ipv4_wildcard(char *const *places, unsigned int n, uint16_t port)
{
	union address address;

	while (n--)
		if (places[n][0] != '/' && !place_address(places[n], &address) &&
		    address.any.sa_family == AF_INET && !address.in.sin_addr.s_addr &&
		    address_port(&address) == port)
			return true;
	return false;
}

static int open_port(const char *key, char *const *places, unsigned int n, const char *text,
		     char *error, size_t size)
{
	static const int on = 1;
	union address address;
	const char *should = place_address(text, &address);
	int fd, result, only;

	if (should)
		return wrong_with(-EXIT_FAILURE, error, size, "%s = %s: this must be %s", key, text,
				  should);
	only = has_ipv4_wildcard(places, n, address_port(&address));
	fd = socket(address.any.sa_family,
		    SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd >= 0 &&
	    !setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) &&
	    (address.any.sa_family == AF_INET ||
	     !setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof(only))) &&
	    !bind(fd, &address.any, address_size(&address)) &&
	    !listen(fd, BACKLOG))
		return fd;
	result = errno == EADDRINUSE ? -EXIT_REFUSES : -EXIT_FAILURE;
	if (errno == EADDRINUSE)
		snprintf(
			error, size,
			"%s = %s: another program listens there: stop it, or choose another port",
			key, text);
	else
		snprintf(error, size, "%s = %s: %s", key, text, strerror(errno));
	if (fd >= 0)
		close(fd);
	return result;
}

/* Why the socket @fd of systemd cannot be used, or NULL. */
static const char *refuse_given(const struct settings *settings, int fd, bool tls)
{
	static char unguarded[192];
	union place place;
	socklen_t length = sizeof(place);

	if (getsockname(fd, &place.any, &length))
		return "passes something that is not a socket";
	if (tls && !settings->certificate[0])
		return "has FileDescriptorName=https, so Certificate must be set";
	if (!tls && !is_loopback(&place) && !settings->allow_plaintext)
		return "lets other hosts connect without TLS: give it FileDescriptorName=https, or set AllowPlaintext = yes";
	if (!dialect.tokens || is_loopback(&place) || !settings_unguarded(settings, tls))
		return NULL;
	snprintf(unguarded, sizeof(unguarded), SETTINGS_UNGUARDED, dialect.tokens);
	return unguarded;
}

/* Sockets of .socket units. Returns how many there are, or less than 0. */
static int take_given(struct gateway *gateway, char *error, size_t size)
{
	char **names = NULL;
	const int n = sd_listen_fds_with_names(1, &names);
	const char *why = n > SETTINGS_LIST ? "has more than 8 sockets" : NULL;
	int i, result = why ? -EXIT_REFUSES : n;

	for (i = 0; i < n; i++) {
		const bool tls = !strcmp(names[i], "https");

		free(names[i]);
		if (result < 0)
			continue;
		why = refuse_given(&gateway->settings, SD_LISTEN_FDS_START + i, tls);
		if (why) {
			result = -EXIT_REFUSES;
		} else if (watch(gateway, SD_LISTEN_FDS_START + i, tls ? WIRE_TLS : WIRE_PLAIN)) {
			snprintf(error, size, "cannot listen: %s",
				 strerror(errno));
			result = -EXIT_FAILURE;
		}
	}
	free(names);
	if (why)
		snprintf(error, size, "the socket unit %s; see %s.conf(5)", why, dialect.name);
	return result;
}

/* Many clients are many files. */
static void allow_files(struct wire_counters *counters)
{
	struct rlimit files;
	uint64_t left;

	spare = open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (getrlimit(RLIMIT_NOFILE, &files) || files.rlim_cur >= FILES)
		return;
	files.rlim_cur = files.rlim_max < FILES ? files.rlim_max : FILES;
	setrlimit(RLIMIT_NOFILE, &files);
	if (files.rlim_cur == FILES)
		return;
	left = files.rlim_cur > STORE ? files.rlim_cur - STORE : 0;
	counters->connections_limit = MIN(dialect.connections, left / 8 * 7);
	/* The other half is for surplus connections and the gateway itself. */
	origin_reserve = MIN(ORIGIN_RESERVE, (left - counters->connections_limit) / 2);
	say_warning("only %lu files may be open: more clients than that are turned away (LimitNOFILE=%u)",
		    (unsigned long)files.rlim_cur, FILES);
}

static int open_all(struct gateway *gateway, bool monitor, char *const *places, unsigned int n,
		    char *error, size_t size)
{
	const char *key = monitor ? "MetricsListen" : "Listen";
	unsigned int i;
	int result;

	for (i = 0; i < n; i++) {
		const char *text = places[i];

		result = text[0] == '/' ? open_path(text, error, size) :
					  open_port(key, places, n, text, error, size);
		if (result < 0)
			return -result;
		if (watch(gateway, result,
			  monitor ? WIRE_MONITOR : place_is_tls(text) ? WIRE_TLS : WIRE_PLAIN))
			return wrong_with(EXIT_FAILURE, error, size, "%s = %s: %s", key, text,
					  strerror(errno));
	}
	return 0;
}

/* Point out what protects less than the administrator may think. */
static void warn_if_open(const struct gateway *gateway)
{
	const struct settings *settings = &gateway->settings;
	struct wire *wire = gateway->wire;
	char name[ADDRESS_NAME_SIZE];
	bool any_tls = false;
	union place place;
	socklen_t length;
	unsigned int i;

	for (i = 0; i < wire->n_listeners; i++) {
		const struct listener *listener = &wire->listeners[i];
		const bool tls = listener->kind == WIRE_TLS;

		any_tls |= tls;
		length = sizeof(place);
		if (listener->kind == WIRE_MONITOR || listener->audience != AUDIENCE_ANYONE ||
		    (tls && settings->tokens) ||
		    getsockname(sd_event_source_get_io_fd(listener->source), &place.any, &length))
			continue;
		say_warning("%s %s: %s", address_name(&place.ip, name),
			    tls ? "has TLS but no ClientCA" : "has no TLS", dialect.exposed);
	}
	if (settings->certificate[0] && !any_tls && !settings->remote)
		say_warning("Certificate is set, but no listener uses TLS: write Listen = https://...");
}

int listen_start(struct gateway *gateway, char *error, size_t size)
{
	const struct settings *settings = &gateway->settings;
	int result = take_given(gateway, error, size);

	allow_files(&gateway->wire->counters);
	gateway->wire->given = result > 0;
	if (result < 0)
		return -result;
	result = result ? 0 : open_all(gateway, false, settings->listen, settings->n_listen,
				       error, size);
	if (!result)
		result = open_all(gateway, true, settings->metrics_listen,
				  settings->n_metrics_listen, error, size);
	if (!result)
		warn_if_open(gateway);
	return result;
}

void listen_accept(struct gateway *gateway)
{
	unsigned int i;

	for (i = 0; i < gateway->wire->n_listeners; i++)
		sd_event_source_set_enabled(gateway->wire->listeners[i].source, SD_EVENT_ON);
}

void listen_stop(struct gateway *gateway)
{
	struct wire *wire = gateway->wire;
	union place place;
	socklen_t length;
	int fd;

	while (wire && wire->n_listeners) {
		sd_event_source *source = wire->listeners[--wire->n_listeners].source;

		memset(&place, 0, sizeof(place));
		length = sizeof(place);
		fd = sd_event_source_get_io_fd(source);
		/* Systemd keeps its own. */
		if (!getsockname(fd, &place.any, &length) &&
		    place.any.sa_family == AF_UNIX &&
		    place.path.sun_path[0] == '/' && !wire->given)
			paths_remove(place.path.sun_path);
		sd_event_source_disable_unref(source);
	}
}
