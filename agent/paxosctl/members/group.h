/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_GROUP_H
#define _PAXOSCTL_GROUP_H

#include "member/config.h"
#include "paxosctl/cli/command.h"

/*
 * "3,10.0.0.3:7400" or "3,[fd00::3]:7400,learner". Returns NULL, or what the
 * text must be.
 */
const char *parse_member(const char *text, struct config_member *member);

#endif
