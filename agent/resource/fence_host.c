// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "resource/fence_host.h"

#define ELECTION_MS 1000

void fence_times(struct fence_times *times, uint32_t lease, uint32_t watchdog)
{
	/* What a clock that is a tenth slow shows when one that is a tenth fast ends the lease. */
	const uint32_t reset = lease / 11 * 9;

	*times = (struct fence_times){
		.keep = lease / 8,
		.stop = lease / 5 * 3,
		.restart = lease / 5 * 4,
		.young = reset > watchdog ? reset - watchdog : 0,
		.reset = reset,
		.lease = lease,
	};
}

bool fence_fits(uint32_t lease, uint32_t earliest, uint32_t latest)
{
	struct fence_times times;

	fence_times(&times, lease, latest);
	return times.young >= lease / 4 &&
	       times.young + earliest >= times.keep + lease / 3 + ELECTION_MS;
}

static const char format[] =
	"id=%u life=%016" PRIx64 " lease=%u watchdog=%u program=%u disks=%u name=%s mode=%u";

size_t fence_host_write(const struct fence_host *host,
			char text[FENCE_VALUE_MAX])
{
	return snprintf(text, FENCE_VALUE_MAX, format, host->id, host->life,
			host->lease_ms, host->watchdog_ms, host->program,
			host->disks, *host->name ? host->name : "?",
			host->mode);
}

/* Names come from other hosts, and are shown to people. */
static bool is_name(const char *name)
{
	for (; *name; name++)
		if (*name <= ' ' || *name > '~')
			return false;
	return true;
}

bool fence_host_parse(struct fence_host *host, const void *value,
		      size_t length)
{
	char text[FENCE_VALUE_MAX];
	unsigned int id, program, mode = FENCE_RESETS;

	memset(host, 0, sizeof(*host));
	if (length >= sizeof(text) || memchr(value, 0, length))
		return false;
	memcpy(text, value, length);
	text[length] = '\0';
	if (sscanf(text, "id=%3u life=%16" SCNx64 " lease=%9" SCNu32 " watchdog=%9" SCNu32 " program=%1u disks=%3u name=%64s mode=%1u",
		   &id, &host->life, &host->lease_ms, &host->watchdog_ms,
		   &program, &host->disks, host->name, &mode) < 6)
		return false;
	host->id = id;
	host->program = program;
	host->mode = mode < FENCE_MODES ? mode : FENCE_FREEZES;
	return id && id <= 64 && host->life && is_name(host->name);
}
