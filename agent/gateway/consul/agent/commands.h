/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_COMMANDS_H
#define _PAXOS_CONSUL_AGENT_COMMANDS_H

/*
 * The commands of script checks go from root's files through the broker to each new probe. The
 * server only says which of those files to read, and the store knows only that a check is a script.
 * @scripts: as in files.h.
 */

#include "files.h"

#define COMMANDS_RELOAD 1	/* the number of a BROKER_PROBE, with @scripts as its bytes */

struct broker_answer;
struct broker_request;

/* Before the broker is forked. Like the next, it returns false with @error and changes nothing. */
bool commands_load(const char *scripts, char error[FILES_ERROR]);
/* In the server; this blocks. @changed: a running probe is out of date. */
bool commands_reload(const char *scripts, bool *changed, char error[FILES_ERROR]);

/* In the broker. Both return 0 or an errno. */
int commands_serve(const struct broker_request *request, struct broker_answer *answer);
/* Sets @fd to a new file for the probe, if there are any commands. */
int commands_open(int *fd);

#endif
