// SPDX-License-Identifier: GPL-2.0
#include <linux/paxos_fence.h>
#include "address.h"
#include "base/lookup.h"

struct address_store paxos_address_store __ro_after_init;

/* An import whose CRC is stable: it makes this module depend on paxos_kv. */
static typeof(paxos_fenced_check) * const dependency __used = paxos_fenced_check;

int __init paxos_address_store_init(void)
{
	struct address_store *store = &paxos_address_store;

	store->open = paxos_lookup(paxos_kv_open);
	store->close = paxos_lookup(paxos_kv_close);
	store->allow_reserve = paxos_lookup(paxos_kv_allow_reserve);
	store->read = paxos_lookup(paxos_kv_read);
	store->acquire = paxos_lookup(paxos_lock_acquire);
	store->release = paxos_lookup(paxos_lock_release);
	store->held = paxos_lookup(paxos_lock_held);
	return store->open && store->close && store->allow_reserve && store->read &&
	       store->acquire && store->release && store->held ? 0 : -ENOENT;
}
