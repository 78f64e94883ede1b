/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_FOREIGN_H
#define _PAXOS_GATEWAY_FOREIGN_H

/* Recognizes the configuration of the service that a gateway replaces, and says what to write. */

#include "base/config_lines.h"

#define FOREIGN_PAXOSD	 "see paxosd.conf(5)"
#define FOREIGN_UNNEEDED "not needed"
#define FOREIGN_MISSING	 "not supported"

/**
 * struct foreign - options of that service. The first match counts, and an empty row ends a table
 * @names: separated by blanks. A final * stands for any ending
 * @advice: what takes their place, with all that is in their braces. NULL: they only group others
 */
struct foreign {
	const char *names;
	const char *advice;
};

/* If @file, which was refused, has such options, replace its error. */
void foreign_explain(struct config_lines *file);
/* A line for each option of that file, or "". It has no values, which may be passwords. */
const char *foreign_advice(void);

#endif
