// SPDX-License-Identifier: GPL-2.0
/* Power, paxosd@one.service and the clients. systemd.c runs the other units. */

#include <arpa/inet.h>
#include <signal.h>
#include <string.h>
#include "admin.h"
#include "checks.h"
#include "machine/tree.h"
#include "systemd.h"

#define RESTART_AFTER	(5 * SECOND)
#define STOP_TIMEOUT	(10 * SECOND)
#define EXIT_REFUSES	3

struct node nodes[HOSTS_MAX];
unsigned int cluster_last_id;
static unsigned int last_leader;

unsigned int nodes_count(enum role role)
{
	const struct node *node;
	unsigned int n = 0;

	for_each_node(node)
		n += node->role == role;
	return n;
}

struct node *node_pick(struct step *step, enum role role, bool (*fits)(const struct node *node))
{
	struct node *node, *fitting[HOSTS_MAX];
	const uint64_t choice = pick(step, UINT32_MAX);
	unsigned int n = 0;

	for_each_node(node) {
		if (node->role != role || (fits && !fits(node)))
			continue;
		/* Most can go wrong with the leader. */
		if (role == VOTER && node_leads(node) && choice >> 30 == 0)
			return node;
		fitting[n++] = node;
	}
	return n ? fitting[choice % n] : NULL;
}

bool node_leads(const struct node *node)
{
	return node->id == last_leader;
}

bool node_is_idle(const struct node *node)
{
	return !node->busy && !node->wounded;
}

const char *node_address(const struct node *node)
{
	static char texts[4][INET_ADDRSTRLEN];
	static unsigned int next;

	return inet_ntop(AF_INET, &node->host->address, texts[next++ % 4], INET_ADDRSTRLEN);
}

void node_renumber(struct node *node)
{
	static uint32_t last = 10 << 24 | 77 << 16;

	host_set_address(node->host, htonl(++last));
}

void holders_hear(const struct process *process, const char *line)
{
	const struct holder *holder;

	for_each_holder(holder)
		if (holder->used && holder->hear)
			holder->hear(&nodes[process->host->number - 1], line);
}

static void agent_says(struct process *process, const char *line)
{
	struct node *node = process->owner;

	line = strstr(line, "paxosd: ") ?: line;
	journal("%s", line);
	if (node->journal)
		(void)ON_HOST(NULL, fprintf(node->journal, "%s\n", line));
	paths_hear(line);
	holders_hear(process, line);
	snprintf(node->last_words, sizeof(node->last_words), "%s", line);
	if (strstr(line, "cannot repair the log: ") || strstr(line, "cannot repair its log yet"))
		strcpy(node->repair_error, node->last_words);
	node->begins_late |= !!strstr(line, "will never know earlier ones");
	node->started_over |= !!strstr(line, " starts over. ");
	node->renewed |= !!strstr(line, "this host is generation ");
	node->skipped |= !!strstr(line, " continues after the snapshot at slot ");
	if (strstr(line, " runs: incarnation "))
		node->runs_since = world_now;
	if (strstr(line, " is behind at slot "))
		node->behind_at = world_now;
	if (strstr(line, " leads, ballot "))
		sscanf(line, "paxosd: group 1: member %u", &last_leader);
	check_journal(node, line);
}

static void agent_start(struct node *node)
{
	node->agent = process_start(node->host, (const char *[]){ "paxosd", CONFIG, NULL });
	node->agent->owner = node;
	node->agent->heard = agent_says;
}

static void clients_follow(struct node *node)
{
	static const char *const kinds[] = { "keys", "lock" };
	unsigned int i;

	for (i = 0; i < COUNT(kinds); i++)
		if (!node->clients[i] || node->clients[i]->ended)
			node->clients[i] = process_start(node->host,
							 (const char *[]){ "client", kinds[i], NULL });
		else if (node->clients[i]->dying)	/* its exit may outlast the agent's restart */
			task_watch(&node->clients[i]->changed);
}

void clients_stop(struct node *node)
{
	unsigned int i;

	for (i = 0; i < COUNT(node->clients); i++)
		if (node->clients[i])
			process_signal(node->clients[i], SIGKILL);
}

static void node_boot(struct node *node)
{
	host_boot(node->host);
	node->active = node->enabled;
	node->refused = false;
	node->agent = NULL;
	units_boot(node);
	waiters_wake(&node->changed);
}

/* Returns when to look again. */
static uint64_t systemd_step(struct node *node, uint64_t *restart)
{
	const struct process *agent = node->agent;

	if (agent && agent->ended) {
		node->agent = NULL;
		node->refused = agent->status == EXIT_REFUSES;
		if (node->active)
			check_exit(node, agent->status);
		node->active &= !node->refused;
		*restart = node->active ? world_now + RESTART_AFTER : 0;
	}
	if (!node->active)
		*restart = 0;
	if (node->active && !node->agent && world_now >= *restart)
		agent_start(node);
	if (node->active && node->agent && node->agent->ready && settings.think && !node->former)
		clients_follow(node);
	return node->active && !node->agent ? *restart : FOREVER;
}

static void node_run(void *context)
{
	struct node *node = context;
	uint64_t restart = 0, next;

	for (;;) {
		if (!node->host->kernel && !node->off) {
			task_sleep(SECOND / 2 + draw(3 * SECOND));
			restart = 0;
			if (!node->off && !node->host->kernel)
				node_boot(node);
		}
		next = node->host->kernel ? systemd_step(node, &restart) : FOREVER;
		if (node->agent)
			task_watch(&node->agent->changed);
		task_watch(&node->host->power_fails);
		task_watch(&node->changed);
		task_block(next);
	}
}

void admin_begin(void)
{
	struct node *node;

	for_each_node(node) {
		node->host = &hosts[1 + node - nodes];
		node->off = true;
		node_renumber(node);
		host_install(node->host);
		task_start(NULL, node_run, node);
	}
}

void node_await_power(struct node *node)
{
	while (!node->host->kernel) {
		task_watch(&node->changed);
		task_block(FOREVER);
	}
}

void node_switch_off(struct node *node)
{
	narrate("host%u loses its power, and stays off", NUMBER(node));
	node->off = true;
	host_cut_power(node->host);
}

void node_switch_on(struct node *node)
{
	if (node->off)
		narrate("host%u is switched on", NUMBER(node));
	node->off = false;
	waiters_wake(&node->changed);
	node_await_power(node);
}

static void agent_stop(struct node *node)
{
	struct process *agent = node->agent;

	node->active = false;
	clients_stop(node);
	if (!agent)
		return;
	process_signal(agent, SIGTERM);
	if (!process_wait(agent, STOP_TIMEOUT)) {
		if (node->held + STOP_TIMEOUT < world_now)
			fail("the agent of host%u ignores SIGTERM", NUMBER(node));
		process_signal(agent, SIGKILL);
		process_wait(agent, FOREVER);
	}
	if (node->agent == agent)
		node->agent = NULL;
}

void node_reboot(struct node *node)
{
	const unsigned int boot = node->host->boots;
	const struct holder *holder;

	narrate("host%u# reboot", NUMBER(node));
	units_shut_down(node, AGENT_UNIT);
	for_each_holder(holder)
		if (holder->used && holder->shut_down && node->host->kernel && node->host->boots == boot)
			holder->shut_down(node);
	if (node->host->boots == boot) {
		agent_stop(node);
		units_shut_down(node, NULL);
	}
	if (node->host->boots == boot && node->host->kernel) {
		disk_sync_all(node->host->disk);
		host_cut_power(node->host);
	}
	node_await_power(node);
}

void node_wipe(struct node *node)
{
	narrate("host%u# rm -rf " STATE, NUMBER(node));
	tree_remove(node->host, STATE);
}

void node_retire(struct node *node)
{
	if (!node->off)
		node_switch_off(node);
	tree_remove(node->host, STATE);
	tree_remove(node->host, CONFIG);
	tree_remove(node->host, ENABLED_UNITS);
	node->role = SPARE;
	node->installed = false;
	node->enabled = false;
	node->wounded = false;
	node->begins_late = false;
	node->busy = false;
}

static void holders_install(struct node *node)
{
	const struct holder *holder;

	if (node->installed)
		return;
	node->installed = true;
	for_each_holder(holder)
		if (holder->used && holder->install)
			holder->install(node);
}

void holders_disable(struct node *node)
{
	const struct holder *holder;

	node->installed = false;
	for_each_holder(holder)
		if (holder->used && holder->disable)
			holder->disable(node);
}

void service_start(struct node *node)
{
	narrate("host%u# systemctl enable --now paxosd@one", NUMBER(node));
	node->enabled = true;
	node->active = true;
	node->refused = false;
	waiters_wake(&node->changed);
	holders_install(node);
}

void service_stop(struct node *node)
{
	narrate("host%u# systemctl disable --now paxosd@one", NUMBER(node));
	node->enabled = false;
	agent_stop(node);
}

bool service_reload(struct step *step, struct node *node)
{
	const struct process *agent = node->agent;

	return agent && agent->ready && !agent->ended &&
	       !run(step, node, "paxosd reload " CONFIG " %d", agent->pid)->status;
}
