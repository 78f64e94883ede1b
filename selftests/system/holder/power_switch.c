// SPDX-License-Identifier: GPL-2.0
/* A fence agent, and the switch behind it. dlm.conf asks for a reboot, so a host comes back. */

#include <string.h>
#include "machine/file.h"
#include "volume.h"

struct power_switch power_switch;

PROGRAM(fence_switch, "fence_switch")
{
	char options[400] = "";
	const char *plug;
	unsigned int number;
	struct host *host, *self = this_host;

	__wrap_read(0, options, sizeof(options) - 1);
	plug = strstr(options, "\nplug=");
	if (!plug || sscanf(plug, "\nplug=host%u", &number) != 1 || !strstr(options, "action=reboot\n"))
		fail("the fence agent gets these options: %s", options);
	host = &hosts[number];
	if (host->kernel)
		resets_check_fenced(host, "its power is to be switched");
	process_sleep(draw(power_switch.delay));
	while (power_switch.hangs)
		process_sleep(SECOND);
	if (power_switch.fails) {
		process_print(2, "Unable to connect/login to fencing device\n");
		return 1;
	}
	narrate("host%u switches host%u off and on", self->number, number);
	if (host == self)
		fail("host%u fences itself", number);
	if (host->kernel)
		reached("the power switch hits a host that runs");
	host_cut_power(host);
	process_sleep(draw(power_switch.delay));
	return 0;
}
