/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_DRIVERS_H
#define _KERNEL_DRIVERS_H

/* Each adds its device to this_host at boot, if the machine has one. */
void watchdog_probe(void);
void sd_probe(void);

/* sd.c. Only one user at a time can have the shared disk to itself: returns 0 or -EBUSY. */
int sd_claim(void);
void sd_release(void);

#endif
