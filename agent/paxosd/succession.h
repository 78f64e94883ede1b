/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SUCCESSION_H
#define _PAXOSD_SUCCESSION_H

/* When a successor keeps this member from starting, or stops it: "New histories" in README.md. */

#include "membership/succession/succeeded.h"
#include "membership/succession/successor.h"

/* Those that return int give 0, or -1 after saying why. */
int succession_open(void);
/* Before this member starts to vote. False: call succession_hold() instead. */
bool succession_allows(void);
/* Stop if told so; or stand by until a signal comes or that changes. A new process goes on. */
int succession_hold(void);

void *succession_run(void *unused);

#endif
