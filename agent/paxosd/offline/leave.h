/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_LEAVE_H
#define _PAXOSD_OFFLINE_LEAVE_H

#include "offline/request.h"

/* `paxosctl leave`. Returns 0, or -1 after saying why. */
int leave(const struct request *request);

#endif
