// SPDX-License-Identifier: GPL-2.0
#include <linux/delay.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/genetlink.h>
#include <net/ipv6.h>
#include "base/refuse.h"
#include "core/quorum.h"
#include "core/wire.h"
#include "group.h"

/*
 * Changes of the configuration: from a netlink request to a new configuration,
 * and from a chosen configuration to the addresses to which datagrams are sent.
 */

static struct workqueue_struct *queue;

static void member_of(const struct paxos_endpoint *endpoint, u8 id,
		      struct paxos_member *member)
{
	*member = (struct paxos_member){
		.id = id,
		.family = endpoint->family == AF_INET ? 4 : 6,
		.port = ntohs(endpoint->port),
		.scope = endpoint->scope,
	};
	if (endpoint->family == AF_INET)
		memcpy(member->address, &endpoint->address.v4, 4);
	else
		memcpy(member->address, &endpoint->address.v6, 16);
}

static void endpoint_of(const struct paxos_member *member,
			struct paxos_endpoint *endpoint)
{
	endpoint->family = member->family == 4 ? AF_INET : AF_INET6;
	endpoint->port = htons(member->port);
	endpoint->scope = member->scope;
	if (member->family == 4)
		memcpy(&endpoint->address.v4, member->address, 4);
	else
		memcpy(&endpoint->address.v6, member->address, 16);
}

/* Member @id as the log has it, or the file if the log has no configuration. */
static bool member_recorded(const struct paxos_group *group, u8 id,
			    struct paxos_member *member)
{
	const struct paxos_core *core = &group->core;
	const struct paxos_endpoint *filed;
	u32 i;

	for (i = 0; PAXOS_CONFIG_SIZE(i) < core->config_len; i++) {
		paxos_wire_config_member(core->config_bytes, i, member);
		if (member->id == id)
			return true;
	}
	filed = paxos_roam_place(group, id, PAXOS_FILED);
	if (filed)
		member_of(filed, id, member);
	return filed;
}

/*
 * Member @id of the configuration in force, where it answers. A silent one keeps
 * its address in the log: an outdated file must not undo a move.
 */
static bool member_find(const struct paxos_group *group, u8 id,
			struct paxos_member *member)
{
	const struct paxos_endpoint *endpoint;

	lockdep_assert_held(&group->lock);
	if (!paxos_config_has(&group->core.config, id))
		return false;
	endpoint = rcu_dereference(group->transport.endpoints[id]);
	if (!endpoint || (paxos_roam_place(group, id, PAXOS_LOGGED) &&
			  !paxos_roam_settled(group, id, paxos_now())))
		return member_recorded(group, id, member);
	member_of(endpoint, id, member);
	return true;
}

/* Scopes are not compared, because each host has interfaces of its own. */
static bool member_same_place(const struct paxos_member *a,
			      const struct paxos_member *b)
{
	return a->family == b->family && a->port == b->port &&
	       !memcmp(a->address, b->address, sizeof(a->address));
}

/* Parse what a RECONFIGURE asks for. Process context. */
int paxos_change_parse(struct genl_info *info, struct paxos_change *change)
{
	struct nlattr *attr = info->attrs[PAXOS_A_MEMBER];
	struct nlattr *part[PAXOS_A_MEMBER_MAX + 1];
	struct paxos_endpoint *endpoint;
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	if (info->attrs[PAXOS_A_LEVEL]) {
		if (!attr)
			return 0;
		return PAXOS_REFUSE(info->extack, -EINVAL, "change either a member or the level");
	}
	if (PAXOS_LACKS(info, PAXOS_A_MEMBER, "a member or a level"))
		return -EINVAL;
	err = paxos_nest_parse(part, PAXOS_A_MEMBER_MAX, attr,
			       paxos_member_change_policy, info->extack);
	if (err)
		return err;
	if (!part[PAXOS_A_MEMBER_ID] || !part[PAXOS_A_MEMBER_ROLE])
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "a change needs an id and a role");
	change->role = nla_get_u8(part[PAXOS_A_MEMBER_ROLE]);
	change->wanted.id = nla_get_u8(part[PAXOS_A_MEMBER_ID]);
	change->renews = paxos_u8_or(part[PAXOS_A_MEMBER_RENEW], 0);
	change->exclusive = paxos_u8_or(part[PAXOS_A_MEMBER_EXCLUSIVE], 0);
	if (!part[PAXOS_A_MEMBER_ADDRESS])
		return 0;
	err = paxos_attr_endpoint(info, attr, part, &endpoint);
	if (err)
		return err;
	member_of(endpoint, change->wanted.id, &change->wanted);
	change->addressed = true;
	paxos_endpoint_free(endpoint);
	return 0;
}

#define REFUSE(info, error, ...) \
	PAXOS_REFUSE_ATTR_FMT((info)->extack, (info)->attrs[PAXOS_A_MEMBER], error, __VA_ARGS__)

/* May @wanted have this address, beside the other members? */
static int check_place(struct paxos_group *group, struct genl_info *info,
		       const struct paxos_member *wanted)
{
	struct paxos_member other;
	u8 id;

	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		if (id == wanted->id || !member_find(group, id, &other))
			continue;
		if (other.family != wanted->family)
			return REFUSE(info, -EAFNOSUPPORT,
				      "IPv4 and IPv6 do not mix in one group");
		if (member_same_place(&other, wanted))
			return REFUSE(info, -ENOTUNIQ,
				      "member %u has that address", id);
	}
	return 0;
}

/* The member keeps its role and gets another address. */
static int check_move(struct paxos_group *group, struct genl_info *info,
		      const struct paxos_change *change)
{
	if (change->wanted.id == group->core.settings.self)
		return REFUSE(info, -EBUSY,
			      "member %u leads: hand the lead over before you move it",
			      change->wanted.id);
	return check_place(group, info, &change->wanted);
}

/* May another host take over the id of a member? */
static int check_renewal(struct paxos_group *group, struct genl_info *info,
			 const struct paxos_change *change)
{
	const struct paxos_config *config = &group->core.config;
	const u8 id = change->wanted.id;

	if (change->role != PAXOS_NL_ROLE_LEARNER)
		return REFUSE(info, -EINVAL, "a new generation must begin as a learner");
	if (config->level < PAXOS_LEVEL_GENERATIONS)
		return REFUSE(info, -EPROTONOSUPPORT, "generations need feature level %u",
			      PAXOS_LEVEL_GENERATIONS);
	/* A deposed leader may not know that the id has been used. */
	if (!group->core.quorum)
		return REFUSE(info, -ENOLINK, "the leader has no quorum");
	if (config->gone & paxos_member_bit(id))
		return REFUSE(info, -EKEYREVOKED, "member %u was removed", id);
	if (!paxos_config_has(config, id))
		return REFUSE(info, -ENOENT, "there is no member %u", id);
	/*
	 * It would be safe, but a stray copy must not put out a healthy member. If the copy
	 * has taken its address, the member can no longer answer, but its Probes arrive.
	 */
	if (paxos_members_up(group, paxos_now()) & paxos_member_bit(id) ||
	    group->transport.probes[id].alive)
		return REFUSE(info, -EBUSY, "member %u is still up", id);
	return change->addressed ? check_place(group, info, &change->wanted) : 0;
}

/* May the members be changed as @change wants? */
static int check_wanted(struct paxos_group *group, struct genl_info *info,
			struct paxos_change *change)
{
	const struct paxos_core *core = &group->core;
	const struct paxos_config *config = &core->config;
	struct paxos_member *wanted = &change->wanted;
	struct paxos_member other;
	u8 id = wanted->id;
	bool is;

	if (change->renews)
		return check_renewal(group, info, change);
	if (!paxos_config_has(config, id)) {
		if (change->role == PAXOS_NL_ROLE_NONE &&
		    config->gone & paxos_member_bit(id))
			return REFUSE(info, -EALREADY,
				      "member %u was removed before", id);
		if (change->role == PAXOS_NL_ROLE_NONE)
			return REFUSE(info, -ENOENT, "there is no member %u",
				      id);
		if (!change->addressed)
			return REFUSE(info, -ENOENT,
				      "there is no member %u; a new one needs an address",
				      id);
		change->renews = config->gone & paxos_member_bit(id);
		if (change->renews && (config->level < PAXOS_LEVEL_GENERATIONS ||
				       change->role != PAXOS_NL_ROLE_LEARNER))
			return REFUSE(info, -EKEYREVOKED,
				      "%u was a member before: it returns only as a learner, from feature level %u",
				      id, PAXOS_LEVEL_GENERATIONS);
		return check_place(group, info, wanted);
	}
	if (!member_find(group, id, &other))
		return -EINVAL;
	if (change->exclusive)
		return member_same_place(&other, wanted) ?
		       REFUSE(info, -EALREADY, "member %u exists", id) :
		       REFUSE(info, -EEXIST, "member %u exists, with another address", id);
	is = change->role == (paxos_config_votes(config, id) ?
			      PAXOS_NL_ROLE_VOTER : PAXOS_NL_ROLE_LEARNER);
	if (change->addressed && !member_same_place(&other, wanted))
		return is ? check_move(group, info, change) :
			    REFUSE(info, -ENOTUNIQ,
				   "member %u exists, with another address",
				   id);
	/* It has roamed there, and the log does not know yet. */
	if (is && change->addressed && member_recorded(group, id, &other) &&
	    !member_same_place(&other, wanted))
		return check_place(group, info, wanted);
	if (is)
		return REFUSE(info, -EALREADY, "member %u already has that role", id);
	/* A member that does not know yet that it is one would not answer. */
	if (change->role == PAXOS_NL_ROLE_VOTER &&
	    (core->peers[id].commit < core->config_slot ||
	     core->peers[id].commit + core->settings.window < core->commit))
		return REFUSE(info, -EAGAIN,
			      "member %u is at slot %llu of %llu: let it catch up",
			      id, core->peers[id].commit, core->commit);
	return 0;
}

static bool is_majority(u8 quorum, u64 voters)
{
	return quorum == hweight64(voters) / 2 + 1;
}

static int check_next(struct paxos_group *group, struct genl_info *info,
		      const struct paxos_config *next)
{
	u64 up = paxos_members_up(group, paxos_now());
	struct paxos_config now = group->core.config;
	u8 need = max(next->q1, next->q2);

	/* check_wanted() has decided whether an id may return. */
	now.gone &= ~paxos_config_members(next);
	switch (paxos_config_follows(&now, next)) {
	case 0:
		break;
	case -EDOM:
		return REFUSE(info, -EDOM,
			      "Prepare quorums of %u might miss old Accept quorums of %u: do it in steps",
			      next->q1, group->core.config.q2);
	default:
		return REFUSE(info, -EINVAL, "this configuration cannot follow the current one");
	}
	if (paxos_quorum_weight(next, up) < need)
		return REFUSE(info, -EHOSTDOWN,
			      "the quorum would be lost: %u of %u voters are up, %u needed",
			      paxos_quorum_weight(next, up),
			      (u8)hweight64(next->voters), need);
	return 0;
}

/*
 * A member can have caught up with the log and still lack the snapshot that precedes it.
 * It could vote, but the consumers' state would not survive on it.
 */
static int check_ready(struct paxos_group *group, struct genl_info *info,
		       const struct paxos_change *change, const struct paxos_config *next)
{
	const struct paxos_config *now = &group->core.config;
	const u64 up = paxos_members_up(group, paxos_now());
	const u64 unready = group->netlink.unready;
	const u64 leaving = (now->voters & ~next->voters) |
			    (now->learners & ~paxos_config_members(next));
	const u8 ready = paxos_quorum_weight(next, up & ~unready);

	if (now->learners & next->voters & unready)
		return REFUSE(info, -EAGAIN,
			      "member %u does not hold the state yet: see its status",
			      change->wanted.id);
	/* The disk of a member that is renewed is gone already. */
	if (!leaving || change->renews || ready >= next->q2)
		return 0;
	/* An unready one may go, unless it could turn out to have the only copy. */
	if (leaving & up & unready && ready)
		return 0;
	return REFUSE(info, -EAGAIN, "only %u of the remaining voters hold the state, %u needed",
		      ready, next->q2);
}

/* Encode @next, with its members where they are, or where @change wants them. */
void paxos_change_encode(struct paxos_group *group,
			 const struct paxos_config *next,
			 struct paxos_change *change)
{
	u32 n = 0;
	u8 id;

	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		if (!paxos_config_has(next, id))
			continue;
		if ((id == change->wanted.id && change->addressed) ||
		    !member_find(group, id, &change->members[n]))
			change->members[n] = change->wanted;
		change->members[n++].generation = id == change->wanted.id && change->renews ?
			next->epoch : paxos_core_generation(&group->core, id);
	}
	change->len = paxos_wire_config_encode(next, change->members,
					       change->bytes);
}

/* paxos_change_make - the next configuration, encoded; group locked, RCU */
int paxos_change_make(struct paxos_group *group, struct genl_info *info,
		      struct paxos_change *change)
{
	const struct paxos_config *now = &group->core.config;
	struct paxos_member *wanted = &change->wanted;
	u8 q1 = now->q1, q2 = now->q2;
	u64 bit, voters, learners;
	struct paxos_config next;
	int err;

	lockdep_assert_held(&group->lock);
	if (group->core.role != PAXOS_LEADER)
		return -ENOLINK;
	if (group->core.barrier)
		return -EINPROGRESS;
	if (info->attrs[PAXOS_A_LEVEL])
		return paxos_level_make(group, info, change);
	err = check_wanted(group, info, change);
	if (err)
		return err;
	if (change->renews && now->epoch >= PAXOS_GENERATION_MAX)
		return REFUSE(info, -EOVERFLOW, "the epoch is too high for a new generation");
	bit = paxos_member_bit(wanted->id);
	voters = now->voters & ~bit;
	learners = now->learners & ~bit;
	if (change->role == PAXOS_NL_ROLE_VOTER)
		voters |= bit;
	else if (change->role == PAXOS_NL_ROLE_LEARNER)
		learners |= bit;
	if (!voters)
		return REFUSE(info, -EINVAL, "no voter would be left");
	if (is_majority(q1, now->voters) && is_majority(q2, now->voters)) {
		q1 = hweight64(voters) / 2 + 1;
		q2 = q1;
	}
	if (info->attrs[PAXOS_A_Q1])
		q1 = nla_get_u8(info->attrs[PAXOS_A_Q1]);
	if (info->attrs[PAXOS_A_Q2])
		q2 = nla_get_u8(info->attrs[PAXOS_A_Q2]);
	if (paxos_config_init(&next, now->epoch + 1, voters, learners, q1, q2))
		return REFUSE(info, -EINVAL,
			      "quorums of %u and %u do not fit %u voters", q1,
			      q2, (u8)hweight64(voters));
	next.gone = (now->gone | paxos_config_members(now)) &
		    ~(voters | learners);
	next.level = now->level;
	err = check_next(group, info, &next) ?: check_ready(group, info, change, &next);
	if (err)
		return err;
	paxos_change_encode(group, &next, change);
	return 0;
}

/*
 * The interface for the link-local address @to. The configuration names the
 * interface as on the host where it was made. Here it is the one that was used
 * for this address before, or the one on which this member listens.
 */
static int scope_here(const struct paxos_endpoint *self,
		      const struct paxos_endpoint *old,
		      const struct paxos_endpoint *to)
{
	if (old && old->scope &&
	    ipv6_addr_equal(&old->address.v6, &to->address.v6))
		return old->scope;
	return self->scope ?: to->scope;
}

static bool member_is_at(const struct paxos_member *member,
			 const struct paxos_endpoint *endpoint)
{
	struct paxos_member there;

	if (!endpoint)
		return false;
	member_of(endpoint, member->id, &there);
	return member_same_place(member, &there);
}

/*
 * Is the configuration in force about another network? It is if the file
 * contradicts it about another member, and nobody is where it says. Then all hosts
 * have moved, or they are a copy and must leave the original alone.
 */
static bool membership_foreign(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	const struct paxos_endpoint *filed;
	struct paxos_member member;
	bool foreign = false;
	u32 i;

	for (i = 0; PAXOS_CONFIG_SIZE(i) < core->config_len; i++) {
		paxos_wire_config_member(core->config_bytes, i, &member);
		filed = paxos_roam_place(group, member.id, PAXOS_FILED);
		if (member_is_at(&member, filed) ||
		    (paxos_roam_settled(group, member.id, paxos_now()) &&
		     member_is_at(&member,
				  rcu_dereference(group->transport.endpoints[member.id]))))
			return false;
		foreign |= filed && member.id != core->settings.self;
	}
	return foreign;
}

/*
 * The log's address for @member is a candidate (roam.c). It is used at once only
 * if the member is silent, and the file has none or is older than this change.
 */
static int endpoint_set(struct paxos_group *group,
			const struct paxos_member *member, bool foreign)
{
	struct paxos_net *groups = paxos_net(group->net);
	struct paxos_endpoint *old, *new, *self;
	const u8 id = member->id;

	lockdep_assert_held(&groups->mutex);
	if (paxos_roam_add(group, id, NULL))
		return -ENOMEM;
	new = paxos_endpoint_new();
	if (!new)
		return -ENOMEM;
	endpoint_of(member, new);
	old = rcu_dereference_protected(group->transport.endpoints[id],
					lockdep_is_held(&groups->mutex));
	self = rcu_dereference_protected(group->transport.endpoints[group->core.settings.self],
					 lockdep_is_held(&groups->mutex));
	if (new->scope)
		new->scope = scope_here(self, old, new);
	paxos_group_lock(group);
	if (foreign) {
		paxos_roam_note(group, id, PAXOS_LOGGED, NULL);
	} else if (paxos_roam_note(group, id, PAXOS_LOGGED, new) &&
		   !(old && paxos_roam_settled(group, id, paxos_now())) &&
		   !(group->replayed && paxos_roam_place(group, id, PAXOS_FILED))) {
		paxos_roam_move(group, id, new);
		new = NULL;
	}
	paxos_group_unlock(group);
	paxos_endpoint_free(new);
	return 0;
}

/*
 * Take paxos_net.mutex for a work item. Whoever reaps the group waits for this,
 * perhaps with the mutex. Returns false if the group is dead.
 */
static bool groups_lock(struct paxos_group *group)
{
	struct paxos_net *groups = paxos_net(group->net);

	while (!mutex_trylock(&groups->mutex)) {
		if (READ_ONCE(group->dead))
			return false;
		msleep(20);
	}
	if (!READ_ONCE(group->dead))
		return true;
	mutex_unlock(&groups->mutex);
	return false;
}

static int endpoints_take(struct paxos_group *group, u8 *bytes)
{
	struct paxos_net *groups = paxos_net(group->net);
	struct paxos_config config;
	struct paxos_member member;
	bool foreign;
	u32 len, i;
	int err = 0;

	if (!groups_lock(group))
		return 0;
	paxos_group_lock(group);
	len = group->dead ? 0 : group->core.config_len;
	memcpy(bytes, group->core.config_bytes, len);
	rcu_read_lock();
	foreign = len && membership_foreign(group);
	rcu_read_unlock();
	paxos_group_unlock(group);
	if (len && !paxos_wire_config_decode(bytes, len, &config))
		for (i = 0; i < hweight64(paxos_config_members(&config)) &&
		     !err; i++) {
			paxos_wire_config_member(bytes, i, &member);
			/* This member itself listens where it was told to. */
			if (member.id != group->core.settings.self)
				err = endpoint_set(group, &member, foreign);
		}
	mutex_unlock(&groups->mutex);
	return err;
}

/*
 * Take the addresses of the configuration in force. Those of former members
 * stay, because they may have to be told that they were removed.
 *
 * Pages may be written back through this very group, and it may need one of the
 * new addresses for that. So the memory for addresses must not wait for
 * write-back.
 */
void paxos_membership_work(struct work_struct *work)
{
	struct paxos_group *group =
		container_of(work, struct paxos_group, membership);
	struct mem_cgroup *before = set_active_memcg(group->payer);
	unsigned int noio = memalloc_noio_save();
	u8 *bytes;
	int err;

	do {
		bytes = kmalloc(PAXOS_CONFIG_MAX, GFP_KERNEL);
		err = bytes ? endpoints_take(group, bytes) : -ENOMEM;
		kfree(bytes);
		if (err == -ENOMEM)
			msleep(100);
	} while (err == -ENOMEM && !READ_ONCE(group->dead));
	memalloc_noio_restore(noio);
	set_active_memcg(before);
	paxos_group_put(group);
}

/*
 * Do the work that paxos_group_work() has queued: @job, with paxos_net.mutex,
 * unless the group is dead. Memory for it must not wait for write-back either.
 */
void paxos_group_do(struct paxos_group *group,
		    void (*job)(struct paxos_group *group))
{
	struct mem_cgroup *before = set_active_memcg(group->payer);
	unsigned int noio = memalloc_noio_save();

	if (groups_lock(group)) {
		job(group);
		mutex_unlock(&paxos_net(group->net)->mutex);
	}
	memalloc_noio_restore(noio);
	set_active_memcg(before);
	paxos_group_put(group);
}

/* Queue @work of @group, and keep the group until it is done. Any context. */
void paxos_group_work(struct paxos_group *group, struct work_struct *work)
{
	refcount_inc(&group->refs);
	if (!queue_work(queue, work))
		refcount_dec(&group->refs);
}

/* What was heard of a host says nothing about the next one with its id. */
static void membership_forget(struct paxos_group *group)
{
	u64 rest = paxos_config_members(&group->core.config);

	for (; rest; rest &= rest - 1) {
		const u8 id = __ffs64(rest) + 1;
		const u32 generation = paxos_core_generation(&group->core, id);

		if (generation == group->netlink.seen[id].generation)
			continue;
		group->netlink.seen[id] = (struct paxos_agent_seen){ .generation = generation };
		group->transport.probes[id] = (struct paxos_probe_seen){};
		group->divergence.members[id] = (struct paxos_compared){};
		if (group->netlink.unready)
			group->netlink.unready |= paxos_member_bit(id);
	}
}

/* ops->event: a new configuration is in force. */
void paxos_membership_changed(struct paxos_group *group, u64 slot)
{
	lockdep_assert_held(&group->lock);
	membership_forget(group);
	group->up &= paxos_config_members(&group->core.config);
	group->replayed = group->core.state != PAXOS_RUNNING;
	paxos_paths_apply(group);
	paxos_group_work(group, &group->membership);
	/* What a replay tells was already told before the restart. */
	if (group->core.state == PAXOS_RUNNING)
		paxos_notify_epoch(group, slot);
}

int paxos_membership_init(void)
{
	queue = alloc_workqueue("paxos_membership",
				WQ_MEM_RECLAIM | WQ_UNBOUND, 0);
	return queue ? 0 : -ENOMEM;
}

void paxos_membership_exit(void)
{
	destroy_workqueue(queue);
}
