// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "storage/storage.h"

struct storage storage;

struct say_about agent_wal_fault(void)
{
	return SAY(.event = storage.wal.damaged ? SAY_LOG_DAMAGED :
		   storage.wal.failed ? SAY_DISK_FAILED : SAY_PLAIN);
}

uint32_t storage_writing(uint64_t now)
{
	const uint64_t log = atomic_load(&storage.writing_since) ?: now;
	const uint64_t probe = atomic_load(&storage.probe.since) ?: now;

	return MIN((now - MIN(now, MIN(log, probe))) / 1000000, UINT32_MAX);
}

uint64_t storage_old_slots(void)
{
	const uint64_t held = process.config.log_size ?: CONFIG_LOG_SIZE_DEFAULT;
	const uint64_t commit = wal_index_chosen(&storage.index);

	return commit > held ? commit - held : 0;
}
