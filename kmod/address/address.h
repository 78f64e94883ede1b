/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ADDRESS_H
#define _PAXOS_ADDRESS_H

#include <linux/miscdevice.h>
#include <linux/module.h>
#include <linux/netfilter.h>
#include <linux/paxos_lock.h>
#include <net/addrconf.h>
#include <uapi/linux/paxos_address.h>

/* The addresses of one family in one namespace. RTNL for writers, RCU for readers. */
struct address_table {
	struct list_head addresses;
	struct nf_hook_ops hooks[3];
	unsigned int n_hooks;
	struct work_struct sweep;
	struct net *net;
	bool ipv6;
};

struct address {
	struct list_head node;
	union nf_inet_addr ip;
	struct address_table *table;
	bool claimed;		/* by a descriptor; RTNL */
	bool retired;		/* neither claimed nor left on an interface; RTNL */
	bool local;		/* on an interface */
	bool acquired;		/* @lock is valid, for an RCU read section */
	bool announced;		/* since it was acquired */
	bool owed;		/* @lock may still be in the store */
	bool stopping;
	atomic_t added;		/* to an interface, or its link has changed: announce it */
	atomic_t changed;	/* since the last query */
	int error;
	u32 group;
	u32 lease_ms;
	struct task_struct *thread;
	struct completion stopped;
	wait_queue_head_t wait;
	struct paxos_lock lock;
};

/* The functions of paxos_kv: see paxos_lookup(). */
struct address_store {
	struct paxos_kv *(*open)(struct net *net, u32 group, u32 timeout_ms);
	void (*close)(struct paxos_kv *kv);
	void (*allow_reserve)(struct paxos_kv *kv);
	int (*read)(struct paxos_kv *kv, struct paxos_kv_query *query, struct paxos_kv_page *page,
		    u32 timeout_ms);
	int (*acquire)(struct paxos_kv *kv, struct paxos_lock *lock, const char *name,
		       size_t name_len, bool shared, u32 ttl_ms, u32 timeout_ms);
	int (*release)(struct paxos_lock *lock);
	bool (*held)(struct paxos_lock *lock);
};

extern struct address_store paxos_address_store;

/* RCU. Callers pass @ipv6 so that the hooks compare a constant size. */
static __always_inline struct address *address_find(struct address_table *table,
						    const void *ip, bool ipv6)
{
	struct address *address;

	list_for_each_entry_rcu(address, &table->addresses, node, lockdep_rtnl_is_held())
		if (ipv6 ? ipv6_addr_equal(&address->ip.in6, ip) :
			   address->ip.ip == *(const __be32 *)ip)
			return address;
	return NULL;
}

static inline bool address_held(struct address *address)
{
	/* pairs with campaign_hold() */
	return smp_load_acquire(&address->acquired) && paxos_address_store.held(&address->lock);
}

extern struct miscdevice paxos_address_misc;

/* main.c */
struct address_table *paxos_address_table(struct net *net, bool ipv6);
struct net_device *paxos_address_device(const struct address *address);
struct address *paxos_address_claim(struct address_table *table, const union nf_inet_addr *ip);
void paxos_address_unclaim(struct address *address);

/* store.c */
int paxos_address_store_init(void);

/* filter.c */
void paxos_address_filter_init(struct address_table *table);

/* campaign.c */
int paxos_address_campaign(struct address *address, u32 group, u32 lease_ms);
void paxos_address_resign(struct address *address, bool linger);

#endif
