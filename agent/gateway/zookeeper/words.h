/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_WORDS_H
#define _PAXOS_ZOOKEEPER_WORDS_H

/* The four-letter words, which come in place of the length of a connection's first frame. */

#include <stdbool.h>
#include <stdint.h>

#define WORD 4

struct client;

/* Is it one of ZooKeeper's, whether it is answered here or only refused? */
bool words_know(const uint8_t word[WORD]);
/* False: the client has to wait, and will be pumped. */
bool words_answer(struct client *client, const uint8_t word[WORD]);

#endif
