/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_EXCLUSIONS_H
#define _SYSTEM_EXCLUSIONS_H

/* Known faults of the product, which the administrator avoids. Delete each with its fix. */

#include "admin.h"

/* Two hosts of five that lose their last writes wait for each other. */
bool excluded_second_lost_end(const struct node *node);
/* A repair that lacks room for a copy of the log never ends, and the agent crash-loops. */
bool excluded_repair_without_room(const struct node *node);

#endif
