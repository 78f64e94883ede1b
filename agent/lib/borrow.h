/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef _PAXOS_LIB_BORROW_H
#define _PAXOS_LIB_BORROW_H

/* Netlink sockets from paxos-access. The shared library does not export this. */

#include <stdint.h>

#define BORROW_DIRECTORY	"/run/paxos-access"
#define BORROW_HINT		"To use the store in a container, mount a user's socket at " \
				BORROW_DIRECTORY ": see paxos-access(8)"

/*
 * The one packet of a connection, which carries a socket unless @error is negative.
 * @uid: whose grants it carries. Containers bring their own library, so this only grows.
 */
struct borrow_answer {
	int32_t error;
	uint32_t uid;
	char text[248];
};

/* All sockets of a client must belong to one namespace. @last: the latest answer */
struct borrower {
	enum { BORROW_UNDECIDED, BORROW_NEVER, BORROW_ALWAYS } mode;
	struct borrow_answer last;
};

/* A socket; or -1, and if borrower->last.error is 0, the caller is to open its own. */
int paxos_borrow(struct borrower *borrower, uint32_t timeout);

#endif
