// SPDX-License-Identifier: GPL-2.0
/*
 * The runbooks of operate.md and upgrade.md, as they are written. The scenario creates each situation,
 * runs the blocks of a section, and checks what the section promises. It reads them from the current directory.
 *
 * In a block, a command is a line "hostN# COMMAND"; the rest is sample output. It must succeed, or end
 * in "# exits STATUS". A block that needs more than the simulator follows a line "<!-- tested by PATH -->".
 */

#include <unistd.h>
#include "members.h"

#define BLOCKS	"awk -f selftests/net/runbooks.awk agent/docs/operate.md agent/docs/upgrade.md"
#define BACKUPS	"/var/backups"
#define LATEST	BACKUPS "/paxos/one/latest"

/* What runbooks.awk prints. */
static struct line {
	char *block, *kind, *text;
	bool ran;
} lines[200];
static char printed[1 << 16];

static void read_manual(void)
{
	FILE *awk = popen(BLOCKS, "r");
	struct line *line = lines;
	char text[400];

	for (; fgets(text, sizeof(text), awk); line++) {
		CHECK(line < lines + COUNT(lines) - 1);
		line->text = strndup(text, strcspn(text, "\n"));
		line->block = strsep(&line->text, "\t");
		line->kind = strsep(&line->text, "\t");
	}
	CHECK(!pclose(awk));
}

/* The units of the agent. Returns the exit status. */
static int systemctl(struct node *node, const char *words)
{
	if (!strcmp(words, "is-active paxosd@one"))
		return !node->agent;
	if (!strcmp(words, "stop paxosd@one") || !strcmp(words, "disable --now paxosd@one")) {
		service_stop(node);
		return 0;
	}
	if (strcmp(words, "start paxosd@one") && strcmp(words, "enable --now paxosd@one"))
		fail("systemctl %s is not simulated", words);
	service_start(node);
	UNTIL(node->agent && node->agent->ready);
	return 0;
}

/* Until the next boot, its programs find systemd running. */
static void show_systemd(unsigned int host)
{
	tree_make_directory(&hosts[host], "/run/systemd/system");
}

SCRIPT(paxosd_calls_systemctl, "systemctl --quiet ")
{
	return systemctl(NODE(this_host->number), argv[2] + strlen("systemctl --quiet "));
}

static void append(unsigned int host, const char *path, const char *format)
{
	char text[4096], *end = stpcpy(text, tree_read(&hosts[host], path));

	for (; *format; format++)
		*end++ = format[0] == '\\' && format[1] == 'n' ? (format++, '\n') : *format;
	*end = '\0';
	tree_write(&hosts[host], path, text);
}

/* As much of a shell as the manual needs. An operator would paste the id of the new cluster, and agree. */
static int execute(unsigned int host, const char *command)
{
	char first[128], second[128];
	const struct process *process;
	unsigned int from;

	if (sscanf(command, "scp -p host%u:%127s %127s", &from, first, second) == 3)
		return !tree_copy(&hosts[from], first, &hosts[host], second);
	if (sscanf(command, "printf '%127[^']' >>%127s", first, second) == 2) {
		append(host, second, first);
		return 0;
	}
	if (!strcmp(command, "systemctl start paxos-backup@one") ||
	    !strcmp(command, "systemctl enable --now paxos-backup@one.timer"))
		command = "paxosctl backup -c " CONFIG " --timeout 300s";
	if (!fnmatch("systemctl *", command, 0))
		return systemctl(NODE(host), command + strlen("systemctl "));
	show_systemd(host);
	if (!fnmatch("paxosctl rejoin * ????????????????????????????????", command, 0))
		process = run(NULL, NODE(host), "%.*s%s --yes", (int)strlen(command) - 32, command,
			      config_get(NODE(1), "Cluster"));
	else if (!fnmatch("paxosctl @(snapshot restore|recover|confirm)*", command, FNM_EXTMATCH))
		process = run(NULL, NODE(host), "%s --yes", command);
	else
		process = run(NULL, NODE(host), "%s", command);
	strncat(printed, process->out.text, sizeof(printed) - strlen(printed) - 1);
	return process->status;
}

static void type_in(unsigned int host, const char *text)
{
	char *command = strdup(text), *comment = strstr(command, " #"), *next;
	int expected = 0, status = 0;

	if (comment) {
		sscanf(comment, " # exits %d", &expected);
		while (*comment == ' ')
			*comment-- = '\0';
	}
	/* An operator would wait for an election to end. */
	if (!expected && !fnmatch("paxosctl @(member|health|kv)*", command, FNM_EXTMATCH))
		INSIST(host, "paxosctl health -t 2s");
	for (; command && !status; command = next ? next + strlen(" && ") : NULL) {
		next = strstr(command, " && ");
		if (next)
			*next = '\0';
		status = execute(host, command);
	}
	if (status != expected)
		fail("status %d, not %d: host%u# %s", status, expected, host, text);
}

/* @block is SECTION/NUMBER. Returns what its commands print. */
static const char *runbook(const char *block)
{
	bool exists = false;

	*printed = '\0';
	for (struct line *line = lines; line->block; line++) {
		if (strcmp(line->block, block))
			continue;
		line->ran = true;
		if (!strcmp(line->kind, "stray"))
			fail("on which host? %s", line->text);
		if (!strcmp(line->kind, "block"))
			continue;
		type_in(atoi(line->kind), line->text);
		exists = true;
	}
	if (!exists)
		fail("the manual has no block %s", block);
	return printed;
}

static void greets(unsigned int host)
{
	UNTIL(has_key(host, "greeting", "Hello"));
}

/* The members still have the data from before the runbook. */
static void ends_well(void)
{
	const struct node *node;

	check_fine();
	check_reboots();
	check_fine();
	for_each_member(node)
		greets(NUMBER(node));
}

/* All hosts share /var/backups. */
static void share_backups(unsigned int host)
{
	tree_copy(&hosts[1], BACKUPS, &hosts[host], BACKUPS);
}

static void it_is_healthy_or_slow(void)
{
	CHECK(strstr(runbook("Health checks/1"), "fine: leader"));
	runbook("Health checks/2");
	runbook("Health checks/3");
	network.loss[3][1] = network.loss[3][2] = 25;
	UNTIL(says(look(NODE(1), "paxosctl status --check"), 1, "from member 3 to member ? are lost"));
	/* The loss is remembered for some seconds. */
	network.loss[3][1] = network.loss[3][2] = 0;
	CHECK(!fnmatch("*cause: * from member 3 to member ? are lost*", runbook("The cluster is slow/1"), 0));
	ends_well();
}

static void a_reinstalled_host_returns(void)
{
	lose_state(2);
	runbook("A host is dead/2");
	ends_well();
}

static void fourth_joins(unsigned int voters)
{
	node_switch_on(NODE(4));
	NODE(4)->role = VOTER;
	NODE(4)->id = 4;
	runbook("A host joins/1");
	UNTIL(state(4, "voters") == voters);
	greets(4);
}

static void a_dead_host_is_replaced(void)
{
	node_retire(NODE(2));
	UNTIL(state(1, "up") == 2);
	INSIST(1, "paxosctl health -t 2s");
	runbook("A host is dead/1");
	fourth_joins(4);
	INSIST(1, "paxosctl member remove 2");
	ends_well();
}

/* Hosts 1 to 3 found another cluster. */
static void begin_again(void)
{
	struct node *node;

	for_each_member(node)
		node_retire(node);
	cluster_found(&calm);
	INSIST(1, "paxosctl kv put greeting Hello");
	check_fine();
}

static void a_backup_is_taken(void)
{
	CHECK(strstr(runbook("Backups/1"), "\n  kv "));
	runbook("Backups/2");
	ends_well();
}

static void a_copy_is_made_for_testing(void)
{
	node_switch_on(NODE(4));
	tree_copy(&hosts[1], CONFIG, &hosts[4], CONFIG);
	share_backups(4);
	runbook("A copy for testing/1");
	greets(4);
	UNTIL(says_fine(4));
	ON(4, "paxosctl kv put -t 60s greeting test");
	check_fine();
	greets(1);
	node_retire(NODE(4));
}

static void a_backup_is_restored_over_running_members(void)
{
	ON(1, "paxosctl kv put -t 60s greeting mistake");
	runbook("Restoring a backup/1");
	ends_well();
}

static void one_survivor_goes_on(void)
{
	show_systemd(1);
	REFUSED(1, "hears a quorum", 1, "paxosctl recover --yes -c " CONFIG);
	boot_without_agent(2);
	boot_without_agent(3);
	UNTIL(ends_with(look(NODE(1), "paxosctl status --check"), 2, "no quorum"));
	runbook("The quorum is lost for good/1");
	NODE(3)->role = SPARE;
	ends_well();
	fourth_joins(3);
	ends_well();
}

/* net/runbooks.sh runs the command of the rescue itself. */
static void the_store_is_rescued_without_a_state_directory(void)
{
	node_retire(NODE(4));
	boot_without_agent(2);
	tree_remove(&hosts[1], BACKUPS);
	tree_make_directory(&hosts[1], BACKUPS "/paxos/one");
	NODE(1)->wounded = true;
	LOGS(1, "state directory * was deleted", node_wipe(NODE(1)));
	ON(1, "rescue " LATEST);
	NODE(3)->role = VOTER;
	runbook("Restoring a backup/1");
	NODE(1)->wounded = false;
	ends_well();
}

static void a_host_leaves_and_another_joins(void)
{
	NODE(3)->role = LEAVING;
	CHECK(strstr(runbook("A host leaves/1"), "Remaining voters: 1 2"));
	CHECK(!NODE(3)->agent && !NODE(3)->enabled && tree_has(&hosts[3], STATE "/..", "1.removed-*"));
	NODE(3)->role = SPARE;
	CHECK(strstr(runbook("A host leaves/2"), "already removed"));
	ends_well();
	fourth_joins(3);
	ends_well();
}

SCENARIO(every_block_of_the_manual_runs_here_or_in_a_named_test)
{
	read_manual();
	settings.one_file = true;
	found(3, "");
	ON(1, "paxosctl kv put greeting Hello");
	it_is_healthy_or_slow();
	a_reinstalled_host_returns();
	a_dead_host_is_replaced();
	begin_again();
	a_backup_is_taken();
	a_copy_is_made_for_testing();
	a_backup_is_restored_over_running_members();
	one_survivor_goes_on();
	the_store_is_rescued_without_a_state_directory();
	a_host_leaves_and_another_joins();
	for (const struct line *line = lines; line->block; line++)
		if (!strcmp(line->kind, "block") && !line->ran && access(line->text, F_OK))
			fail("no test runs the block %s", line->block);
}
