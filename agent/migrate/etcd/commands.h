/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_COMMANDS_H
#define _PAXOS_MIGRATE_ETCD_COMMANDS_H

#include "remote.h"

/* The command line; see paxos-etcd-migrate(8). NULL or 0: not given. */
struct options {
	struct access source;
	struct access destination;
	const char *config;
	const char *gateway_config;
	uint64_t limit;
	bool allow_writes;
	bool allow_no_auth;
	bool allow_older;
	bool allow_v2;
	bool dry_run;
};

/* Each returns the exit status, or exits. */
int run_import(const struct options *options);
int run_verify(const struct options *options);
int run_export(const struct options *options);

#endif
