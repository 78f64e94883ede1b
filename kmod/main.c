// SPDX-License-Identifier: GPL-2.0
#include <linux/module.h>
#include <linux/rtnetlink.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>
#include "group/group.h"

static unsigned int net_id __read_mostly;
static bool leaving;

struct paxos_net *paxos_net(const struct net *net)
{
	return net_generic(net, net_id);
}

/* The module is being removed: no new groups. */
bool paxos_leaving(void)
{
	return READ_ONCE(leaving);
}

static int __net_init net_init(struct net *net)
{
	struct paxos_net *groups = paxos_net(net);

	mutex_init(&groups->mutex);
	/* a group is erased under its own lock, which softirqs take */
	xa_init_flags(&groups->groups, XA_FLAGS_LOCK_BH);
	INIT_LIST_HEAD(&groups->doomed);
	groups->stats = paxos_stats_new();
	return groups->stats ? 0 : -ENOMEM;
}

static void __net_exit net_pre_exit(struct net *net)
{
	paxos_groups_kill(net);
}

static void __net_exit net_exit(struct net *net)
{
	struct paxos_net *groups = paxos_net(net);

	paxos_groups_reap(groups);
	xa_destroy(&groups->groups);
	free_percpu(groups->stats);
}

static struct pernet_operations net_ops = {
	.init = net_init,
	.pre_exit = net_pre_exit,
	.exit = net_exit,
	.id = &net_id,
	.size = sizeof(struct paxos_net),
};

/*
 * Release the routes before the namespace's devices go. On older kernels a cached IPv6
 * route holds the loopback device, whose removal would wait for net_exit() for ever.
 */
static void __net_exit net_devices_exit(struct net *net)
{
	paxos_groups_reap(paxos_net(net));
}

static struct pernet_operations net_device_stage = {
	.exit = net_devices_exit,
};

static int __init paxos_init(void)
{
	int err;

	err = paxos_membership_init();
	if (err)
		return err;
	err = paxos_snapshot_init();
	if (err)
		goto err_membership;
	err = register_pernet_subsys(&net_ops);
	if (err)
		goto err_snapshot;
	err = register_pernet_device(&net_device_stage);
	if (err)
		goto err_net;
	err = paxos_agent_init();
	if (err)
		goto err_devices;
	err = paxos_seal_init();
	if (err)
		goto err_agent;
	err = paxos_netlink_init();
	if (err)
		goto err_seal;
	paxos_blocks_init();
	return 0;

err_seal:
	paxos_seal_exit();
err_agent:
	paxos_agent_exit();
err_devices:
	unregister_pernet_device(&net_device_stage);
err_net:
	unregister_pernet_subsys(&net_ops);
err_snapshot:
	paxos_snapshot_exit();
err_membership:
	paxos_membership_exit();
	return err;
}

/* Groups go while the family still exists, so that their agents are told. */
static void __exit paxos_exit(void)
{
	struct net *net;

	WRITE_ONCE(leaving, true);
	down_read(&net_rwsem);
	for_each_net(net)
		paxos_groups_kill(net);
	synchronize_rcu();
	for_each_net(net)
		paxos_groups_reap(paxos_net(net));
	up_read(&net_rwsem);

	paxos_netlink_exit();
	paxos_seal_exit();
	paxos_agent_exit();
	/* After this, namespaces that were already being removed are gone. */
	unregister_pernet_device(&net_device_stage);
	unregister_pernet_subsys(&net_ops);
	/* No request is left that could queue more work for the key. */
	static_key_deferred_flush(&paxos_stages_timed);
	paxos_snapshot_exit();
	paxos_membership_exit();
	paxos_blocks_exit();
	paxos_sentences_exit();
	/* Keys and endpoints are freed by callbacks of this module. */
	rcu_barrier();
}

module_init(paxos_init);
module_exit(paxos_exit);

MODULE_DESCRIPTION("Paxos: groups of hosts that agree on a log");
MODULE_LICENSE("GPL");
MODULE_VERSION(PAXOS_BUILD);
MODULE_ALIAS_GENL_FAMILY(PAXOS_GENL_NAME);
