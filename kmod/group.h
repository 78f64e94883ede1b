/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GROUP_H
#define _PAXOS_GROUP_H

#include <linux/in6.h>
#include <linux/ktime.h>
#include <linux/list.h>
#include <linux/mempool.h>
#include <linux/mutex.h>
#include <linux/netlink.h>
#include <linux/refcount.h>
#include <linux/skbuff.h>
#include <linux/spinlock.h>
#include <linux/timer.h>
#include <linux/workqueue.h>
#include <linux/xarray.h>
#include <net/sock.h>
#include "auth.h"
#include "core/core.h"
#include "core/divergence.h"
#include "stats.h"
#include <uapi/linux/paxos.h>

struct mem_cgroup;
struct paxos_links;
struct paxos_request;

/*
 * The groups of a network namespace. Whoever holds @mutex must allocate without
 * I/O: a new address cannot be set without the mutex (membership.c), and
 * write-back may need that address.
 */
struct paxos_net {
	struct mutex mutex;	/* serialises adding, setting and deleting */
	struct xarray groups;	/* by id; writers: @mutex, readers: RCU */
	u32 count;		/* how many groups; @mutex */
	u32 generation;		/* of the set of groups; writers: @mutex */
	struct list_head doomed;	/* killed, but not reaped yet; @mutex */
	struct paxos_stats __percpu *stats;	/* datagrams of no group */
};

/**
 * struct paxos_endpoint - the address of a member; replaced as a whole
 * @family: AF_INET or AF_INET6, the same for all members of a group
 * @scope: interface of a link-local IPv6 address, or 0
 * @mtu: of the route to @address, 0: not known yet
 * @confined: it was reached on the member's own interface, and stays there
 * @barred: the host there is not known to be the member: link.c
 * @route: to @address, NULL: not known yet; socket.c
 * @cookie: whether @route still holds
 */
struct paxos_endpoint {
	sa_family_t family;
	__be16 port;
	int scope;
	union {
		__be32 v4;
		struct in6_addr v6;
	} address;
	u32 mtu;
	bool confined;
	bool barred;
	struct dst_entry __rcu *route;
	u32 cookie;
	struct rcu_head rcu;
};

/* How a datagram gets to a member. */
enum paxos_way {
	PAXOS_WAY_FIRST,		/* to its endpoint */
	PAXOS_WAY_SECOND,		/* to its second address: link.c */
	PAXOS_LINKS,
	PAXOS_WAY_OTHER = PAXOS_LINKS,	/* to a candidate: roam.c */
};

/* Who says where a member may be: see roam.c. */
enum paxos_clue {
	PAXOS_FILED,		/* GROUP_ADD or GROUP_SET: the agent's file */
	PAXOS_LOGGED,		/* the configuration in force */
	PAXOS_TOLD,		/* PEER_SET: another member hears it there */
	PAXOS_SEEN,		/* a datagram, which may be a recording */
	PAXOS_CLUES,
};

/**
 * struct paxos_candidate - an address at which a silent member is looked for
 * @place: without a route; family 0: there is none
 * @stamp: of the Probes without an answer so far, or 0
 * @answers: how often it has answered since the member was last heard
 * @idle: rounds of Probes since its last answer
 */
struct paxos_candidate {
	struct paxos_endpoint place;
	u32 stamp;
	u8 answers;
	u8 idle;
};

/**
 * struct paxos_roam - the addresses of a member besides its endpoint
 * @source: where its datagrams come from behind NAT; family 0: the endpoint
 * @fork: a host that is known to belong to a copy of the group
 * @fork_until: when to forget that
 * @found: the candidate that is to become the endpoint, or NULL
 */
struct paxos_roam {
	struct paxos_endpoint source;
	struct paxos_endpoint fork;
	u64 fork_until;
	struct paxos_candidate candidates[PAXOS_CLUES];
	struct paxos_candidate *found;
};

/* What a member's agent says in its heartbeats, as our agent reports it. */
struct paxos_agent_seen {
	u64 heard;		/* our time; 0: never */
	u64 commit;
	u64 durable;
	u64 incarnation;
	bool suspected;		/* our agent suspects that it has failed */
	u8 levels;		/* 1 + the highest that its build knows, or 0 */
	char build[PAXOS_NL_BUILD_MAX + 1];
};

/* What a member's kernel answers to a Probe, in any state of its group. */
struct paxos_probe_seen {
	u64 heard;		/* our time; 0: never */
	u32 stamp;		/* of Probes without an answer so far, or 0 */
	bool runs;		/* the group is started there */
};

/**
 * struct paxos_path - how large datagrams to a member may be
 * @size: the largest that is known to arrive, 0: none is
 * @lost: the smallest that is known not to, 0: none is
 * @most: what the own link carries, 0: not known yet
 * @tried: size of the Path that is under way, 0: there is none
 * @tries: how often it was sent
 * @version: the newest wire version that the member knows, 0: not known yet
 * @used: larger datagrams than on any link were sent since the last Path
 * @narrow: the member answers small datagrams, but not what every link carries
 * @nonce: of that Path
 * @due: when to do the next step
 * @confirmed: when @size last arrived
 * @raise: when to look for more again
 */
struct paxos_path {
	u16 size;
	u16 lost;
	u16 most;
	u16 tried;
	u8 tries;
	u8 version;
	bool used;
	bool narrow;
	u64 nonce;
	u64 due;
	u64 confirmed;
	u64 raise;
};

struct paxos_join;

/**
 * struct paxos_demux - the connected socket: see demux.c
 * @socket: NULL: there is none; protected by paxos_net.mutex
 * @self: where it should be bound; no route
 * @peer: where it should be connected to; no route
 */
struct paxos_demux {
	struct socket *socket;
	struct paxos_endpoint self;
	struct paxos_endpoint peer;
};

/**
 * struct paxos_agent - the agent that writes this group's records
 * @portid: of its netlink socket, 0: there is no agent
 * @pull: header of the PULL that waits
 * @waiting: a PULL waits
 * @after: the PULL wants the records after this one
 * @urgent: replies wait for records up to this one
 * @given: when the oldest record was given out that is not durable yet
 * @fresh: since when a reply has waited for a record that was not given out; 0:
 *         none
 * @last: the last record that was given out
 * @retry: when to try again to answer a PULL, 0: at once
 * @stalled: listeners were told that the disk is stalled
 */
struct paxos_agent {
	u32 portid;
	struct nlmsghdr pull;
	bool waiting;
	bool stalled;
	u64 after;
	u64 urgent;
	u64 given;
	u64 fresh;
	u64 last;
	u64 retry;
};

/**
 * struct paxos_transfer - what LEARN brings from another member's log
 * @from: that member
 * @goal: the last slot of its log
 * @heard: when something last came, 0: never
 */
struct paxos_transfer {
	u8 from;
	u64 goal;
	u64 heard;
};

/**
 * struct paxos_space - what the agent says about its log
 * @used: how many bytes it takes on the disk, 0: the agent said nothing
 * @bound: how many bytes it may take, 0: any number
 * @first: the first slot that it holds
 * @goes: slots up to here are deleted when it is full
 * @held: a member that does not have those slots yet, 0: there is none
 * @trimmed: no other log that could be asked holds a slot below this one; 0:
 *           not known
 * @snapshot: slot of the newest snapshot beside the log, 0: there is none
 * @unsaved: the log must wait for a newer snapshot, and taking one has failed
 * @missing: a consumer whose state belongs in snapshots, but which does not
 *           have the group open; or ""
 */
struct paxos_space {
	u64 used;
	u64 bound;
	u64 first;
	u64 goes;
	u8 held;
	u64 trimmed;
	u64 snapshot;
	bool unsaved;
	char missing[PAXOS_NL_NAME_MAX + 1];
};

/**
 * struct paxos_snapshot_taken - the snapshot that the agent is taking
 * @slot: of the snapshot, 0: there is none
 * @heard: when the agent last asked for more of it
 */
struct paxos_snapshot_taken {
	u64 slot;
	u64 heard;
};

/**
 * struct paxos_shown - the status as shown to users without privileges
 * @mutex: protects the other fields; taken before the group's lock
 * @taken: when the status was taken, 0: never
 * @error: from taking it
 * @status: attributes of GROUP_GET, or NULL
 */
struct paxos_shown {
	struct mutex mutex;	/* protects the next 3 fields */
	u64 taken;
	int error;
	struct sk_buff *status;
};

/**
 * struct paxos_group - one member of one group, on this host
 *
 * The fields from @net to @stats are written before anybody else sees the
 * group, and constant afterwards, except @socket: &paxos_net.mutex protects it, as
 * home.c may open another one. Readers of the RCU pointers hold rcu_read_lock();
 * writers hold that mutex.
 */
struct paxos_group {
	struct net *net;
	u32 id;
	u64 instance;
	u8 cluster[PAXOS_CLUSTER_SIZE];
	struct socket *socket;
	void **chunks;			/* for the core's log */
	struct mem_cgroup *payer;	/* for values; NULL: nobody pays */
	struct paxos_stats __percpu *stats;

	struct sock __rcu *sock;	/* NULL: nothing is sent any more */
	struct paxos_key __rcu *key;
	struct paxos_key __rcu *other_key;	/* accepted as well, or NULL */
	struct paxos_endpoint __rcu *endpoints[PAXOS_MEMBERS_MAX + 1];
	struct paxos_endpoint first;	/* own address at first; no route */
	struct paxos_links __rcu *links;	/* set once; or NULL */

	spinlock_t lock;	/* protects the fields from here to @core */
	bool dead;			/* deleted: do not call the core */
	bool completing;		/* done() calls of @ended are running */
	bool quorum;			/* there is one, as handles are told */
	u32 reserving;			/* handles, by paxos_reserve() */
	u64 armed;			/* when @timer fires, or PAXOS_NEVER */
	u64 watch;			/* next deadline outside the core */
	u64 up;				/* members reported as up */
	mempool_t *spare;		/* for spare.c; NULL: no handle yet */
	unsigned long *deliverable;	/* by slot modulo log size */
	struct paxos_agent agent;
	struct paxos_transfer transfer;
	struct paxos_space space;
	struct paxos_agent_seen seen[PAXOS_MEMBERS_MAX + 1];
	struct paxos_divergence divergence;
	struct paxos_probe_seen probes[PAXOS_MEMBERS_MAX + 1];
	u64 probe_due;			/* when to probe again */
	/* Each is set once, with paxos_net.mutex held as well. */
	struct paxos_roam *roams[PAXOS_MEMBERS_MAX + 1];
	bool replayed;			/* the configuration is from the disk */
	u8 roaming;			/* enum paxos_nl_roaming; READ_ONCE() */
	char interface[IFNAMSIZ];	/* the last one that had @first */
	u64 home_due;			/* when to look for the own address */
	u64 away;			/* since when it is gone, 0: it is here */
	u8 ways[PAXOS_MEMBERS_MAX + 1];	/* the link in use: enum paxos_way */
	struct paxos_path paths[PAXOS_MEMBERS_MAX + 1];
	struct paxos_join *joins[PAXOS_MEMBERS_MAX + 1];	/* part.c */
	struct paxos_demux connected;
	struct list_head handles;	/* struct paxos_handle */
	unsigned int held;		/* by how many handles */
	struct list_head consumers;	/* struct paxos_consumer */
	struct paxos_snapshot_taken snapshot;
	struct list_head ended;		/* requests whose done() is due */
	struct list_head timed;		/* struct paxos_stages */
	struct sk_buff_head out;	/* datagrams to send, after the lock */
	struct sk_buff *accept;		/* being handled; or NULL: send.c */
	struct paxos_core core;

	struct timer_list timer;

	/* Jiffies when a member's address last sent a wrong tag; no lock. */
	unsigned long foreign[PAXOS_MEMBERS_MAX + 1];

	/* A value that was freed, for the next one; no lock: memory.c. */
	struct paxos_value *free;

	/* Notices in their order; the lock of this queue nests inside @lock. */
	struct sk_buff_head notices;

	struct paxos_shown shown;
	refcount_t refs;
	struct list_head node;		/* in paxos_net.doomed */
	struct work_struct membership;	/* holds a reference while queued */
	struct work_struct roam;	/* the same; members that moved */
	struct work_struct home;	/* the same; the own address is gone */
	struct work_struct memory;	/* the same; makes room (memory.c) */
	struct work_struct demux;	/* the same; another peer (demux.c) */
};

/* What GROUP_ADD asks for. */
struct paxos_group_config {
	u32 id;
	u8 cluster[PAXOS_CLUSTER_SIZE];
	u8 roaming;
	struct paxos_settings settings;
	struct paxos_config config;
	struct paxos_key *key;
	struct paxos_endpoint *endpoints[PAXOS_MEMBERS_MAX + 1];
};

/**
 * struct paxos_change - what a RECONFIGURE asks for, and the result
 * @wanted: the member to change
 * @role: enum paxos_nl_role that it gets
 * @addressed: @wanted has an address
 * @members: of the next configuration, to encode
 * @len: of @bytes
 * @bytes: the next configuration, encoded
 */
struct paxos_change {
	struct paxos_member wanted;
	u8 role;
	bool addressed;
	struct paxos_member members[PAXOS_MEMBERS_MAX];
	u32 len;
	u8 bytes[PAXOS_CONFIG_MAX];
};

/* A member's agent that is silent for longer than this counts as down. */
#define PAXOS_AGENT_SILENCE_US	3000000
/* A member is probed if its kernel was not heard for this long. */
#define PAXOS_PROBE_US		250000
/* Datagrams under another key are reported for this long. */
#define PAXOS_FOREIGN_MS	5000
/* A transfer that has brought nothing for this long counts as ended. */
#define PAXOS_TRANSFER_US	3000000
/* The disk counts as stalled if a record waits for longer than this. */
#define PAXOS_STALL_US		1000000

static inline struct paxos_group *paxos_core_group(struct paxos_core *core)
{
	struct paxos_group *group = container_of(core, struct paxos_group, core);

	lockdep_assert_held(&group->lock);
	return group;
}

static inline u64 paxos_now(void)
{
	return ktime_to_us(ktime_get());
}

/* Have the timer look at the deadlines outside the core at @when or earlier. */
static inline void paxos_group_watch(struct paxos_group *group, u64 when)
{
	lockdep_assert_held(&group->lock);
	if (when < group->watch)
		group->watch = when;
}

#endif
