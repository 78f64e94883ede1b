// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "gateway/etcd/auth/messages.h"
#include "gateway/net/tls_chain.h"
#include "migrate/show.h"
#include "remote.h"

static const struct rpc authenticate = {
	"/etcdserverpb.Auth/Authenticate", &auth_login_request,
	&auth_login_response
};

static struct bytes bytes_of(const char *text)
{
	return (struct bytes){ (const uint8_t *)text, text ? strlen(text) : 0 };
}

/*
 * Returns whether the endpoint answered. Even without a user this tells whether
 * authentication is enabled, for which etcd 3.4 has no method of its own.
 */
static bool log_in(struct remote *remote)
{
	const struct auth_request request = {
		.user = bytes_of(remote->access.user),
		.password = bytes_of(remote->access.password),
	};
	const struct auth_response *response;
	struct client *client = &remote->client;

	free(client->token);
	client->token = NULL;
	response = client_call(client, &authenticate, &request);
	if (client->status < 0 || client->status == GRPC_UNAVAILABLE)
		return false;
	remote->auth = response || !strstr(client->error, "authentication is not enabled");
	if (response && response->token.length)
		client->token = needed(strndup((const char *)response->token.at,
					       response->token.length));
	else if (remote->auth && remote->access.user)
		remote_fail(remote, &authenticate);
	return true;
}

void *remote_try(struct remote *remote, const struct rpc *rpc, const void *request)
{
	struct client *client = &remote->client;
	void *response = client_call(client, rpc, request);

	/* Tokens expire. */
	if (client->status == GRPC_UNAUTHENTICATED && client->token && log_in(remote))
		response = client_call(client, rpc, request);
	return response;
}

void remote_fail(const struct remote *remote, const struct rpc *rpc)
{
	const struct client *client = &remote->client;
	const bool denied = client->status == GRPC_PERMISSION_DENIED ||
			    strstr(client->error, "user name is empty");

	errx(EXIT_FAILURE, "%s: %s: %s%s", remote->name, strrchr(rpc->path, '/') + 1,
	     client->error, denied ? ". Log in as a user with the root role" : "");
}

void *remote_call(struct remote *remote, const struct rpc *rpc, const void *request)
{
	void *response = remote_try(remote, rpc, request);

	if (!response)
		remote_fail(remote, rpc);
	return response;
}

static void check_readable(const char *path)
{
	if (path && access(path, R_OK))
		err(EXIT_FAILURE, "%s", path);
}

/* Returns 0, or an error of GnuTLS. What it allocates lasts until the program exits. */
static int load_pair(gnutls_certificate_credentials_t credentials, const struct access *access)
{
	gnutls_datum_t certificates, secret;
	gnutls_x509_privkey_t key;
	gnutls_x509_crt_t *chain;
	unsigned int n;

	return gnutls_load_file(access->cert, &certificates) ?:
	       gnutls_x509_crt_list_import2(&chain, &n, &certificates, GNUTLS_X509_FMT_PEM, 0) ?:
	       gnutls_load_file(access->key, &secret) ?: gnutls_x509_privkey_init(&key) ?:
	       gnutls_x509_privkey_import2(key, &secret, GNUTLS_X509_FMT_PEM, NULL, 0) ?:
	       tls_chain_use(credentials, chain, n, key);
}

static gnutls_certificate_credentials_t load_credentials(const struct access *access)
{
	gnutls_certificate_credentials_t credentials;
	int code;

	check_readable(access->cacert);
	check_readable(access->cert);
	check_readable(access->key);
	if (!access->cert != !access->key)
		errx(EXIT_FAILURE, "give both a client certificate and its key, or neither");
	if (gnutls_certificate_allocate_credentials(&credentials))
		needed(NULL);
	if (!access->cacert)
		gnutls_certificate_set_x509_system_trust(credentials);
	else if (gnutls_certificate_set_x509_trust_file(credentials, access->cacert,
							GNUTLS_X509_FMT_PEM) <= 0)
		errx(EXIT_FAILURE, "%s has no certificate in PEM format", access->cacert);
	if (!access->cert)
		return credentials;
	code = load_pair(credentials, access);
	if (code < 0)
		errx(EXIT_FAILURE, "%s and %s: %s", access->cert, access->key,
		     gnutls_strerror(code));
	return credentials;
}

/* "--user NAME:PASSWORD", or a prompt, as in etcdctl. */
static void find_password(struct access *access)
{
	const char *colon;
	char prompt[256];

	if (!access->user || access->password)
		return;
	colon = strchr(access->user, ':');
	if (colon) {
		access->password = colon + 1;
		access->user = needed(strndup(access->user, colon - access->user));
		return;
	}
	snprintf(prompt, sizeof(prompt), "Password of %s at %s: ", access->user,
		 access->endpoints);
	access->password = getpass(prompt);
	if (!access->password)
		err(EXIT_FAILURE, "cannot read the password");
	access->password = needed(strdup(access->password));
}

void remote_open(struct remote *remote, const struct access *access)
{
	char *list = needed(strdup(access->endpoints)), *rest;
	struct client *client = &remote->client;

	*remote = (struct remote){
		.access = *access,
		.client.channel.fd = -1,
		.client.channel.credentials = load_credentials(access),
		.client.channel.secure = access->cacert || access->cert,
		.client.dial_ms = access->dial_ms,
		.client.call_ms = access->command_ms,
	};
	find_password(&remote->access);
	for (remote->name = strtok_r(list, ", ", &rest); remote->name;
	     remote->name = strtok_r(NULL, ", ", &rest)) {
		client->endpoint = remote->name;
		if (log_in(remote))
			return;
		warnx("%s: %s", remote->name, client->error);
		client_disconnect(client);
	}
	errx(EXIT_FAILURE, "no endpoint of '%s' answers", access->endpoints);
}
