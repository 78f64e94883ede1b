/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_STORE_ENTRY_H
#define _PAXOSCTL_STORE_ENTRY_H

#include <stdbool.h>
#include <stddef.h>

/* Would the store take @value for one of its entries? */
bool store_entry_is(const void *value, size_t length);

/*
 * Say what the chosen @value does to the store, in the words of kv: "put
 * greeting hello". The caller frees it. NULL: it is not for the store.
 */
char *store_entry_text(const void *value, size_t length);

#endif
