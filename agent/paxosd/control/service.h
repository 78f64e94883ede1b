/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CONTROL_SERVICE_H
#define _PAXOSD_CONTROL_SERVICE_H

#include "peer/log_client.h"

/**
 * struct service - a local socket whose requests are answered by other agents
 * @name: of its thread
 * @socket: for control_listen()
 * @failure: what to say if it cannot listen
 * @patience: ms that another agent may keep it waiting
 * @serve: answer @client. It may leave @link connected, until the other side closes it.
 */
struct service {
	const char *name;
	const char *socket;
	const char *failure;
	int patience;
	void (*serve)(struct log_client *link, int client);
};

/* Serve one client at a time, until the agent stops. */
void service_run(const struct service *service);

#endif
