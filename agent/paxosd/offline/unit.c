// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>
#include "agent.h"
#include "base/say.h"
#include "offline/unit.h"

static char name[201];
static bool ran;

bool unit_exists(void)
{
	char path[PATH_MAX];
	size_t length;

	if (sd_booted() <= 0 || !realpath(agent.path, path))
		return false;
	/* The file in /etc/paxos may be a link. */
	if (sscanf(strncmp(agent.path, "/etc/paxos/", 11) ? path : agent.path,
		   "/etc/paxos/%200[A-Za-z0-9_.:-]", name) != 1)
		return false;
	length = strlen(name);
	if (length <= 5 || strcmp(name + length - 5, ".conf"))
		return false;
	name[length - 5] = '\0';
	return true;
}

static bool systemctl(const char *verb)
{
	char command[sizeof(name) + 64];

	snprintf(command, sizeof(command), "systemctl --quiet %s paxosd@%s", verb, name);
	fflush(stdout);
	return !system(command);
}

static int unit_change(const char *verb)
{
	if (!unit_exists() || systemctl(verb))
		return 0;
	return say_failed("systemctl %s paxosd@%s has failed", verb, name);
}

int unit_stop(void)
{
	ran |= unit_exists() && systemctl("is-active");
	return unit_change("stop");
}

int unit_resume(void)
{
	return ran ? unit_change("start") : 0;
}

int unit_enable(void)
{
	return unit_change("enable --now");
}

int unit_enable_failover(void)
{
	return unit_change("enable --now paxos-failover.service");
}

int unit_disable(void)
{
	return unit_change("disable --now");
}
