/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_ECHO_H
#define _PAXOS_GATEWAY_ECHO_H

#include "gateway/etcd/api.h"
#include "gateway/etcd/probe.h"
#include "gateway/net/call.h"
#include "gateway/gateway.h"

/*
 * What the methods of echo.c have seen. @late: the next range waits for echo_answer(), and
 * a @probe, which was asked for @probed, waits for the test to call its done().
 */
struct echo {
	bool late;
	unsigned int taken;
	unsigned int gone;
	unsigned int closed;
	unsigned int room;
	unsigned int held;
	struct probe *probe;
	unsigned int probed;
	struct group group;
};

extern struct echo echo;

void echo_clear(void);
/* Answer what waits, as the store does, and return the key that was asked for. */
struct bytes echo_answer(void);

#endif
