// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>
#include "base/clock.h"
#include "channel.h"
#include "gateway/net/tls_chain.h"
#include "gateway/net/tls_files.h"

void channel_allow(struct channel *channel, uint32_t ms)
{
	channel->deadline = clock_ms(CLOCK_MONOTONIC) + ms;
}

static int fail(struct channel *channel, const char *why)
{
	snprintf(channel->error, sizeof(channel->error), "%s", why);
	return -1;
}

static int fail_tls(struct channel *channel, int code)
{
	const char *why = gnutls_strerror(code);
	gnutls_datum_t text = { 0 };

	if (code == GNUTLS_E_FATAL_ALERT_RECEIVED)
		why = gnutls_alert_get_name(gnutls_alert_get(channel->tls)) ?: "unknown alert";
	if (code == GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR &&
	    !gnutls_certificate_verification_status_print(channel->distrust, GNUTLS_CRT_X509,
							  &text, 0))
		why = (const char *)text.data;
	snprintf(channel->error, sizeof(channel->error), "TLS: %s", why);
	gnutls_free(text.data);
	return -1;
}

static int wait_for(struct channel *channel, short events)
{
	struct pollfd ready = { .fd = channel->fd, .events = events };
	const uint64_t now = clock_ms(CLOCK_MONOTONIC);

	if (now >= channel->deadline || !poll(&ready, 1, channel->deadline - now))
		return fail(channel, "timed out");
	return 0;
}

/* After GnuTLS returned @code: 0 if the call should be repeated. */
static int wait_for_tls(struct channel *channel, int code)
{
	if (gnutls_error_is_fatal(code))
		return fail_tls(channel, code);
	return wait_for(channel, gnutls_record_get_direction(channel->tls) ? POLLOUT : POLLIN);
}

static int dial(struct channel *channel, const struct sockaddr *address, socklen_t size)
{
	socklen_t length = sizeof(int);
	int error;

	channel_close(channel);
	channel->fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (channel->fd < 0 || (connect(channel->fd, address, size) && errno != EINPROGRESS))
		return fail(channel, strerror(errno));
	if (wait_for(channel, POLLOUT))
		return -1;
	if (getsockopt(channel->fd, SOL_SOCKET, SO_ERROR, &error, &length))
		error = errno;
	return error ? fail(channel, strerror(error)) : 0;
}

static int dial_unix(struct channel *channel, const char *path)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	if (strlen(path) >= sizeof(address.sun_path))
		return fail(channel, strerror(ENAMETOOLONG));
	strcpy(address.sun_path, path);
	strcpy(channel->authority, "localhost");
	return dial(channel, (struct sockaddr *)&address, sizeof(address));
}

static int dial_tcp(struct channel *channel, const char *authority)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found, *at;
	char port[6];
	int result;

	if (sscanf(authority, "[%255[^]]]:%5[0-9]", channel->host, port) != 2 &&
	    sscanf(authority, "%255[^:/]:%5[0-9]", channel->host, port) != 2)
		return fail(channel, "an endpoint is [http[s]://]HOST:PORT or unix://PATH");
	snprintf(channel->authority, sizeof(channel->authority), "%.*s",
		 (int)strcspn(authority, "/"), authority);
	result = getaddrinfo(channel->host, port, &hints, &found);
	if (result)
		return fail(channel, gai_strerror(result));
	for (result = -1, at = found; result && at; at = at->ai_next)
		result = dial(channel, at->ai_addr, at->ai_addrlen);
	freeaddrinfo(found);
	if (!result)
		setsockopt(channel->fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	return result;
}

/* Like etcdctl, ignore the server's key usage. See verify() in net/tls.c. */
static int ignore_usage(gnutls_session_t session, unsigned int type, unsigned int when,
			unsigned int incoming, const gnutls_datum_t *message)
{
	gnutls_session_enable_compatibility_mode(session);
	return 0;
}

static int verify_server(gnutls_session_t session)
{
	struct channel *channel = gnutls_session_get_ptr(session);
	gnutls_typed_vdata_st name = { GNUTLS_DT_DNS_HOSTNAME, (uint8_t *)channel->host, 0 };

	return tls_chain_verify(session, &name, 1, &channel->distrust) ?:
	       channel->distrust ? GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR : 0;
}

static int shake_hands(struct channel *channel)
{
	const gnutls_datum_t h2 = { (unsigned char *)"h2", 2 };
	const char *host = channel->host;
	const bool named = !strchr(host, ':') && host[strspn(host, "0123456789.")];
	int code;

	code = gnutls_init(&channel->tls, GNUTLS_CLIENT | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL |
					  GNUTLS_FORCE_CLIENT_CERT) ?:
	       gnutls_set_default_priority_append(channel->tls, TLS_ANY_OWN_USAGE, NULL, 0) ?:
	       gnutls_credentials_set(channel->tls, GNUTLS_CRD_CERTIFICATE, channel->credentials) ?:
	       channel->http1 ? 0 : gnutls_alpn_set_protocols(channel->tls, &h2, 1, 0);
	if (!code && named)
		code = gnutls_server_name_set(channel->tls, GNUTLS_NAME_DNS, host, strlen(host));
	if (code)
		return fail_tls(channel, code);
	gnutls_session_set_ptr(channel->tls, channel);
	gnutls_session_set_verify_function(channel->tls, verify_server);
	gnutls_handshake_set_hook_function(channel->tls, GNUTLS_HANDSHAKE_CERTIFICATE_PKT,
					   GNUTLS_HOOK_POST, ignore_usage);
	gnutls_transport_set_int(channel->tls, channel->fd);
	while ((code = gnutls_handshake(channel->tls)))
		if (wait_for_tls(channel, code))
			return -1;
	return 0;
}

static bool skip(const char **text, const char *start)
{
	if (strncmp(*text, start, strlen(start)))
		return false;
	*text += strlen(start);
	return true;
}

int channel_open(struct channel *channel, const char *endpoint)
{
	bool secure;

	if (skip(&endpoint, "unix://") || skip(&endpoint, "unix:"))
		return dial_unix(channel, endpoint);
	secure = skip(&endpoint, "https://") || (!skip(&endpoint, "http://") && channel->secure);
	return dial_tcp(channel, endpoint) ?: secure ? shake_hands(channel) : 0;
}

void channel_close(struct channel *channel)
{
	if (channel->tls)
		gnutls_deinit(channel->tls);
	if (channel->fd >= 0)
		close(channel->fd);
	channel->tls = NULL;
	channel->fd = -1;
}

int channel_write(struct channel *channel, const uint8_t *bytes, size_t length)
{
	ssize_t sent;

	while (length) {
		sent = channel->tls ? gnutls_record_send(channel->tls, bytes, length) :
				      send(channel->fd, bytes, length, MSG_NOSIGNAL);
		if (sent >= 0) {
			bytes += sent;
			length -= sent;
		} else if (!channel->tls && errno != EAGAIN) {
			return fail(channel, strerror(errno));
		} else if (channel->tls ? wait_for_tls(channel, sent) : wait_for(channel, POLLOUT)) {
			return -1;
		}
	}
	return 0;
}

ssize_t channel_read(struct channel *channel, void *bytes, size_t size, bool wait)
{
	ssize_t got;

	do {
		got = channel->tls ? gnutls_record_recv(channel->tls, bytes, size) :
				     recv(channel->fd, bytes, size, 0);
		if (got >= 0)
			return got ?: fail(channel, "the server closed the connection");
		if (channel->tls && gnutls_error_is_fatal(got))
			return fail_tls(channel, got);
		if (!channel->tls && errno != EAGAIN)
			return fail(channel, strerror(errno));
	} while (wait && !wait_for(channel, POLLIN));
	return wait ? -1 : 0;
}
