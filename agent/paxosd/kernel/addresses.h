/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_ADDRESSES_H
#define _PAXOSD_KERNEL_ADDRESSES_H

/* What group.c needs of addresses.c. */

#include "kernel/group.h"

void group_put_address(struct nlmsghdr *message, const union address *address);

#endif
