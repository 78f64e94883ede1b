/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FAKE_H
#define _FAKE_H

/*
 * A fake kernel: netlink messages go in, and answers queue up on a port. It has no
 * descriptors and no clock; server.c and ../harness.c add those.
 *
 *	request.c -> group.c, change.c, read.c, watch.c -> port.c
 *				  |-> waiter.c -> member.c -> copy.c
 *				  `-> replica.c -> kmod/kv/core
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/queue.h>
#include <libmnl/libmnl.h>
#include <linux/genetlink.h>
#include <linux/paxos.h>
#include <linux/paxos_kv.h>
#include "kv/core/scope.h"

#define FAKE_GROUPS	16
#define FAKE_TICK_MS	20
#define FAKE_LOG	4096		/* slots that LOG_GET still has */
#define ANSWER_MAX	(48 << 10)	/* as in kmod/kv/kv.h */
#define ANSWER_LONG	(56 << 10)	/* the same */
#define WATCHES_MAX	16384		/* the same */
#define TEXT_MAX	120
#define LATER		1		/* a command will answer later */
#define NO_QUORUM	"no leader is known, or no quorum"

struct datagram {
	STAILQ_ENTRY(datagram) next;
	size_t length;
	u8 bytes[];
};

/* @family: the number that paxos_kv had then; another one means that it was reloaded */
struct narrowing {
	u16 family;
	u32 group;
	struct kv_scope scope;
	struct kv_prefix prefixes[PAXOS_KV_PREFIXES_MAX];
	u8 keys[PAXOS_KV_PREFIXES_MAX][PAXOS_KV_KEY_MAX];
};

/**
 * struct port - the kernel's side of a netlink socket
 * @member: whose host the socket is on; 0: one that is never behind
 * @size: of its receive buffer, of which @queue takes @used
 * @overrun: an answer did not fit, which the next recv() must say
 * @narrowing: or NULL
 * @changed: called when there is something new to receive
 */
struct port {
	STAILQ_HEAD(, datagram) queue;
	u8 member;
	size_t size, used;
	bool overrun;
	struct request *dump;
	struct narrowing *narrowing;
	void (*changed)(struct port *port);
};

/* The README describes these. */
enum member_state { MEMBER_CURRENT, MEMBER_LAGGING, MEMBER_STALLED, MEMBER_CUT };

/**
 * struct copy - the store of a member that is not current
 * @backlog: the chosen values that it has yet to apply
 * @lacking: as in struct replica
 */
struct copy {
	STAILQ_HEAD(, datagram) backlog;
	struct kv_store store;
	u64 lacking;
};

/**
 * struct replica - a group
 * @store: has applied the whole log; a member reads it unless it has one of @copies
 * @lacking: bytes that a refused change needed
 * @aged: the revision at @aged_at, for history that is kept for a period
 */
struct replica {
	TAILQ_HEAD(, request) watches, waiters;
	struct kv_store store;
	struct copy *copies[PAXOS_NL_MEMBERS_MAX + 1];
	struct datagram *log[FAKE_LOG];
	unsigned int n_watches[PAXOS_NL_MEMBERS_MAX + 1];
	u64 lacking, aged, aged_at;
};

/**
 * struct request - a command; one that waits or dumps is kept with its message
 * @text: why it was refused
 * @page: of a dump: adds messages. LATER: there are more; 0: the end; or an error
 * @resume: of a waiter: answers it
 * @answer: of a change that its member has yet to apply
 * @position: where a watch or a dump goes on; a dump of keys, after @last
 * @shown: keys that a dump has given
 * @until: when a watch or a waiter times out
 */
struct request {
	TAILQ_ENTRY(request) next;
	struct port *port;
	const struct nlmsghdr *header;
	const struct nlattr *attrs[PAXOS_A_MAX + 1];
	struct replica *replica;
	u8 cmd;
	char text[TEXT_MAX];
	int (*page)(struct request *request);
	int (*resume)(struct request *request);
	struct datagram *answer;
	struct kv_position position;
	u8 *last;
	u16 last_len;
	u64 shown, until;
};

/**
 * struct fake - all of the kernel; the caller may change these at any time
 * @members: 1 to this
 * @restores: each changes the cluster id
 * @groups: 1 to this exist
 * @ram: of each host, in bytes
 * @log_family, @kv_family: their numbers; 0: that module is not loaded
 * @now: in ms, as fake_tick() was told
 * @pairs_max: in one answer to a read or watch; 0: as many as fit
 * @brief: watches get no previous pairs, as if those were too large
 * @overruns: answers that did not fit in their socket
 *
 * Only member_become() changes @states, @leader (0: none) and @ballot.
 */
struct fake {
	unsigned int members, groups, restores;
	bool upgrading;
	u16 log_family, kv_family;
	unsigned int pairs_max;
	bool brief;
	u64 ram, now, overruns, ballot;
	u8 leader, states[PAXOS_NL_MEMBERS_MAX + 1];
	struct replica replicas[FAKE_GROUPS];
};

extern struct fake fake;

/* replica.c */
void fake_start(u64 now);
void fake_stop(void);
/* Call it every FAKE_TICK_MS, and before requests. */
void fake_tick(u64 now);
/* If the value keeps a lease that exists, renew that without a slot. */
bool replica_renew(struct replica *replica, const void *bytes, u32 len, struct kv_result *result);
/* Choose and apply a value. Returns its slot. */
u64 replica_apply(struct replica *replica, const void *bytes, u32 len,
		  struct kv_result *result);
/* Compact if history is in the way, or of @need more bytes. False: it is not. */
bool replica_make_room(struct replica *replica, u64 need);
u64 replica_first(const struct replica *replica);
/* A new leader gives each lease its full time again. */
void replica_restart_leases(struct replica *replica);
/* Apply @value in the next slot of @store. */
void value_apply(const struct datagram *value, struct kv_store *store, u64 *lacking,
		 struct kv_result *result);

/* copy.c */
struct copy *copy_new(struct replica *replica);
void copy_feed(struct copy *copy, const void *bytes, u32 len);
void copy_catch_up(struct copy *copy);
void copy_free(struct copy *copy);

/* member.c */
void member_become(u8 member, enum member_state state);
bool member_hears(u8 member, u8 other);
/* How many members it hears, including itself. */
unsigned int member_up(u8 member);
/* 0: it has no quorum. */
u8 member_leader(u8 member);
struct kv_store *member_store(const struct request *request);
/* Apply the whole log on the host of @request. False: it cannot. */
bool member_catch_up(const struct request *request);

/* waiter.c. The first two return what a command does. */
int waiter_read(struct request *request, int (*answer)(struct request *request));
int waiter_change(struct request *request, const struct nlmsghdr *answer);
void waiters_tell(struct replica *replica);
void waiters_drop(struct replica *replica, const struct port *port);

/* request.c */
void fake_request(struct port *port, const struct nlmsghdr *header);
#define refuse(request, error, ...) (snprintf((request)->text, TEXT_MAX, __VA_ARGS__), (error))
u64 number(const struct nlattr *attr);
/* Set its replica, or refuse it. */
int request_group(struct request *request);
/* A copy for free(). */
struct request *request_keep(const struct request *request);

/* policy.c */
int policy_check(struct request *request);

/* scope.c. The checks return 0, or an error from refuse(). */
const struct kv_scope *scope_of(const struct request *request);
int scope_admit(struct request *request, bool scoped);
int scope_read(struct request *request, const struct kv_range *range);
int scope_entry(struct request *request, struct kv_writer *writer, struct kv_verdict *verdict);
bool scope_owns(const struct request *request, const struct kv_lease *lease);

/* fault.c */
/* Carry out a request, and drop its answer. */
void run_unheard(const struct nlmsghdr *header);
void say_outcome(struct port *port, const struct nlmsghdr *header, u8 outcome);
/* Returns how many requests from the host of @member were hit so far; -1: a bad @order. */
int faults_order(u8 member, const char *order);
/* fake_request(), unless a fault hits it. */
void faults_request(struct port *port, const struct nlmsghdr *header);
/* Call it after fake_tick(). */
void faults_tick(void);
/* @port closes. Its requests still take effect. */
void faults_forget(const struct port *port);

/* port.c */
void *must_alloc(size_t size);
struct datagram *datagram_new(const void *bytes, size_t length);
void port_open(struct port *port, u8 member, size_t size,
	       void (*changed)(struct port *port));
void port_close(struct port *port);
/* Remove the first datagram, as recv() does. A dump goes on. */
void port_pop(struct port *port);
/* An ACK or an error. */
void port_ack(struct port *port, const struct nlmsghdr *request, int error,
	      const char *text);
/* Only one answer is written at a time. */
struct nlmsghdr *answer_begin(const struct nlmsghdr *request);
/* 0 or -ENOBUFS. */
int port_send(struct port *port, const struct nlmsghdr *answer);
int dump_start(struct request *request, int (*page)(struct request *request));
/* False: the page is full. */
bool dump_add(struct nlmsghdr *answer);

/**
 * struct pairs - the pairs of one answer
 * @history: where to find the previous pairs, or NULL
 * @scope: pass over the keys that it may not read; or NULL
 * @keys: without values
 * @large: the reader takes a size instead of a value; otherwise that is @refused
 * @long_keys: the reader takes those; otherwise they are @refused, too
 * @size: of the @n pairs, as the module counts it
 */
struct pairs {
	struct nlmsghdr *answer;
	const struct kv_store *history;
	const struct kv_scope *scope;
	bool keys, large, long_keys, refused, more;
	size_t size, n;
};

#define TOO_LARGE_TO_READ "a key or value is larger than this program can read: upgrade it"

/* pair.c. A pair whose value is NULL is shown with its size. */
size_t pair_size(const struct kv_pair *pair);
void pair_put(struct nlmsghdr *answer, const struct kv_pair *pair,
	      const struct kv_pair *before, const u32 *operation);
bool pairs_found(void *pairs, const struct kv_pair *pair);

/* The commands. 0: done; LATER; or an error from refuse(). */
int group_family(struct request *request);
int group_status(struct request *request);
int group_propose(struct request *request);
int group_barrier(struct request *request);
int group_log(struct request *request);
int change_txn(struct request *request);
int change_txns(struct request *request);
int change_numbers(struct request *request);
int change_history(struct request *request);
int read_range(struct request *request, struct kv_range *range);
int read_get(struct request *request);
int read_value(struct request *request);
int read_barrier(struct request *request);
int read_info(struct request *request);
int read_leases(struct request *request);
int scope_narrow(struct request *request);
int watch_start(struct request *request);
void watches_tell(struct replica *replica);
void watches_drop(struct replica *replica, const struct port *port);

static inline bool is_dump(const struct request *request)
{
	return (request->header->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
}

#endif
