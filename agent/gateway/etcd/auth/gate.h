/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_GATE_H
#define _PAXOS_ETCD_AUTH_GATE_H

/* Admits or refuses every request of a client before its method sees it. */

#include "gateway/net/call.h"

/*
 * For the methods of Auth, whose @take runs right after a round. Once they have waited
 * for anything, this checks the caller anew and calls @take again, or ends the call.
 */
void auth_gate_again(struct call *call);

#endif
