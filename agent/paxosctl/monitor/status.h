/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_STATUS_H
#define _PAXOSCTL_STATUS_H

#include "paxosctl/cli/view.h"

void status_print(const struct group_view *view);
void status_print_json(const struct group_view *view);
/* Its keys about the size of the log. */
void status_json_space(const struct group_state *state);

#define KERNEL_SILENT	1000	/* ms; probed four times a second */
/*
 * check.c: two lost heartbeats can make a healthy member a suspect. Update @state until that member
 * is heard, or has been silent for KERNEL_SILENT. Returns as view_get() does.
 */
int status_settle(struct kernel *kernel, struct group_state *state);
/*
 * check.c: one line per group; 0: all is well, 1: something is wrong, 2: no
 * quorum.
 */
int status_check(const struct arguments *arguments, const struct views *views);
/* redundancy.c */
void status_print_redundancy(const struct group_view *view);
int status_can_stop(const struct arguments *arguments, const struct views *views);

#endif
