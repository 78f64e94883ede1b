// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "control/control.h"
#include "control/service.h"
#include "runtime/process.h"
#include "runtime/wait.h"

static void service_loop(const struct service *service, struct log_client *link)
{
	struct pollfd events[] = {
		{ .fd = control_listen(link->party.group, service->socket), .events = POLLIN },
		{ .fd = -1, .events = POLLIN },
	};
	char error[CLIENT_ERROR_SIZE];
	int client;

	if (events[0].fd < 0) {
		say_warning("%s: %s", service->failure, strerror(errno));
		return;
	}
	for (; !agent_wait(events, 2, -1); events[1].fd = link->fd) {
		if (events[1].revents)
			connection_close(link);
		client = accept4(events[0].fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (client < 0)
			continue;
		link->error = error;
		service->serve(link, client);
		link->error = NULL;
		close(client);
	}
	connection_close(link);
	close(events[0].fd);
}

void service_run(const struct service *service)
{
	const struct config *config = &process.config;
	struct netlink netlink = { 0 };
	struct log_client link = {
		.party = { .group = config->group, .self = config->self },
		.learn = { .netlink = &netlink, .group = config->group },
		.fd = -1,
		.patience = service->patience,
		.buffer = malloc(FRAME_ROOM + FRAME_SIZE_MAX),
	};

	agent_lower_priority(service->name);
	if (!link.buffer)
		agent_fail("out of memory");
	else if (netlink_open(&netlink))
		agent_fail("%s", netlink.error);
	else
		service_loop(service, &link);
	netlink_close(&netlink);
	free(link.buffer);
}
