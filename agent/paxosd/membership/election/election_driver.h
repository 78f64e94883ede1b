/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_ELECTION_ELECTION_DRIVER_H
#define _PAXOSD_ELECTION_ELECTION_DRIVER_H

/*
 * Connects election.h with the kernel: passes on what the kernel says, and
 * carries out what was decided. The heart thread's.
 */

#include "kernel/group.h"
#include "membership/election/election.h"
#include "membership/membership.h"

/**
 * struct election_driver - the heart thread's part in elections
 * @state: what the kernel last said
 * @looked: when that was
 * @leader: the one that was last logged, 0: none
 * @renewed: when the configuration last changed
 * @timer: a timerfd; expires when election_driver_step() is due
 * @armed: when that is, or UINT64_MAX
 * @random: for the next step
 * @urgent: a word came that needs the kernel's current state
 * @told: membership.left was written
 */
struct election_driver {
	struct election election;
	struct group_state state;
	uint64_t looked;
	uint8_t leader;
	uint64_t renewed;
	int timer;
	uint64_t armed;
	uint64_t random;
	bool urgent;
	bool told;
};

/* 0, or -1 and the agent has failed. */
int election_driver_open(struct election_driver *driver);
void election_driver_close(struct election_driver *driver);
/* The agent's configuration has changed. */
void election_driver_configure(struct election_driver *driver);
/* Take what the kernel has just said. */
void election_driver_look(struct election_driver *driver,
			  const struct group_state *state);
void election_driver_hear(struct election_driver *driver,
			  const struct heartbeat *heartbeat);
/* The election's part of a heartbeat to @heartbeat->to. */
void election_driver_fill(const struct election_driver *driver, uint8_t kind,
			  struct heartbeat *heartbeat);
/* Ask the kernel for its state: now, or only if there is a reason to. */
void election_driver_look_again(struct election_driver *driver);
void election_driver_refresh(struct election_driver *driver);
/*
 * @agents, @hosts: the members whose agent, or whose agent and kernel, are
 * silent; @next: when there will be another; @beat: when the caller calls again
 * anyway, with the kernel's state. Does what is to be done in the kernel; the
 * caller sends the words that @out asks for.
 */
void election_driver_step(struct election_driver *driver, uint64_t agents,
			  uint64_t hosts, uint64_t next, uint64_t beat,
			  struct election_out *out);
/* The agent is to end: hand the lead over, then write to membership.left. */
void election_driver_leave(struct election_driver *driver);

/* ns that a kernel is silent, besides its agent, until the host is lost. */
uint64_t election_driver_silence(const struct config *config);

#endif
