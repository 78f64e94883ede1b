// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "dialect.h"
#include "foreign.h"
#include "gateway/net/place.h"
#include "settings.h"

const char *const settings_words[3] = { [SETTING_NO] = "no", [SETTING_YES] = "yes" };

static const char *add_place(char **places, unsigned int *n, const char *value)
{
	char place[PLACE_SIZE];
	const char *should = place_parse(place, value);

	if (should)
		return should;
	if (*n == SETTINGS_LIST)
		return "given at most 8 times";
	places[*n] = strdup(place);
	return places[(*n)++] ? NULL : "shorter: out of memory";
}

const char *settings_listen(struct settings *settings, const char *value)
{
	return add_place(settings->listen, &settings->n_listen, value);
}

const char *settings_metrics_listen(struct settings *settings, const char *value)
{
	const char *port = strrchr(value, ':');

	/* The default port is that of the clients. */
	if (!place_is_port(value) &&
	    (value[0] == '/' || place_is_tls(value) || !port || !isdigit((unsigned char)port[1]) ||
	     strchr(port, ']')))
		return "an address and a port for plain HTTP, such as 127.0.0.1:2381";
	return add_place(settings->metrics_listen, &settings->n_metrics_listen, value);
}

/* Clients must not touch what paxosctl and paxos-dlm keep in the same store. */
const char *settings_prefix(struct settings *settings, const char *value)
{
	static const char *const others[] = {
		PAXOS_KEYS_LOCK,    PAXOS_KEYS_ELECT, PAXOS_KEYS_QUEUE,
		PAXOS_KEYS_SERVICE, PAXOS_KEYS_DLM,   PAXOS_KEYS_ETCD_URLS,
	};
	static char should[SETTINGS_TEXT];
	const size_t length = strlen(value);
	unsigned int i;

	for (i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (!strncmp(value, others[i], strlen(others[i])))
			return "another prefix: lock/, elect/, queue/, service/, dlm/ and etcd-urls/ are reserved";

	if (length < 2 || length > 64 || value[length - 1] != '/' ||
	    value[0] == '/') {
		snprintf(should, sizeof(should),
			 "up to 64 bytes that end with /, such as %s", dialect.prefix);
		return should;
	}
	strcpy(settings->prefix, value);
	return NULL;
}

/* The defaults serve, so the usual file need not be there. */
static bool is_absent(const char *path)
{
	return !strcmp(path, dialect.file) && access(path, F_OK) &&
	       errno == ENOENT;
}

static int check_tls(const struct settings *settings, struct config_lines *file)
{
	const char *needs = settings->private_key[0] ? "PrivateKey" :
			    settings->client_ca[0] ? "ClientCA" :
			    settings->cipher_priority[0] && !settings->server_ca[0] ?
				    "CipherPriority" : NULL;
	unsigned int i;

	for (i = 0; i < settings->n_listen; i++) {
		const char *place = settings->listen[i];

		if (place_is_tls(place))
			needs = "Listen with https://";
		else if (place_is_public(place) && !settings->allow_plaintext)
			return config_fault(file, 0,
					    "Listen = %s lets other hosts connect without TLS: write https://%s and set Certificate, or set AllowPlaintext = yes. For this host alone, write 127.0.0.1%s",
					    place, place, strrchr(place, ':'));
	}
	if (needs && !settings->certificate[0])
		return config_fault(file, 0, "%s needs Certificate, which is not set", needs);
	if (settings->revocation_list[0] && !settings->client_ca[0])
		return config_fault(file, 0, "RevocationList needs ClientCA, which is not set");
	return 0;
}

const char *settings_unguarded_place(const struct settings *settings)
{
	char *const *place;

	for (place = settings->listen; place < settings->listen + settings->n_listen; place++)
		if (settings_unguarded(settings, place_is_tls(*place)) && place_is_public(*place))
			return *place;
	return NULL;
}

static int parse(struct settings *settings, struct config_lines *file)
{
	const char *wrong;

	if (!is_absent(file->path) &&
	    config_read_table(file, dialect.keys, dialect.n_keys, settings)) {
		foreign_explain(file);
		return -1;
	}
	settings->default_listen = !settings->n_listen;
	if (settings->default_listen && settings_listen(settings, dialect.listen))
		return config_fault(file, 0, "out of memory");
	if (check_tls(settings, file))
		return -1;
	wrong = dialect.complete(settings);
	if (wrong)
		return config_fault(file, 0, "%s", wrong);
	wrong = dialect.tokens ? settings_unguarded_place(settings) : NULL;
	return wrong ? config_fault(file, 0, "Listen = %s " SETTINGS_UNGUARDED, wrong,
				    dialect.tokens) : 0;
}

int settings_read(struct settings *settings, const char *path, char *error,
		  size_t size)
{
	struct config_lines file = { .path = path, .error = error, .size = size };
	int result;

	memset(settings, 0, sizeof(*settings));
	settings->path = path;
	strcpy(settings->prefix, dialect.prefix);
	result = parse(settings, &file);
	config_unload(&file);
	if (result)
		settings_free(settings);
	return result;
}

void settings_free(struct settings *settings)
{
	while (settings->n_listen)
		free(settings->listen[--settings->n_listen]);
	while (settings->n_metrics_listen)
		free(settings->metrics_listen[--settings->n_metrics_listen]);
}
