/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_VOLUME_H
#define _SYSTEM_VOLUME_H

/* A volume on the shared disk, as volumes.md sets it up, and the fencing that protects it. */

#include "life/systemd.h"

#define VOLUME		"data"
#define DLM_UNIT	"paxos-dlm.service"
#define VOLUME_UNIT	"paxos-volume@" VOLUME ".service"
#define WRITER_UNIT	"writer.service"

/**
 * struct fencing - what dlm.conf says on the hosts that are up to date
 * @lease: in seconds; 0: the default
 * @lease_max: the longest that any host may have had
 */
extern struct fencing {
	bool disk, command, never_paused, freezes;
	unsigned int lease;
	uint64_t lease_max;
} fencing;

/* volume.c */
/* For a scenario, before it founds its cluster: the hosts get the volume. */
void volume_use(void);
/* Write dlm.conf as @fencing has it. */
void fencing_write(struct node *node);
/* Enable or disable the units of the volume and its writer. */
void volume_enable(struct node *node);
void volume_disable(struct node *node);
/* The same, but the writer goes on. */
void volume_disable_unit(struct node *node);
/* Wait until a host other than @former, which may be NULL, writes. Returns that host. */
struct node *volume_await_writer(const struct node *former);

/* volume_runbooks.c. @node, or every host, loses its network for a while. */
void outage(const struct node *node, uint64_t duration);
extern const struct action volume_actions[];

/* writer.c: what the shared disk has seen. @node has written last, at @when. */
extern struct last_write {
	struct node *node;
	uint64_t when;
} last_write;

void writes_judge(void);

/* power_switch.c. It takes up to @delay, and fails or hangs while a fault counts here. */
#define FENCE_COMMAND "/usr/sbin/fence_switch"

extern struct power_switch {
	uint64_t delay;
	unsigned int fails, hangs;
} power_switch;

/* resets.c */
void resets_judge(void);
/* If set, the manual says that now no host is reset or fenced, whatever happens: because of this. */
extern const char *resets_forbidden;
void resets_note_election(void);
void resets_note_new_group(const struct host *host);
/* @host begins to open the volume. */
void resets_note_opening(const struct host *host);
/* Has it, since it last did? */
bool resets_has_rebooted(const struct host *host);
/* Another host is about to fence @host, or has done so: @how. */
void resets_check_fenced(const struct host *host, const char *how);
/* Wait until nothing that has happened could excuse a reset any more. */
void resets_await_calm(void);

#endif
