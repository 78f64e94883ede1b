/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_PLAN_H
#define _PAXOS_ZOOKEEPER_PLAN_H

#include "request.h"
#include "txn.h"

/* Writes that add data leave this much of the store to deletes and sessions. */
#define HEADROOM (512 << 10)

/*
 * Build the transaction of a write:
 *
 *	IF	it is this write's turn in the session, and the ACLs are those of its targets
 *	THEN	raise the turn; read what the answer needs; and for each op, REQUIRE what it
 *		needs and do it. A failed compare undoes all ops, and its position names the error
 *	ELSE	read the session's key
 *
 * No compare is about something that other clients' writes change by the way, so these never
 * make it fail. That does not hold for a multi in bulk: see bulk.h.
 *
 * Every host decrypts, logs and applies each item, so FORM_TERSE has as few as possible. It has no
 * ELSE, and one range reads the node after the put. If no other check could fail, it leaves
 * a missing node to the put.
 */
void plan_write(struct batch *txn, struct request *request);

#endif
