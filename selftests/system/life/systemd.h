/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SYSTEMD_H
#define _SYSTEM_SYSTEMD_H

/* The services of a host's systemd, as in systemd.service(5). node.c runs the agent's. */

#include "admin.h"

#define AGENT_UNIT	"paxosd@one.service"
#define ENABLED_UNITS	"/etc/systemd/system/multi-user.target.wants"

enum kill_mode { KILL_CONTROL_GROUP, KILL_MIXED, KILL_PROCESS };

/**
 * struct unit_file - all hosts have the same. A time of 0 means never
 * @start: a command, as is @stop_post; their processes have the node as their owner
 * @after: names of units
 * @condition: it is skipped unless this path exists
 * @notify: Type=notify
 * @remain: RemainAfterExit=yes
 * @restart: after how long it is restarted on a failure, unless the status is 3
 * @watchdog: its signal is SIGKILL
 * @heard: gets each line that they log
 * @exited: the main process has ended, and not for lack of power
 */
struct unit_file {
	const char *name, *start, *stop_post, *after, *condition;
	bool notify, remain;
	enum kill_mode kill_mode;
	uint64_t restart, start_timeout, stop_timeout, watchdog;
	void (*heard)(struct process *process, const char *line);
	void (*exited)(struct node *node, int status);
};

enum unit_state { UNIT_INACTIVE, UNIT_FAILED, UNIT_ACTIVATING, UNIT_ACTIVE, UNIT_DEACTIVATING };

struct unit_job {
	bool start, done, failed;
};

/**
 * struct unit - on one host, in one boot. It is the cgroup of its processes
 * @job: NULL: there is none
 * @failed: something has gone wrong since it last began to start
 * @stop_killed: since then, its ExecStopPost has died of SIGKILL before its time-out
 * @deadline: of what it is doing, by the host's clock
 * @watchdog: the present time-out
 */
struct unit {
	const struct unit_file *file;
	struct node *node;
	struct task *task;
	enum unit_state state;
	struct unit_job *job;
	struct process *main;
	bool failed, stop_killed;
	unsigned int restarts;
	uint64_t deadline, watchdog;
};

/* @file must stay. A second call has no effect. */
void unit_define(const struct unit_file *file);
/* NULL: there is no such file, or the host has no power. */
struct unit *unit_find(struct node *node, const char *name);
/* Join its job, or replace that. NULL: a start is refused, because the host is shutting down. */
struct unit_job *unit_request(struct unit *unit, bool start);
/* The next block ends when any unit of @node changes, or the power fails. */
void units_watch(struct node *node);
bool units_are_shutting_down(const struct node *node);
/* Returns how many processes it has. A @signal of 0 only counts them. */
unsigned int unit_signal(const struct unit *unit, int signal);

/* For the administrator. Enabling starts it, and disabling stops it. Only a stop is awaited. */
void unit_enable(struct node *node, const char *name);
void unit_disable(struct node *node, const char *name);
bool unit_is_enabled(const struct node *node, const char *name);
void unit_start(struct node *node, const char *name);
void unit_stop(struct node *node, const char *name);
bool unit_is_active(struct node *node, const char *name);
/* NULL: it has none. */
struct process *unit_main(struct node *node, const char *name);

/* For node.c. A shutdown stops all, and waits for those that are @after a unit, or for all. */
void units_boot(struct node *node);
void units_shut_down(struct node *node, const char *after);
/* For a snapshot: the memory of its systemd. */
void *units_state(const struct node *node, size_t *size);

#endif
