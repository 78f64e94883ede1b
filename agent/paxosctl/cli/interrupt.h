/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_INTERRUPT_H
#define _PAXOSCTL_INTERRUPT_H

/* For commands that clean up before a signal ends them. */

#include <signal.h>

/* The signal that came, or 0. */
extern volatile sig_atomic_t interrupted;

/* A first signal only sets @interrupted. A second one ends the process at once. */
void heed_interrupts(void);
/* Die of that signal, if one came. */
void die_if_interrupted(void);

#endif
