/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_WORDS_H
#define _PAXOS_ZOOKEEPER_WORDS_H

/* The four-letter words, which come in place of the length of a connection's first frame. */

#include <stdbool.h>
#include <stdint.h>

#define WORD 4

struct buffer;
struct client;

/* Is it one of ZooKeeper's, whether it is answered here or only refused? */
bool words_know(const uint8_t word[WORD]);
/* False: the client has to wait, and will be pumped. */
bool words_answer(struct client *client, const uint8_t name[WORD]);
/* For FourLetterWords: answer @name, or all if it is "*". False: ZooKeeper has no such word. */
bool words_allow(const char *name);
/* Append up to 511 bytes. */
__attribute__((format(printf, 2, 3)))
void words_print(struct buffer *out, const char *format, ...);

#endif
