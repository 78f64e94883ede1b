/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_IOPRIO_H
#define _PAXOSD_RUNTIME_IOPRIO_H

/* The values of ioprio_set(2). Linux exports its header only since 5.15. */

#define IOPRIO_WHO_PROCESS	1
#define IOPRIO_CLASS_NONE	0
#define IOPRIO_CLASS_BE		2
#define IOPRIO_NR_LEVELS	8
#define IOPRIO_PRIO_CLASS(value)	((value) >> 13)
#define IOPRIO_PRIO_VALUE(class, level)	((class) << 13 | (level))

#endif
