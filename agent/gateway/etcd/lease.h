/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_LEASE_H
#define _PAXOS_ETCD_LEASE_H

#include <stdint.h>

/* An id that nobody has, as good as certainly. */
int64_t lease_draw(void);

#endif
