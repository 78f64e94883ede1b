/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_ECHO_H
#define _PAXOS_GATEWAY_ECHO_H

#include "gateway/etcd/api.h"
#include "gateway/call.h"
#include "gateway/gateway.h"

/* What the methods of echo.c have seen. @late: the next range waits for echo_answer(). */
struct echo {
	bool late;
	unsigned int taken;
	unsigned int gone;
	unsigned int closed;
	unsigned int room;
	unsigned int held;
};

extern struct echo echo;

void echo_clear(void);
/* Answer what waits, as the store does, and return the key that was asked for. */
struct bytes echo_answer(void);
/* The same for an Alarm; returns its action. */
int echo_answer_alarm(void);

#endif
