/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_V2_H
#define _PAXOS_MIGRATE_ETCD_V2_H

#include "remote.h"

/* Say what etcd's v2 store has, which is never copied. Exits if it has keys, unless @allowed. */
void v2_check(const struct remote *remote, bool allowed);

#endif
