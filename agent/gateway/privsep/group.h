/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PRIVSEP_GROUP_H
#define _PAXOS_GATEWAY_PRIVSEP_GROUP_H

/*
 * The broker chooses the gateway's group, because that reads the agents' configuration files,
 * which hold their keys. It never acts on another group.
 */

#include "gateway/settings.h"

/* Before broker_start(). */
void broker_allow_group(const struct settings *settings);
/* In the server: as service_group(). */
int broker_choose_group(uint32_t *group, char *error, size_t size);
/* In the broker: the group, or 0 until it is chosen. */
uint32_t broker_group(void);

#endif
