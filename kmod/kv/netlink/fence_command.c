// SPDX-License-Identifier: GPL-2.0
#include <linux/capability.h>
#include <linux/fcntl.h>
#include <linux/file.h>
#include <linux/user_namespace.h>
#include "kv/netlink/netlink.h"

/* The netlink commands about the lease of this host. None waits for others. */

/* Who may cause a restart of the host. */
static int may_fence(struct sk_buff *skb, struct genl_info *info)
{
	if (genl_info_net(info)->user_ns == &init_user_ns &&
	    netlink_capable(skb, CAP_SYS_BOOT))
		return 0;
	return PAXOS_REFUSE(info->extack, -EPERM,
			    "this can restart the host: it needs CAP_SYS_BOOT in the initial user namespace");
}

/* Set a message for an error of fence.c or watchdog.c. */
static int refuse(struct genl_info *info, int err)
{
	switch (err) {
	case 0:
		break;
	case -ENOKEY:
		GENL_SET_ERR_MSG(info, "this host has no lease");
		break;
	case -EKEYEXPIRED:
		GENL_SET_ERR_MSG(info, "this lease has ended");
		break;
	case -EEXIST:
		GENL_SET_ERR_MSG(info, "this host already has a lease");
		break;
	case -EKEYREJECTED:
		GENL_SET_ERR_MSG(info,
				 "this lease's id was set by the client, so it may be reused: grant one without an id");
		break;
	case -EBUSY:
		GENL_SET_ERR_MSG(info,
				 "this host relies on its lease: first unmount what uses it");
		break;
	case -EUSERS:
		GENL_SET_ERR_MSG(info,
				 "a kernel subsystem relies on the current settings of the host's lease");
		break;
	case -EHOSTDOWN:
		GENL_SET_ERR_MSG(info, "the cluster is inert: see paxosctl status");
		break;
	case -EAGAIN:
		GENL_SET_ERR_MSG(info, "the host's lease was not renewed recently");
		break;
	case -ERANGE:
		GENL_SET_ERR_MSG(info,
				 "the watchdog's time-out must be from 0.5 s to 3/4 of the lease's time");
		break;
	case -EINVAL:
		GENL_SET_ERR_MSG(info,
				 "the lease's time must be 1 s to 10 min, and fit the watchdog");
		break;
	case -ENOENT:
		GENL_SET_ERR_MSG(info, "the kernel holds no watchdog");
		break;
	case -EBADF:
	case -ENOTTY:
	case -EOPNOTSUPP:
		GENL_SET_ERR_MSG(info, "this file is not a usable watchdog");
		break;
	default:
		return kv_refuse(info->extack, err);
	}
	return err;
}

static int keep(struct kv_replica *replica, u64 id)
{
	const struct kv_lease *lease;
	u64 ttl = 0;
	int err;

	mutex_lock(&replica->mutex);
	lease = kv_lease_find(replica->store, id);
	if (lease)
		ttl = lease->ttl;
	mutex_unlock(&replica->mutex);
	if (!lease)
		return -EKEYEXPIRED;
	err = kv_fence_keep(replica, id, ttl, 0);
	if (!err)
		replica->fence->taken = true;
	return err;
}

int kv_nl_fence_keep(struct sk_buff *skb, struct genl_info *info)
{
	struct nlattr *lease = info->attrs[PAXOS_KV_A_LEASE];
	struct nlattr *ttl = info->attrs[PAXOS_KV_A_TTL];
	struct kv_replica *replica = info->user_ptr[0];
	int err = may_fence(skb, info);

	if (err)
		return err;
	if (ttl && PAXOS_LACKS(info, PAXOS_KV_A_LEASE, "the lease"))
		return -EINVAL;
	mutex_lock(&replica->fence_mutex);
	err = lease ? keep(replica, nla_get_u64(lease)) :
		      kv_fence_drop(replica);
	if (!err && ttl)
		err = kv_fence_retime(replica, nla_get_u64(ttl));
	mutex_unlock(&replica->fence_mutex);
	return refuse(info, err);
}

int kv_nl_fence_arm(struct sk_buff *skb, struct genl_info *info)
{
	struct nlattr *armed = info->attrs[PAXOS_KV_A_ARMED];
	struct nlattr *waits = info->attrs[PAXOS_KV_A_WAITS];
	struct kv_replica *replica = info->user_ptr[0];
	int err = may_fence(skb, info);

	if (err)
		return err;
	if (!waits && GENL_REQ_ATTR_CHECK(info, PAXOS_KV_A_ARMED))
		return PAXOS_REFUSE(info->extack, -EINVAL, "the armed flag is missing");
	mutex_lock(&replica->fence_mutex);
	err = armed ? kv_fence_arm(replica, nla_get_u8(armed),
				   waits && nla_get_u8(waits)) :
		      kv_fence_wait(replica, nla_get_u8(waits));
	mutex_unlock(&replica->fence_mutex);
	return refuse(info, err);
}

static int give(struct kv_fence *fence, struct genl_info *info)
{
	if (!fence)
		return -ENOKEY;
	return kv_watchdog_give(fence,
				nla_get_u32(info->attrs[PAXOS_KV_A_WATCHDOG]),
				nla_get_u32(info->attrs[PAXOS_KV_A_TIMEOUT]));
}

/*
 * The answer has the watchdog as a new descriptor of the current process. With a
 * time-out it is only lent.
 */
static int take(struct kv_fence *fence, struct genl_info *info)
{
	struct nlattr *timeout = info->attrs[PAXOS_KV_A_TIMEOUT];
	struct kv_answer answer;
	int fd, err;

	if (!fence || !fence->watchdog)
		return -ENOENT;
	if (!timeout && kv_fence_armed(fence))
		return -EBUSY;
	err = timeout ? kv_watchdog_lend(fence, nla_get_u32(timeout)) : 0;
	/* a parked fence has no lease that could be too old */
	if (err && (fence->kv || err != -EAGAIN))
		return err;
	fd = get_unused_fd_flags(O_CLOEXEC);
	if (fd < 0)
		return fd;
	err = kv_nl_answer_new(&answer, info, KV_ANSWER);
	if (err) {
		put_unused_fd(fd);
		return err;
	}
	/* there is room */
	nla_put_u32(answer.skb, PAXOS_KV_A_WATCHDOG, fd);
	fd_install(fd, timeout ? get_file(fence->watchdog) :
				 kv_watchdog_take(fence));
	return kv_answer_send(&answer);
}

/* A parked watchdog can be taken without a group. */
int kv_nl_fence_watchdog(struct sk_buff *skb, struct genl_info *info)
{
	const u32 group = nla_get_u32(info->attrs[PAXOS_KV_A_GROUP]);
	bool gives = info->attrs[PAXOS_KV_A_WATCHDOG];
	int err = may_fence(skb, info);
	struct kv_replica *replica;
	struct kv_fence *parked;

	if (err)
		return err;
	if (gives && GENL_REQ_ATTR_CHECK(info, PAXOS_KV_A_TIMEOUT))
		return PAXOS_REFUSE(info->extack, -EINVAL, "the watchdog's time-out is missing");
	parked = gives ? NULL : kv_fence_unpark(genl_info_net(info), group);
	if (parked) {
		err = take(parked, info);
		kv_fence_park(parked);
		return refuse(info, err);
	}
	err = kv_nl_find_replica(info);
	if (err)
		return err;
	replica = info->user_ptr[0];
	mutex_lock(&replica->fence_mutex);
	err = gives ? give(replica->fence, info) : take(replica->fence, info);
	mutex_unlock(&replica->fence_mutex);
	return refuse(info, err);
}

static int put_state(struct sk_buff *skb, struct kv_fence *fence)
{
	u64 now, safe;
	int err;

	spin_lock_bh(&fence->lock);
	now = kv_now_ms();
	safe = fence->state == FENCE_LOST ? 0 : kv_fence_lost_at(fence);
	err = kv_put_u64(skb, PAXOS_KV_A_LEASE, fence->lease) ?:
	      kv_put_u64(skb, PAXOS_KV_A_TTL, fence->ttl) ?:
	      kv_put_u64(skb, PAXOS_KV_A_AGE, now - fence->sent) ?:
	      kv_put_u64(skb, PAXOS_KV_A_REMAINING,
			 safe > now ? safe - now : 0) ?:
	      kv_put_u64(skb, PAXOS_KV_A_PERIOD, kv_fence_period(fence)) ?:
	      kv_put_u64(skb, PAXOS_KV_A_TOOK, fence->took) ?:
	      nla_put_u8(skb, PAXOS_KV_A_WAITS,
			 fence->waits && list_empty(&fence->users));
	spin_unlock_bh(&fence->lock);
	err = err ?: nla_put_u8(skb, PAXOS_KV_A_ARMED, kv_fence_armed(fence));
	if (err || !fence->watchdog)
		return err;
	return nla_put_u32(skb, PAXOS_KV_A_TIMEOUT, fence->watchdog_ms) ?:
	       nla_put_u8(skb, PAXOS_KV_A_UNFED, READ_ONCE(fence->unfed));
}

int kv_nl_fence_get(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_answer answer;
	int err;

	err = kv_nl_answer_new(&answer, info, KV_ANSWER);
	if (err)
		return kv_refuse(info->extack, err);
	err = nla_put_u32(answer.skb, PAXOS_KV_A_GROUP, replica->group);
	mutex_lock(&replica->fence_mutex);
	/* if this fails, the watchdog stays parked */
	kv_fence_adopt(replica);
	if (!err && replica->fence)
		err = put_state(answer.skb, replica->fence);
	mutex_unlock(&replica->fence_mutex);
	return kv_nl_answer_send(&answer, err);
}
