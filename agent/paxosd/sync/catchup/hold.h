/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CATCHUP_HOLD_H
#define _PAXOSD_CATCHUP_HOLD_H

/*
 * Keeps the log for members that are catching up from this one. A large snapshot
 * takes minutes to copy. If the values after it were trimmed meanwhile, the
 * member would have to copy the next one, and so on for as long as the load lasts.
 */

#include <stdbool.h>
#include <stdint.h>
#include <linux/paxos.h>

/**
 * struct log_hold - the serve thread's, for one member
 * @active: the member needs the values after @slot
 * @until: when it should have come back for them; 0: it is connected
 */
struct log_hold {
	bool active;
	uint64_t slot;
	uint64_t until;
};

/* The member has asked for the values after @slot, or for the state at it. */
void hold_begin(struct log_hold *hold, uint64_t slot);
/* It has all @size bytes of that state: wait while it hangs up and checks them. */
void hold_linger(struct log_hold *hold, uint64_t size);
/*
 * End the holds that are over, and tell the disk thread of the rest. @connected:
 * members, by 1 << (id - 1). Returns whether any is left.
 */
bool holds_update(struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1], uint64_t connected);
/* For the disk thread: keep the values after this slot; UINT64_MAX: no hold. */
uint64_t holds_limit(void);

#endif
