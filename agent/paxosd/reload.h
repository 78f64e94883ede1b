/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RELOAD_H
#define _PAXOSD_RELOAD_H

/* Reading the configuration again, in the main thread. */

struct agent;

/* Open agent->reload_socket. An agent can do without it. */
void reload_open(struct agent *agent);
/* That socket is readable: reload, and answer with the verdict. */
void reload_serve(struct agent *agent);
/* SIGHUP came. */
void reload_signalled(struct agent *agent);
/* `paxosd reload`, for the agent with that process id. 0, or -1 after saying why. */
int reload_request(const char *path, const char *process);

#endif
