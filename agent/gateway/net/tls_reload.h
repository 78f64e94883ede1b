/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_TLS_RELOAD_H
#define _PAXOS_GATEWAY_TLS_RELOAD_H

/* Keeps the wire's @tls_files up to date. A thread watches and reads the files. */

#include "gateway/gateway.h"

/*
 * Read the files, if there is a Certificate. Returns 0, or the exit status with a sentence
 * in @error.
 */
int tls_reload_start(struct gateway *gateway, char *error, size_t size);
/* Start the thread. Returns as above. */
int tls_reload_watch(char *error, size_t size);
/* Read them again, even if they seem unchanged. */
void tls_reload_now(void);
void tls_reload_stop(struct gateway *gateway);

#endif
