/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RELOAD_H
#define _PAXOSD_RELOAD_H

/* Reading the configuration again, in the main thread. */

/* Open agent.reload_socket. An agent can do without it. */
void reload_open(void);
/* That socket is readable: reload, and answer with the verdict. */
void reload_serve(void);
/* SIGHUP came. */
void reload_signalled(void);
/* `paxosd reload`, for the agent with that process id. 0, or -1 after saying why. */
int reload_request(const char *path, const char *pid_text);

#endif
