/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CLIENT_H
#define _PAXOS_CONSUL_CLIENT_H

/*
 * The client mode, for hosts outside the group. There is no store, and the mirror has only this
 * node, with its own services and checks (client/own.h). agent/ runs as it does on a member; fleet.h
 * describes what the client asks of the members.
 */

#include "options.h"
#include "update.h"

struct metrics_page;

static inline bool is_client(void)
{
	return options.n_servers;
}

/* servers.c. For a value of Servers: returns NULL, or what it must be. */
const char *servers_add(const char *value);
/* Returns NULL, or what is wrong. */
const char *servers_check(const struct settings *settings);
/* Begin to look up their names. */
void servers_start(void);
void servers_metrics(struct metrics_page *page);
/* The member that is in use, as it was configured. */
const char *servers_current(void);

/* state.c: open its files, while this process still has privileges. */
void state_open(void);

/* renew.c: load the mirror, and keep this node registered and alive. Waits briefly for that. */
void renewals_start(void);

/* local.c: apply @update's batch. For a request, @done waits briefly for the disk and the catalog. */
void local_commit(struct update *update, void (*done)(struct update *update));

/* sync.c */
void sync_metrics(struct metrics_page *page);

/* leave.c. Stop the gateway; @request is answered once the node has left. */
void leave_request(struct request *request);
/* As the gateway stops: tell the members, and finish saving. This runs the event loop. */
void leave_members(void);

/* forward.c: takes the place of route_request(). */
void forward_request(struct request *request);
/* End the blocking queries. */
void forward_leave(void);

/* lookup.c: have the members answer DNS queries. */
void lookups_start(void);

#endif
