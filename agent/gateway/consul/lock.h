/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_LOCK_H
#define _PAXOS_CONSUL_LOCK_H

/* The holders of keys, and the lock-delay. */

#include "batch.h"
#include "mirror.h"

/* The same batch must put the value of @key. */
void lock_take(struct batch *batch, const char *key, const struct record *session);
void lock_release(struct batch *batch, const char *key);
/* Its session has ended: release or delete its key, unless @lock has changed meanwhile. */
void lock_break(struct batch *batch, const struct record *lock);
/* @delay may be NULL. It counts from when this gateway saw it, so no clocks are compared. */
bool lock_delayed(const struct record *delay);

#endif
