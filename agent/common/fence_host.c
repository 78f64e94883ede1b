// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "common/fence_host.h"

#define SECOND 1000U

void fence_times(struct fence_times *times, uint32_t lease, uint32_t watchdog)
{
	const uint32_t margin = lease / 20;

	/* The shortest that all modules take: the rest is for slow commits. */
	if (!watchdog)
		watchdog = (lease / 2 + SECOND - 1) / SECOND * SECOND;
	*times = (struct fence_times){
		.keep = lease / 8,
		.stop = lease / 5 * 3,
		.restart = lease / 5 * 4,
		.watchdog = watchdog,
		.young = lease > margin + watchdog ?
				 lease - margin - watchdog : 0,
		.reset = lease - margin,
		.lease = lease,
	};
}

bool fence_fits(uint32_t lease, uint32_t watchdog, const char *device,
		char *error, size_t size)
{
	const double seconds = lease / 1000.0, reset = watchdog / 1000.0;

	if (lease < FENCE_LEASE_MIN) {
		snprintf(error, size,
			 "Lease = %gs is too short: it must outlast the election of a new leader: set %us at least",
			 seconds, FENCE_LEASE_MIN / SECOND);
		return false;
	}
	if (!watchdog)
		return true;
	if (watchdog > lease - 2 * (lease / 20)) {
		snprintf(error, size,
			 "Lease = %gs is too short for %s: it resets the host after %g s, and a tenth of the lease must remain for late replies and clock drift: set %us at least",
			 seconds, device, reset, (watchdog * 10 / 9 + 999) / SECOND);
		return false;
	}
	if (watchdog < lease / 2) {
		snprintf(error, size,
			 "Lease = %gs is too long for %s: its time-out is %g s at most, and must be half of the lease: set %us at most",
			 seconds, device, reset, watchdog * 2 / SECOND);
		return false;
	}
	return true;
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
