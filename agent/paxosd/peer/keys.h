/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KEYS_H
#define _PAXOSD_KEYS_H

/*
 * Changing the group's key while everything runs. The file names one key that this
 * host uses, and perhaps another one that it accepts. So first all hosts accept both,
 * then all use the new one, then none accepts the old one. A reload that would cut
 * a member off is refused.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "member/config.h"
#include "peer/frame.h"
#include "peer/heartbeat.h"

/* heartbeat_key_id() of the key that a host uses, and of another one, or 0. */
struct keys {
	uint32_t uses;
	uint32_t also;
};

struct keys keys_of(const struct config *config);
/* Believe heartbeats with either key, in the forms that Encryption allows. */
void keys_filter(const struct config *config, struct heartbeat_filter *filter);

/*
 * May this host go on with the keys of @next? If not, it returns false with a
 * sentence in @error. Members in @ignored count only if they were heard. The heart thread's.
 */
bool keys_may_follow(const struct config *next, uint64_t ignored, char *error, size_t size);

/*
 * The keys for connections between agents, from Key or, if @other, from OtherKey.
 * False: there is none. Any thread's.
 */
bool keys_frame(bool other, struct frame_keys *keys);
/* Must this host's connections be encrypted? Any thread's. */
bool keys_encrypt(void);

#endif
