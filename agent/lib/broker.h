/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef _PAXOS_LIB_BROKER_H
#define _PAXOS_LIB_BROKER_H

/*
 * For our own programs, in which a privileged process makes the sockets of an unprivileged
 * one. The shared library does not export this.
 */

#include "paxosclient.h"

/*
 * Open a socket with buffers of @receive and @send bytes (0: the default), and narrow it to
 * the group of @client. Returns its descriptor, or an error of paxos_client_narrow().
 */
int paxos_broker_socket(struct paxos_client *client, const struct paxos_prefix *prefixes,
			size_t n, uint32_t rights, int receive, int send);

/*
 * From now on @client calls @socket whenever it needs one, also to replace those that a
 * reload of the module has made useless. That returns what paxos_broker_socket() does.
 */
void paxos_client_set_broker(struct paxos_client *client,
			     int (*socket)(void *context, int receive, int send),
			     void *context);

#endif
