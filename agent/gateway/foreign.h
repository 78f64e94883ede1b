/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_FOREIGN_H
#define _PAXOS_GATEWAY_FOREIGN_H

/* Recognizes the configuration of the service that a gateway replaces, and says what to write. */

#include "common/config_lines.h"

#define FOREIGN_PAXOSD	 "see paxosd.conf(5)"
#define FOREIGN_UNNEEDED "not needed"
#define FOREIGN_MISSING	 "no equivalent"

/**
 * struct foreign - options of that service. A table ends with an empty row
 * @names: separated by blanks. A final * stands for any ending
 * @advice: what takes their place
 */
struct foreign {
	const char *names;
	const char *advice;
};

/*
 * If @file, which was refused, has such options, replace its error. The new one repeats nothing
 * of the file, which may hold passwords.
 */
void foreign_explain(struct config_lines *file);

#endif
