/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_RESUME_H
#define _PAXOSD_OFFLINE_RESUME_H

#include "offline/request.h"

/* `paxosctl resume`. Returns 0, also if there is nothing to undo, or -1 after saying why not. */
int resume(const struct request *request);

#endif
