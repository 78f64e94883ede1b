/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_LEADER_H
#define _PAXOSCTL_LEADER_H

/* Commands for the leader, on whichever host it is. */

#include "member/relay.h"
#include "paxosctl/cli/change.h"
#include "paxosctl/cli/view.h"

/*
 * Give @request to the leader; its leader and time-out are filled in here. While
 * the lead moves, a request that certainly had no effect is tried again, for
 * asking->timeout. Returns 0, also for an unknown outcome, or -1 with
 * kernel_failure() set. EREMOTE: another member leads, and cannot be reached.
 */
int leader_ask(const struct asking *asking, struct relay_request request,
	       struct change *change);
/*
 * A view that has every change made so far, on any host. Returns 0, or an exit
 * status after a complaint.
 */
int quorum_view(const struct asking *asking, struct group_state *state);
/*
 * The same, as the basis of a change. A leader trusts its own view: if it was deposed, the
 * change fails, and it may lack the Prepare quorum that a read needs.
 */
int leader_view(const struct asking *asking, struct group_state *state);

#endif
