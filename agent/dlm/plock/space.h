/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_PLOCK_SPACE_H
#define _PAXOS_DLM_PLOCK_SPACE_H

/*
 * The locks of a lockspace in the store, changed by compare-and-put.
 *
 *	dlm/ls/NAME/plock/INODE		all locks of an inode (value.c); 16 hex digits
 *	dlm/ls/NAME/plocker/ID		a session: the stay of host ID; its life
 *
 * A lock belongs to a session, which the create revision of its key names, and ends
 * with it. Every change also compares the mod revision of the host's own session: so
 * no change of a host is made after others have ended its session, and none whose
 * outcome was unknown is made after the host has put the key again.
 */

#include <stdbool.h>
#include <stdint.h>
#include "dlm/plock/locks.h"
#include "dlm/plock/plock.h"
#include "resource/store.h"

#define SPACE_NAME_MAX	64

/**
 * struct space - a lockspace that this host is in
 * @next: for its owner
 * @name: of the lockspace
 * @id: its number in the kernel
 * @self: this host
 * @life: of this host
 * @session: of this host; 0: others have ended it
 * @guard: its key's mod revision
 * @sessions: of all hosts
 * @doubtful: nobody knows what became of the last change
 * @watched: what happens to locks is news for the store
 */
struct space {
	struct space *next;
	char name[SPACE_NAME_MAX + 1];
	uint32_t id;
	uint8_t self;
	uint64_t life;
	uint64_t session;
	uint64_t guard;
	uint64_t sessions[PLOCKS_HOSTS];
	bool doubtful;
	bool watched;
};

/*
 * The locks of one inode as they were when they were last looked at or changed.
 * Errors of all functions are those of the store; after one of them, try again.
 */
struct inode_locks {
	uint64_t mod;
	uint32_t length;	/* of the value that was read */
	struct locks locks;
};

/* Go on with this host's session, or begin one. */
int space_enter(struct space *space, struct store *store);
int space_leave(struct space *space, struct store *store);
/* End the sessions of all but @lives. */
int space_end_others(const char *name, struct store *store,
		     const uint64_t lives[PLOCKS_HOSTS]);
/* Drop locks of sessions that have ended where nobody else would. */
int space_sweep(struct space *space, struct store *store,
		struct inode_locks *locks);

/* With @quorum: as anybody knows them. */
int space_look(struct space *space, struct store *store, uint64_t inode,
	       bool quorum, struct inode_locks *locks);

typedef int (*space_request)(struct locks *locks, const struct lock *want);

/*
 * space_change - have @request change the locks of @inode, in one transaction
 *
 * Returns 0 with *answer, what @request returned; @locks are as they are now.
 */
int space_change(struct space *space, struct store *store, uint64_t inode,
		 space_request request, const struct lock *want,
		 struct inode_locks *locks, int *answer);

/* Below which prefix the locks are. */
#define SPACE_KEY_MAX	(SPACE_NAME_MAX + 48)
void space_prefix(const char *name, char prefix[SPACE_KEY_MAX]);

#endif
