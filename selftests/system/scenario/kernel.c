// SPDX-License-Identifier: GPL-2.0
/* A kernel update that has no modules is reported by every member, before any host reboots. */

#include "scenario.h"

#define RUNNING	"6.12.0-simulated"
#define NEXT	"6.12.1-cloud-amd64"
#define BUILT	"paxos.ko:\npaxos_kv.ko:\n"
#define REMEDY	"run apt install linux-headers-" NEXT " linux-headers-cloud-amd64"
#define IN_TIME	(10 * SECOND)

static void put(unsigned int host, const char *format, const char *release, const char *text)
{
	char path[128];

	snprintf(path, sizeof(path), format, release);
	tree_write(&hosts[host], path, text);
}

static void install(unsigned int host, const char *release, const char *index)
{
	put(host, "/boot/vmlinuz-%s", release, "code");
	put(host, "/lib/modules/%s/paxos.ko", release, "code");
	put(host, "/lib/modules/%s/paxos_kv.ko", release, "code");
	put(host, "/lib/modules/%s/modules.dep", release, index);
}

static void all_say(int status, const char *words)
{
	task_sleep(IN_TIME);
	for (unsigned int host = 1; host <= 3; host++) {
		REFUSED(status, words, host, "paxosctl status --check");
		REFUSED(status, words, host, "paxosctl status --can-stop self");
		REFUSED(status, words, host, "paxosctl status --can-stop 2");
	}
}

static void begin(void)
{
	found(3, "");
	for (unsigned int host = 1; host <= 3; host++) {
		tree_write(&hosts[host], "/etc/debian_version", "13\n");
		tree_make_directory(&hosts[host], "/var/lib/dkms/paxos");
		install(host, RUNNING, BUILT);
	}
	all_say(0, "group 1");
}

SCENARIO(every_member_reports_an_update_without_modules)
{
	begin();
	install(2, NEXT, "other.ko:\n");
	all_say(1, REMEDY);
	REFUSED(1, "on member 2, paxos would not start after a reboot", 3, "paxosctl status --check");
	REFUSED(1, REMEDY, 2, "paxosd --check-kernel");
	REFUSED(0, "can load", 2, "paxosd --check-kernel " RUNNING);
	REFUSED(1, "is no kernel", 2, "paxosd --check-kernel 6.0");
	ON(1, "paxosd --check-kernel");
	/* The member still votes, and counts. */
	CHECK(state(1, "survives") == 1);
	CHECK(logged(2, "would not start") == 1);

	install(2, NEXT, BUILT);
	all_say(0, "group 1");
	install(2, NEXT, "paxos.ko:\n");
	all_say(1, "no module paxos_kv");
	tree_remove(&hosts[2], "/boot/vmlinuz-" NEXT);
	all_say(0, "group 1");
}

SCENARIO(a_worse_warning_does_not_hide_the_next_kernel)
{
	begin();
	install(2, NEXT, "other.ko:\n");
	install(3, NEXT, "other.ko:\n");
	task_sleep(IN_TIME);
	REFUSED(1, "and member 3 would not return", 1, "paxosctl status --check");
	ON(1, "paxosctl kv put a b");
	ON(1, "paxosctl maintenance on");
	task_sleep(IN_TIME);
	REFUSED(1, "member 2 would not return from a reboot (run paxosd --check-kernel there)", 1,
		"paxosctl status --can-stop 2");
	REFUSED(1, REMEDY, 2, "paxosctl status --can-stop self");
}
