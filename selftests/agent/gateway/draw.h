/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_DRAW_H
#define _PAXOS_GATEWAY_DRAW_H

#include "gateway/etcd/grpc/message.h"

/* Random messages, the same for the same *@state. */
uint64_t draw_number(uint64_t *state);
/* Some fields of @message; all is from @arena. */
void *draw_message(uint64_t *state, const struct message *message, struct arena *arena);

/* All of api.h that clients send or get; ends with NULL. */
extern const struct message *const draw_messages[];

#endif
