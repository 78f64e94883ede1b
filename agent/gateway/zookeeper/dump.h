/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_DUMP_H
#define _PAXOS_ZOOKEEPER_DUMP_H

/* The four-letter word dump: all sessions and their ephemeral nodes. One runs at a time. */

struct client;

/* Begin one, or have @client pumped when it can. The answer closes the connection. */
void dump_begin(struct client *client);
/* @client has gone. */
void dump_forget(struct client *client);

#endif
