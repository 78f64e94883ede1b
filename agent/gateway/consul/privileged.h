/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PRIVILEGED_H
#define _PAXOS_CONSUL_PRIVILEGED_H

/*
 * What the broker does for paxos-consul. It opens the files of ServiceDirectory. And BROKER_PROBE
 * starts the probe, which needs root to become another user than the server. That request has no
 * answer: its socket becomes the probe's, or is closed. With the number COMMANDS_RELOAD it reads
 * the commands of scripts instead: agent/commands.h. With AllowSnapshot, it fetches snapshots.
 */

struct scope;
struct settings;

/* For dialect.scope and dialect.delegate. */
void privileged_scope(struct scope *scope, const struct settings *settings);
void privileged_allow(const struct settings *settings);

#endif
