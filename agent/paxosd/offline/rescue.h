/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_RESCUE_H
#define _PAXOSD_SNAPSHOT_RESCUE_H

#include <stdint.h>

/*
 * Write a snapshot of @group straight from the kernel to the empty file @fd, and
 * print its slot. Returns 0, or -1 after saying why.
 */
int snapshot_rescue(uint32_t group, int fd);

#endif
