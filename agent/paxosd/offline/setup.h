/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SETUP_H
#define _PAXOSD_SETUP_H

/* The commands that prepare a state directory. They return 0, or -1 after saying why. */

#include <stdbool.h>

/* `paxosd setup`: leave it to the agent. @alone: the caller vouches that there is no cluster. */
int setup(bool alone);

enum init {
	INIT_FOUNDS,
	INIT_JOINS,
	INIT_AGAIN,	/* it is an error to get no new generation */
};

/* `paxosd init` and `paxosd join`: create the log now. */
int setup_log(enum init how);

#endif
