/* SPDX-License-Identifier: GPL-2.0 */
/* What this kernel has: see kmod/compat/probes.c. */
#define PAXOS_HAS_ACTIVE_MEMCG
#define PAXOS_HAS_CHACHA_STATE
#define PAXOS_HAS_HRTIMER_SETUP
#define PAXOS_HAS_INFO_DUMP
#define PAXOS_HAS_MCAST_FLAGS
#define PAXOS_HAS_SYSTEM_DFL_WQ
#define PAXOS_HAS_TIMER_DELETE_SYNC
#define PAXOS_HAS_VMFORK_NOTIFIER
