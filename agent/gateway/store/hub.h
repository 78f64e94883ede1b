/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_HUB_H
#define _PAXOS_ETCD_HUB_H

/*
 * Who wants to know what happens to keys. One watch in the kernel serves all that have
 * seen the past; the others catch up by themselves first. Somebody who cannot take more
 * just leaves, and later joins again at the same place: nothing is kept for him.
 */

#include "gateway/net/pace.h"
#include "kv/core/span.h"
#include "pull.h"

enum watcher_state {
	WATCHER_AWAY,
	WATCHER_WAITS,	 /* for the hub to know where "now" is */
	WATCHER_BEHIND,	 /* catches up */
	WATCHER_WRONG,	 /* could not catch up, and tries again later */
	WATCHER_PRESENT,
};

/**
 * struct watcher - whoever watches owns it, and clears it first
 * @pull: its key, end and before are set by the owner. next: the first revision that
 *	  is wanted, 0: the next one to come
 * @began: the place is known; @revision is the present one. Called once after each
 *	   hub_join(), perhaps before that returns. May be NULL
 * @changed: takes what has happened, if anything has. pull.next: all below it is known
 * @lost: it has left, as what it wants was compacted, or does not fit in memory
 * @curious: call @changed also if nothing has happened, after hub_hurry()
 *
 * Callbacks may make any watcher leave, or free it after that.
 */
struct watcher {
	struct pull pull;
	void (*began)(struct watcher *watcher, uint64_t revision);
	void (*changed)(struct watcher *watcher, const struct change *changes,
			size_t n);
	void (*lost)(struct watcher *watcher);
	bool curious;

	enum watcher_state state;
	unsigned int starved;
	struct kv_span span;
	struct task task;
	size_t first, last, matches;
	struct watcher *next, **at;
};

void hub_join(struct gateway *gateway, struct watcher *watcher);
void hub_leave(struct watcher *watcher);
/* In changed(): leave without these changes, and get them after the next hub_join(). */
void hub_decline(struct watcher *watcher, const struct change *changes);
/*
 * In changed(): a bundle that has these changes, for bundle_put(). It may have earlier revisions
 * and other keys, too. NULL: out of memory.
 */
struct bundle *hub_keep(void);
/* All below this revision is known to @watcher. */
uint64_t hub_next(const struct watcher *watcher);
/*
 * The present revision, if that is what @watcher waits at. 0: it has to catch up, or what it
 * wants is yet to come.
 */
uint64_t hub_present(const struct watcher *watcher);
/* Find out about all revisions that any answer has named so far. */
void hub_hurry(struct gateway *gateway);

void hub_stop(void);

#endif
