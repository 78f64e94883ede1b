/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_OPTIONS_H
#define _PAXOS_ZOOKEEPER_OPTIONS_H

#include <stdint.h>

/* The settings that only this gateway has (dialect.c). Times are in ms. */
struct options {
	uint32_t min_timeout, max_timeout;
	uint32_t reap_interval;
	uint32_t words;	/* see words_allow(); 0: the usual ones */
	char super_digest[256];
};

extern struct options options;

#endif
