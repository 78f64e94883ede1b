/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _LINUX_PAXOS_H
#define _LINUX_PAXOS_H

/*
 * The interface for kernel subsystems: they propose values to a group on this
 * host, and see, in order, what the group chose. kmod/api.md has an example.
 *
 * What always holds:
 *
 * - Every proposal that was not refused ends exactly once: done() is called, or
 *   paxos_propose_wait() returns.
 * - After paxos_close() has returned, no callback of the handle runs or will
 *   run.
 * - In the kernel, proposing and voting never wait for memory: the caller
 *   provides the request, and every host where the group has a handle keeps a
 *   reserve for values of up to PAXOS_VALUE_SPARE bytes. Datagrams use the
 *   kernel's reserve for GFP_ATOMIC; one for which there is no memory is lost
 *   and sent again, as on the network. In callbacks, no allocation starts I/O
 *   (memalloc_noio_save()), and each handle has a queue with a thread of its
 *   own for when there is no memory for another one (WQ_MEM_RECLAIM).
 * - A handle keeps paxos.ko loaded, but not the module of its consumer. That
 *   module must close its handles before it is unloaded, in its exit function
 *   at the latest.
 * - A group may be deleted while a handle is open, alone or with its namespace.
 *   Then stop() is called, every call returns -ESHUTDOWN, and paxos_close()
 *   must still be called. A handle does not keep the namespace alive. After
 *   paxos_hold() a person can no longer delete the group alone.
 * - A handle stays valid when its member starts over in the same cluster. Meanwhile,
 *   proposals and reads fail with -EUNATCH. See api.md.
 *
 * Agents do wait for memory, in their system calls and in their file systems.
 * With durability sync every vote needs the agent, so write-back must not wait
 * for a proposal: swapping through such a consumer deadlocks the host. With
 * durability memory, write-back goes on if few proposals are under way and the group
 * keeps its leader: an election needs the agents. See api.md. paxos_propose_vital()
 * needs no agent on this host.
 *
 * Limits: PAXOS_VALUE_MAX bytes for a value; 1024 proposals, 64 reads and 64 queries
 * under way for each group on this host, of which paxos_reserve() sets PAXOS_RESERVE
 * proposals aside. If a consumer needs slots that the group no
 * longer holds in memory (GROUP_ADD: log size and bytes), the agent brings them
 * from its disk. If the disk does not have them, or there is no disk
 * (durability memory), the consumer is stopped with -ESTALE.
 */

#include <linux/list.h>
#include <linux/types.h>

struct net;
struct paxos_handle;
struct paxos_snapshot;

#define PAXOS_VALUE_MAX		32768	/* bytes of one value */
#define PAXOS_VALUE_SPARE	4000	/* bytes that always find memory */
#define PAXOS_SMALL		1024	/* bytes that overtake bulk data on an upgraded leader */
#define PAXOS_RESERVE		128	/* proposals; see paxos_reserve() */
#define PAXOS_VITAL_MAX		128	/* bytes; see paxos_propose_vital() */
#define PAXOS_QUERY_MAX		512	/* bytes; see paxos_query() */
#define PAXOS_ANSWER_BITS	62	/* of its answer */
#define PAXOS_NAME_MAX		15	/* bytes of a consumer's name */

/* How a proposal ended. */
enum paxos_result {
	PAXOS_RESULT_CHOSEN = 1,	/* in the slot that is given */
	PAXOS_RESULT_NOT_CHOSEN,	/* and never will be */
	PAXOS_RESULT_UNKNOWN,		/* it may be chosen, or may be later */
};

/**
 * struct paxos_request - a proposal under way
 * @done: called once, when the proposal has ended, in softirq context or with
 *        softirqs disabled, with no lock of paxos held; it may propose again.
 *        From the moment it is called, the request belongs to the caller again
 * @result: enum paxos_result
 * @slot: 0 unless the value was chosen
 *
 * The caller embeds it in an object of its own, sets @done, and keeps the
 * object until @done is called. The fields below @slot belong to paxos.
 */
struct paxos_request {
	void (*done)(struct paxos_request *request);
	u8 result;
	u64 slot;

	u8 up;
	u8 needed;
	u8 places;
	bool vital;
	u32 epoch;
	u64 began;
	struct list_head node;
	struct list_head mine;
	struct paxos_handle *handle;
};

/**
 * struct paxos_query - a query under way: see paxos_query()
 * @request: as for a proposal. It ends as chosen if the leader has answered, and otherwise as
 *           not chosen. Its slot is then the last one whose value the leader knew to be
 *           chosen, or 0 if &paxos_handle_ops.answer has returned 0 there
 * @answer: what that has set
 */
struct paxos_query {
	struct paxos_request request;
	u64 answer;
};

/**
 * struct paxos_handle_ops - what a consumer of a group is told
 * @name: name of the consumer, 1 to PAXOS_NAME_MAX bytes, the same on all
 *        hosts. It is shown to people, and marks the consumer's section of a
 *        snapshot
 * @apply: a value was chosen in @slot. Called once for each value, in the order
 *         of the slots. No-ops and repetitions of a value are left out, so
 *         there are gaps between slots. @bytes is valid only during the call
 * @view: the configuration with number @epoch was chosen in @slot, and is in
 *        force after that slot; @voters is the set of its voters, with member 1
 *        in the lowest bit. Called once for each configuration in the slots to
 *        apply, in order with @apply. Unless @logged_views is set, there are
 *        extra calls, which differ between hosts: one for a configuration from
 *        before the first slot to apply, if that is still in force, and after
 *        @snapshot_load one for the snapshot's configuration, if that is new to
 *        the handle. @slot is 0 for the configuration that the group began
 *        with, which is in no log and unknown to members that join later
 * @quorum: whether the group can decide anything (@there), as far as this
 *          member knows. It cannot if this member knows no leader, hears too
 *          few voters, has lost its agent, or does not run (yet). Called once
 *          at first, then after each change. If the state has changed and
 *          changed back before the call, the call is left out, so the last call
 *          is always right
 * @stop: no more calls will follow, except @snapshot_end. Called at most once,
 *        with -ESHUTDOWN: the group was deleted; with -ESTALE: this kernel no
 *        longer holds the next slot to apply, and the agent has neither the
 *        values in its log nor, for a consumer with @snapshot_load, a snapshot;
 *        with -EBADMSG: the member has started over from a wrong log, and there
 *        is no @snapshot_load; or with the error of @snapshot_load
 * @snapshot_begin: everything up to @slot is applied, and nothing after it: pin
 *        a view of that state in *@view. Be quick, because apply() waits.
 *        Return 0, or an error: then no consumer's state is saved
 * @snapshot_save: write @view with paxos_snapshot_write(), in any number of
 *        calls; apply() goes on meanwhile. Return 0 or an error. It is possible
 *        that this is never called
 * @snapshot_end: release @view. Called once for each view that was pinned,
 *        after snapshot_save() has returned
 * @snapshot_load: replace the state by what paxos_snapshot_read() returns,
 *        which is what snapshot_save() wrote at @slot, on this host or another.
 *        The next apply() has a slot above @slot. Return 0 or an error. After
 *        an error of paxos_snapshot_read() or -ENOMEM it is called again, when
 *        the agent brings the snapshot once more; after any other error stop()
 *        is called
 * @logged_views: leave out the extra calls of @view. Set this if @view changes
 *        replicated state: then every host sees the same sequence of @apply
 *        and @view, whether live, replayed, or continued from a snapshot
 * @digest: return a hash of the whole state, which must be the same on every
 *        member that has applied the same slots; 0: not known at the moment.
 *        Called every 64 slots and when the agent asks, so keep it up to date in
 *        @apply and compute it anew in @snapshot_load. If other members have
 *        another digest, paxos_halted() becomes true. If they are a majority,
 *        @snapshot_load is then called with one of their snapshots. It is never
 *        older than the state that it replaces
 * @digest_version: change it whenever @digest would return something else for
 *        the same state. Only digests of one version are compared
 * @answer: the consumer of this name on some member has called paxos_query(). Each member
 *        may be called, also twice, but only the leader's result is used. Set the low
 *        PAXOS_ANSWER_BITS of *@answer, and return the last slot that was applied;
 *        or return 0 to say what a leader without this consumer does
 * @reopens: when the member starts over, call @stop as if the group were deleted.
 *        The consumer then opens the new group itself
 *
 * All but @name and @apply may be NULL. They are called in process context, one
 * at a time, and may sleep. A callback that does not return holds up the other
 * callbacks of its handle, and nobody else; paxosctl status shows it. No
 * callback may wait for paxos_read_barrier() or paxos_close() of its own
 * handle.
 *
 * Only @snapshot_save and @answer run concurrently with the others.
 * A consumer has the
 * first three snapshot operations or none of them. @snapshot_load is called
 * when this kernel no longer holds the slots that the consumer needs: at the
 * first slot to apply, or whenever the consumer has fallen that far behind. It
 * may also be called after the member has started over, even with an earlier slot.
 * Snapshots exist only in groups with durability sync.
 */
struct paxos_handle_ops {
	const char *name;
	void (*apply)(void *context, u64 slot, const void *bytes, u32 len);
	void (*view)(void *context, u32 epoch, u64 slot, u64 voters);
	void (*quorum)(void *context, bool there);
	void (*stop)(void *context, int error);
	int (*snapshot_begin)(void *context, u64 slot, void **view);
	int (*snapshot_save)(void *context, void *view,
			     struct paxos_snapshot *snapshot);
	void (*snapshot_end)(void *context, void *view);
	int (*snapshot_load)(void *context, u64 slot,
			     struct paxos_snapshot *snapshot);
	bool logged_views;
	u64 (*digest)(void *context);
	u32 digest_version;
	u64 (*answer)(void *context, const void *bytes, u32 len, u64 *answer);
	bool reopens;
};

struct paxos_handle *paxos_open(struct net *net, u32 group, u64 first,
				const struct paxos_handle_ops *ops,
				void *context, u32 timeout_ms);
void paxos_close(struct paxos_handle *handle);
void paxos_shut(struct paxos_handle *handle);
void paxos_hold(struct paxos_handle *handle, bool hold);
int paxos_propose(struct paxos_handle *handle, struct paxos_request *request,
		  const void *bytes, u32 len, u32 timeout_ms);
void paxos_reserve(struct paxos_handle *handle, bool reserve);
int paxos_propose_reserved(struct paxos_handle *handle,
			   struct paxos_request *request, const void *bytes,
			   u32 len, u32 timeout_ms, u8 places);
void paxos_more(struct paxos_handle *handle);
int paxos_propose_vital(struct paxos_handle *handle,
			struct paxos_request *request, const void *bytes,
			u32 len, u32 timeout_ms);
int paxos_propose_wait(struct paxos_handle *handle, const void *bytes, u32 len,
		       u32 timeout_ms, u64 *slot);
int paxos_read_barrier(struct paxos_handle *handle, u32 timeout_ms);
int paxos_read(struct paxos_handle *handle, struct paxos_request *request,
	       u32 timeout_ms);
int paxos_await(struct paxos_handle *handle, u64 slot, u32 timeout_ms);
u64 paxos_chosen(struct paxos_handle *handle);
int paxos_peek(struct paxos_handle *handle, u64 *slot, void *bytes, u32 size);
int paxos_peek_proposed(struct paxos_handle *handle, u64 *slot, void *bytes, u32 size);
int paxos_query(struct paxos_handle *handle, struct paxos_query *query, const void *bytes,
		u32 len, u32 timeout_ms, bool vital);
u64 paxos_reign(struct paxos_handle *handle);
void paxos_eager(struct paxos_handle *handle, bool eager);
void paxos_distance(struct paxos_handle *handle, u32 *us, u32 *bytes);
bool paxos_leads(struct paxos_handle *handle);
bool paxos_halted(struct paxos_handle *handle);
u8 paxos_self(struct paxos_handle *handle);
u8 paxos_level(struct paxos_handle *handle);
bool paxos_gone(struct paxos_handle *handle);
int paxos_snapshot_write(struct paxos_snapshot *snapshot, const void *bytes,
			 size_t len);
ssize_t paxos_snapshot_read(struct paxos_snapshot *snapshot, void *bytes,
			    size_t len);

#endif
