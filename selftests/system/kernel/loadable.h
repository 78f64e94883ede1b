/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_LOADABLE_H
#define _KERNEL_LOADABLE_H

/* What only the modules on top of paxos_kv.ko need. Each has a header of its own for the rest. */

#include "netlink.h"

struct nsproxy {
	struct net *net_ns;
};

struct task_struct {
	struct nsproxy *nsproxy;
};

#undef current
#define current			(&(struct task_struct){ &(struct nsproxy){ &init_net } })
#define signal_pending		fatal_signal_pending
#define ns_capable		ns_capable_noaudit
#define get_net(net)		(net)
#define put_net(net)		((void)(net))
#define symbol_get(symbol)	(&(symbol))
#define symbol_put_addr(symbol)	((void)(symbol))

#endif
