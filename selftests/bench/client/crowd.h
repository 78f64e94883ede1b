/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_CROWD_H
#define _BENCH_CROWD_H

#include "../bench.h"

/* Many clients in one process. Each program defines its own struct client. */
struct client;

/*
 * @servers is a list of [HOST:]PORT with commas, where HOST is the number of a namespace of
 * topology.sh. Enters the namespace of the next server in turn, and returns its port.
 */
int crowd_next_server(const char *servers);
void crowd_add(struct client *client, int fd);
/* Waits for input, and passes each client that has some to @receive. */
void crowd_poll(const char *operation, void (*receive)(struct client *client));
/* A number below @n. Every process draws the same ones. */
uint32_t crowd_draw(uint32_t n);

#endif
