/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_TARGET_H
#define _PAXOS_MIGRATE_ETCD_TARGET_H

/* The new cluster's first member. paxosd and paxos-etcd judge their own files. */

/* The Prefix of the gateway's configuration file. @path: NULL for the default. */
const char *target_prefix(const char *path);
/* Exit unless a snapshot can be restored for paxosd's file @config. */
void target_check(const char *config);
/* Replace this process with one that restores the snapshot in @fd. */
_Noreturn void target_restore(const char *config, int fd);

#endif
