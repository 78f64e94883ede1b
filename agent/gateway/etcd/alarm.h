/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_ALARM_H
#define _PAXOS_ETCD_ALARM_H

#include "gateway/store/store.h"

/* Is NOSPACE raised, according to this answer to PAXOS_OP_INFO? */
bool alarm_raised(const struct paxos_result *info);

/* The bytes that count towards it: without history, if the store drops that by itself. */
static inline uint64_t alarm_in_use(const struct paxos_result *info)
{
	return info->info.automatic ? info->info.live : info->info.used;
}

#endif
