// SPDX-License-Identifier: GPL-2.0
/* The frames of machine/network.h pass netfilter's hooks, and ARP and ping are answered. */

#include "address.h"

/* One module registers hooks, for one family. */
static const struct nf_hook_ops *hooks;
static unsigned int n_hooks;

int nf_register_net_hooks(struct net *net, const struct nf_hook_ops *ops, unsigned int n)
{
	WARN_ON_ONCE(n_hooks);
	hooks = ops;
	n_hooks = n;
	return 0;
}

void nf_unregister_net_hooks(struct net *net, const struct nf_hook_ops *ops, unsigned int n)
{
	WARN_ON_ONCE(hooks != ops || n_hooks != n);
	n_hooks = 0;
}

static bool hooks_accept(u8 family, int place, void *header, unsigned int size)
{
	struct sk_buff skb = { .head = header, .data = header, .network_header = header, .len = size };
	bool accepted = true;
	unsigned int i;

	rcu_read_lock();
	for (i = 0; i < n_hooks && accepted; i++)
		if (hooks[i].pf == family && hooks[i].hooknum == place)
			accepted = hooks[i].hook(hooks[i].priv, &skb, NULL) == NF_ACCEPT;
	rcu_read_unlock();
	return accepted;
}

static bool ip_passes(const struct frame *frame, int place)
{
	struct iphdr ip = { .version = 4, .saddr = frame->from, .daddr = frame->to };

	return hooks_accept(NFPROTO_IPV4, place, &ip, sizeof(ip));
}

static bool arp_passes(const struct frame *frame)
{
	struct {
		struct arphdr header;
		u8 sender_mac[ETH_ALEN], sender[4], target_mac[ETH_ALEN], target[4];
	} arp = { .header = { .ar_hln = ETH_ALEN, .ar_pln = sizeof(arp.sender) } };

	memcpy(arp.sender, &frame->from, sizeof(arp.sender));
	memcpy(arp.target, &frame->to, sizeof(arp.target));
	return hooks_accept(NFPROTO_ARP, NF_ARP_OUT, &arp, sizeof(arp));
}

bool frame_send(const struct frame *frame)
{
	if (!(frame->kind == FRAME_TRANSLATED ? interface_had : interface_has)(frame->from) ||
	    !(frame_is_arp(frame) ? arp_passes(frame) : ip_passes(frame, NF_INET_POST_ROUTING)))
		return false;
	if (network.tap)
		network.tap(frame);
	return true;
}

void frame_receive(const struct frame *frame)
{
	if (frame->kind == FRAME_ARP_REQUEST)
		frame_send(&(struct frame){ FRAME_ARP_REPLY, frame->to, frame->from });
	else if (frame->kind == FRAME_PING && ip_passes(frame, NF_INET_PRE_ROUTING))
		frame_send(&(struct frame){ FRAME_PONG, frame->to, frame->from });
}
