/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_SESSION_H
#define _PAXOS_FAILOVER_SESSION_H

/*
 * This process's standing with the group and with systemd. The rest of the program is
 * sequential, and does all of its waiting in session_wait(). Times are in ms.
 */

#include "member/netlink.h"
#include "resource/inert.h"
#include "resource/presence.h"

/**
 * struct session - there is one
 * @runtime: a directory that all services of this host share, until the next boot
 * @store: NULL until session_join()
 * @claim: only its lease is used, for the key "owner". Its deadline is when units are killed
 * @view: the service's keys, as last read
 * @inert: read with them
 * @shared: the definition in use comes from the store
 * @terminated, @reload: SIGTERM or SIGINT has come; SIGHUP has
 * @on_turn: called in every session_wait()
 */
struct session {
	const char *runtime;
	uint32_t group;
	struct paxos_client *store;
	struct presence presence, claim;
	struct placement view;
	struct inert inert;
	bool shared, terminated, reload;
	void (*on_turn)(void);
};

extern struct session session;

uint64_t session_now(void);
/* These return 0, or -1 with errno. */
int session_open(const char *service, bool shared);
int session_join(struct netlink *kernel, uint32_t group);
/* End session_wait() whenever @fd is readable, until it is closed. */
int session_heed(int fd);

/* Sleep until @deadline at most; then renew the lease, and update the report and @view. */
void session_wait(uint64_t deadline);
/* Do that at once. */
void session_sync(void);
/* Publish and log this host's state. */
void session_report(enum role role, const char *trouble);

/* Set the times of the next leases. If they differ, release the present ones. */
void session_set_times(uint32_t lease, uint32_t stop_time);
/* Is it certain that no other host owns the service? */
bool session_owns(void);
/* Is there no owner, and have the units of the last one stopped? */
bool session_is_vacant(void);
/* Become the owner, if that is so. */
void session_claim(void);
/* Without a claim, publish that the units of a silent owner have stopped, if that is so. */
void session_note_vacancy(void);
/* Publish that this host's stop has failed, so that time proves nothing; or take that back. */
void session_set_stuck(bool is_stuck);
/* Give up the service and the report. All parts must have stopped. */
void session_release(void);
/* The same for the claim of a process that was killed. If this fails, that expires. */
void session_abandon(void);
/* Set a field of the service, or delete it if @value is NULL. */
void session_set(const char *field, uint8_t host, const char *value);

#endif
