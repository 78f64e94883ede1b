/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_CONSUL_QUERY_H
#define _PAXOS_NET_CONSUL_QUERY_H

/*
 * Follows a key with blocking queries on $HOME_HOST, and changes it through any host. It makes
 * one change at a time, because the next one would wake a query that has missed it. The trace
 * for ../queries.awk goes to $TRACE.
 */

void consul_query_begin(unsigned int process);
/* Take one step, without waiting for the query. @value has never been written. */
void consul_query_step(const char *value);

#endif
