// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <linux/paxos_keys.h>
#include <systemd/sd-daemon.h>
#include "cluster.h"
#include "gateway/dialect.h"
#include "gateway/foreign.h"
#include "gateway/metrics.h"
#include "gateway/net/place.h"
#include "gateway/settings.h"
#include "http.h"
#include "pages.h"
#include "privileged.h"

#define PROGRESS_MS 600000	/* as in etcd */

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
	SETTINGS_KEYS,
	{ "Advertise", 0, .set = set_advertise },
	{ "ProgressInterval", 0, CONFIG_RANGE(TIME, CONFIG_SETTING(progress), 100, 3600000,
					      "a time from 100ms to 3600s, such as 5s") },
	SETTINGS_KEY_TXN_OPS,
	SETTINGS_KEY_SNAPSHOT,
};

static const struct foreign foreign[] = {
	{ "client-transport-security", NULL },
	{ "listen-client-*", "Listen, with AllowPlaintext = yes for other hosts without TLS" },
	{ "advertise-client-urls", "Advertise" },
	{ "listen-metrics-urls", "MetricsListen" },
	{ "cert-file key-file", "Certificate and PrivateKey" },
	{ "trusted-ca-file client-cert-auth", "ClientCA" },
	{ "client-crl-file", "RevocationList" },
	{ "cipher-suites tls-min-version tls-max-version", "CipherPriority" },
	{ "max-txn-ops", "MaxTxnOps" },
	{ "experimental-watch-progress-notify-interval watch-progress-notify-interval",
	  "ProgressInterval" },
	{ "quota-backend-bytes", "paxosctl kv limit" },
	{ "auto-compaction-*", "paxosctl kv history" },
	{ "force-new-cluster", "paxosctl recover" },
	{ "config-file", "check that file, too" },
	{ "max-request-bytes", FOREIGN_MISSING ": a value has at most 1.5 MiB" },
	{ "enable-v2 experimental-enable-v2v3 proxy*",
	  FOREIGN_MISSING ": there is no v2 API, and its keys are not imported" },
	{ "name data-dir wal-dir listen-peer-urls initial-* heartbeat-interval election-timeout "
	  "discovery* unsafe-no-fsync", FOREIGN_PAXOSD },
	{ "peer-* snapshot-count max-snapshots max-wals backend-* raft-* pre-vote socket-reuse-* "
	  "strict-reconfig-check v2-deprecation enable-grpc-gateway metrics log-* logger debug "
	  "enable-log-rotation client-cert-file client-key-file "
	  "experimental-initial-corrupt-check experimental-corrupt-* experimental-compact* "
	  "experimental-peer-* experimental-backend-*", FOREIGN_UNNEEDED },
	{ "auto-tls self-signed-cert-validity auth-token* bcrypt-cost "
	  "client-cert-allowed-hostname cors host-whitelist grpc-keepalive-* "
	  "max-concurrent-streams enable-pprof experimental-*", FOREIGN_MISSING },
	{ NULL, NULL },
};

static int reach(const char *place)
{
	return 4 * place_is_public(place) + 2 * place_is_tls(place) + (place[0] != '/');
}

/* Clients that ask for the members want the URL that serves most of them. */
static void find_advertise(struct settings *settings)
{
	const char *listen = settings->listen[0];
	unsigned int i;

	if (settings->advertise[0])
		return;
	for (i = 1; i < settings->n_listen; i++)
		if (reach(settings->listen[i]) > reach(listen))
			listen = settings->listen[i];
	place_url(listen, settings->advertise, sizeof(settings->advertise));
}

static bool is_for_monitors(const struct http1 *http1)
{
	return http1->verb == HTTP_GET &&
	       (pages_have(http1) || bytes_are(http1_path(http1), "/version"));
}

static void take_request(struct http1 *http1, struct bytes body)
{
	const bool monitor = http1->connection->monitor;

	/* Its probation would end it in the middle of a later request. */
	http1->ends |= monitor;
	if (monitor && !is_for_monitors(http1))
		http_refuse(http1, 404, GRPC_NOT_FOUND, "Not Found");
	else
		http_request(http1, body);
}

static const char *complete(struct settings *settings)
{
	find_advertise(settings);
	if (!settings->progress)
		settings->progress = PROGRESS_MS;
	/* Only root can use the default socket, and root can read the snapshot anyway. */
	if (!settings->snapshot && settings->n_listen == 1 &&
	    !strcmp(settings->listen[0], dialect.listen) && !sd_listen_fds(0))
		settings->snapshot = SETTING_YES;
	return NULL;
}

const struct dialect dialect = {
	.name = "etcd",
	.title = "etcd",
	.program = "paxos-etcd",
	.file = "/etc/paxos/etcd.conf",
	.listen = "/run/paxos-etcd/etcd.sock",
	.port = 2379,
	.prefix = PAXOS_KEYS_ETCD,
	.spare_id = 65521,
	.connections = WIRE_CONNECTIONS,
	.protocol = &http2,
	.preface = "PRI",	/* which is no method of HTTP/1 */
	.keys = keys,
	.n_keys = sizeof(keys) / sizeof(keys[0]),
	.foreign = foreign,
	.exposed = "while authentication is off, its clients are refused, or with AllowAnonymous can read and change all keys",
	.complete = complete,
	.metrics = metrics_calls,
	.stopped = "etcdserver: server stopped",
	.no_leader = "etcdserver: no leader",
	.too_large = "etcdserver: request is too large",
	.first_keys = cluster_first_keys,
	.scope = privileged_scope,
	.delegate = privileged_allow,
	.request = take_request,
	.refuse = http_refuse,
};
