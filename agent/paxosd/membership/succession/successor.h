/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SUCCESSION_SUCCESSOR_H
#define _PAXOSD_SUCCESSION_SUCCESSOR_H

/* A new history's side: it notifies the members of former clusters, and reports their answers. */

#include "kernel/members.h"
#include "membership/succession/history.h"
#include "peer/notice.h"

/* The heart thread's. Notices go wherever none of @members is, apart from the @suspected. */
void successor_send(const struct members *members, uint64_t suspected);
void successor_receive(struct notice *notice, const union address *from);
/* The succession thread's. True: there are former clusters. */
bool successor_follow(const struct history *history);

#endif
