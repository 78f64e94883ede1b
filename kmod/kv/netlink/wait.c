// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "kv/netlink/netlink.h"

/* BARRIER, and a GET that waits: commands that are answered after replica/barrier.c has asked. */

struct kv_waiter {
	struct list_head node;
	struct nlmsghdr request;	/* the command, from paxos_ack_request() */
	u64 until;		/* kv_now_ms() */
	u64 question;		/* the first one that serves it */
	bool gets;
	struct kv_get get;	/* its keys are in @bytes */
	u8 bytes[];
};

static int answer_barrier(struct kv_replica *replica,
			  const struct nlmsghdr *request)
{
	struct kv_answer answer;
	int err;

	err = kv_answer_new(&answer, replica->net, request->nlmsg_pid,
			    request->nlmsg_seq, PAXOS_KV_CMD_BARRIER,
			    KV_ANSWER);
	if (err)
		return err;
	err = kv_put_u64(answer.skb, PAXOS_KV_A_REVISION, replica->store->applied);
	if (!err && replica->store->lead)
		err = kv_put_u64(answer.skb, PAXOS_KV_A_LEAD, replica->store->lead);
	return kv_nl_answer_send(&answer, err);
}

static void waiter_free(struct kv_waiter *waiter)
{
	kv_pass_put(waiter->get.pass);
	kfree(waiter);
}

/* @err: why this host cannot answer, or 0 */
static void waiter_end(struct kv_replica *replica, struct kv_waiter *waiter,
		       int err)
{
	const struct kv_socket *socket = waiter->get.pass->socket;
	const struct nlmsghdr *request = &waiter->request;
	struct netlink_ext_ack extack = { ._msg = NULL };

	lockdep_assert_held(&replica->mutex);
	/* first, because a get may rest */
	list_del(&waiter->node);
	replica->n_waiters--;
	if (err) {
		kv_refuse(&extack, err);
	} else if (!kv_socket_closed(socket)) {
		err = waiter->gets ? kv_get_serve(replica, &waiter->get, request, &extack) :
		      kv_get_refuse(&extack, &waiter->get, answer_barrier(replica, request));
	}
	if (err != -EINPROGRESS && !kv_socket_closed(socket))
		kv_answer_end(replica->net, request, err, &extack);
	waiter_free(waiter);
}

/* End commands whose time is over; if there is an @error, end all with it. */
void kv_waiters_tell(struct kv_replica *replica, int error)
{
	struct kv_waiter *waiter, *next;
	u64 now = kv_now_ms();

	lockdep_assert_held(&replica->mutex);
	list_for_each_entry_safe(waiter, next, &replica->waiters, node)
		if (error || waiter->until <= now)
			waiter_end(replica, waiter, error ?:
				   replica->quorum ? -ETIMEDOUT : -ENOLINK);
}

/* End the first command that was asked for. False: there is none. */
static bool waiter_next(struct kv_replica *replica, int err)
{
	struct kv_waiter *waiter;

	lockdep_assert_held(&replica->mutex);
	waiter = list_first_entry_or_null(&replica->waiters, struct kv_waiter,
					  node);
	if (!waiter || waiter->question > replica->answered)
		return false;
	waiter_end(replica, waiter, err ?: replica->error);
	return true;
}

/* The oldest question was answered, or has failed with @err. It may rest. */
void kv_waiters_serve(struct kv_replica *replica, int err)
{
	while (waiter_next(replica, err)) {
		/* apply() may wait, and there may be many large answers */
		mutex_unlock(&replica->mutex);
		cond_resched();
		mutex_lock(&replica->mutex);
	}
}

static struct kv_waiter *waiter_new(struct genl_info *info,
				    const struct kv_get *get)
{
	struct kv_waiter *waiter;

	waiter = kmalloc(sizeof(*waiter) + kv_get_size(get), GFP_KERNEL_ACCOUNT);
	if (!waiter)
		return NULL;
	waiter->request = paxos_ack_request(info);
	waiter->until = kv_now_ms() +
			nla_get_u32(info->attrs[PAXOS_KV_A_TIMEOUT]);
	waiter->gets = info->genlhdr->cmd == PAXOS_KV_CMD_GET;
	kv_get_copy(&waiter->get, waiter->bytes, get);
	waiter->get.pass = kv_pass_hold(info->user_ptr[1]);
	return waiter;
}

/*
 * Will the next command in @skb wait for a barrier of the same store? Netlink has not
 * validated it yet. If it is refused after all, the tick asks in its place.
 */
static bool waiter_follows(const struct sk_buff *skb, const struct genl_info *info)
{
	const struct nlmsghdr *next;
	const struct nlattr *group;
	int rest = skb->len;	/* netlink has pulled the commands before this one */
	u8 cmd;

	next = nlmsg_next(info->nlhdr, &rest);
	if (!nlmsg_ok(next, rest) || nlmsg_len(next) < GENL_HDRLEN ||
	    next->nlmsg_type != info->nlhdr->nlmsg_type)
		return false;
	cmd = ((const struct genlmsghdr *)nlmsg_data(next))->cmd;
	group = nlmsg_find_attr(next, GENL_HDRLEN, PAXOS_KV_A_GROUP);
	return (cmd == PAXOS_KV_CMD_GET || cmd == PAXOS_KV_CMD_BARRIER) &&
	       nlmsg_find_attr(next, GENL_HDRLEN, PAXOS_KV_A_TIMEOUT) && group &&
	       !nla_memcmp(group, nla_data(info->attrs[PAXOS_KV_A_GROUP]), sizeof(u32));
}

/*
 * Answer a BARRIER, or a GET that wants @get, after a barrier. Of several in a row, the
 * last one asks the quorum: an earlier question would not serve the others.
 */
int kv_wait(struct kv_replica *replica, const struct sk_buff *skb,
	    struct genl_info *info, const struct kv_get *get)
{
	struct kv_waiter *waiter = waiter_new(info, get);
	bool last = !waiter_follows(skb, info);
	int err;

	if (!waiter)
		return kv_refuse(info->extack, -ENOMEM);
	mutex_lock(&replica->mutex);
	err = replica->error;
	if (!err &&
	    replica->n_waiters >= KV_WAITERS_MAX + kv_nl_rank(info).places)
		err = -EAGAIN;
	if (!err) {
		list_add_tail(&waiter->node, &replica->waiters);
		replica->n_waiters++;
		waiter->question = replica->asked;
		replica->unasked = true;
	}
	if (last)
		kv_barrier_ask(replica);
	mutex_unlock(&replica->mutex);
	if (!err)
		return paxos_ack_later(info);
	waiter_free(waiter);
	return kv_refuse(info->extack, err);
}

int kv_nl_barrier(struct sk_buff *skb, struct genl_info *info)
{
	const struct kv_get nothing = { .show = PAXOS_KV_SHOW_NONE };

	if (PAXOS_LACKS(info, PAXOS_KV_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	return kv_wait(info->user_ptr[0], skb, info, &nothing);
}
