// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdatomic.h>
#include <sys/param.h>
#include <sys/sysinfo.h>
#include "member/store_ram.h"
#include "membership/membership.h"
#include "membership/ram.h"
#include "runtime/warnings.h"

#define LIMIT_MOST (2ULL << 30)	/* etcd's default quota */

static _Atomic uint32_t measured;

static uint32_t ram_measure(void)
{
	struct sysinfo host;

	if (!sysinfo(&host))
		atomic_store(&measured, (uint64_t)host.totalram * host.mem_unit >> 20);
	return atomic_load(&measured);
}

uint32_t ram_mib(void)
{
	return atomic_load(&measured) ?: ram_measure();
}

void ram_judge(uint64_t limit)
{
	const uint32_t mib = ram_measure();

	if (!mib || store_ram_holds(mib, limit))
		warning_clear(WARNING_STORE_RAM);
	else
		warning_caution(WARNING_STORE_RAM,
				"the store's limit is %" PRIu64 " MiB, but this host has %u MiB of RAM, enough for a limit of %" PRIu64 "M: it may run out of memory as the store fills. Add RAM, or lower the limit (paxosctl kv limit)",
				limit >> 20, mib, store_ram_highest(mib) >> 20);
}

void ram_list(uint64_t now, struct control_ram *list)
{
	const uint64_t members = atomic_load(&transport.members);
	struct control_member_ram *member;
	uint8_t id;

	memset(list, 0, sizeof(*list));
	list->version = CONTROL_VERSION;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (!(members >> (id - 1) & 1))
			continue;
		member = &list->members[list->n++];
		member->id = id;
		if (id == process.config.self) {
			member->heard = true;
			member->mib = ram_measure();
			continue;
		}
		member->heard = transport.said[id].from &&
				!detector_suspects(&membership.detector, id, now / 1000);
		member->mib = transport.said[id].host.ram;
	}
}

/*
 * History fills any limit, so stay far below store_ram_highest(): the store then takes
 * about a twelfth of the RAM. On disk it takes up to seven times its size.
 */
uint64_t ram_limit(const struct control_ram *list, uint64_t space)
{
	uint64_t steps = MIN(space / 10, LIMIT_MOST) / STORE_LIMIT_DEFAULT;
	uint32_t i;

	for (i = 0; i < list->n; i++)
		steps = MIN(steps, list->members[i].mib / 1024);
	return list->n && steps ? steps * STORE_LIMIT_DEFAULT : STORE_LIMIT_DEFAULT;
}
