/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_MODPROBE_H
#define _SYSTEM_MODPROBE_H

/* No kernel can load the module of a netlink family that is asked for. */
extern bool modprobe_fails;

#endif
