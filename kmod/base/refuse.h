/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_REFUSE_H
#define _PAXOS_REFUSE_H

#include <net/genetlink.h>
#include <uapi/linux/paxos.h>

/* Is @attr missing? If so, the message says that @what, a string, is needed. */
#define PAXOS_LACKS(info, attr, what) ({				\
	bool __lacks = GENL_REQ_ATTR_CHECK(info, attr);			\
									\
	if (__lacks)							\
		GENL_SET_ERR_MSG(info, what " must be given");		\
	__lacks;							\
})

static inline int paxos_no_memory(struct genl_info *info)
{
	GENL_SET_ERR_MSG(info, "no memory");
	return -ENOMEM;
}

#endif
