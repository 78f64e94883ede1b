// SPDX-License-Identifier: GPL-2.0
/* How hosts become members. */

#include "scenario.h"

/* A removal whose outcome was unknown is repeated, and must not hit the newcomer. */
SCENARIO(an_invitation_prefers_an_id_that_was_never_used)
{
	found(3, "");
	node_retire(NODE(3));
	ON(1, "paxosctl member remove 3");
	invite(4);
	run(NULL, NODE(1), "paxosctl member remove 3");
	node_await_vote(NODE(4));
}
