/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_KV_LOOKUP_H
#define _PAXOSD_KERNEL_KV_LOOKUP_H

#include <stddef.h>
#include <stdint.h>
#include "member/control.h"

/* Look @key up in this host's store, which the host holds from then on. */
void kv_lookup(uint32_t group, const void *key, size_t length,
	       struct kv_held *held);

#endif
