/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ACK_H
#define _PAXOS_ACK_H

#include <linux/netlink.h>
#include <net/genetlink.h>

/*
 * The end of netlink commands whose answer comes later. A client that sets
 * NLM_F_ACK gets the answer first, and the ACK last. But netlink sends the ACK
 * when doit() returns 0, and the answer may take long. So doit() then returns
 * -EINTR, after which netlink sends nothing, as for dumps. Whoever answers also
 * sends the ACK.
 */

#define PAXOS_ANSWER_LOST	"the socket had no room for the answer"

static inline bool paxos_ack_wanted(const struct nlmsghdr *request)
{
	return request->nlmsg_flags & NLM_F_ACK;
}

/* The header of the command @info, to keep; it names the socket that sent it. */
static inline struct nlmsghdr paxos_ack_request(const struct genl_info *info)
{
	struct nlmsghdr request = *info->nlhdr;

	request.nlmsg_pid = info->snd_portid;
	return request;
}

/* What doit() returns if the answer to @info comes later. */
static inline int paxos_ack_later(const struct genl_info *info)
{
	return paxos_ack_wanted(info->nlhdr) ? -EINTR : 0;
}

/**
 * paxos_ack_new() - make what netlink_ack() sends
 * @request: from paxos_ack_request()
 * @err: why the command failed; 0: it did not
 * @sentence: the extack message, or NULL
 * @gfp: for the message
 *
 * Only netlink knows whether the socket wants a copy of the request after an
 * error, and extack messages. So this has no copy, as its flags say, and a
 * message, which its flags announce to those who can read it.
 */
static inline struct sk_buff *paxos_ack_new(const struct nlmsghdr *request,
					    int err, const char *sentence,
					    gfp_t gfp)
{
	size_t length = sentence ? strlen(sentence) + 1 : 0;
	struct nlmsgerr *message;
	struct nlmsghdr *header;
	struct sk_buff *skb;

	skb = nlmsg_new(sizeof(*message) + nla_total_size(length), gfp);
	if (!skb)
		return NULL;
	header = nlmsg_put(skb, request->nlmsg_pid, request->nlmsg_seq,
			   NLMSG_ERROR, sizeof(*message),
			   NLM_F_CAPPED | (sentence ? NLM_F_ACK_TLVS : 0));
	message = nlmsg_data(header);
	message->error = err;
	message->msg = *request;
	/* there is room */
	if (sentence)
		nla_put(skb, NLMSGERR_ATTR_MSG, length, sentence);
	nlmsg_end(skb, header);
	return skb;
}

/*
 * An ACK in reserve, for where memory may be short later: it says that the answer
 * was lost, until paxos_ack_send() knows better. NULL: none is wanted.
 */
static inline int paxos_ack_reserve(const struct genl_info *info, gfp_t gfp,
				    struct sk_buff **ack)
{
	struct nlmsghdr request;

	*ack = NULL;
	if (likely(!paxos_ack_wanted(info->nlhdr)))
		return 0;
	request = paxos_ack_request(info);
	*ack = paxos_ack_new(&request, -ENOBUFS, PAXOS_ANSWER_LOST, gfp);
	return *ack ? 0 : -ENOMEM;
}

/* Send @ack, unless it is NULL. @answered: the answer has reached the socket */
static inline void paxos_ack_send(struct net *net, struct sk_buff *ack,
				  bool answered)
{
	struct nlmsgerr *message;
	struct nlmsghdr *header;

	if (likely(!ack))
		return;
	header = nlmsg_hdr(ack);
	message = nlmsg_data(header);
	if (answered) {
		message->error = 0;
		header->nlmsg_flags &= ~NLM_F_ACK_TLVS;
		nlmsg_trim(ack, message + 1);
		nlmsg_end(ack, header);
	}
	genlmsg_unicast(net, ack, header->nlmsg_pid);
}

#endif
