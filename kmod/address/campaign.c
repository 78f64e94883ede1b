// SPDX-License-Identifier: GPL-2.0
#include <linux/kthread.h>
#include <linux/sched/signal.h>
#include <net/arp.h>
#include <net/ndisc.h>
#include <uapi/linux/paxos_keys.h>
#include "address.h"

#define ANNOUNCEMENTS	5
#define ANNOUNCE_GAP	(HZ / 4)	/* doubles each time */
#define REFRESH_GAP	(10 * HZ)	/* DEFEND_INTERVAL of RFC 5227 */
#define INERT_GAP	HZ
#define RETRY_GAP	(HZ / 5)
#define RELEASE_GAP	(HZ / 10)
#define RELEASE_WAIT	(HZ / 5)

#ifdef _IPV6_STUBS_H	/* kernels in which IPv6 can be a module */
#define ndisc_send_na ipv6_stub->ndisc_send_na
#endif

static void campaign_notify(struct address *address)
{
	atomic_xchg(&address->changed, 1);
	wake_up(&address->wait);
}

static void campaign_lost(struct paxos_lock *lock)
{
	campaign_notify(container_of(lock, struct address, lock));
}

/* These packets pass the filter like any other. */
static void campaign_announce(struct address *address)
{
	const struct in6_addr all_nodes = IN6ADDR_LINKLOCAL_ALLNODES_INIT;
	const union nf_inet_addr *ip = &address->ip;
	struct net_device *dev;
	struct inet6_dev *in6;

	rcu_read_lock();
	dev = paxos_address_device(address);
	in6 = dev ? __in6_dev_get(dev) : NULL;
	if (dev && !address->table->ipv6)
		arp_send(ARPOP_REQUEST, ETH_P_ARP, ip->ip, dev, ip->ip, NULL, NULL, NULL);
	else if (IS_ENABLED(CONFIG_IPV6) && in6)
		ndisc_send_na(dev, &all_nodes, &ip->in6, in6->cnf.forwarding, false, true, true);
	rcu_read_unlock();
	if (dev && !address->announced) {
		WRITE_ONCE(address->announced, true);
		campaign_notify(address);
	}
}

static bool campaign_over(struct address *address)
{
	return READ_ONCE(address->stopping) || !paxos_address_store.held(&address->lock);
}

/* The page has no room for a key that exists. */
static bool cluster_is_inert(struct paxos_kv *kv)
{
	struct paxos_kv_page page = { .size = 0 };
	struct paxos_kv_query query = {
		.key = PAXOS_KEYS_INERT,
		.key_len = strlen(PAXOS_KEYS_INERT),
		.serializable = true,
	};

	return paxos_address_store.read(kv, &query, &page, 0) == -ENOSPC;
}

/* A new leader restarts all leases, so a lock that was lost with the quorum is still in the way. */
static void campaign_release(struct address *address)
{
	int err;

	do {
		err = paxos_address_store.release(&address->lock);
		if (err != -ENOLINK && err != -EUNATCH && err != -ETIME && err != -ECANCELED &&
		    err != -EAGAIN && err != -ENOMEM)
			break;
		WRITE_ONCE(address->error, -err);
		schedule_timeout_interruptible(RELEASE_GAP);
	} while (!signal_pending(current));
	WRITE_ONCE(address->owed, false);
}

static void campaign_hold(struct address *address, struct paxos_kv *kv)
{
	unsigned long refresh = jiffies;
	unsigned int sent = 0;
	long gap;

	WRITE_ONCE(address->announced, false);
	WRITE_ONCE(address->owed, true);
	smp_store_release(&address->acquired, true);	/* pairs with address_held() */
	campaign_notify(address);
	while (!campaign_over(address) && !cluster_is_inert(kv)) {
		if (atomic_xchg(&address->added, 0))
			sent = 0;
		gap = sent < ANNOUNCEMENTS - 1 ? ANNOUNCE_GAP << sent : INERT_GAP;
		if (sent < ANNOUNCEMENTS || time_after(jiffies, refresh)) {
			campaign_announce(address);
			sent += sent < ANNOUNCEMENTS;
			refresh = jiffies + REFRESH_GAP;
		}
		wait_event_idle_timeout(address->wait,
					campaign_over(address) || atomic_read(&address->added),
					gap);
	}
	WRITE_ONCE(address->acquired, false);
	campaign_notify(address);
	synchronize_rcu_expedited();
	campaign_release(address);
}

/* Opens the store each time, because the group may have been deleted and created again. */
static int campaign_once(struct address *address)
{
	struct paxos_kv *kv = paxos_address_store.open(address->table->net, address->group, 0);
	char name[64];
	int err;

	if (IS_ERR(kv))
		return PTR_ERR(kv);
	paxos_address_store.allow_reserve(kv);
	snprintf(name, sizeof(name), address->table->ipv6 ? "%s%pI6c" : "%s%pI4",
		 PAXOS_ADDRESS_LOCK, &address->ip);
	WRITE_ONCE(address->error, 0);
	err = cluster_is_inert(kv) ? -EHOSTDOWN :
	      paxos_address_store.acquire(kv, &address->lock, name, strlen(name), false,
					  address->lease_ms, PAXOS_LOCK_FOREVER);
	/* Only now is this host's store certain to have the first entry of a new history. */
	if (!err && cluster_is_inert(kv))
		campaign_release(address);
	else if (!err)
		campaign_hold(address, kv);
	paxos_address_store.close(kv);
	return err;
}

static int campaign_thread(void *argument)
{
	struct address *address = argument;

	allow_kernel_signal(SIGKILL);
	while (!READ_ONCE(address->stopping)) {
		WRITE_ONCE(address->error, -campaign_once(address));
		wait_event_idle_timeout(address->wait, READ_ONCE(address->stopping), RETRY_GAP);
	}
	complete(&address->stopped);
	return 0;
}

int paxos_address_campaign(struct address *address, u32 group, u32 lease_ms)
{
	struct task_struct *thread = kthread_create(campaign_thread, address, "paxos_address");

	if (IS_ERR(thread))
		return PTR_ERR(thread);
	address->group = group;
	address->lease_ms = lease_ms;
	address->lock.lost = campaign_lost;
	address->stopping = false;
	address->thread = get_task_struct(thread);
	init_completion(&address->stopped);
	wake_up_process(thread);
	return 0;
}

/* With @linger, the thread may go on trying to release the lock, until the next call. */
void paxos_address_resign(struct address *address, bool linger)
{
	long patience = READ_ONCE(address->owed) ? RELEASE_WAIT : 0;

	if (!address->thread)
		return;
	WRITE_ONCE(address->stopping, true);
	wake_up(&address->wait);
	if (!wait_for_completion_timeout(&address->stopped, patience)) {
		if (linger && patience && !READ_ONCE(address->acquired))
			return;
		/* Only a fatal signal ends a wait for the lock or for the group. */
		send_sig(SIGKILL, address->thread, 1);
	}
	kthread_stop(address->thread);
	put_task_struct(address->thread);
	address->thread = NULL;
}
