/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_LOOKUP_H
#define _PAXOS_LOOKUP_H

#include <linux/module.h>

static inline void *paxos_unpinned(void *symbol)
{
	if (symbol)
		symbol_put_addr(symbol);
	return symbol;
}

/*
 * A module that is loaded on first use meets, after an upgrade, the older paxos_kv that is still
 * running. The store's functions are stable, but the CRCs of most follow the private layout of
 * struct paxos_kv, so they are looked up by name: only symbol_get() ignores the CRC of a single
 * symbol. An ordinary import must keep paxos_kv loaded.
 */
#define paxos_lookup(function)	((typeof(function) *)paxos_unpinned(symbol_get(function)))

#endif
