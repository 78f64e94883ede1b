/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_FEED_H
#define _PAXOS_CONSUL_FEED_H

/*
 * Loads the mirror, and passes the feed's changes to it and to the topics of blocking queries.
 * While the feed does not run, the mirror keeps what it had, for DNS.
 */

#include "gateway/store/feed.h"

void feed_start(void);

#endif
