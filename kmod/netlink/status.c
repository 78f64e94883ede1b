// SPDX-License-Identifier: GPL-2.0
#include <linux/math64.h>
#include <net/genetlink.h>
#include <net/sock.h>
#include "base/draft.h"
#include "base/narrowed.h"
#include "base/refuse.h"
#include "core/quorum.h"
#include "group/group.h"

/* Size of a GROUP_GET answer. A member takes up to 356 bytes, a consumer 88. */
#define STATUS_SIZE	(1024 + PAXOS_MEMBERS_MAX * 356 + \
			 PAXOS_NL_CONSUMERS_MAX * 96)
#define STATUS_SIZE_USUAL(members)	(560 + (members) * 356)
/* How old a status may be when shown to users without privileges. */
#define SHOWN_US	10000

static int member_put_u64(struct sk_buff *skb, int attr, u64 value)
{
	return value ? nla_put_u64_64bit(skb, attr, value,
					 PAXOS_A_MEMBER_PAD) : 0;
}

static int member_put_ago(struct sk_buff *skb, int attr, u64 heard, u64 now)
{
	u64 ago = now > heard ? div_u64(now - heard, USEC_PER_MSEC) : 0;

	return heard ? nla_put_u32(skb, attr, min_t(u64, ago, U32_MAX)) : 0;
}

static int member_put_us(struct sk_buff *skb, int attr, u32 smoothed)
{
	return smoothed ? nla_put_u32(skb, attr, smoothed) : 0;
}

static int address_put(struct sk_buff *skb,
		       const struct paxos_endpoint *endpoint)
{
	int err;

	/* A member that was just added may have no address yet. */
	if (!endpoint)
		return 0;
	if (endpoint->family == AF_INET)
		err = nla_put_in_addr(skb, PAXOS_A_MEMBER_ADDRESS,
				      endpoint->address.v4);
	else
		err = nla_put_in6_addr(skb, PAXOS_A_MEMBER_ADDRESS,
				       &endpoint->address.v6);
	if (!err)
		err = nla_put_be16(skb, PAXOS_A_MEMBER_PORT, endpoint->port);
	if (!err && endpoint->scope)
		err = nla_put_u32(skb, PAXOS_A_MEMBER_SCOPE, endpoint->scope);
	return err;
}

static int self_put_vrf(struct sk_buff *skb, int attr, const struct sock *sk)
{
	const int vrf = paxos_vrf_of(sk);

	return vrf ? nla_put_u32(skb, attr, vrf) : 0;
}

/* About this member: what it knows, not what it last heard about itself. */
static int self_put(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_links *links = paxos_links(group);
	const struct paxos_core *core = &group->core;

	return self_put_vrf(skb, PAXOS_A_MEMBER_INTERFACE,
			    rcu_dereference(group->transport.sock)) ?:
	       self_put_vrf(skb, PAXOS_A_MEMBER_SECOND_INTERFACE,
			    links ? rcu_dereference(links->sock) : NULL) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_COMMIT, core->commit) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_DURABLE, core->durable) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_INSTANCE,
			      core->settings.instance) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_INCARNATION,
			      core->incarnation);
}

/* If its kernel is silent: how long ago did its address send what @attr is about? */
static int foreign_put(struct sk_buff *skb, int attr, const unsigned long *noted,
		       u64 heard, u64 now)
{
	unsigned long when = READ_ONCE(*noted);
	unsigned int ago = jiffies_to_msecs(jiffies - when);

	if (!when || ago >= PAXOS_FOREIGN_MS ||
	    (heard && now < heard + PAXOS_SILENCE_US))
		return 0;
	return nla_put_u32(skb, attr, ago);
}

static int member_put_path(struct sk_buff *skb, const struct paxos_path *path)
{
	if (path->size && nla_put_u32(skb, PAXOS_A_MEMBER_PATH, path->size))
		return -EMSGSIZE;
	return path->narrow ? nla_put_u8(skb, PAXOS_A_MEMBER_NARROW, 1) : 0;
}

/* A member that came back with less, that two hosts are, or whose copy has run ahead. */
static int member_put_lacks(struct sk_buff *skb, const struct paxos_peer *peer, bool barred)
{
	BUILD_BUG_ON(PAXOS_NL_DOUBLE != PAXOS_NUMBER_MAX);
	return member_put_u64(skb, PAXOS_A_MEMBER_LACKS,
			      peer->lacks || peer->known == PAXOS_NUMBER_MAX || barred ?
			      peer->known : 0);
}

static int member_put_interface(struct sk_buff *skb,
				const struct paxos_group *group, u8 id)
{
	const u8 self = group->core.settings.self;
	int interface = paxos_socket_interface(group, rcu_dereference(group->transport.sock),
					       rcu_dereference(group->transport.endpoints[self]),
					       rcu_dereference(group->transport.endpoints[id]));

	return interface ? nla_put_u32(skb, PAXOS_A_MEMBER_INTERFACE,
				       max(interface, 0)) : 0;
}

static int peer_put(struct sk_buff *skb, const struct paxos_group *group,
		    u8 id, u64 now)
{
	const struct paxos_peer *peer = &group->core.peers[id];
	const struct paxos_agent_seen *seen = &group->netlink.seen[id];
	u64 heard = max(peer->heard, group->transport.probes[id].heard);

	/* Only an agent that is attached can say who is suspected. */
	if (group->netlink.agent.portid && (seen->heard || seen->suspected) &&
	    nla_put_u8(skb, PAXOS_A_MEMBER_SUSPECTED, seen->suspected))
		return -EMSGSIZE;
	return paxos_divergence_put_member(skb, group, id) ?:
	       member_put_path(skb, &group->transport.paths[id]) ?:
	       member_put_lacks(skb, peer, group->core.barred & paxos_member_bit(id)) ?:
	       member_put_interface(skb, group, id) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_INSTANCE, peer->instance) ?:
	       member_put_ago(skb, PAXOS_A_MEMBER_HEARD, heard, now) ?:
	       foreign_put(skb, PAXOS_A_MEMBER_OTHER_KEY, &group->transport.foreign[id],
			   heard, now) ?:
	       foreign_put(skb, PAXOS_A_MEMBER_OTHER_MODE, &group->transport.other_mode[id],
			   heard, now) ?:
	       member_put_ago(skb, PAXOS_A_MEMBER_AGENT_HEARD, seen->heard,
			      now) ?:
	       member_put_us(skb, PAXOS_A_MEMBER_RTT,
			     peer->network.smoothed) ?:
	       member_put_us(skb, PAXOS_A_MEMBER_RESPONSE,
			     peer->response.smoothed) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_COMMIT,
			      max(peer->commit, seen->commit)) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_DURABLE,
			      max(peer->durable, seen->durable)) ?:
	       member_put_u64(skb, PAXOS_A_MEMBER_INCARNATION,
			      seen->incarnation);
}

static int member_put(struct sk_buff *skb, const struct paxos_group *group,
		      u8 id, bool up, u64 now)
{
	const struct paxos_core *core = &group->core;
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_MEMBER);
	const u32 generation = paxos_core_generation(core, id);

	if (!nest || nla_put_u8(skb, PAXOS_A_MEMBER_ID, id) ||
	    nla_put_u8(skb, PAXOS_A_MEMBER_ROLE,
		       paxos_config_votes(&core->config, id) ?
		       PAXOS_NL_ROLE_VOTER : PAXOS_NL_ROLE_LEARNER) ||
	    address_put(skb, rcu_dereference(group->transport.endpoints[id])) ||
	    nla_put_u8(skb, PAXOS_A_MEMBER_UP, up) ||
	    (generation && nla_put_u32(skb, PAXOS_A_MEMBER_GENERATION, generation)) ||
	    paxos_build_put(skb, group, id) ||
	    paxos_link_put(skb, group, id, now) ||
	    (id == core->settings.self ?
	     self_put(skb, group) :
	     peer_put(skb, group, id, now)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Do values wait here because they do not reach members that answer? */
static bool waits_for_path(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	u64 rest = core->config.voters;

	if (core->role != PAXOS_LEADER) {
		if (!core->leader || core->oldest_seq == core->next_seq)
			return false;
		rest = paxos_member_bit(core->leader);
	} else if (core->next_slot == core->commit + 1) {
		return false;
	}
	for (; rest; rest &= rest - 1) {
		u8 id = __ffs64(rest) + 1;

		if (group->transport.paths[id].narrow && !group->transport.paths[id].size &&
		    core->peers[id].doubt)
			return true;
	}
	return false;
}

static bool was_removed(const struct paxos_core *core)
{
	return core->config.gone & paxos_member_bit(core->settings.self);
}

/* Why nothing can be decided here; the most basic reason comes first. */
static u8 waits_for(const struct paxos_group *group, u64 now)
{
	const struct paxos_core *core = &group->core;
	u64 oldest = paxos_persist_oldest(group);

	if (core->superseded)
		return PAXOS_NL_WAIT_MEMBER;
	if (core->state == PAXOS_STOPPED)
		return !core->forgot ? PAXOS_NL_WAIT_MEMORY :
		       core->forgot == PAXOS_NUMBER_MAX ?
				       PAXOS_NL_WAIT_DOUBLE :
				       PAXOS_NL_WAIT_FORGOT;
	if (core->settings.durability == PAXOS_SYNC && !group->netlink.agent.portid)
		return PAXOS_NL_WAIT_AGENT;
	if (core->state == PAXOS_RESTORING)
		return PAXOS_NL_WAIT_START;
	/* Members do not answer a host that was removed. */
	if (!core->vouched && core->config.epoch && !was_removed(core))
		return PAXOS_NL_WAIT_WITNESS;
	if (oldest && now >= oldest + PAXOS_STALL_US)
		return PAXOS_NL_WAIT_DISK;
	if (core->behind > core->commit + 1)
		return PAXOS_NL_WAIT_BEHIND;
	if (!paxos_config_has(&core->config, core->settings.self) ||
	    !core->config.epoch)
		return PAXOS_NL_WAIT_MEMBER;
	if (core->role == PAXOS_CANDIDATE)
		return PAXOS_NL_WAIT_PROMISES;
	if (core->role == PAXOS_LEADER && !core->quorum)
		return PAXOS_NL_WAIT_QUORUM;
	if (!core->leader)
		return PAXOS_NL_WAIT_LEADER;
	return waits_for_path(group) ? PAXOS_NL_WAIT_PATH : PAXOS_NL_WAIT_NONE;
}

/* What GROUP_ADD took, except the key and the members. */
static int config_put(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_settings *settings = &group->core.settings;
	const struct paxos_config *config = &group->core.config;

	if (nla_put_u32(skb, PAXOS_A_GROUP, group->id) ||
	    nla_put(skb, PAXOS_A_CLUSTER, PAXOS_CLUSTER_SIZE,
		    group->cluster) ||
	    nla_put_u8(skb, PAXOS_A_SELF, settings->self) ||
	    (settings->generation &&
	     nla_put_u32(skb, PAXOS_A_GENERATION, settings->generation)) ||
	    nla_put_u8(skb, PAXOS_A_DURABILITY, settings->durability) ||
	    nla_put_u32(skb, PAXOS_A_EPOCH, config->epoch) ||
	    nla_put_u8(skb, PAXOS_A_LEVEL, config->level) ||
	    nla_put_u8(skb, PAXOS_A_REMOVED, was_removed(&group->core)) ||
	    nla_put_u8(skb, PAXOS_A_Q1, config->q1) ||
	    nla_put_u8(skb, PAXOS_A_Q2, config->q2) ||
	    nla_put_u32(skb, PAXOS_A_WINDOW, settings->window) ||
	    nla_put_u8(skb, PAXOS_A_ROAMING, group->transport.roaming) ||
	    nla_put_u8(skb, PAXOS_A_DSCP, READ_ONCE(group->transport.dscp)) ||
	    (PAXOS_CAN_ENCRYPT &&
	     nla_put_u8(skb, PAXOS_A_ENCRYPTION,
			rcu_dereference(group->transport.key)->encryption)) ||
	    nla_put_u32(skb, PAXOS_A_LOG_SIZE, settings->log_size) ||
	    nla_put_u32(skb, PAXOS_A_BYTES, settings->bytes))
		return -EMSGSIZE;
	return 0;
}

/* The transfer to this member, if there is one. */
static int transfer_put(struct sk_buff *skb, const struct paxos_group *group,
			u64 now)
{
	const struct paxos_transfer *transfer = &group->netlink.transfer;

	if (!transfer->heard || now >= transfer->heard + PAXOS_TRANSFER_US ||
	    transfer->goal <= group->core.commit)
		return 0;
	return nla_put_u8(skb, PAXOS_A_FROM, transfer->from) ?:
	       paxos_put_u64(skb, PAXOS_A_GOAL, transfer->goal);
}

static u64 members_probing(const struct paxos_group *group, u64 now)
{
	u64 rest = group->core.config.voters | group->core.config.learners, set = 0;

	for (; rest; rest &= rest - 1) {
		const u64 asked = group->transport.probes[__ffs64(rest) + 1].asked;

		if (asked && now < asked + PAXOS_SILENCE_US)
			set |= rest & -rest;
	}
	return set;
}

static int state_put(struct sk_buff *skb, const struct paxos_group *group,
		     u64 up, u64 now)
{
	const struct paxos_core *core = &group->core;
	u64 oldest = paxos_persist_oldest(group);

	BUILD_BUG_ON((int)PAXOS_NL_STATE_STOPPED != PAXOS_STOPPED);
	BUILD_BUG_ON((int)PAXOS_NL_PHASE_LEADER != PAXOS_LEADER);
	BUILD_BUG_ON((int)PAXOS_NL_DURABILITY_MEMORY != PAXOS_MEMORY);
	if (paxos_put_u64(skb, PAXOS_A_INSTANCE, group->instance) ||
	    nla_put_u8(skb, PAXOS_A_STATE, core->state) ||
	    nla_put_u8(skb, PAXOS_A_PHASE, core->role) ||
	    nla_put_u8(skb, PAXOS_A_WAIT, waits_for(group, now)) ||
	    paxos_put_u64(skb, PAXOS_A_BALLOT, core->ballot) ||
	    paxos_put_u64(skb, PAXOS_A_PROMISED, core->promised) ||
	    nla_put_u8(skb, PAXOS_A_LEADER, core->leader) ||
	    paxos_put_u64(skb, PAXOS_A_SLOT, max(core->log.last, core->commit)) ||
	    paxos_put_u64(skb, PAXOS_A_FIRST, core->log.first) ||
	    paxos_put_u64(skb, PAXOS_A_COMMIT, core->commit) ||
	    paxos_put_u64(skb, PAXOS_A_LSN, core->lsn) ||
	    paxos_put_u64(skb, PAXOS_A_DURABLE, core->durable) ||
	    paxos_put_u64(skb, PAXOS_A_UNTOLD, paxos_core_untold(core)) ||
	    paxos_put_u64(skb, PAXOS_A_UNREADY, group->netlink.unready) ||
	    paxos_put_u64(skb, PAXOS_A_PROBING, members_probing(group, now)) ||
	    nla_put_u32(skb, PAXOS_A_PENDING, paxos_core_pending(core)) ||
	    nla_put_u32(skb, PAXOS_A_BYTES_USED, core->value_bytes) ||
	    nla_put_u8(skb, PAXOS_A_UP,
		       paxos_quorum_weight(&core->config, up)) ||
	    nla_put_u32(skb, PAXOS_A_AGENT, group->netlink.agent.portid))
		return -EMSGSIZE;
	if (core->behind > core->commit + 1 && paxos_put_u64(skb, PAXOS_A_BEHIND, core->behind))
		return -EMSGSIZE;
	if (group->transport.epoch_heard > core->config.epoch &&
	    nla_put_u32(skb, PAXOS_A_EPOCH_HEARD, group->transport.epoch_heard))
		return -EMSGSIZE;
	if (core->twin && nla_put_u32(skb, PAXOS_A_TWIN,
				      div_u64(now - core->twin, USEC_PER_MSEC)))
		return -EMSGSIZE;
	if (group->transport.away &&
	    nla_put_u32(skb, PAXOS_A_AWAY,
			div_u64(now - group->transport.away, USEC_PER_MSEC)))
		return -EMSGSIZE;
	if (core->forgot && paxos_put_u64(skb, PAXOS_A_FORGOT, core->forgot))
		return -EMSGSIZE;
	if (core->incarnation &&
	    paxos_put_u64(skb, PAXOS_A_INCARNATION, core->incarnation))
		return -EMSGSIZE;
	if (transfer_put(skb, group, now) || paxos_space_put(skb, group) ||
	    paxos_divergence_put(skb, group))
		return -EMSGSIZE;
	return oldest ? nla_put_u32(skb, PAXOS_A_STALLED,
				    div_u64(now - oldest, USEC_PER_MSEC)) : 0;
}

static int consumer_put(struct sk_buff *skb, const struct paxos_handle *handle,
			u64 now)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_CONSUMER);

	if (!nest ||
	    nla_put_string(skb, PAXOS_A_CONSUMER_NAME, handle->ops->name) ||
	    nla_put_u64_64bit(skb, PAXOS_A_CONSUMER_APPLIED, handle->applied,
			      PAXOS_A_CONSUMER_PAD))
		return -EMSGSIZE;
	if (handle->busy && now >= handle->busy + PAXOS_STALL_US &&
	    member_put_ago(skb, PAXOS_A_CONSUMER_STALLED, handle->busy, now))
		return -EMSGSIZE;
	if (handle->stopped &&
	    nla_put_u32(skb, PAXOS_A_CONSUMER_STOPPED, -handle->stopped))
		return -EMSGSIZE;
	if (paxos_consumer_put_verdict(skb, &handle->consumer))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int group_put(struct sk_buff *skb, const struct paxos_group *group)
{
	const struct paxos_handle *handle;
	const struct paxos_config *config = &group->core.config;
	u64 now = paxos_now();
	u64 up = paxos_members_up(group, now);
	u64 rest;
	int err;

	err = config_put(skb, group) ?: state_put(skb, group, up, now);
	for (rest = config->voters | config->learners; rest && !err;
	     rest &= rest - 1)
		err = member_put(skb, group, __ffs64(rest) + 1,
				 up & rest & -rest, now);
	if (!err)
		list_for_each_entry(handle, &group->consumer.handles, node) {
			err = consumer_put(skb, handle, now);
			if (err)
				break;
		}
	return err;
}

/* 0; -ENOENT: the group is deleted; or -EMSGSIZE. */
static int status_take(struct sk_buff *skb, struct paxos_group *group)
{
	int err = -ENOENT;

	rcu_read_lock();
	paxos_group_lock(group);
	if (!group->dead)
		err = group_put(skb, group);
	paxos_group_unlock(group);
	rcu_read_unlock();
	return err;
}

/*
 * Anybody may ask for the status, from many processes and without a pause.
 * Datagrams wait for the group's lock, so it is not taken that often: for a
 * while, everybody sees the same status again.
 */
static int status_show(struct sk_buff *skb, struct paxos_group *group)
{
	struct paxos_shown *shown = &group->netlink.shown;
	u64 now;
	int err = 0;

	mutex_lock(&shown->mutex);
	now = paxos_now();
	if (!shown->status)
		shown->status = paxos_msg_new(STATUS_SIZE, GFP_KERNEL_ACCOUNT);
	if (!shown->status) {
		err = -ENOMEM;
	} else if (!shown->taken || now >= shown->taken + SHOWN_US) {
		shown->taken = now;
		skb_trim(shown->status, 0);
		shown->error = status_take(shown->status, group);
	}
	err = err ?: shown->error;
	if (!err && skb_tailroom(skb) < shown->status->len)
		err = -EMSGSIZE;
	if (!err)
		skb_put_data(skb, shown->status->data, shown->status->len);
	mutex_unlock(&shown->mutex);
	return err;
}

/* @request: from the user who asks */
static int status_put(struct sk_buff *skb, struct paxos_group *group,
		      const struct sk_buff *request)
{
	return !paxos_narrowed(request) &&
	       netlink_ns_capable(request, group->net->user_ns, CAP_NET_ADMIN) ?
	       status_take(skb, group) : status_show(skb, group);
}

static int status_reply(struct sk_buff *skb, struct genl_info *info, size_t size)
{
	struct paxos_group *group = info->user_ptr[0];
	struct sk_buff *answer;
	int err;

	answer = paxos_reply_new(info, size, GFP_KERNEL);
	if (!answer)
		return paxos_no_memory(info);
	err = status_put(answer, group, skb);
	if (err == -ENOMEM)
		paxos_no_memory(info);
	else if (err == -ENOENT)
		GENL_SET_ERR_MSG(info, "the group is being deleted");
	return paxos_reply(answer, info, err);
}

/*
 * An agent asks ten times a second, and many kernels zero what they allocate. So
 * first try a size that is enough unless there are many consumers.
 */
int paxos_nl_group_get(struct sk_buff *skb, struct genl_info *info)
{
	const struct paxos_group *group = info->user_ptr[0];
	const struct paxos_config *config = &group->core.config;
	u64 members = READ_ONCE(config->voters) | READ_ONCE(config->learners);
	int err;

	err = status_reply(skb, info, STATUS_SIZE_USUAL(hweight64(members)));
	return err == -EMSGSIZE ? status_reply(skb, info, STATUS_SIZE) : err;
}

int paxos_nl_group_start(struct netlink_callback *cb)
{
	cb->min_dump_alloc = PAXOS_LINEAR_MAX;
	return 0;
}

static int group_dump_one(struct sk_buff *skb, struct netlink_callback *cb,
			  struct paxos_group *group)
{
	void *header;
	int err;

	header = genlmsg_put(skb, NETLINK_CB(cb->skb).portid,
			     cb->nlh->nlmsg_seq, &paxos_family, NLM_F_MULTI,
			     PAXOS_CMD_GROUP_GET);
	if (!header)
		return -EMSGSIZE;
	genl_dump_check_consistent(cb, header);
	err = status_put(skb, group, cb->skb);
	if (err)
		genlmsg_cancel(skb, header);
	else
		genlmsg_end(skb, header);
	return err == -ENOENT ? 0 : err;
}

/*
 * In the order of ids. Resumes at cb->args[0], unless cb->args[1] is set: then
 * all were shown.
 */
static int group_dump_page(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct paxos_net *groups = paxos_net(sock_net(skb->sk));
	struct paxos_group *group;
	unsigned long id;
	int err = 0;

	if (paxos_dump_attrs(cb)[PAXOS_A_GROUP])
		return PAXOS_REFUSE(cb->extack, -EINVAL,
				    "a dump shows all groups: do not name one");
	if (cb->args[1])
		return 0;
	cb->seq = READ_ONCE(groups->generation);
	rcu_read_lock();
	xa_for_each_start(&groups->groups, id, group, cb->args[0]) {
		if (!refcount_inc_not_zero(&group->refs))
			continue;
		rcu_read_unlock();
		err = group_dump_one(skb, cb, group);
		paxos_group_put(group);
		rcu_read_lock();
		if (err)
			break;
	}
	rcu_read_unlock();
	if (err) {
		cb->args[0] = id;
		return skb->len ?: err;
	}
	cb->args[1] = true;
	return skb->len;
}

int paxos_nl_group_dump(struct sk_buff *skb, struct netlink_callback *cb)
{
	int result = group_dump_page(skb, cb);

	if (result == -EMSGSIZE)
		result = paxos_draft_dump(skb, cb, STATUS_SIZE, group_dump_page);
	return result;
}
