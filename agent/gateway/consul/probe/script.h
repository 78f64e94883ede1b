/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_SCRIPT_H
#define _PAXOS_CONSUL_PROBE_SCRIPT_H

/* Runs script checks, and sends their results. An order names the check, never the command. */

#include <curl/curl.h>
#include <stdbool.h>
#include "protocol.h"

#define SCRIPTS_MOST 32		/* at a time */
#define SCRIPT_WAITS (SCRIPTS_MOST + 1)

/* Read PROBE_COMMANDS_FD. */
bool scripts_load(void);
/* Before there is another thread. False with errno. */
bool scripts_start(void);
/* @length: of the order's definition. False: it is not a script's. */
bool script_begin(const struct probe_order *order, size_t length);
/* Returns how many @waits it has filled in, and lowers @ms to the next timeout. */
unsigned int scripts_wait(struct curl_waitfd waits[SCRIPT_WAITS], int *ms);
/* After each wait. */
void scripts_turn(void);
/* Kill them all. */
void scripts_stop(void);

#endif
