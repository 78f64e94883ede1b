/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_DLM_H
#define _PAXOSCTL_DLM_H

#include "member/control_dlm.h"
#include "paxosctl/cli/command.h"

/* @reason: why the group decides nothing, or "" */
void dlm_print(uint32_t group, const char *reason,
	       const struct control_dlm *dlm,
	       const struct control_lockspace *lockspaces);

#endif
