/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_FAILOVER_H
#define _PAXOSCTL_FAILOVER_H

/* What the commands for services share. Those that return int give an exit status. */

#include "paxosctl/store/kv.h"
#include "resource/placement.h"

#define tell(...) (print_json ? (void)0 : (print(__VA_ARGS__), (void)print_flush()))

/* The one that was read last. */
extern struct placement service;

/* Read the service @name, which may begin with @kind. It must be known. */
int service_read(struct store *store, const char *name, const char *kind);
/*
 * Nap. systemctl start returns before a host has checked its parts and reported. Returns false
 * once this command has waited long enough for that.
 */
bool service_nap(void);
/* Does @host report on the service? 0: any host but its owner. */
bool service_has_report(uint8_t host);
/* Say what is wrong with the service. Returns EXIT_ERROR. */
int service_complain(struct store *store);
/* How often it has failed, on all hosts. */
unsigned int service_failures(const struct placement *placement);
/* Show the progress of @name until it runs where it will stay, or has over @failures. */
int service_follow(struct store *store, const char *name, unsigned int failures);
/* Does its owner run it, without trouble? */
bool service_is_healthy(const struct placement *placement);
/* Follow it, and fail unless it ends up healthy. */
int service_settle(struct store *store, const char *name);
/* The same, but give the hosts time to report. */
int service_await_start(struct store *store, const char *name);
/* Record that the units of the silent host that was read last have stopped. */
int service_note_stop(struct store *store, const char *name);
/* Wait until no host runs it. */
int service_await_stop(struct store *store, const char *name);
/* Set a field, or delete it if @value is NULL. */
int service_set(struct store *store, const char *name, const char *field, uint8_t host,
		const char *value);
/* Delete all fields that begin with @prefix. */
int service_delete(struct store *store, const char *name, const char *prefix);

#endif
