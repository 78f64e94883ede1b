// SPDX-License-Identifier: GPL-2.0
/* Members compare their logs. ../../net/divergence.sh breaks the memory of one. */

#include "group.h"

/* Each of hosts 1 to @last has seen the checksum of every other at the last slot. */
static void all_compare(unsigned int last)
{
	const char *checksum;
	uint64_t commit;

	UNTIL(are_even(1, last));
	commit = state(1, "commit");
	checksum = strndupa(value_of(STATUS(1), "checksum"), strlen("\"0123456789abcdef\""));
	CHECK(checksum[0] == '"');
	for (unsigned int host = 1; host <= last; host++) {
		for (unsigned int id = 1; id <= last; id++)
			UNTIL(id == host || number_of(member_in(STATUS(host), id), "same_slot") >= commit);
		CHECK(has_value(STATUS(host), "diverged_slot", "null"));
		CHECK(has_value(STATUS(host), "halted", "false") && has_value(STATUS(host), "checksum", checksum));
	}
}

SCENARIO(a_restart_or_a_join_is_no_divergence)
{
	found_without_elections(3, "");
	ON(1, "paxosctl propose one");
	all_compare(3);
	fill(1, 300, 20);
	all_compare(3);
	agent_kill(2);
	fill(1, 100, 20);
	agent_revive(2);
	all_compare(3);
	power_off(3);
	fill(1, 100, 20);
	power_on(3);
	all_compare(3);
	join(4);
	fill(1, 70, 20);
	node_await_vote(NODE(4));
	all_compare(4);
}
