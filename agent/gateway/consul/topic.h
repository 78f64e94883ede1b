/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_TOPIC_H
#define _PAXOS_CONSUL_TOPIC_H

/*
 * The indexes of blocking queries. A topic is a string that names a result, and its index is
 * the revision in which that last changed. A change costs nothing for queries of other topics.
 *
 * Topics that have not changed since the start, or were forgotten, share one older index.
 */

#include "gateway/arena.h"
#include "kv/core/span.h"

/* It ends when it is @woken, so many changes cost no more than one. @woken must not subscribe. */
struct subscription {
	struct kv_span span;
	void (*woken)(struct subscription *subscription, uint64_t revision);
};

/* Raise the index of @topic, and wake its subscribers. */
void topic_touch(const char *topic, uint64_t revision);
/* Only wake them: they find the index in what they read. */
void topic_wake(struct bytes topic, uint64_t revision);
/* Anything may have changed up to @revision. */
void topics_reset(uint64_t revision);
/* Of @topic, or the highest of all that begin with it. Never 0. */
uint64_t topic_index(const char *topic, bool prefix);

/* @topic must outlive the subscription. Nothing happens if that has not ended. */
void topic_subscribe(struct subscription *subscription, const char *topic, bool prefix);
void topic_unsubscribe(struct subscription *subscription);

#endif
