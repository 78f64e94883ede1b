/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_ADMIN_H
#define _SYSTEM_ADMIN_H

/* What the administrator knows of the hosts, and can do on them. */

#include "life.h"
#include "machine/process.h"

#define CONFIG		"/etc/paxos/one.conf"
#define STATE		"/var/lib/paxos/1"

/* How long anything may take once the faults have stopped. */
#define PATIENCE	(150 * SECOND)

enum role { SPARE, JOINING, VOTER, LEAVING };

/**
 * struct node - a host, with its systemd
 * @id: of its member, unless it is a spare
 * @busy: a step has it to itself, though faults may strike it
 * @wounded: it may lack what it has voted for, or be unable to vote until the others help
 * @off: it is not switched on again when it has no power
 * @enabled: paxosd@one starts at boot
 * @installed: it has the files and units of the holders
 * @active: systemd keeps paxosd@one running
 * @refused: that has exited with 3, and @last_words
 * @former: it is in another cluster, which is being succeeded or is a copy, and has no clients
 * @lost_end: it is wounded, and may lack the end of its log
 * @lost_heard: its file "heard" was damaged
 * @begins_late: it has logged that its log begins after slot 1
 * @started_over: it has logged that it has set its state aside
 * @renewed: it has logged its new generation
 * @skipped: it has logged that it continues after a snapshot
 * @damaged_in: the boot of its host in which its files were last damaged
 * @troubled: until when its agent has a reason to exit with 1
 * @held: until when its agent may be unable to exit: it is stopped, or waits for its disk
 * @renumbered: it has a new address, and the runbook for that has not ended
 * @miskeyed: since when its file has a premature key; 0: it has none
 * @runs_since: when its agent last logged that the member runs
 * @behind_at: when it last logged that it lacks more than the kernels hold
 * @journal: if set, it gets all that its agents log
 * @repair_error: why its agent last could not repair the log
 */
struct node {
	struct host *host;
	enum role role;
	unsigned int id, damaged_in;
	bool busy, wounded, off, enabled, active, refused, begins_late, lost_end;
	bool lost_heard, former, installed;
	bool started_over, renewed, skipped;
	bool renumbered;
	uint64_t troubled, held, miskeyed, runs_since, behind_at;
	struct process *agent, *clients[2];
	char last_words[600], repair_error[600];
	FILE *journal;
	struct waiters changed;
};

extern struct node nodes[HOSTS_MAX];
/* The highest id that the group has had. */
extern unsigned int cluster_last_id;
/* A clone has run in this life. */
extern bool cluster_cloned;

#define for_each_node(node) for (node = nodes; node < nodes + HOSTS_MAX; node++)
#define for_each_member(node) for_each_node(node) if (node->role == SPARE) {} else
#define NUMBER(node) ((node)->host->number)

/* node.c */
void admin_begin(void);
unsigned int nodes_count(enum role role);
/* A random one in @role that @fits, or NULL. @fits may be NULL. */
struct node *node_pick(struct step *step, enum role role, bool (*fits)(const struct node *node));
/* As an agent has last logged it. */
bool node_leads(const struct node *node);
bool node_is_idle(const struct node *node);
/* Valid until the fourth call after this one. */
const char *node_address(const struct node *node);
void node_renumber(struct node *node);
void node_await_power(struct node *node);
void node_switch_off(struct node *node);
void node_switch_on(struct node *node);
void holders_hear(const struct process *process, const char *line);
void clients_stop(struct node *node);
void node_reboot(struct node *node);
/* An empty state directory, as after a new disk. */
void node_wipe(struct node *node);
/* It forgets the cluster, and becomes a spare. */
void node_retire(struct node *node);
/* The units of the holders. The next service_start() installs them again. */
void holders_disable(struct node *node);
/* systemctl enable --now, disable --now, and reload. */
void service_start(struct node *node);
void service_stop(struct node *node);
bool service_reload(struct step *step, struct node *node);

/* command.c. A command is words with blanks between them; @step may be NULL. */
PRINTF(3) const struct process *run(struct step *step, struct node *node, const char *format, ...);
/* The same in the background; and on a host that has power. */
struct process *command_start(struct node *node, const char *command);
struct process *command_launch(struct host *host, const char *command);
/* Like run(), without a line for the reader. */
PRINTF(2) const struct process *look(struct node *node, const char *format, ...);
/* Repeat it until it succeeds. */
PRINTF(3) const struct process *insist(struct step *step, struct node *node, const char *format, ...);
/* Returns false if @process still runs after @patience. */
bool process_wait(struct process *process, uint64_t patience);
/* The last line that @process printed, without its end. */
const char *last_line(const struct process *process);

/* A wait for something that must happen once the faults have stopped. */
struct patience {
	uint64_t since, pause;
};

/* Sleep before the next try. Returns false if that has taken too long. */
bool patience_left(struct patience *patience);

/* config.c: editing CONFIG */
void config_write(struct node *node, const char *text);
/* For free(). NULL: there is no such line. */
char *config_get(const struct node *node, const char *key);
/* In [Group]. A @value of NULL removes the line. */
void config_set(struct node *node, const char *key, const char *value);
/* In its own [Member]. */
void config_set_own(struct node *node, const char *key, const char *value);
/* Add the settings of this life. */
void config_adjust(struct node *node);
/* The file of @from, for @node as the member that it is, with all present members. */
void config_derive(struct node *node, const struct node *from);

/* membership.c */
void cluster_found(struct step *step);
void cluster_await_level(void);
/* Make @count spares voters, at once. */
void cluster_grow(struct step *step, unsigned int count);
/* May one more voter be wounded? Then a majority still has everything. */
bool cluster_can_spare(void);
/* Another voter that is on and not wounded, to run commands on. */
struct node *cluster_other(struct step *step, const struct node *node);
/* Must a wounded member return without the administrator? */
bool cluster_heals_itself(void);
/* paxosd setup, and the start of its agent. */
void node_set_up(struct step *step, struct node *node);
/* The same with an unused id, and the current file. */
void node_set_up_new(struct step *step, struct node *node);
void node_await_vote(struct node *node);
/* paxosctl leave, until it succeeds. */
void node_leave(struct step *step, struct node *node);
/* Bring back a wounded member with an empty state directory. */
void node_rejoin(struct step *step, struct node *node);
bool runbook_join(struct step *step);
bool runbook_leave(struct step *step);
bool runbook_demote(struct step *step);
bool runbook_reinstall(struct step *step);
bool runbook_move(struct step *step);
bool runbook_new_mainboard(struct step *step);

/* disaster.c */
bool runbook_back_up(struct step *step);
bool runbook_restore(struct step *step);
bool runbook_recover(struct step *step);
bool runbook_copy(struct step *step);
bool mistake_older_copy(struct step *step);

/* clone.c. @copy gets the disk and the address of @node, and stays off. */
void node_clone(struct node *copy, const struct node *node, bool same_machine);
/* Switch it off, and make it a spare again. */
void node_unclone(struct node *copy);
bool mistake_clone(struct step *step);

/* damage.c, which needs the simulated disk. A guest has none of these. */
#pragma weak fault_damage
#pragma weak node_enlarge_disk
#pragma weak salvage_prepare
#pragma weak salvage_provoke
bool fault_damage(struct step *step);
void node_enlarge_disk(const struct node *node);
/* Take a snapshot; later, damage only what that covers, so that a salvage loses no key. */
bool salvage_prepare(struct node *node);
void salvage_provoke(struct step *step, struct node *node);

/* faults.c. One more fault, or one less, blocks this enum traffic. */
void link_block(unsigned int from, unsigned int to, unsigned int traffic, int change);

/* keys.c */
bool runbook_change_key(struct step *step);
bool runbook_encryption(struct step *step);
bool mistake_premature_key(struct step *step);

/* bulk.c */
bool fault_bulk_writer(struct step *step);

/* revert.c, which a guest lacks, too. A snapshot is of a host that runs, and is revertible. */
#pragma weak fault_revert
#pragma weak fault_running_clone
struct snapshot *node_snapshot(struct node *node);
void node_resume(struct node *node, const struct snapshot *snapshot, bool clocks_ran);
bool fault_revert(struct step *step);
bool fault_running_clone(struct step *step);

/* holder/stall.c, which it lacks as well. The second judges what a stall costs. */
#pragma weak fault_stall
#pragma weak check_stall
bool fault_stall(struct step *step);
bool check_stall(struct step *step);

/* faults.c. Cut @host off from all others with a @change of 1, and undo that with -1. */
void host_isolate(const struct host *host, int change);

/* runbooks.c */
/* systemctl reload, until it succeeds. */
void node_reload(struct step *step, struct node *node);
bool runbook_new_network(struct step *step);
void cluster_reboot_in_turn(struct step *step);

#endif
