// SPDX-License-Identifier: GPL-2.0
/*
 * Kbuild compiles this once for each PROBE_X, and defines PAXOS_HAS_X in probed.h if that
 * succeeds. Version numbers would miss what distributions have backported. Macros
 * need no probe: compat.h asks the preprocessor.
 */
#include <net/genetlink.h>
#if defined(PROBE_NOTHING) || defined(PROBE_TUNNEL_FLAGS)
#include <net/udp_tunnel.h>
#endif
#if defined(PROBE_NOTHING) || defined(PROBE_CHACHA_STATE)
#include <crypto/chacha.h>
#endif
#ifdef PROBE_UNALIGNED_H
#include <linux/unaligned.h>
#endif

void paxos_probe(void *any);

void paxos_probe(void *any)
{
#ifdef PROBE_SPLIT_OPS
	((struct genl_split_ops *)any)->pre_doit = NULL;
#endif
#ifdef PROBE_INFO_DUMP
	genl_info_dump(any);
#endif
#ifdef PROBE_MCAST_FLAGS
	((struct genl_multicast_group *)any)->flags = 0;
#endif
#ifdef PROBE_NLA_STRSCPY
	nla_strscpy(any, any, 0);
#endif
#ifdef PROBE_NAPI_BUILD_SKB
	napi_build_skb(any, 0);
#endif
#ifdef PROBE_KMALLOC_SIZE_ROUNDUP
	*(size_t *)any = kmalloc_size_roundup(0);
#endif
#ifdef PROBE_TIMER_DELETE_SYNC
	timer_delete_sync(any);
#endif
#ifdef PROBE_HRTIMER_SETUP
	hrtimer_setup(any, NULL, CLOCK_MONOTONIC, HRTIMER_MODE_ABS);
#endif
#ifdef PROBE_WQ_PERCPU
	*(int *)any = WQ_PERCPU;
#endif
#ifdef PROBE_SYSTEM_DFL_WQ
	queue_work(system_dfl_wq, any);
#endif
#ifdef PROBE_CHACHA_STATE
	*(size_t *)any = sizeof(struct chacha_state);
#endif
#ifdef PROBE_VMFORK_NOTIFIER
	register_random_vmfork_notifier(any);
#endif
#ifdef PROBE_TUNNEL_FLAGS
	udp_tunnel_xmit_skb(any, any, any, 0, 0, 0, 0, 0, 0, 0, false, false, 0);
#endif
}
