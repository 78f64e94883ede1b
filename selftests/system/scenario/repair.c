// SPDX-License-Identifier: GPL-2.0
/*
 * Members repair their damaged files from each other. The rules, and all kinds of damage, are in
 * selftests/agent/paxosd/test_repair.c.
 */

#include "group.h"

#define KEYS	6
#define SEGMENT	"/0000000002.wal"
#define VERIFY	"paxosd verify " CONFIG
#define RECOVER	"paxosctl recover -c " CONFIG
#define COPY	"/var/backups/state"

/* Change a byte of @text. */
static void spoil(unsigned int host, const char *path, const char *text)
{
	struct inode *inode = tree_find(&hosts[host], path);
	const long offset = offset_of(host, path, text);

	CHECK(offset >= 0);
	inode_write(inode, "X", 1, offset);
	inode_sync(inode);
}

/* Valid until the next call. */
static const char *last_file(unsigned int host, const char *glob)
{
	static char path[PATH_MAX];

	CHECK(count_files(host, glob, path));
	return path;
}

/* The segment that was set aside. */
static const char *kept_segment(unsigned int host)
{
	static char path[PATH_MAX + 32];

	snprintf(path, sizeof(path), "%s" SEGMENT ".damaged", last_file(host, "damaged.[0-9]*"));
	return path;
}

static bool holds_keys(unsigned int host, unsigned int count)
{
	return count_lines(OUTPUT(host, "paxosctl kv get -p k"), "* value-*") == count;
}

static bool has_repaired(unsigned int host, unsigned int count)
{
	char words[64];

	snprintf(words, sizeof(words), "this disk: %u found, %u repaired", count, count);
	return shows(host, words);
}

static bool has_repaired_all(unsigned int host)
{
	return has_repaired(host, number_of(STATUS(host), "found"));
}

static bool is_fine(unsigned int host)
{
	return !look(NODE(host), "paxosctl status --check")->status;
}

/* The host reboots, and its agent stays stopped. */
static void halt(unsigned int host)
{
	NODE(host)->enabled = false;
	power_off(host);
	node_switch_on(NODE(host));
}

static void halt_all(void)
{
	UNTIL(are_even(1, 3));
	/* A lone commit record waits a second. */
	task_sleep(2 * SECOND);
	for (unsigned int host = 1; host <= 3; host++)
		power_off(host);
	for (unsigned int host = 1; host <= 3; host++)
		halt(host);
}

/* Returns the slot of value-3. */
static unsigned int begin(void)
{
	const char *log, *at;

	found(3, "AutoReplace = -\n");
	ON(1, "paxosctl kv put first key");
	ON(1, "paxosctl snapshot save /var/tmp/early");
	for (unsigned int n = 1; n <= KEYS; n++)
		ON(1, "paxosctl kv put k%u value-%u", n, n);
	log = same_logs(3);
	at = strstr(log, "value-3");
	return atoi((const char *)memrchr(log, '\n', at - log));
}

SCENARIO(a_damaged_member_waits_alone_and_three_repair_each_other)
{
	const unsigned int slot = begin();
	const char *log = same_logs(3);
	unsigned int host;
	char words[64];

	halt_all();
	REFUSED(0, "intact", 1, VERIFY);
	for (host = 1; host <= 3; host++) {
		snprintf(words, sizeof(words), "value-%u", host + 2);
		spoil(host, STATE SEGMENT, words);
	}
	snprintf(words, sizeof(words), "lost slot %u\n", slot);
	REFUSED(2, words, 1, VERIFY);
	REFUSED(2, "0000000002.wal: damaged at offset", 1, VERIFY);

	service_start(NODE(1));
	snprintf(words, sizeof(words), "*damaged*has lost slot %u, and waits*", slot);
	UNTIL(SAYS(1, words, 1, "paxosctl status --check"));
	CHECK(is(1, "state", "restoring"));

	service_start(NODE(2));
	service_start(NODE(3));
	for (host = 1; host <= 3; host++) {
		UNTIL(holds_keys(host, KEYS));
		CHECK(has_repaired_all(host));
	}
	CHECK(!strncmp(same_logs(3), log, strlen(log)));
	UNTIL(is_fine(1));
}

SCENARIO(a_lost_end_is_repaired_from_all_others_or_with_the_running_kernel)
{
	uint64_t incarnation;
	struct inode *segment;

	begin();
	ON(3, "paxosctl kv put k9 value-9");
	/* The file "durable" follows the log. */
	task_sleep(2 * SECOND);
	inode_sync(tree_find(&hosts[3], STATE "/durable"));
	power_off(3);
	segment = tree_find(&hosts[3], last_file(3, "*.wal"));
	inode_truncate(segment, 4096);
	inode_sync(segment);
	node_switch_on(NODE(3));
	UNTIL(holds_keys(3, KEYS + 1));
	CHECK(has_repaired_all(3));

	incarnation = state(3, "incarnation");
	insist(NULL, NODE(3), "paxosctl kv put k9 value-9");
	agent_kill(3);
	tree_remove(&hosts[3], last_file(3, "*.wal"));
	service_start(NODE(3));
	UNTIL(logged(3, "is repaired: damaged places") == 2 && has_repaired_all(3));
	insist(NULL, NODE(3), "paxosctl kv put k9 value-9");
	CHECK(state(3, "incarnation") == incarnation);
	halt(3);
	ON(3, VERIFY);
}

SCENARIO(the_scrub_repairs_a_log_and_a_snapshot_while_the_member_runs)
{
	uint64_t incarnation;

	begin();
	UNTIL(tree_has(&hosts[2], STATE, "0*.snapshot"));
	incarnation = state(2, "incarnation");
	spoil(2, STATE SEGMENT, "value-2");
	spoil(2, last_file(2, "0*.snapshot"), "paxossnp");
	UNTIL(tree_has(&hosts[2], STATE, "damaged.snapshot"));
	UNTIL(has_repaired(2, 2));
	insist(NULL, NODE(2), "paxosctl kv put k9 value-9");
	CHECK(state(2, "incarnation") == incarnation);
	UNTIL(is_fine(2) && tree_has(&hosts[2], STATE, "0*.snapshot"));
	halt(2);
	ON(2, VERIFY);
	service_start(NODE(2));
	UNTIL(holds_keys(2, KEYS + 1));
	same_logs(3);
	check_reboots();
}

/* Without LogSpace, no member takes the first one's shorter log for a trimmed one: see trim.c. */
static void lose_everywhere(const char *space)
{
	unsigned int host;

	begin();
	ON(1, "paxosctl kv put k9 everywhere");
	UNTIL(are_even(1, 3));
	for (host = 1; host <= 3; host++)
		ON(host, "paxosctl snapshot save /var/tmp/late");
	ON(1, "paxosctl kv put last key");
	halt_all();
	for (host = 1; host <= 3; host++) {
		spoil(host, STATE SEGMENT, "everywhere");
		config_set(NODE(host), "LogSpace", space);
	}
	/* So host 1 is the first: only it can tell that nobody has the value. */
	cut(2, 3, TRAFFIC_ALL);
	for (host = 1; host <= 3; host++)
		service_start(NODE(host));
	UNTIL(logged(1, "is repaired: damaged places"));
	cut(2, 3, 0);
	for (host = 1; host <= 3; host++)
		UNTIL(holds_keys(host, KEYS));
	REFUSED(0, "everywhere", 2, "paxosctl kv get k9");
}

SCENARIO(a_value_that_all_have_lost_gives_way_to_a_snapshot_and_all_keep_their_files)
{
	lose_everywhere(NULL);
	for (unsigned int host = 1; host <= 3; host++)
		CHECK(offset_of(host, kept_segment(host), "value-1") >= 0);
}

SCENARIO(with_log_space_the_first_one_does)
{
	lose_everywhere("2G");
	CHECK(offset_of(1, kept_segment(1), "value-1") >= 0);
}

/* Is each file of directory @a, except the lock, also in @b? */
static bool is_within(const char *a, const char *b)
{
	char one[PATH_MAX], other[PATH_MAX];

	for (const struct entry *entry = tree_find(&hosts[1], a)->cached.entries; entry; entry = entry->next) {
		snprintf(one, sizeof(one), "%s/%s", a, entry->name);
		snprintf(other, sizeof(other), "%s/%s", b, entry->name);
		if (strcmp(entry->name, "lock") && !are_same_files(1, one, other))
			return false;
	}
	return true;
}

SCENARIO(a_last_survivor_is_salvaged_and_keeps_its_files)
{
	const unsigned int slot = begin();
	char lost[64];

	halt_all();
	node_retire(NODE(2));
	node_retire(NODE(3));
	spoil(1, STATE SEGMENT, "value-3");
	tree_copy(&hosts[1], STATE, &hosts[1], COPY);
	snprintf(lost, sizeof(lost), "the value of slot %u is lost", slot);
	REFUSED(1, lost, 1, RECOVER);
	CHECK(is_within(STATE, COPY) && is_within(COPY, STATE));
	REFUSED(0, lost, 1, RECOVER " --confirm %s", config_get(NODE(1), "Cluster"));
	CHECK(are_same_files(1, COPY SEGMENT, kept_segment(1)));
	service_start(NODE(1));
	UNTIL(holds_keys(1, KEYS - 1));
	check_reboots();
}

SCENARIO(a_trimmed_log_and_its_damaged_snapshots_are_repaired_from_others)
{
	const struct entry *entry;
	unsigned int segments = 0, snapshots = 0;
	char path[PATH_MAX];

	found(3, "AutoReplace = -\nLogSpace = 16M\nMemory = 4M\n");
	ON(1, "paxosctl kv put k1 value-1");
	fill(1, 600, 30000);
	UNTIL(!tree_find(&hosts[3], STATE SEGMENT));
	insist(NULL, NODE(3), "paxosctl kv put -t 60s k2 value-2");
	ON(3, "paxosctl kv put last key");
	task_sleep(2 * SECOND);
	power_off(3);
	for (entry = tree_find(&hosts[3], STATE)->cached.entries; entry; entry = entry->next) {
		snprintf(path, sizeof(path), STATE "/%s", entry->name);
		if (!fnmatch("0*.snapshot", entry->name, 0)) {
			spoil(3, path, "value-1");
			snapshots++;
		} else if (!fnmatch("*.wal", entry->name, 0) && offset_of(3, path, "k2value-2") >= 0) {
			spoil(3, path, "k2value-2");
			segments++;
		}
	}
	CHECK(segments && snapshots);
	node_switch_on(NODE(3));
	UNTIL(holds_keys(3, 2) && has_repaired_all(3) && is_fine(3));
	halt(3);
	ON(3, VERIFY);
}
