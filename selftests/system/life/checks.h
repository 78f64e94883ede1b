/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_CHECKS_H
#define _SYSTEM_CHECKS_H

/* What must hold of the cluster. history.h has what must hold of the clients' results. */

#include "admin.h"

/* No healthy member is accused or stopped. */
void check_journal(const struct node *node, const char *line);
void check_exit(const struct node *node, int status);
/* Wait until every member says "fine". */
void check_fine(void);
/* Every member that is switched on commits, and has all that was acknowledged. */
void check_data(void);
/* The clients that have run through all faults are still served. */
void check_clients(void);
/* A step: every host commits although one link is lost. In faults.c. */
bool fault_link(struct step *step);
/* A step: when all say "fine", the group survives the loss of any minority. */
bool check_minority(struct step *step);

#endif
