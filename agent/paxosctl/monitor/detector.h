/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_DETECTOR_H
#define _PAXOSCTL_DETECTOR_H

#include "member/control.h"
#include "paxosctl/cli/command.h"

/* Print it as text, or as JSON if that was asked for. */
void detector_print(uint32_t group, const struct control_detector *answer);

#endif
