/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_MACHINE_H
#define _PAXOSD_RECOVERY_MACHINE_H

/*
 * The file "machine" says on which machine a state directory is in use. On another one,
 * the directory may be a copy whose original still votes.
 */

#include <stdbool.h>

/* Note this machine, unless the file already does. 0, or -1 with errno. */
int machine_record(void);
/* A cluster's only member keeps no record. */
bool machine_is_recorded(void);
/* Is this certainly another machine than the one on record? */
bool machine_differs(void);

#endif
