/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_REPEATS_H
#define _PAXOS_REPEATS_H

#include <net/genetlink.h>

/* In doit(): has this system call the same command next? @skb begins with this one. */
static inline bool paxos_command_repeats(const struct sk_buff *skb, const struct genl_info *info)
{
	const u32 len = NLMSG_ALIGN(info->nlhdr->nlmsg_len);
	const struct nlmsghdr *next = (const void *)((const u8 *)info->nlhdr + len);

	return skb->len >= len + NLMSG_HDRLEN + GENL_HDRLEN &&
	       next->nlmsg_type == info->nlhdr->nlmsg_type &&
	       ((const struct genlmsghdr *)nlmsg_data(next))->cmd == info->genlhdr->cmd;
}

#endif
