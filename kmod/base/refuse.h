/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_REFUSE_H
#define _PAXOS_REFUSE_H

#include <net/genetlink.h>
#include <uapi/linux/paxos.h>

/* These evaluate to @error, and say why: in general, or about the attribute @attr. */
#define PAXOS_REFUSE(extack, error, sentence) ({			\
	NL_SET_ERR_MSG(extack, sentence);				\
	error;								\
})

#define PAXOS_REFUSE_ATTR(extack, attr, error, sentence) ({		\
	NL_SET_ERR_MSG_ATTR(extack, attr, sentence);			\
	error;								\
})

#define PAXOS_REFUSE_ATTR_FMT(extack, attr, error, format, ...) ({	\
	NL_SET_BAD_ATTR(extack, attr);					\
	PAXOS_REFUSE_FMT(extack, format, ##__VA_ARGS__);		\
	error;								\
})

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
	return PAXOS_REFUSE(info->extack, -ENOMEM, "no memory");
}

static inline int paxos_being_deleted(struct genl_info *info)
{
	return PAXOS_REFUSE(info->extack, -ESHUTDOWN, "the group is being deleted");
}

#endif
