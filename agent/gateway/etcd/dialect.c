// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "gateway/dialect.h"
#include "gateway/settings.h"
#include "http.h"

static const char *set_advertise(struct settings *settings, const char *value)
{
	if (strlen(value) >= sizeof(settings->advertise) ||
	    (strncmp(value, "http://", 7) && strncmp(value, "https://", 8) &&
	     strncmp(value, "unix://", 7)))
		return "a URL, such as https://db1.example.com:2379";
	strcpy(settings->advertise, value);
	return NULL;
}

static const struct config_key keys[] = {
	{ "Group", 0, settings_group },
	{ "Listen", CONFIG_REPEATED | CONFIG_LIST, settings_listen },
	{ "Prefix", 0, settings_prefix },
	{ "Advertise", 0, set_advertise },
	{ "Metrics", CONFIG_PATH, settings_metrics },
};

/* Clients that ask for the members want a URL; TCP serves more of them. */
static void find_advertise(struct settings *settings)
{
	const char *listen = settings->listen[0];
	unsigned int i;

	if (settings->advertise[0])
		return;
	for (i = 0; i < settings->n_listen; i++)
		if (settings->listen[i][0] != '/') {
			listen = settings->listen[i];
			break;
		}
	snprintf(settings->advertise, sizeof(settings->advertise), "%s%s",
		 listen[0] == '/' ? "unix://" : "http://", listen);
}

const struct dialect dialect = {
	.name = "etcd",
	.program = "paxos-etcd",
	.file = "/etc/paxos/etcd.conf",
	.listen = "/run/paxos-etcd/etcd.sock",
	.port = 2379,
	.prefix = PAXOS_KEYS_ETCD,
	.keys = keys,
	.n_keys = sizeof(keys) / sizeof(keys[0]),
	.complete = find_advertise,
	.stopped = "etcdserver: server stopped",
	.no_leader = "etcdserver: no leader",
	.too_large = "etcdserver: request is too large",
	.request = http_request,
	.refuse = http_refuse,
};
