/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_REJOIN_H
#define _PAXOSD_OFFLINE_REJOIN_H

struct request;

/* `paxosd rejoin CONFIG [CLUSTER]`. Returns 0, or -1 after saying why. */
int rejoin(const struct request *request);

#endif
