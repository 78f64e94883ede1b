// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "broker.h"
#include "group.h"
#include "member/service_group.h"

static const char *config;
static _Atomic uint32_t chosen;

uint32_t broker_group(void)
{
	return chosen;
}

/* The answer's number is the group; or, with ENOENT, an exit status. */
static int group_serve(const struct broker_request *request, struct broker_answer *answer)
{
	int result = EXIT_FAILURE;
	struct netlink netlink;
	uint32_t group = 0;

	(void)request;
	if (chosen) {
		answer->number = chosen;
		return 0;
	}
	if (netlink_open(&netlink))
		snprintf(answer->text, sizeof(answer->text), "%s", netlink.error);
	else
		result = service_group(&netlink, config, &group, answer->text,
				       sizeof(answer->text));
	netlink_close(&netlink);
	if (!result)
		chosen = group;
	answer->number = result ? (uint32_t)result : group;
	return result ? ENOENT : 0;
}

void broker_allow_group(const struct settings *settings)
{
	config = settings->path;
	chosen = settings->group;
	broker_allow(BROKER_GROUP, group_serve);
}

int broker_choose_group(uint32_t *group, char *error, size_t size)
{
	struct broker_answer answer;

	if (!broker_ask(&(struct broker_request){ .op = BROKER_GROUP }, &answer)) {
		*group = answer.number;
		return 0;
	}
	if (answer.error == ENOENT) {
		snprintf(error, size, "%s", answer.text);
		return answer.number;
	}
	snprintf(error, size, "cannot ask the broker process: %s", strerror(answer.error));
	return EXIT_FAILURE;
}
