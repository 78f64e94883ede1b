// SPDX-License-Identifier: GPL-2.0
/* NAME.failover. What is accepted is within its manual's limits, and starts its volumes first. */
#include <stdlib.h>
#include "failover/settings.h"
#include "format.h"

static void check_part(const struct part_spec *part)
{
	const struct floating_spec *address = &part->address;

	REQUIRE(IS_STRING(part->name) && *part->name && IS_PATH(part->device));
	if (part->kind == PART_VOLUME)
		REQUIRE(strlen(part->name) <= 64 && *part->device);
	/* systemctl gets it as an argument. */
	if (part->kind == PART_UNIT)
		REQUIRE(strlen(part->name) <= 255 && *part->name != '-' &&
			!strchr(part->name, '/'));
	if (part->kind == PART_ADDRESS)
		REQUIRE(IS_STRING(address->interface) && address->prefix &&
			address->prefix <= (address->family == AF_INET ? 32 : 128));
}

static int failover_read(void)
{
	static struct settings settings;

	if (settings_read(&settings, FORMAT_PATH, false, trial_error, sizeof(trial_error)))
		return -1;
	REQUIRE(settings.n_parts && settings.n_parts <= 32);
	REQUIRE(settings.lease >= 1000 && settings.lease <= 60000);
	for (unsigned int i = 0; i < settings.n_parts; i++) {
		REQUIRE((settings.parts[i].kind == PART_VOLUME) == (i < settings.n_volumes));
		check_part(&settings.parts[i]);
	}
	free(settings.text);
	return 0;
}

const struct format format_failover = {
	.read = failover_read,
	.samples = {
		{ "main.conf",
		  "Unit = db$<~*33>|?Unit = srv.mount, <web@1~db1~a.target~/srv~-a~a@>|"
		  "?Address = <192.0.2.$~192.0.2.0~192.0.2.255~224.0.0.1~127.0.0.1~169.254.0.1~"
		  "240.0.0.1>/<24~0~32~33>|?Address = <fd00::$~fd00::~ff02::1~::1~fe80::>/<64~"
		  "129> <eth0~a:b~sixteen-letters0>|?Volume = <data$~control> </dev/a$~a>|"
		  "?Address = fe80::$/64< dev eth0~~ via eth0>|"
		  "?Check = test -e /a$|?Condition = true $|?Follow = false $|"
		  "?Tolerance = <2s~1999ms>|?StartTimeout = <24h~25h>|"
		  "?StopTimeout = 1min|?OnStopFailure = <reset~no>|?Lease = <60s~61s~999ms>|"
		  "?KillAfter = <2s~0>|?Group = 7|" },
	},
};
