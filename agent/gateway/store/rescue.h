/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_RESCUE_H
#define _PAXOS_GATEWAY_RESCUE_H

/*
 * For store.c. Deleting, expiring and marking as failed need a few puts, which a full store
 * refuses. Such a change is then sent again, into the room that the store reserves above its
 * limit. Half of that room stays for fencing. Only a few go at a time, because they also get
 * reserved places.
 */

#include "store.h"

/* Does @request add data below Prefix? See @marks_growth of struct gateway. */
bool rescue_grows(const struct gateway *gateway, const struct paxos_request *request);

/* Keep a copy of @request in @call, if it deserves a second attempt. */
void rescue_prepare(const struct gateway *gateway, struct store_call *call,
		    const struct paxos_request *request);
/* The store has refused @call. True: @finish will get the answer to the second attempt. */
bool rescue_start(struct store_call *call, store_done finish);
/* Free the copy that @call has. True: rescue_start() had taken over. */
bool rescue_end(struct store_call *call);

#endif
