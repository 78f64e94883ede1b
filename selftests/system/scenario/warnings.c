// SPDX-License-Identifier: GPL-2.0
/*
 * Whatever can run out warns at 80 %, wherever an operator looks, and the remedy that the warning
 * names ends it. ../../net/warnings.sh has a real disk, and a user who is not root.
 */

#include "group.h"

#define METRICS	"/var/tmp/one.prom"
#define CHECKS	"paxosctl status --check"
#define HEALTH	"paxosctl health -t 60s"

static bool has_metric(const char *line)
{
	char *text = tree_read(&hosts[1], METRICS);
	const bool has = text && count_lines(text, line);

	free(text);
	return has;
}

static void begin(void)
{
	found(1, "LogSpace = 16M\nMemory = 8M\nMetrics = " METRICS "\n");
}

#define STORE "the store is 8? % full *paxosctl kv limit*"

SCENARIO(the_store_warns_and_is_critical_when_it_is_full)
{
	static char value[30001];
	unsigned int key = 1;
	struct process *put;

	begin();
	ON(1, "paxosctl kv limit 1M");
	while (key <= 29)
		ON(1, "client put key%u", key++);
	UNTIL(SAYS(1, "group 1: " STORE, 1, CHECKS));
	CHECK(SAYS(0, "  warning: " STORE, 1, "paxosctl status") && SAYS(0, "  warning: " STORE, 1, HEALTH));
	REFUSED(1, "\"kind\":\"store_space\",\"critical\":false", 1, "paxosctl -j status --check");
	UNTIL(has_metric("paxos_warning{group=\"1\",kind=\"store_space\"} 1"));
	CHECK(has_metric("paxos_store_limit_bytes{group=\"1\"} 1048576"));
	UNTIL(logged(1, "warning: " STORE) == 1);

	while (!look(NODE(1), "client put key%u", key)->status)
		CHECK(key++ < 40);
	memset(value, 'x', sizeof(value) - 1);
	put = process_start(&hosts[1], (const char *[]){ "paxosctl", "kv", "put", "another", value, NULL });
	CHECK(process_wait(put, PATIENCE) && ends_with(put, 1, "no space"));
	UNTIL(SAYS(1, "  critical: the store is*", 1, HEALTH));
	ON(1, "paxosctl kv limit 2M");
	insist(NULL, NODE(1), CHECKS);
	UNTIL(logged(1, "the store is no longer short") == 1);
	ON(1, HEALTH);

	/* History counts only if it is kept. */
	ON(1, "paxosctl kv history all");
	for (unsigned int i = 0; i < 23; i++)
		ON(1, "client put key1");
	UNTIL(SAYS(1, "*the store is 8? % full*kv history auto*", 1, CHECKS));
	ON(1, "paxosctl kv history auto");
	insist(NULL, NODE(1), CHECKS);
}

#define IDS "81 % of the member ids are used (52 of 64*remove members*"

SCENARIO(member_ids_warn_also_after_a_reboot_and_a_new_cluster_has_all_again)
{
	begin();
	ON(1, "paxosctl kv put key value");
	for (unsigned int id = 2; id <= 52; id++)
		ON(1, "paxosctl member add -t 60s %u 10.77.1.%u:7400", id, id);
	/* No host runs these learners, which the check reports first. */
	UNTIL(SAYS(1, "*; " IDS, 1, CHECKS) && SAYS(0, "  warning: " IDS, 1, "paxosctl status"));
	UNTIL(has_metric("paxos_warning{group=\"1\",kind=\"member_ids\"} 1"));
	UNTIL(logged(1, "warning: " IDS) == 1);
	CHECK(has_metric("paxos_member_ids{group=\"1\"} 52"));
	power_off(1);
	power_on(1);
	UNTIL(SAYS(1, "*" IDS, 1, CHECKS));

	insist(NULL, NODE(1), "paxosctl kv get key");
	ON(1, "paxosctl snapshot save /var/backups/backup");
	service_stop(NODE(1));
	node_reboot(NODE(1));
	node_wipe(NODE(1));
	config_set(NODE(1), "Cluster", "0123456789abcdef0123456789abcdef");
	ON(1, "paxosctl snapshot restore -c " CONFIG " /var/backups/backup");
	service_start(NODE(1));
	UNTIL(has_metric("paxos_member_ids{group=\"1\"} 1") && is(1, "phase", "leader"));
	check_reboots();
}
