// SPDX-License-Identifier: GPL-2.0
#include <linux/inetdevice.h>
#include <net/netns/generic.h>
#include "address.h"

#define RETIRED_MAX	64	/* every packet is compared with each */

static unsigned int tables_id;

struct address_table *paxos_address_table(struct net *net, bool ipv6)
{
	return (struct address_table *)net_generic(net, tables_id) + ipv6;
}

/* RCU. The stack's own look-ups skip tentative addresses, and those in VRFs. */
struct net_device *paxos_address_device(const struct address *address)
{
	struct net_device *dev;

	for_each_netdev_rcu(address->table->net, dev) {
		struct in_device *in4 = __in_dev_get_rcu(dev);
		struct inet6_dev *in6 = __in6_dev_get(dev);
		struct inet6_ifaddr *ifa6;
		struct in_ifaddr *ifa4;

		if (in4 && !address->table->ipv6)
			in_dev_for_each_ifa_rcu(ifa4, in4)
				if (ifa4->ifa_local == address->ip.ip)
					return dev;
		if (in6 && address->table->ipv6)
			list_for_each_entry_rcu(ifa6, &in6->addr_list, if_list)
				if (ipv6_addr_equal(&ifa6->addr, &address->ip.in6))
					return dev;
	}
	return NULL;
}

static bool address_update_local(struct address *address)
{
	rcu_read_lock();
	WRITE_ONCE(address->local, !!paxos_address_device(address));
	rcu_read_unlock();
	return address->local;
}

static void address_forget(struct address *address)
{
	struct address_table *table = address->table;

	ASSERT_RTNL();
	list_del_rcu(&address->node);
	if (list_empty(&table->addresses))
		nf_unregister_net_hooks(table->net, table->hooks, table->n_hooks);
	synchronize_net();
	kfree(address);
}

/*
 * NAT rules and old connections can send from an address that is on no interface. So it
 * stays filtered until somebody else configures it, but no longer pins the module.
 */
static void address_review(struct address *address)
{
	const bool local = address_update_local(address);

	ASSERT_RTNL();
	if (address->retired && local) {
		address_forget(address);
	} else if (!address->retired && !local && !address->claimed) {
		address->retired = true;
		module_put(THIS_MODULE);
	}
}

static void table_sweep(struct work_struct *work)
{
	struct address_table *table = container_of(work, struct address_table, sweep);
	struct address *address, *next;

	rtnl_lock();
	list_for_each_entry_safe(address, next, &table->addresses, node)
		address_review(address);
	rtnl_unlock();
}

/* Only a new address displaces an old one, so stopping any number of services loses none. */
static void table_trim(struct address_table *table)
{
	struct address *address, *oldest = NULL;
	unsigned int retired = 0;

	list_for_each_entry(address, &table->addresses, node)
		if (address->retired && ++retired >= RETIRED_MAX)
			oldest = address;
	if (oldest)
		address_forget(oldest);
}

/* RTNL */
struct address *paxos_address_claim(struct address_table *table, const union nf_inet_addr *ip)
{
	struct address *address = address_find(table, ip, table->ipv6);
	int err = 0;

	if (address) {
		if (address->claimed)
			return ERR_PTR(-EBUSY);
		if (address->retired && address_update_local(address))
			return ERR_PTR(-EADDRINUSE);
		if (address->retired)
			__module_get(THIS_MODULE);
		address->retired = false;
		address->claimed = true;
		return address;
	}
	address = kzalloc(sizeof(*address), GFP_KERNEL_ACCOUNT);
	if (!address)
		return ERR_PTR(-ENOMEM);
	address->ip = *ip;
	address->table = table;
	address->claimed = true;
	init_waitqueue_head(&address->wait);
	if (address_update_local(address))
		err = -EADDRINUSE;
	else if (list_empty(&table->addresses))
		err = nf_register_net_hooks(table->net, table->hooks, table->n_hooks);
	if (err) {
		kfree(address);
		return ERR_PTR(err);
	}
	__module_get(THIS_MODULE);
	list_add_rcu(&address->node, &table->addresses);
	table_trim(table);
	return address;
}

/* RTNL */
void paxos_address_unclaim(struct address *address)
{
	address->claimed = false;
	address_review(address);
}

static void address_announce_again(struct address *address)
{
	atomic_set(&address->added, 1);
	wake_up(&address->wait);
}

static int table_event(struct net_device *dev, unsigned long event, const void *ip, bool ipv6)
{
	struct address *address;

	rcu_read_lock();
	address = address_find(paxos_address_table(dev_net(dev), ipv6), ip, ipv6);
	if (address && event == NETDEV_UP) {
		WRITE_ONCE(address->local, true);
		address_announce_again(address);
	}
	if (address)
		schedule_work(&address->table->sweep);
	rcu_read_unlock();
	return NOTIFY_DONE;
}

static int table_event4(struct notifier_block *block, unsigned long event, void *subject)
{
	struct in_ifaddr *ifa = subject;

	return table_event(ifa->ifa_dev->dev, event, &ifa->ifa_local, false);
}

static int table_event6(struct notifier_block *block, unsigned long event, void *subject)
{
	struct inet6_ifaddr *ifa = subject;

	return table_event(ifa->idev->dev, event, &ifa->addr, true);
}

/* NETDEV_NOTIFY_PEERS: a bond has changed its port, or a virtual machine has migrated. */
static int tables_link_event(struct notifier_block *block, unsigned long event, void *subject)
{
	struct net_device *dev = netdev_notifier_info_to_dev(subject);
	struct address *address;
	int ipv6;

	if (event != NETDEV_UP && event != NETDEV_CHANGE && event != NETDEV_CHANGEADDR &&
	    event != NETDEV_NOTIFY_PEERS)
		return NOTIFY_DONE;
	rcu_read_lock();
	for (ipv6 = 0; ipv6 < 2; ipv6++) {
		struct address_table *table = paxos_address_table(dev_net(dev), ipv6);

		list_for_each_entry_rcu(address, &table->addresses, node)
			if (READ_ONCE(address->acquired) && paxos_address_device(address) == dev)
				address_announce_again(address);
	}
	rcu_read_unlock();
	return NOTIFY_DONE;
}

static int __net_init tables_net_init(struct net *net)
{
	int ipv6;

	for (ipv6 = 0; ipv6 < 2; ipv6++) {
		struct address_table *table = paxos_address_table(net, ipv6);

		INIT_LIST_HEAD(&table->addresses);
		INIT_WORK(&table->sweep, table_sweep);
		table->net = net;
		table->ipv6 = ipv6;
		paxos_address_filter_init(table);
	}
	return 0;
}

/* After the last sweep all are retired: the others hold the module, or a live namespace. */
static void __net_exit tables_net_exit(struct net *net)
{
	struct address *address, *next;
	int ipv6;

	for (ipv6 = 0; ipv6 < 2; ipv6++) {
		struct address_table *table = paxos_address_table(net, ipv6);

		flush_work(&table->sweep);
		if (list_empty(&table->addresses))
			continue;
		rtnl_lock();
		list_for_each_entry_safe(address, next, &table->addresses, node)
			address_forget(address);
		rtnl_unlock();
	}
}

static struct notifier_block notifier4 = { .notifier_call = table_event4 };
static struct notifier_block notifier6 = { .notifier_call = table_event6 };
static struct notifier_block link_notifier = { .notifier_call = tables_link_event };
static struct pernet_operations tables_ops = {
	.init = tables_net_init,
	.exit = tables_net_exit,
	.id = &tables_id,
	.size = 2 * sizeof(struct address_table),
};

static void tables_unregister(void)
{
	unregister_netdevice_notifier(&link_notifier);
	unregister_inet6addr_notifier(&notifier6);
	unregister_inetaddr_notifier(&notifier4);
	unregister_pernet_subsys(&tables_ops);
}

static int __init paxos_address_init(void)
{
	int err = paxos_address_store_init() ?: register_pernet_subsys(&tables_ops);

	if (err)
		return err;
	err = register_netdevice_notifier(&link_notifier);
	if (err) {
		unregister_pernet_subsys(&tables_ops);
		return err;
	}
	register_inetaddr_notifier(&notifier4);
	register_inet6addr_notifier(&notifier6);
	err = misc_register(&paxos_address_misc);
	if (err)
		tables_unregister();
	return err;
}

static void __exit paxos_address_exit(void)
{
	misc_deregister(&paxos_address_misc);
	tables_unregister();
}

module_init(paxos_address_init);
module_exit(paxos_address_exit);

MODULE_DESCRIPTION("An IP address that one host uses at a time");
MODULE_LICENSE("GPL");
MODULE_VERSION(PAXOS_BUILD);
