// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include "group/group.h"

/* Proposals and reads by kernel subsystems. */

/* @request, made through @handle, has ended. */
void paxos_handle_done(struct paxos_handle *handle,
		       struct paxos_request *request)
{
	request->done(request);
	paxos_handle_put(handle);
}

/* If the group is deleted, callers are told that instead. */
bool paxos_handle_halted(const struct paxos_handle *handle, bool vital)
{
	const struct paxos_group *group = handle->group;

	return (group->divergence.halted || (handle->consumer.digests.differs && !vital)) &&
	       !group->dead;
}

static int handle_propose(struct paxos_handle *handle,
			  struct paxos_request *request, const void *bytes,
			  u32 len, struct paxos_value **made, u32 timeout_ms)
{
	struct paxos_group *group = handle->group;
	int err;

	lockdep_assert_held(&group->lock);
	request->handle = handle;
	request->epoch = 0;
	err = paxos_handle_begin(handle);
	if (err)
		return err;
	/* it would not see what becomes of its value */
	if (handle->ops && unlikely(paxos_handle_halted(handle, request->vital))) {
		paxos_handle_put(handle);
		return -EBADMSG;
	}
	list_add_tail(&request->mine, &handle->requests);
	err = paxos_request_propose(group, request, bytes, len, made,
				    timeout_ms);
	if (err) {
		list_del(&request->mine);
		paxos_handle_put(handle);
	}
	return err;
}

static struct paxos_value *handle_value(struct paxos_handle *handle, const void *bytes, u32 len)
{
	struct paxos_value *made;

	rcu_read_lock();
	made = paxos_value_make(READ_ONCE(handle->group), bytes, len, GFP_NOWAIT);
	rcu_read_unlock();
	return made;
}

static int propose_bytes(struct paxos_handle *handle,
			 struct paxos_request *request, const void *bytes,
			 u32 len, u32 timeout_ms)
{
	struct paxos_group *group;
	struct paxos_value *made;
	int err;

	made = handle_value(handle, bytes, len);
	group = paxos_handle_lock(handle);
	err = handle_propose(handle, request, bytes, len, &made, timeout_ms);
	paxos_group_unlock(group);
	paxos_value_drop(made);
	return err;
}

/**
 * paxos_propose() - propose a value
 * @handle: of the group
 * @request: provided by the caller, with done() set. It belongs to the caller
 *           again when done() is called
 * @bytes: the value, copied before this returns
 * @len: of @bytes, at most PAXOS_VALUE_MAX
 * @timeout_ms: the proposal ends after this time at the latest
 *
 * When done() says that the value was chosen, this host may not have applied it
 * yet: see paxos_read_barrier().
 *
 * Context: Any except hard interrupt, with interrupts on. Never waits. Takes
 * spinlocks with softirqs off. May call done() of any request of the group that
 * has ended, also of other handles, so do not hold a lock that a done() takes.
 * Return: 0 if done() will be called, exactly once, perhaps before this
 * returns. Otherwise nothing was proposed, and done() will not be called:
 * * -EMSGSIZE: the value is too long
 * * -EAGAIN: too many proposals are under way
 * * -EUNATCH: the group has no agent or is not started, or the member is starting over
 * * -ENOLINK: the group has no leader or no quorum, or this host is not a
 *   member
 * * -ENOMEM: there is no memory, or the group holds as many bytes as it may
 * * -EBADMSG: @handle applies values, and this member's log differs from the
 *   others' (see paxos_halted())
 * * -ESHUTDOWN: the group was deleted, or @handle is being closed
 */
int paxos_propose(struct paxos_handle *handle, struct paxos_request *request,
		  const void *bytes, u32 len, u32 timeout_ms)
{
	return paxos_propose_reserved(handle, request, bytes, len, timeout_ms,
				      0);
}
EXPORT_SYMBOL_GPL(paxos_propose);

/**
 * paxos_propose_reserved() - propose a value that others must not crowd out
 * @handle: as for paxos_propose()
 * @request: as for paxos_propose()
 * @bytes: as for paxos_propose()
 * @len: as for paxos_propose()
 * @timeout_ms: as for paxos_propose()
 * @places: how far it may reach into the places of paxos_reserve(), up to
 *          PAXOS_RESERVE. The rest is left for callers with a higher number.
 *          Unless it is 0, the value may also take reserved memory
 *
 * Context: As paxos_propose().
 * Return: As paxos_propose().
 */
int paxos_propose_reserved(struct paxos_handle *handle,
			   struct paxos_request *request, const void *bytes,
			   u32 len, u32 timeout_ms, u8 places)
{
	if (len > PAXOS_VALUE_MAX)
		return -EMSGSIZE;
	request->places = places;
	request->vital = false;
	return propose_bytes(handle, request, bytes, len, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_propose_reserved);

/**
 * paxos_propose_vital() - propose a value that this host's life depends on
 * @handle: as for paxos_propose()
 * @request: as for paxos_propose()
 * @bytes: as for paxos_propose()
 * @len: of @bytes, at most PAXOS_VITAL_MAX
 * @timeout_ms: as for paxos_propose()
 *
 * It may use all reserved places, and needs neither this host's agent nor its
 * disk: a quorum of the other members is enough. Without a disk this host soon
 * stops applying values, so rely on done() alone. Keep few of these under way,
 * because they may exceed the group's memory limit.
 *
 * Context: As paxos_propose().
 * Return: As paxos_propose(), but -EUNATCH only if the group is not started.
 */
int paxos_propose_vital(struct paxos_handle *handle,
			struct paxos_request *request, const void *bytes,
			u32 len, u32 timeout_ms)
{
	if (len > PAXOS_VITAL_MAX)
		return -EMSGSIZE;
	request->places = PAXOS_RESERVE;
	request->vital = true;
	return propose_bytes(handle, request, bytes, len, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_propose_vital);

/**
 * paxos_more() - say that another proposal follows the next one at once
 * @handle: as for paxos_propose()
 *
 * Like MSG_MORE, this is only a hint. The next proposal of this host may wait for the one
 * after it, to share a datagram and a disk write. If none follows, it leaves after 250 us,
 * or up to 4 ms if commits have been slow.
 *
 * Context: As paxos_propose().
 */
void paxos_more(struct paxos_handle *handle)
{
	struct paxos_group *group;

	rcu_read_lock();
	group = READ_ONCE(handle->group);
	spin_lock_bh(&group->lock);
	paxos_core_more(&group->core, paxos_now());
	spin_unlock_bh(&group->lock);
	rcu_read_unlock();
}
EXPORT_SYMBOL_GPL(paxos_more);

struct waiter {
	struct paxos_request request;
	struct completion done;
};

static void waiter_done(struct paxos_request *request)
{
	complete(&container_of(request, struct waiter, request)->done);
}

/*
 * Wait until the request has ended. A fatal signal ends it early; otherwise it
 * ends by its timeout.
 */
static void waiter_wait(struct paxos_handle *handle, struct waiter *waiter)
{
	if (!wait_for_completion_killable(&waiter->done))
		return;
	paxos_handle_lock(handle);
	paxos_request_cancel(handle->group, &waiter->request);
	paxos_group_unlock(handle->group);
	wait_for_completion(&waiter->done);
}

/**
 * paxos_propose_wait() - propose a value and wait until the proposal ends
 * @handle: of the group
 * @bytes: the value
 * @len: of @bytes, at most PAXOS_VALUE_MAX
 * @timeout_ms: the proposal ends after this time at the latest
 * @slot: receives the slot in which the value was chosen, else 0; may be NULL
 *
 * Context: Process context, sleeps; a fatal signal ends the proposal.
 * Return: PAXOS_RESULT_CHOSEN (1) on success, or another enum paxos_result; never
 * 0. If nothing was proposed, the error of paxos_propose().
 */
int paxos_propose_wait(struct paxos_handle *handle, const void *bytes, u32 len,
		       u32 timeout_ms, u64 *slot)
{
	struct waiter waiter = { .request.done = waiter_done };
	struct paxos_group *group;
	struct paxos_value *made;
	int err;

	if (slot)
		*slot = 0;
	if (len > PAXOS_VALUE_MAX)
		return -EMSGSIZE;
	init_completion(&waiter.done);
	made = handle_value(handle, bytes, len);
	group = paxos_handle_lock(handle);
	err = paxos_handle_begin(handle);
	if (!err) {
		err = handle_propose(handle, &waiter.request, bytes, len, &made,
				     timeout_ms);
		if (err)
			paxos_handle_put(handle);
	}
	paxos_group_unlock(group);
	paxos_value_drop(made);
	if (err)
		return err;
	waiter_wait(handle, &waiter);
	paxos_handle_put(handle);
	if (slot)
		*slot = waiter.request.slot;
	return waiter.request.result;
}
EXPORT_SYMBOL_GPL(paxos_propose_wait);

/* 1: all up to @slot is applied; 0: not yet; an error: it will not be. */
static int handle_applied(struct paxos_handle *handle, u64 slot)
{
	struct paxos_group *group;
	int ret;

	group = paxos_handle_lock(handle);
	if (paxos_handle_halted(handle, false))
		ret = -EBADMSG;
	else if (!handle->ops || handle->applied >= slot)
		ret = 1;
	else if (handle->closing)
		ret = -ESHUTDOWN;
	else
		ret = handle->stopped;
	paxos_group_unlock(group);
	return ret;
}

static int await_applied(struct paxos_handle *handle, u64 slot, u64 deadline)
{
	u64 now = paxos_now();
	u32 left = deadline > now ? div_u64(deadline - now, USEC_PER_MSEC) : 0;
	int ret;
	long err;

	err = wait_event_killable_timeout(handle->wait,
					  (ret = handle_applied(handle, slot)),
					  1 + msecs_to_jiffies(left));
	if (err < 0)
		return -EINTR;
	if (!ret)
		return -ETIMEDOUT;
	return min(ret, 0);
}

static int handle_read(struct paxos_handle *handle,
		       struct paxos_request *request, u64 deadline)
{
	struct paxos_group *group;
	int err;

	group = paxos_handle_lock(handle);
	request->handle = handle;
	err = paxos_handle_halted(handle, false) ? -EBADMSG : paxos_handle_begin(handle);
	if (!err) {
		list_add_tail(&request->mine, &handle->requests);
		err = paxos_request_read(group, request, deadline);
		if (err) {
			list_del(&request->mine);
			paxos_handle_put(handle);
		}
	}
	paxos_group_unlock(group);
	return err;
}

/**
 * paxos_read() - ask a quorum how far the log goes
 * @handle: of the group
 * @request: as for paxos_propose(). If it ends as chosen, everything that was
 *           chosen on any member before the call is in the slots up to its
 *           @slot
 * @timeout_ms: the request ends after this time at the latest
 *
 * This and paxos_await() are the two halves of paxos_read_barrier(), for a
 * caller who must not sleep meanwhile.
 *
 * Context: As paxos_propose().
 * Return: 0: done() will be called; or an error of paxos_read_barrier(): it will
 * not.
 */
int paxos_read(struct paxos_handle *handle, struct paxos_request *request,
	       u32 timeout_ms)
{
	return handle_read(handle, request,
			   paxos_now() + (u64)timeout_ms * USEC_PER_MSEC);
}
EXPORT_SYMBOL_GPL(paxos_read);

/**
 * paxos_await() - wait until a slot is applied
 * @handle: of the group
 * @slot: wait until @handle has applied all slots up to this one
 * @timeout_ms: how long to wait at most
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from a callback
 * of @handle. @handle must not be closed meanwhile.
 * Return: As paxos_read_barrier().
 */
int paxos_await(struct paxos_handle *handle, u64 slot, u32 timeout_ms)
{
	return await_applied(handle, slot, paxos_now() +
					   (u64)timeout_ms * USEC_PER_MSEC);
}
EXPORT_SYMBOL_GPL(paxos_await);

/* Ask a quorum how far the log goes, and wait until all of it is known here. */
static int read_quorum(struct paxos_handle *handle, u64 deadline, u64 *slot)
{
	struct waiter waiter = { .request.done = waiter_done };
	int err;

	init_completion(&waiter.done);
	err = handle_read(handle, &waiter.request, deadline);
	if (err)
		return err;
	waiter_wait(handle, &waiter);
	*slot = waiter.request.slot;
	if (waiter.request.result == PAXOS_RESULT_CHOSEN)
		return 0;
	if (paxos_gone(handle) || READ_ONCE(handle->closing))
		return -ESHUTDOWN;
	return fatal_signal_pending(current) ? -EINTR : -ENOLINK;
}

/**
 * paxos_read_barrier() - catch up with what was chosen before this call
 * @handle: of the group
 * @timeout_ms: how long to wait at most
 *
 * When this returns 0, @handle has applied every slot that was chosen on any
 * member before the call. What the consumer then reads from its own state is
 * linearizable. A handle without ops applies nothing; for such a handle, this
 * member knows those slots. The call costs one round trip to a quorum, and no
 * slot.
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from a callback
 * of @handle.
 * Return: 0, or
 * * -ENOLINK: no quorum answered in time
 * * -ETIMEDOUT: a quorum answered, but this handle did not apply everything in
 *   time
 * * -EINTR: a fatal signal came
 * * -EAGAIN: too many reads are under way
 * * -EUNATCH: the group has no agent or is not started, or the member is starting over
 * * -ESHUTDOWN: the group was deleted, or @handle is being closed
 * * -EBADMSG: this member's log differs from the others' (see paxos_halted())
 * * if @handle was stopped, the error that ops->stop was given, such as -ESTALE
 */
int paxos_read_barrier(struct paxos_handle *handle, u32 timeout_ms)
{
	struct paxos_group *group;
	u64 deadline = paxos_now() + (u64)timeout_ms * USEC_PER_MSEC;
	u64 slot;
	int err;

	group = paxos_handle_lock(handle);
	err = paxos_handle_begin(handle);
	paxos_group_unlock(group);
	if (err)
		return err;
	err = read_quorum(handle, deadline, &slot);
	if (!err)
		err = await_applied(handle, slot, deadline);
	paxos_handle_put(handle);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_read_barrier);

/**
 * paxos_leads() - whether this member leads and the group can decide something
 * @handle: of the group
 *
 * This is only a hint, which may be outdated when the function returns. Use it
 * for work that one member should do, but that does no harm if two members do
 * it.
 *
 * A member that is halted does not count as leading, because its consumers do
 * not see what is chosen.
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 * Return: whether this member led.
 */
bool paxos_leads(struct paxos_handle *handle)
{
	struct paxos_group *group;
	bool leads;

	group = paxos_handle_lock(handle);
	leads = !paxos_group_able(group) && !paxos_halted(handle) &&
		group->core.role == PAXOS_LEADER && group->core.quorum;
	paxos_group_unlock(group);
	return leads;
}
EXPORT_SYMBOL_GPL(paxos_leads);

/**
 * paxos_self() - this host's member id
 * @handle: of the group
 *
 * It is the same after a reboot, and after the member has started over.
 *
 * Context: Any; takes no lock.
 * Return: the id, from 1 on, as in paxosctl status. Its bit among the voters of
 * &paxos_handle_ops.view is BIT_ULL(id - 1).
 */
u8 paxos_self(struct paxos_handle *handle)
{
	return READ_ONCE(handle->self);
}
EXPORT_SYMBOL_GPL(paxos_self);

/**
 * paxos_level() - the feature level on which the group has agreed
 * @handle: of the group
 *
 * All members know it, and it never falls. So values that older builds would not
 * understand can be proposed as soon as this returns their level. It may still
 * be lower than on other members, as far as this one knows.
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 * Return: the level.
 */
u8 paxos_level(struct paxos_handle *handle)
{
	struct paxos_group *group;
	u8 level;

	group = paxos_handle_lock(handle);
	level = max(handle->level, group->core.config.level);
	paxos_group_unlock(group);
	return level;
}
EXPORT_SYMBOL_GPL(paxos_level);

/**
 * paxos_halted() - whether this member's log or state differs from the others'
 * @handle: of the group
 *
 * From some slot on, what was applied here may not be what was chosen.
 * Therefore nothing more is applied until a person has looked at it
 * (paxosctl(8), DIVERGENCE), and a consumer should not show its state to
 * anybody meanwhile. Barriers fail with -EBADMSG, and so do proposals through
 * handles that apply values.
 *
 * The same holds while the consumer's digest differs from the others', with two
 * exceptions: apply() goes on until the state is reloaded, and
 * paxos_propose_vital() still works.
 *
 * This state can end by itself: after such a reload, or when members that were
 * not heard before turn out to agree with this one. It does not end when the
 * group is deleted; other calls report that.
 *
 * Context: Any; takes no lock, so the result may be outdated on return.
 * Return: whether either differed.
 */
bool paxos_halted(struct paxos_handle *handle)
{
	bool halted;

	rcu_read_lock();
	halted = READ_ONCE(READ_ONCE(handle->group)->divergence.halted);
	rcu_read_unlock();
	return halted || READ_ONCE(handle->consumer.digests.differs);
}
EXPORT_SYMBOL_GPL(paxos_halted);

/**
 * paxos_gone() - whether the group was deleted
 * @handle: of the group
 *
 * A deleted group does not come back. A group that is added later under the
 * same id is another one, for which paxos_open() must be called again. A member
 * that starts over keeps its group, except for handles that were stopped earlier or
 * have &paxos_handle_ops.reopens. This function works for those, too.
 *
 * Context: Any; takes no lock.
 */
bool paxos_gone(struct paxos_handle *handle)
{
	return READ_ONCE(handle->gone);
}
EXPORT_SYMBOL_GPL(paxos_gone);

/**
 * paxos_eager() - say whether anybody waits for the values of other hosts
 * @handle: of the group, with an apply()
 * @eager: true, the default: apply() gets them as soon as possible. False: on a
 *         follower it may get them some milliseconds later, which saves datagrams
 *
 * This host's own proposals and reads are never delayed.
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 */
void paxos_eager(struct paxos_handle *handle, bool eager)
{
	struct paxos_group *group;

	group = paxos_handle_lock(handle);
	handle->lazy = !eager;
	if (eager && !group->dead)
		paxos_core_watch(&group->core, paxos_now());
	paxos_group_unlock(group);
}
EXPORT_SYMBOL_GPL(paxos_eager);

/**
 * paxos_distance() - estimate the path to the leader, or from it to a quorum
 * @handle: of the group
 * @us: gets its round trip time, without queues and disks; 0: not known
 * @bytes: gets how much it is known to hold, which grows with use; 0: not known
 *
 * A bulk writer that has more than twice @bytes under way only delays other values.
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 */
void paxos_distance(struct paxos_handle *handle, u32 *us, u32 *bytes)
{
	paxos_handle_lock(handle);
	paxos_members_distance(handle->group, us, bytes);
	paxos_group_unlock(handle->group);
}
EXPORT_SYMBOL_GPL(paxos_distance);
