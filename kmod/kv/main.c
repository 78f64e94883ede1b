// SPDX-License-Identifier: GPL-2.0
#include <linux/module.h>
#include <net/net_namespace.h>
#include "kv/event.h"
#include "kv/netlink/netlink.h"

static int __net_init net_init(struct net *net)
{
	mutex_init(&kv_net(net)->mutex);
	xa_init(&kv_net(net)->replicas);
	INIT_WORK(&kv_net(net)->gone, kv_replicas_gone);
	return 0;
}

/* Runs before paxos.ko removes its groups, because that was loaded first. */
static void __net_exit net_pre_exit(struct net *net)
{
	kv_replicas_close(kv_net(net));
}

static void __net_exit net_exit(struct net *net)
{
	kv_parked_net_exit(net);
	xa_destroy(&kv_net(net)->replicas);
}

static struct pernet_operations net_ops = {
	.init = net_init,
	.pre_exit = net_pre_exit,
	.exit = net_exit,
	.id = &kv_net_id,
	.size = sizeof(struct kv_net),
};

static int __init kv_init(void)
{
	int err;

	kv_replicas_init(&kv_event_table);
	kv_answers_init(&paxos_kv_family);
	err = register_pernet_subsys(&net_ops);
	if (err)
		return err;
	kv_rules_init();
	err = kv_sockets_init();
	if (err)
		goto err_net;
	err = genl_register_family(&paxos_kv_family);
	if (err)
		goto err_sockets;
	return 0;

err_sockets:
	kv_sockets_exit();
err_net:
	unregister_pernet_subsys(&net_ops);
	return err;
}

static void __exit kv_exit(void)
{
	genl_unregister_family(&paxos_kv_family);
	/* first, so that those who wait are told */
	unregister_pernet_subsys(&net_ops);
	kv_sockets_exit();
}

module_init(kv_init);
module_exit(kv_exit);

MODULE_DESCRIPTION("Paxos: a replicated store of keys");
MODULE_LICENSE("GPL");
MODULE_VERSION(PAXOS_BUILD);
MODULE_ALIAS_GENL_FAMILY(PAXOS_KV_GENL_NAME);
