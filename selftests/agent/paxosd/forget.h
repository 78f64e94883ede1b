/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FORGET_H
#define _SELFTESTS_FORGET_H

#include <string.h>
#include "agent.h"

/* Reset every layer, as in a new process. */
static inline void forget_agent(void)
{
	memset(&process, 0, sizeof(process));
	memset(&netlinks, 0, sizeof(netlinks));
	memset(&storage, 0, sizeof(storage));
	memset(&transport, 0, sizeof(transport));
	memset(&membership, 0, sizeof(membership));
	memset(&replica, 0, sizeof(replica));
	memset(&agent, 0, sizeof(agent));
}

#endif
