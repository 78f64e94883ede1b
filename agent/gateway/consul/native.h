/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_NATIVE_H
#define _PAXOS_CONSUL_NATIVE_H

/* List the services of `paxosctl service register` in the catalog. */
void native_start(void);

#endif
