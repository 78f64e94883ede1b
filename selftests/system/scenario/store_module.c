// SPDX-License-Identifier: GPL-2.0
/*
 * All hosts reboot, and nobody uses the store. paxosd loads its module, because it can take no
 * snapshot without that, or says that it cannot. LogSpace is never a reason to fall silent.
 */

#include "machine/modprobe.h"
#include "members.h"

#define AWAITED STATE "/awaited.snapshot"

static void begin(void)
{
	found(3, "LogSpace = 16M\nMemory = 4M\n");
}

static void reboot_all(void)
{
	unsigned int host;

	for (host = 1; host <= 3; host++)
		power_off(host);
	for (host = 1; host <= 3; host++)
		power_on(host);
	campaign(1);
}

static bool has_store(unsigned int host)
{
	return strstr(look(NODE(host), "paxosctl -j status 1")->out.text, "\"consumer\":\"kv\"");
}

static bool has_field(unsigned int host, const char *name, const char *value)
{
	return !strncmp(json_after(look(NODE(host), "paxosctl -j status 1")->out.text, name), value, strlen(value));
}

/* 0: it has none. */
static uint64_t newest_snapshot(unsigned int host)
{
	uint64_t newest = 0;

	for (const struct entry *entry = tree_find(&hosts[host], STATE)->cached.entries; entry; entry = entry->next)
		if (!fnmatch("[0-9]*.snapshot", entry->name, 0) && strtoull(entry->name, NULL, 10) > newest)
			newest = strtoull(entry->name, NULL, 10);
	return newest;
}

static void all_use_the_store(void)
{
	for (unsigned int host = 1; host <= 3; host++) {
		ON(host, "paxosctl kv put key%u of-host-%u", host, host);
		UNTIL(newest_snapshot(host));
	}
}

static void exceed_log_space(void)
{
	fill(1, 600, 30000);
}

static void all_trim_beyond(uint64_t slot)
{
	for (unsigned int host = 1; host <= 3; host++)
		UNTIL(has_store(host) && state(host, "log_first") > slot && has_field(host, "log_unsaved", "false") &&
		      has_field(host, "snapshot_lacks", "null"));
}

SCENARIO(after_a_reboot_the_store_is_there_and_the_log_is_trimmed)
{
	begin();
	all_use_the_store();
	reboot_all();
	UNTIL(has_store(1) && has_store(2) && has_store(3));
	exceed_log_space();
	all_trim_beyond(10);
	CHECK(has_key(3, "key1", "of-host-1"));
}

SCENARIO(without_its_module_the_agent_says_so_and_the_group_goes_on)
{
	uint64_t first;

	begin();
	all_use_the_store();
	modprobe_fails = true;
	reboot_all();
	UNTIL(logged(2, "'kv' does not have * modprobe paxos_kv"));
	first = state(2, "log_first");
	exceed_log_space();
	exceed_log_space();
	UNTIL(has_field(2, "log_unsaved", "true") && logged(2, "it grows beyond LogSpace"));
	CHECK(shows(2, "'kv' does not have the group open*modprobe paxos_kv") && is(2, "snapshot_lacks", "kv"));
	/* Nothing that the store needs has gone. */
	CHECK(state(2, "log_first") <= newest_snapshot(2) + 1);
	modprobe_fails = false;
	all_trim_beyond(first);
	CHECK(has_key(2, "key3", "of-host-3"));
}

/* Their disks take none before the hosts reboot. */
SCENARIO(the_store_is_loaded_even_without_a_snapshot)
{
	unsigned int host;

	begin();
	for (host = 1; host <= 3; host++)
		tree_make_directory(&hosts[host], STATE "/snapshot.new");
	for (host = 1; host <= 3; host++) {
		ON(host, "paxosctl kv put key%u of-host-%u", host, host);
		UNTIL(tree_find(&hosts[host], AWAITED) && tree_find(&hosts[host], AWAITED)->cached.size);
		CHECK(!newest_snapshot(host));
	}
	task_sleep(SECOND);
	for (host = 1; host <= 3; host++)
		power_off(host);
	for (host = 1; host <= 3; host++)
		tree_remove(&hosts[host], STATE "/snapshot.new");
	reboot_all();
	for (host = 1; host <= 3; host++)
		UNTIL(has_store(host) && newest_snapshot(host) && !tree_find(&hosts[host], AWAITED));
	CHECK(has_key(3, "key1", "of-host-1"));
}
