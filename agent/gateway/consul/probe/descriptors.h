/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_DESCRIPTORS_H
#define _PAXOS_CONSUL_PROBE_DESCRIPTORS_H

#include <stdbool.h>

/* Close all but the three standard ones. False, with errno: they cannot be listed. */
bool descriptors_close(void);

#endif
