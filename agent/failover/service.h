/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_SERVICE_H
#define _PAXOS_FAILOVER_SERVICE_H

/* The life of a service on this host: standby, starting, running, stopping. */

#include "settings.h"

/**
 * struct service - there is one
 * @path: of its definition
 * @marker: a copy of the definition that exists from before the first part is started until
 *	after the last has stopped. Its units start only meanwhile: see paxosd-generator
 * @left: what an earlier process had left running, or NULL
 */
struct service {
	const char *path;
	const char *marker;
	const struct settings *left;
	struct settings settings;
};

extern struct service service;

/* Stop what the marker lists, if there is one. With @persist, retry until terminated. */
bool service_clean_up(bool persist);
/* For session.on_turn. */
void service_turn(void);
/* Clean up, and run until terminated. False: the service could not be stopped. */
bool service_run(void);

#endif
