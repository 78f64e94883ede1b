/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_FORWARD_H
#define _PAXOS_CONSUL_DNS_FORWARD_H

/* Asks the recursors, one after the other. */

#include <sys/queue.h>
#include "server.h"

struct metrics_page;

/* @done gets a response to the question, with NOERROR or NXDOMAIN; or a @length of 0. */
struct waiter {
	SLIST_ENTRY(waiter) link;
	void (*done)(struct waiter *waiter, const uint8_t *response, size_t length);
};

/* 0, or an exit status with a sentence in @error. */
int forward_configure(char *error, size_t size);
/* May @peer use the recursors? */
bool forward_offered(const union address *peer);
/* @name is uncompressed, and replaces the question's. If this fails, @waiter is not called. */
bool forward_ask(struct waiter *waiter, const uint8_t *name, const struct question *question);
void forward_metrics(struct metrics_page *page);

#endif
