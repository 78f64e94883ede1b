/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_ROUTES_H
#define _PAXOS_CONSUL_AGENT_ROUTES_H

/* The parts of agent_routes that are not in routes.c. */

#include "gateway/consul/request.h"

/* These need a loaded mirror. */
void show_self(struct request *request);
void show_members(struct request *request);
void show_services(struct request *request);
void show_service(struct request *request);
void show_checks(struct request *request);
void show_health_by_id(struct request *request);
void show_health_by_name(struct request *request);

/* @request may be NULL. */
void reload_files(struct request *request);

#endif
