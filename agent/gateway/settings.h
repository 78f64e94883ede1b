/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_SETTINGS_H
#define _PAXOS_GATEWAY_SETTINGS_H

/* A gateway's configuration file: lines "Key = value", without sections. */

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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

/* Parse "yes" or "no"; the path of a file. Both return NULL, or what @value must be. */
const char *settings_flag(bool *flag, const char *value);
const char *settings_path(char path[PATH_MAX], const char *value);
/* The same for a size that can be raised up to what the store takes in a value. */
const char *settings_value_size(uint64_t *size, const char *value);

/* For the dialect's table: the keys that every gateway has. */
const char *settings_group(struct settings *settings, const char *value);
const char *settings_user(struct settings *settings, const char *value);
const char *settings_listen(struct settings *settings, const char *value);
const char *settings_metrics_listen(struct settings *settings, const char *value);
const char *settings_allow_plaintext(struct settings *settings, const char *value);
const char *settings_allow_anonymous(struct settings *settings, const char *value);
const char *settings_certificate(struct settings *settings, const char *value);
const char *settings_private_key(struct settings *settings, const char *value);
const char *settings_client_ca(struct settings *settings, const char *value);
const char *settings_revocation_list(struct settings *settings, const char *value);
const char *settings_cipher_priority(struct settings *settings, const char *value);
const char *settings_prefix(struct settings *settings, const char *value);
const char *settings_quota(struct settings *settings, const char *value);
const char *settings_metrics(struct settings *settings, const char *value);
/* For the dialects whose original has the like. */
const char *settings_snapshot(struct settings *settings, const char *value);
const char *settings_max_txn_ops(struct settings *settings, const char *value);

#endif
