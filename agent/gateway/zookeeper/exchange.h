/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_EXCHANGE_H
#define _PAXOS_ZOOKEEPER_EXCHANGE_H

/* The server's side of SASL, with Cyrus SASL. ZooKeeper uses no security layer. */

#include "gateway/arena.h"

enum exchange_state {
	EXCHANGE_GOES_ON,
	EXCHANGE_DONE,
	EXCHANGE_REFUSED,
	EXCHANGE_BROKEN,	/* the fault is the gateway's */
};

/**
 * struct exchange - all 0 at first
 * @kerberos: the mechanism is GSSAPI, not DIGEST-MD5
 * @answer: to the last token; valid until the next step
 * @name: the client's id, once it is done
 * @why: it was refused or is broken
 */
struct exchange {
	struct sasl_conn *sasl;
	bool kerberos;
	enum exchange_state state;
	struct bytes answer;
	char *name;
	char why[512];
};

/* Load the mechanisms that are configured, and check their files. NULL, or what is wrong. */
const char *exchanges_start(void);
/* Take the client's next token. This may block, and only one thread may call it. */
void exchange_step(struct exchange *exchange, struct bytes token);
void exchange_end(struct exchange *exchange);

#endif
