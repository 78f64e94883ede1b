/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _VIEW_HOSTS_H
#define _VIEW_HOSTS_H

/*
 * Hosts that share one lockspace, as agent/dlm/view.c sees them: a store that each
 * of them may be behind, kernels that start and stop, and programs, hosts and
 * networks that fail at any time. Whatever happens first is drawn from a seed.
 */

#include <stdbool.h>
#include <stdint.h>

#define HOSTS 5

/**
 * struct faults - how often of 1,000 events something goes wrong
 * @death: a host loses its power
 * @cut: a host is cut off, and goes on writing until it is reset
 * @kill: paxos-dlm dies; the kernel stops the lockspace
 * @late: a change of the store is made long after its answer was given up
 * @withdrawal: a GFS2 leaves with a dirty journal
 */
struct faults {
	unsigned int death;
	unsigned int cut;
	unsigned int kill;
	unsigned int late;
	unsigned int withdrawal;
};

struct hosts;

struct hosts *hosts_new(uint64_t seed, const struct faults *faults);
void hosts_free(struct hosts *hosts);
/* One event. It fails the test if a law is broken. */
void hosts_event(struct hosts *hosts);
/* No more faults: after some time all that want to be in are in, and others not. */
void hosts_heal(struct hosts *hosts);
bool hosts_settled(const struct hosts *hosts);

/* For tests of one story. */
void hosts_join(struct hosts *hosts, unsigned int id);
void hosts_leave(struct hosts *hosts, unsigned int id);
void hosts_withdraw(struct hosts *hosts, unsigned int id);
/* From now on its kernel has no release_recover. */
void hosts_use_old_kernel(struct hosts *hosts, unsigned int id);
void hosts_die(struct hosts *hosts, unsigned int id);
void hosts_boot(struct hosts *hosts, unsigned int id);
void hosts_kill(struct hosts *hosts, unsigned int id);
/* Some events without faults, fewer than @events. */
void hosts_go_on(struct hosts *hosts, unsigned int events);
/* Events without faults until all is settled; fails if that does not happen. */
void hosts_settle(struct hosts *hosts);
/* How often a kernel recovered what a host had held. */
unsigned int hosts_recovered(const struct hosts *hosts);

#endif
