/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ACL_MODE_H
#define _PAXOS_CONSUL_ACL_MODE_H

/*
 * What protects the data. A gateway enforces the stored mode together with its own settings, and
 * adds those to the stored mode. Only root takes anything away, with paxosctl.
 */

#include "gateway/consul/options.h"

/* On a member, before the mirror is loaded. */
void mode_start(void);
/* Until feed_revision() says that the mirror was loaded, this has only the host's own settings. */
enum mode mode_now(void);
/* The name that policies and identities are matched with. */
const char *mode_datacenter(void);

#endif
