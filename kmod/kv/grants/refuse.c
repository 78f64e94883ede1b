// SPDX-License-Identifier: GPL-2.0
#include "kv/grants/grants.h"

/* The sentences that explain errors to netlink clients. */

/* Set a message for @err. */
int kv_refuse(struct netlink_ext_ack *extack, int err)
{
	switch (err) {
	case -EUNATCH:
		NL_SET_ERR_MSG(extack,
			       "the group has no agent, or is not started");
		break;
	case -EAGAIN:
		NL_SET_ERR_MSG(extack, "too many requests are under way");
		break;
	case -ENOMEM:
		NL_SET_ERR_MSG(extack, "no memory");
		break;
	case -ENOBUFS:
		NL_SET_ERR_MSG(extack, PAXOS_ANSWER_LOST);
		break;
	case -ENOLINK:
		NL_SET_ERR_MSG(extack, "no leader is known, or no quorum");
		break;
	case -ETIMEDOUT:
		NL_SET_ERR_MSG(extack,
			       "this host has not applied everything in time");
		break;
	case -ESTALE:
		NL_SET_ERR_MSG(extack,
			       "the log begins later than this host's store needs, and there is no snapshot");
		break;
	case -EPROTO:
		NL_SET_ERR_MSG(extack,
			       "the store has entries of a later version: upgrade this host");
		break;
	case -ESHUTDOWN:
		NL_SET_ERR_MSG(extack, "the group is being deleted");
		break;
	case -EDQUOT:
		NL_SET_ERR_MSG(extack,
			       "the store is larger than this host allows outside the initial user namespace");
		break;
	case -EMSGSIZE:
		NL_SET_ERR_MSG(extack,
			       "a key or value is larger than this program can read: upgrade it");
		break;
	case -EBADMSG:
		NL_SET_ERR_MSG(extack,
			       "this member's log differs from the others', or its store does");
		break;
	case -EBADFD:
		NL_SET_ERR_MSG(extack,
			       "this socket was narrowed before the module was reloaded: open another");
		break;
	default:
		NL_SET_ERR_MSG(extack, "the request was refused");
	}
	return err;
}
