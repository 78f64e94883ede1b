/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_SHARED_H
#define _PAXOS_FAILOVER_SHARED_H

/*
 * Shared definitions. One process on each host copies them from the store to SHARED_COPIES, and
 * has systemd run a paxos-failover@ for each. Neither trusts them: see settings_read_shared().
 */

#include "lib/paxosclient.h"
#include "member/netlink.h"
#include "settings.h"

#define SHARED_LOCAL	"/etc/paxos/"
#define SHARED_COPIES	"/var/lib/paxos-failover/"

/* As settings_read(). If @path is missing from SHARED_LOCAL, this reads the copy with its name. */
int shared_read(struct settings *settings, const char *path, bool lenient, char *error, size_t size);
/* As settings_read_shared(), without the message. */
int shared_parse(struct settings *settings, const char *name, struct paxos_bytes text);
/* Does the definition of another service on this host have a part of service @name? Then why; or NULL. */
const char *shared_find_rival(const struct settings *settings, const char *name);
/* Keep the copies current, until a signal ends the process. It returns only after an error. */
int shared_run(struct netlink *kernel, uint32_t group);

#endif
