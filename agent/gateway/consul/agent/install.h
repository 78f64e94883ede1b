/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_INSTALL_H
#define _PAXOS_CONSUL_AGENT_INSTALL_H

/* Plans that put the @records of define.h in the store. Existing checks keep their status. */

#include "define.h"

void install(struct update *update, json_t *records);
/* Also delete the other checks of these services, except for maintenance. */
void install_replacing(struct update *update, json_t *records);
/* Also delete whatever else came from files. */
void install_files(struct update *update, json_t *records);

#endif
