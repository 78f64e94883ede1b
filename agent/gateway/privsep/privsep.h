/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PRIVSEP_H
#define _PAXOS_GATEWAY_PRIVSEP_H

/*
 * The steps of privilege separation, in the order in which main.c takes them. Those with an @error
 * return 0, or an exit status with a sentence there.
 */

#include "gateway/gateway.h"

/* Look up the user. */
int privsep_configure(const struct settings *settings, char *error, size_t size);
/* Fork the broker. Signals must be blocked. */
int privsep_start(struct gateway *gateway, char *error, size_t size);
/* Have the gateway fail if the broker ends. Returns less than 0 if it cannot. */
int privsep_watch(struct gateway *gateway);
/* Narrow the store's sockets and drop all privileges, before there is a second thread. */
int privsep_drop(struct gateway *gateway, char *error, size_t size);
void privsep_stop(void);

#endif
