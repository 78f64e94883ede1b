/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FUZZ_FUZZ_H
#define _SELFTESTS_FUZZ_FUZZ_H

#include "core/core.h"
#include "core/wire.h"
#include "input.h"

/* Mostly small, at times anything. */
u64 input_u64(struct input *in);

/* A message with room for what it points to, made of @in; near @slot. */
struct made {
	struct paxos_message message;
	struct paxos_item items[PAXOS_ITEMS_MAX];
	struct paxos_range ranges[PAXOS_RANGES_MAX];
};

void message_from(struct input *in, struct made *made, u64 slot);

#endif
