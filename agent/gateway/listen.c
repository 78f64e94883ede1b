// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>
#include "common/address.h"
#include "common/say.h"
#include "connection.h"
#include "dialect.h"
#include "listen.h"

#define BACKLOG 1024
#define FILES	(WIRE_CONNECTIONS + WIRE_SURPLUS + 64)

union place {
	struct sockaddr any;
	struct sockaddr_un path;
	union address ip;
};

const char *listen_parse(char place[LISTEN_SIZE], const char *text)
{
	static char local[256];
	union address address;
	const char *should;

	if (text[0] == '/')
		return snprintf(place, LISTEN_SIZE, "%s", text) < LISTEN_SIZE ?
			       NULL : "a path of at most 107 bytes";
	should = address_resolve(&address, text, dialect.port, AF_INET);
	if (should && address_is_name(text))
		return should;
	if (should || !address_loopback(&address)) {
		snprintf(local, sizeof(local),
			 "the path of a unix socket, 127.0.0.1:%u or [::1]:%u. Other hosts need TLS: %s.conf(5) shows how to put it in front",
			 dialect.port, dialect.port, dialect.name);
		return local;
	}
	address_name(&address, place);
	return NULL;
}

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

static int take_client(sd_event_source *source, int fd, uint32_t revents,
		       void *context)
{
	static const int on = 1;
	struct wire *wire = context;
	int client;

	(void)source;
	(void)revents;
	client = accept4(fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (client < 0) {
		if (errno == EMFILE || errno == ENFILE)
			turn_away(fd);
		return 0;
	}
	if (wire->counters.connections >= WIRE_CONNECTIONS + WIRE_SURPLUS) {
		close(client);
		return 0;
	}
	/* Fails on a unix socket, which needs neither. */
	setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	setsockopt(client, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	connection_new(wire, client);
	return 0;
}

/* Takes over @fd. 0, or -1 with errno. */
static int watch(struct gateway *gateway, int fd)
{
	sd_event_source *source;
	int result;

	result = sd_event_add_io(gateway->event, &source, fd, EPOLLIN,
				 take_client, gateway->wire);
	if (result < 0) {
		close(fd);
		errno = -result;
		return -1;
	}
	sd_event_source_set_io_fd_own(source, true);
	gateway->wire->listeners[gateway->wire->n_listeners++] = source;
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
	if (!S_ISSOCK(status.st_mode)) {
		snprintf(
			error, size,
			"Listen = %s: there is a file that is no socket: move it, or choose another path",
			path);
		return EXIT_REFUSES;
	}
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
	snprintf(
		error, size,
		"Listen = %s: another program listens there: stop it, or choose another path",
		path);
	return EXIT_REFUSES;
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

static int open_port(const char *text, char *error, size_t size)
{
	static const int on = 1;
	union address address;
	int fd, result;

	address_parse(&address, text);
	fd = socket(address.any.sa_family,
		    SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd >= 0 &&
	    !setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) &&
	    !bind(fd, &address.any, address_size(&address)) &&
	    !listen(fd, BACKLOG))
		return fd;
	result = errno == EADDRINUSE ? -EXIT_REFUSES : -EXIT_FAILURE;
	if (errno == EADDRINUSE)
		snprintf(
			error, size,
			"Listen = %s: another program listens there: stop it, or choose another port",
			text);
	else
		snprintf(error, size, "Listen = %s: %s", text, strerror(errno));
	if (fd >= 0)
		close(fd);
	return result;
}

/* Sockets of a .socket unit. Returns how many there are, or less than 0. */
static int take_given(struct gateway *gateway, char *error, size_t size)
{
	const int n = sd_listen_fds(1);
	union place place;
	socklen_t length;
	int i;

	for (i = 0; i < n; i++) {
		length = sizeof(place);
		if (i == SETTINGS_LIST ||
		    getsockname(SD_LISTEN_FDS_START + i, &place.any, &length) ||
		    !is_loopback(&place)) {
			snprintf(
				error, size,
				"the socket unit must have up to %d unix sockets and loopback addresses: other hosts need TLS, see %s.conf(5)",
				SETTINGS_LIST, dialect.name);
			return -EXIT_REFUSES;
		}
		if (watch(gateway, SD_LISTEN_FDS_START + i)) {
			snprintf(error, size, "cannot listen: %s",
				 strerror(errno));
			return -EXIT_FAILURE;
		}
	}
	return n;
}

/* Many clients are many files. */
static void allow_files(void)
{
	struct rlimit files;

	spare = open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (getrlimit(RLIMIT_NOFILE, &files) || files.rlim_cur >= FILES)
		return;
	files.rlim_cur = files.rlim_max < FILES ? files.rlim_max : FILES;
	setrlimit(RLIMIT_NOFILE, &files);
	if (files.rlim_cur < FILES)
		say_warning(
			"only %lu files may be open: more clients than that are turned away (LimitNOFILE=%d)",
			(unsigned long)files.rlim_cur, FILES);
}

int listen_start(struct gateway *gateway, char *error, size_t size)
{
	const struct settings *settings = &gateway->settings;
	int result = take_given(gateway, error, size);
	unsigned int i;

	allow_files();
	gateway->wire->given = result > 0;
	if (result)
		return result < 0 ? -result : 0;
	for (i = 0; i < settings->n_listen; i++) {
		const char *text = settings->listen[i];

		result = text[0] == '/' ? open_path(text, error, size) :
					  open_port(text, error, size);
		if (result < 0)
			return -result;
		if (watch(gateway, result)) {
			snprintf(error, size, "Listen = %s: %s", text,
				 strerror(errno));
			return EXIT_FAILURE;
		}
	}
	return 0;
}

void listen_stop(struct gateway *gateway)
{
	struct wire *wire = gateway->wire;
	union place place;
	socklen_t length;
	int fd;

	while (wire && wire->n_listeners) {
		sd_event_source *source = wire->listeners[--wire->n_listeners];

		memset(&place, 0, sizeof(place));
		length = sizeof(place);
		fd = sd_event_source_get_io_fd(source);
		/* Systemd keeps its own. */
		if (!getsockname(fd, &place.any, &length) &&
		    place.any.sa_family == AF_UNIX &&
		    place.path.sun_path[0] == '/' && !wire->given)
			unlink(place.path.sun_path);
		sd_event_source_disable_unref(source);
	}
}
