// SPDX-License-Identifier: GPL-2.0
/* kv limit: the kernel checks only this host's RAM, but the agent knows all members'. */
#include <inttypes.h>
#include "kv.h"
#include "member/control.h"
#include "member/store_ram.h"

int limit_check(const struct arguments *arguments, uint32_t group, uint64_t limit,
		uint64_t present)
{
	const struct control_member_ram *member;
	int result = EXIT_FINE;
	struct control_ram ram;
	char error[256];

	if (limit <= present || limit <= STORE_LIMIT_DEFAULT)
		return EXIT_FINE;
	if (control_ask(group, CONTROL_RAM, CONTROL_PATIENCE_MS, &ram, sizeof(ram),
			error, sizeof(error))) {
		(void)wrong(arguments, "warning: the other members' RAM is unknown: %s",
			    error);
		return EXIT_FINE;
	}
	for (member = ram.members; member < ram.members + ram.n; member++) {
		/* One that is down will have to hold the store, too. */
		if (member->mib && !store_ram_holds(member->mib, limit))
			result = wrong(arguments,
				       "member %u %s %u MiB of RAM, enough for a limit of %" PRIu64 "M",
				       member->id, member->heard ? "has" : "last reported",
				       member->mib, store_ram_highest(member->mib) >> 20);
		else if (!member->heard || !member->mib)
			(void)wrong(arguments, "warning: the RAM of member %u is unknown: %s",
				    member->id,
				    member->heard ? "it does not say" : "it is not responding");
	}
	return result;
}
