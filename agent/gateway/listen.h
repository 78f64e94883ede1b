/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_LISTEN_H
#define _PAXOS_ETCD_LISTEN_H

/* Where clients connect: see Listen in the manual of the configuration file. */

#include <stddef.h>
#include "common/daemon.h"
#include "gateway.h"

#define LISTEN_SIZE 108	/* sun_path */

/*
 * Write the path, or the IP address and port, that @text names into @place. Returns NULL,
 * or what @text should have been: the end of "must be".
 */
const char *listen_parse(char place[LISTEN_SIZE], const char *text);
/*
 * Listen on what systemd gives, or else on all that the settings name. Returns 0, or the
 * exit status with a sentence in @error.
 */
int listen_start(struct gateway *gateway, char *error, size_t size);
void listen_stop(struct gateway *gateway);

#endif
