/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_ADDRESSES_H
#define _PAXOSD_KERNEL_ADDRESSES_H

/* What group.c needs of addresses.c. */

#include "kernel/group.h"

void group_put_address(struct nlmsghdr *message, const union address *address);
/* @attr: of a PAXOS_A_MEMBER; its first address is overwritten. */
void group_take_links(struct group_member *member, const struct nlattr *attr[]);

#endif
