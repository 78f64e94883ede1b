/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_SETTINGS_H
#define _PAXOS_ETCD_SETTINGS_H

/* etcd.conf: lines "Key = value", without sections. See etcd.conf(5). */

#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <linux/paxos_keys.h>

#define SETTINGS_FILE	"/etc/paxos/etcd.conf"
#define SETTINGS_LISTEN "/run/paxos-etcd/etcd.sock"
#define SETTINGS_PREFIX PAXOS_KEYS_ETCD
#define SETTINGS_LIST	8
#define SETTINGS_TEXT	128

/**
 * struct settings - what the file says
 * @group: 0: the only one on this host
 * @listen: list of @n_listen: paths of unix sockets, and loopback addresses with port
 * @prefix: of all keys of clients in the store
 * @advertise: the URL by which clients reach this member; never ""
 * @metrics: "": not set
 */
struct settings {
	uint32_t group;
	char *listen[SETTINGS_LIST];
	unsigned int n_listen;
	char prefix[SETTINGS_TEXT];
	char advertise[SETTINGS_TEXT];
	char metrics[PATH_MAX];
};

/* 0, or -1 with a sentence in @error that names file and line. */
int settings_read(struct settings *settings, const char *path, char *error,
		  size_t size);
void settings_free(struct settings *settings);

#endif
