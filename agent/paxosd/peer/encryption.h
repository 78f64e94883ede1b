/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ENCRYPTION_H
#define _PAXOSD_ENCRYPTION_H

/*
 * Changing Encryption while everything runs: first all hosts go to send, then all to yes,
 * or back the same way. Heartbeats tell each member's setting, so a reload that would cut
 * a member off is refused, and settings that do not fit are reported. Without the line, the
 * agent takes these steps itself: see ../README.md. All of this is the heart thread's.
 */

#include "kernel/group.h"
#include "member/control.h"

/**
 * struct encryption - plain heartbeats that were refused
 * @refused: how many
 * @last: when the last one came, by member; 0: never
 */
struct encryption {
	uint64_t refused;
	uint64_t last[PAXOS_NL_MEMBERS_MAX + 1];
};

/*
 * May this host change to @next, an enum paxos_nl_encryption? If not, it returns false with
 * a sentence in @error. @suspected: the silent agents, by 1 << (id - 1).
 */
bool encryption_may_follow(const struct group_state *state,
			   uint64_t suspected, uint8_t next, char *error, size_t size);
/* The mode that a host without an Encryption line should have next. */
uint8_t encryption_choose(const struct group_state *state, uint64_t suspected);
/* The members that encrypt while this host does not, by 1 << (id - 1). */
uint64_t encryption_at_odds(void);
/* Raise or clear WARNING_ENCRYPTION and WARNING_PLAIN_TRAFFIC. */
void encryption_watch(const struct group_state *state, uint64_t suspected, uint64_t now);
void encryption_list(struct control_encryption *list);

#endif
