/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_LISTEN_H
#define _PAXOS_ETCD_LISTEN_H

/* Where clients connect: see Listen in the manual of the configuration file. */

#include <stddef.h>
#include "base/daemon.h"
#include "gateway/gateway.h"

/*
 * Listen on what systemd gives, or else on Listen; and on MetricsListen. Returns 0, or the
 * exit status with a sentence in @error.
 */
int listen_start(struct gateway *gateway, char *error, size_t size);
/* Until this is called, clients wait in the sockets' backlogs. */
void listen_accept(struct gateway *gateway);
void listen_stop(struct gateway *gateway);

#endif
