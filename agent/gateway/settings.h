/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_SETTINGS_H
#define _PAXOS_GATEWAY_SETTINGS_H

/* A gateway's configuration file: lines "Key = value", without sections. */

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <linux/paxos_kv.h>
#include "base/config_table.h"

#define SETTINGS_LIST	8
#define SETTINGS_TEXT	128
#define SETTINGS_TXN_OPS 4096

enum setting { SETTING_UNSET, SETTING_NO, SETTING_YES };

/**
 * struct settings - what the file says
 * @path: of the file
 * @group: 0: see service_group()
 * @user: that handles clients; "": the default
 * @listen: list of @n_listen: places, as place.h describes them
 * @metrics_listen: likewise
 * @default_listen: the file has no Listen
 * @allow_plaintext: also beyond loopback
 * @allow_anonymous: other hosts need neither a token nor a certificate
 * @tokens: the dialect admits nobody without a token
 * @certificate, @private_key, @client_ca, @revocation_list, @cipher_priority: "": not set
 * @server_ca: signs the servers that a @remote gateway connects to; "": not set
 * @remote: it runs outside the group, without a store
 * @prefix: of all keys of clients in the store
 * @quota: how many bytes they may take; 0: any number
 * @advertise: how clients reach this member, as the dialect spells it; never ""
 * @metrics: "": not set
 * @progress: ms between the reports that an idle watch gets, if it asks for any
 * @txn_ops: the most operations in a transaction; 0: the dialect's default
 * @snapshot: clients may fetch a snapshot of the whole group
 */
struct settings {
	const char *path;
	uint32_t group;
	char user[SETTINGS_TEXT];
	char *listen[SETTINGS_LIST];
	unsigned int n_listen;
	char *metrics_listen[SETTINGS_LIST];
	unsigned int n_metrics_listen;
	bool default_listen;
	bool allow_plaintext;
	bool allow_anonymous;
	bool tokens;
	char certificate[PATH_MAX];
	char private_key[PATH_MAX];
	char client_ca[PATH_MAX];
	char revocation_list[PATH_MAX];
	char cipher_priority[4 * SETTINGS_TEXT];
	char server_ca[PATH_MAX];
	bool remote;
	char prefix[SETTINGS_TEXT];
	uint64_t quota;
	char advertise[SETTINGS_TEXT];
	char metrics[PATH_MAX];
	uint32_t progress;
	uint32_t txn_ops;
	enum setting snapshot;
};

/* 0, or -1 with a sentence in @error that names file and line. */
int settings_read(struct settings *settings, const char *path, char *error,
		  size_t size);
void settings_free(struct settings *settings);

static inline bool settings_have_tls(const struct settings *settings)
{
	return settings->certificate[0] || settings->server_ca[0];
}

/* Does nothing in the file stop unknown clients at a port that uses @tls, or does not? */
static inline bool settings_unguarded(const struct settings *settings, bool tls)
{
	return !settings->allow_anonymous && !settings->tokens && !(tls && settings->client_ca[0]);
}

/* The first such place of Listen that other hosts can reach, or NULL. */
const char *settings_unguarded_place(const struct settings *settings);

/* Takes dialect.tokens. */
#define SETTINGS_UNGUARDED \
	"lets in anyone on other hosts: set %s, or ClientCA with https://, or AllowAnonymous = yes"

/* For the dialect's table: kinds of values. A gateway puts a header before the client's bytes. */
#define SETTINGS_PATH(...) \
	.field = { CONFIG_TYPE_FILE, __VA_ARGS__, 0, 0, "the absolute path of a file", NULL }
#define SETTINGS_TIME(variable) CONFIG_RANGE(TIME, CONFIG_GLOBAL(variable), 100, 3600000, \
	"a time from 100ms to 3600s, such as 10s")
#define SETTINGS_VALUE_SIZE(variable) \
	CONFIG_RANGE(SIZE, CONFIG_GLOBAL(variable), 64 << 10, PAXOS_KV_VALUE_MAX - 1024, \
		     "a size from 64K to 1535K, which is the most that the store takes")

/* The keys that every gateway has. */
#define SETTINGS_KEYS \
	CONFIG_KEY_GROUP, \
	{ "User", 0, CONFIG_STRING(TEXT, CONFIG_SETTING(user), "the name of a user") }, \
	{ "Listen", CONFIG_REPEATED | CONFIG_LIST, .set = settings_listen }, \
	{ "AllowPlaintext", 0, CONFIG_BOOL(CONFIG_SETTING(allow_plaintext)) }, \
	{ "AllowAnonymous", 0, CONFIG_BOOL(CONFIG_SETTING(allow_anonymous)) }, \
	{ "Certificate", CONFIG_PATH, SETTINGS_PATH(CONFIG_SETTING(certificate)) }, \
	{ "PrivateKey", CONFIG_PATH | CONFIG_SECRET, SETTINGS_PATH(CONFIG_SETTING(private_key)) }, \
	{ "ClientCA", CONFIG_PATH, SETTINGS_PATH(CONFIG_SETTING(client_ca)) }, \
	{ "RevocationList", CONFIG_PATH, SETTINGS_PATH(CONFIG_SETTING(revocation_list)) }, \
	{ "CipherPriority", 0, CONFIG_STRING(TEXT, CONFIG_SETTING(cipher_priority), \
					     "a GnuTLS priority string of at most 511 bytes") }, \
	{ "Prefix", 0, .set = settings_prefix }, \
	{ "Quota", 0, CONFIG_RANGE(SIZE, CONFIG_SETTING(quota), 1, 1ULL << 40, \
				   "a size of up to 1T with its unit, such as 256M") }, \
	CONFIG_KEY_METRICS, \
	{ "MetricsListen", CONFIG_REPEATED | CONFIG_LIST, .set = settings_metrics_listen }

/* For the dialects whose original has the like. */
#define SETTINGS_KEY_SNAPSHOT \
	{ "AllowSnapshot", 0, CONFIG_WORD(CONFIG_SETTING(snapshot), settings_words, "yes or no") }
#define SETTINGS_KEY_TXN_OPS { "MaxTxnOps", 0, \
	CONFIG_RANGE(NUMBER, CONFIG_SETTING(txn_ops), 1, SETTINGS_TXN_OPS, "a number from 1 to 4096") }

extern const char *const settings_words[3];
const char *settings_listen(struct settings *settings, const char *value);
const char *settings_metrics_listen(struct settings *settings, const char *value);
const char *settings_prefix(struct settings *settings, const char *value);

#endif
