// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include "common/derive.h"
#include "kernel/addresses.h"

#define RESTORE_BATCH (64 << 10)

/* @address: NULL: the member keeps its address. */
static void put_member(struct nlmsghdr *message, uint8_t id, uint8_t role,
		       const union address *address)
{
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);

	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, id);
	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ROLE, role);
	if (address)
		group_put_address(message, address);
	mnl_attr_nest_end(message, nest);
}

static int take_support(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	(void)message;
	*(bool *)context = attrs[PAXOS_A_ENCRYPTION];
	return 0;
}

int group_can_encrypt(struct netlink *netlink)
{
	bool can = false;

	/* Neither one group nor a dump. */
	netlink_begin_all(netlink, PAXOS_CMD_STATS_GET)->nlmsg_flags &= ~NLM_F_DUMP;
	return netlink_ask(netlink, take_support, &can) ?: can;
}

static void put_cipher_key(struct nlmsghdr *message, uint16_t type, const uint8_t *key,
			   const uint8_t *cluster)
{
	uint8_t derived[PAXOS_CIPHER_KEY_SIZE];

	derive_key(derived, key, cluster, DERIVE_DATAGRAMS);
	mnl_attr_put(message, type, sizeof(derived), derived);
	explicit_bzero(derived, sizeof(derived));
}

/* Begin a GROUP_ADD or GROUP_SET with the keys. Only the latter takes OtherKey. */
static int begin_with_keys(struct netlink *netlink, uint8_t cmd, const struct config *config)
{
	const bool other = config->two_keys && cmd == PAXOS_CMD_GROUP_SET;
	const int can = group_can_encrypt(netlink);
	struct nlmsghdr *message;

	if (can < 0)
		return can;
	if (!can && config->encryption != PAXOS_NL_ENCRYPTION_NO) {
		snprintf(netlink->error, sizeof(netlink->error), CANNOT_ENCRYPT);
		return -EOPNOTSUPP;
	}
	message = netlink_begin(netlink, cmd, config->group);
	mnl_attr_put(message, PAXOS_A_KEY, PAXOS_KEY_SIZE, config->key);
	if (other)
		mnl_attr_put(message, PAXOS_A_OTHER_KEY, PAXOS_KEY_SIZE, config->other_key);
	if (!can)
		return 0;
	mnl_attr_put_u8(message, PAXOS_A_ENCRYPTION, config->encryption);
	put_cipher_key(message, PAXOS_A_CIPHER_KEY, config->key, config->cluster);
	if (other)
		put_cipher_key(message, PAXOS_A_OTHER_CIPHER_KEY, config->other_key,
			       config->cluster);
	return 0;
}

int group_add(struct netlink *netlink, const struct config *config, bool joins,
	      uint32_t generation)
{
	struct nlmsghdr *message = netlink->request;
	unsigned int i;
	int result;

	result = begin_with_keys(netlink, PAXOS_CMD_GROUP_ADD, config);
	if (result)
		return result;
	mnl_attr_put(message, PAXOS_A_CLUSTER, PAXOS_CLUSTER_SIZE,
		     config->cluster);
	mnl_attr_put_u8(message, PAXOS_A_SELF, config->self);
	mnl_attr_put_u8(message, PAXOS_A_DURABILITY, config->durability);
	if (joins || generation)
		mnl_attr_put_u32(message, PAXOS_A_EPOCH, 0);
	if (generation)
		mnl_attr_put_u32(message, PAXOS_A_GENERATION, generation);
	if (config->q1)
		mnl_attr_put_u8(message, PAXOS_A_Q1, config->q1);
	if (config->q2)
		mnl_attr_put_u8(message, PAXOS_A_Q2, config->q2);
	if (config->window)
		mnl_attr_put_u32(message, PAXOS_A_WINDOW, config->window);
	if (config->log_size)
		mnl_attr_put_u32(message, PAXOS_A_LOG_SIZE, config->log_size);
	if (config->bytes)
		mnl_attr_put_u32(message, PAXOS_A_BYTES, config->bytes);
	for (i = 0; i < config->n_members; i++)
		put_member(message, config->members[i].id,
			   config->members[i].role,
			   &config->members[i].address);
	result = netlink_ask(netlink, NULL, NULL);
	/* The request contained the key. */
	explicit_bzero(netlink->request, message->nlmsg_len);
	return result;
}

/* A host with the same id and address asks every 2 s at least. */
#define TWIN_MS	10000

static void take_member(struct group_state *state, const struct nlattr *nest,
			uint8_t self)
{
	const struct nlattr *attr[PAXOS_A_MEMBER_MAX + 1];
	struct group_member *member;
	uint8_t id;

	netlink_parse_nested(nest, attr, PAXOS_A_MEMBER_MAX);
	id = netlink_u8(attr[PAXOS_A_MEMBER_ID]);
	if (id < 1 || id > PAXOS_NL_MEMBERS_MAX ||
	    state->n_members == PAXOS_NL_MEMBERS_MAX)
		return;
	member = &state->members[state->n_members++];
	*member = (struct group_member){ .id = id };
	member->generation = netlink_u32(attr[PAXOS_A_MEMBER_GENERATION]);
	member->durable = netlink_u64(attr[PAXOS_A_MEMBER_DURABLE]);
	netlink_address(&member->address, attr);
	member->up = netlink_u8(attr[PAXOS_A_MEMBER_UP]);
	member->instance = netlink_u64(attr[PAXOS_A_MEMBER_INSTANCE]);
	group_take_links(member, attr);
	if (netlink_u8(attr[PAXOS_A_MEMBER_ROLE]) == PAXOS_NL_ROLE_VOTER)
		state->voters |= 1ULL << (id - 1);
	if (netlink_u64(attr[PAXOS_A_MEMBER_DIFFERS]))
		state->differ |= 1ULL << (id - 1);
	if (netlink_u64(attr[PAXOS_A_MEMBER_LACKS]) == PAXOS_NL_DOUBLE)
		state->doubles |= 1ULL << (id - 1);
	else if (attr[PAXOS_A_MEMBER_LACKS])
		state->lacks |= 1ULL << (id - 1);
	if (netlink_u64(attr[PAXOS_A_MEMBER_SAME]) > state->agreed)
		state->agreed = netlink_u64(attr[PAXOS_A_MEMBER_SAME]);
	if (attr[PAXOS_A_MEMBER_HEARD])
		state->heard[id] = netlink_u32(attr[PAXOS_A_MEMBER_HEARD]);
	if (id == self && attr[PAXOS_A_MEMBER_BUILD]) {
		state->levels = netlink_u8(attr[PAXOS_A_MEMBER_LEVEL]) + 1;
		strncpy(state->build, mnl_attr_get_str(attr[PAXOS_A_MEMBER_BUILD]),
			sizeof(state->build) - 1);
	}
}

/* The consumer that is furthest behind counts. */
static void take_consumer(struct group_state *state, const struct nlattr *nest)
{
	const struct nlattr *attr[PAXOS_A_CONSUMER_MAX + 1];
	uint64_t applied;

	netlink_parse_nested(nest, attr, PAXOS_A_CONSUMER_MAX);
	applied = netlink_u64(attr[PAXOS_A_CONSUMER_APPLIED]);
	state->n_consumers++;
	if (applied < state->applied)
		state->applied = applied;
}

static int take_state(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	struct group_state *state = context;
	const struct nlattr *attr;

	state->n_members = 0;
	state->lacks = 0;
	state->doubles = 0;
	memset(state->heard, 0xff, sizeof(state->heard));
	state->commit = netlink_u64(attrs[PAXOS_A_COMMIT]);
	state->highest = netlink_u64(attrs[PAXOS_A_SLOT]);
	state->applied = state->commit;
	netlink_for_each(attr, message) {
		if (netlink_type(attr) == PAXOS_A_MEMBER)
			take_member(state, attr,
				    netlink_u8(attrs[PAXOS_A_SELF]));
		if (netlink_type(attr) == PAXOS_A_CONSUMER)
			take_consumer(state, attr);
	}
	state->instance = netlink_u64(attrs[PAXOS_A_INSTANCE]);
	state->incarnation = netlink_u64(attrs[PAXOS_A_INCARNATION]);
	state->lsn = netlink_u64(attrs[PAXOS_A_LSN]);
	state->durable = netlink_u64(attrs[PAXOS_A_DURABLE]);
	state->epoch = netlink_u32(attrs[PAXOS_A_EPOCH]);
	state->epoch_heard = netlink_u32(attrs[PAXOS_A_EPOCH_HEARD]);
	state->level = netlink_u8(attrs[PAXOS_A_LEVEL]);
	state->state = netlink_u8(attrs[PAXOS_A_STATE]);
	state->phase = netlink_u8(attrs[PAXOS_A_PHASE]);
	state->wait = netlink_u8(attrs[PAXOS_A_WAIT]);
	state->behind = attrs[PAXOS_A_BEHIND] || state->wait == PAXOS_NL_WAIT_BEHIND;
	/* Modules before 1.4 only say whether they wait for witnesses. */
	state->untold = state->wait == PAXOS_NL_WAIT_WITNESS ? ~0ULL :
			netlink_u64(attrs[PAXOS_A_UNTOLD]);
	state->leader = netlink_u8(attrs[PAXOS_A_LEADER]);
	state->q1 = netlink_u8(attrs[PAXOS_A_Q1]);
	state->q2 = netlink_u8(attrs[PAXOS_A_Q2]);
	state->stalled = netlink_u32(attrs[PAXOS_A_STALLED]);
	state->ballot = netlink_u64(attrs[PAXOS_A_BALLOT]);
	state->promised = netlink_u64(attrs[PAXOS_A_PROMISED]);
	state->first = netlink_u64(attrs[PAXOS_A_FIRST]);
	state->checksum = netlink_u64(attrs[PAXOS_A_CHECKSUM]);
	state->mark = netlink_u64(attrs[PAXOS_A_MARK]);
	state->diverged = netlink_u64(attrs[PAXOS_A_DIVERGED]);
	state->unready = netlink_u64(attrs[PAXOS_A_UNREADY]);
	state->knows_unready = attrs[PAXOS_A_UNREADY];
	state->knows_roaming = attrs[PAXOS_A_ROAMING];
	state->knows_dscp = attrs[PAXOS_A_DSCP];
	state->knows_encryption = attrs[PAXOS_A_ENCRYPTION];
	state->encryption = netlink_u8(attrs[PAXOS_A_ENCRYPTION]);
	state->halted = netlink_u8(attrs[PAXOS_A_HALTED]);
	state->forgot = netlink_u64(attrs[PAXOS_A_FORGOT]);
	state->generation = netlink_u32(attrs[PAXOS_A_GENERATION]);
	state->superseded = state->state == PAXOS_NL_STATE_STOPPED &&
			    state->wait == PAXOS_NL_WAIT_MEMBER;
	state->twin = attrs[PAXOS_A_TWIN] &&
		      netlink_u32(attrs[PAXOS_A_TWIN]) < TWIN_MS;
	return 0;
}

int group_set(struct netlink *netlink, const struct config *config)
{
	struct nlmsghdr *message = netlink->request;
	int result;

	result = begin_with_keys(netlink, PAXOS_CMD_GROUP_SET, config);
	if (result)
		return result;
	if (config->bytes)
		mnl_attr_put_u32(message, PAXOS_A_BYTES, config->bytes);
	result = netlink_ask(netlink, NULL, NULL);
	explicit_bzero(netlink->request, message->nlmsg_len);
	return result;
}

int group_roaming(struct netlink *netlink, const struct config *config)
{
	mnl_attr_put_u8(netlink_begin(netlink, PAXOS_CMD_GROUP_SET, config->group),
			PAXOS_A_ROAMING, config->roaming);
	return netlink_ask(netlink, NULL, NULL);
}

int group_dscp(struct netlink *netlink, const struct config *config)
{
	struct group_state state;
	const int error = group_get(netlink, config->group, &state);

	if (error)
		return error;
	if (!state.knows_dscp)
		return config->dscp ? -EOPNOTSUPP : 0;
	mnl_attr_put_u8(netlink_begin(netlink, PAXOS_CMD_GROUP_SET, config->group),
			PAXOS_A_DSCP, config->dscp);
	return netlink_ask(netlink, NULL, NULL);
}

int group_get(struct netlink *netlink, uint32_t group,
	      struct group_state *state)
{
	int result;

	memset(state, 0, offsetof(struct group_state, members));
	netlink_begin(netlink, PAXOS_CMD_GROUP_GET, group);
	/* One message answers this, so it needs no acknowledgement. */
	result = netlink_send(netlink);
	if (result)
		return result;
	do
		result = netlink_receive(netlink, take_state, state);
	while (result == -EAGAIN);
	return result;
}

int group_del(struct netlink *netlink, uint32_t group)
{
	netlink_begin(netlink, PAXOS_CMD_GROUP_DEL, group);
	return netlink_ask(netlink, NULL, NULL);
}

int group_attach(struct netlink *netlink, uint32_t group,
		 struct group_state *state)
{
	int error;

	memset(state, 0, sizeof(*state));
	mnl_attr_put_u8(netlink_begin(netlink, PAXOS_CMD_ATTACH, group),
			PAXOS_A_DISCREET, 1);
	error = netlink_ask(netlink, take_state, state);
	if (error != -EINVAL)
		return error;
	/* Modules before 1.4 reject the attribute. */
	netlink_begin(netlink, PAXOS_CMD_ATTACH, group);
	return netlink_ask(netlink, take_state, state);
}

void group_restore_begin(struct netlink *netlink, uint32_t group)
{
	netlink_begin(netlink, PAXOS_CMD_RESTORE, group);
}

int group_restore(struct netlink *netlink, uint32_t group,
		  const struct record *record)
{
	struct nlmsghdr *message = netlink->request;
	struct nlattr *nest;
	int result;

	nest = mnl_attr_nest_start(message, PAXOS_A_RECORD);
	mnl_attr_put_u64(message, PAXOS_A_RECORD_LSN, record->lsn);
	mnl_attr_put_u8(message, PAXOS_A_RECORD_TYPE, record->type);
	if (record->type != PAXOS_NL_RECORD_PROMISE)
		mnl_attr_put_u64(message, PAXOS_A_RECORD_SLOT, record->slot);
	if (record->type != PAXOS_NL_RECORD_COMMIT)
		mnl_attr_put_u64(message, PAXOS_A_RECORD_BALLOT,
				 record->ballot);
	if (record->type == PAXOS_NL_RECORD_ACCEPT ||
	    record->type == PAXOS_NL_RECORD_CONFIG ||
	    record->type == PAXOS_NL_RECORD_TRIM) {
		mnl_attr_put_u8(message, PAXOS_A_RECORD_KIND, record->kind);
		mnl_attr_put_u8(message, PAXOS_A_RECORD_ORIGIN,
				record->origin);
		mnl_attr_put_u64(message, PAXOS_A_RECORD_INCARNATION,
				 record->incarnation);
		mnl_attr_put_u64(message, PAXOS_A_RECORD_SEQ, record->seq);
		mnl_attr_put(message, PAXOS_A_RECORD_VALUE, record->length,
			     record->value);
	}
	mnl_attr_nest_end(message, nest);
	if (message->nlmsg_len < RESTORE_BATCH)
		return 0;
	result = netlink_ask(netlink, NULL, NULL);
	group_restore_begin(netlink, group);
	return result;
}

int group_restore_end(struct netlink *netlink)
{
	/* This may be a request without records. */
	return netlink_ask(netlink, NULL, NULL);
}

int group_start(struct netlink *netlink, uint32_t group, uint64_t incarnation,
		uint64_t lsn, uint64_t doubtful)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_START,
						 group);

	mnl_attr_put_u64(message, PAXOS_A_INCARNATION, incarnation);
	mnl_attr_put_u64(message, PAXOS_A_LSN, lsn);
	if (doubtful)
		mnl_attr_put_u64(message, PAXOS_A_DURABLE, doubtful - 1);
	return netlink_ask(netlink, NULL, NULL);
}

static void put_heard(struct nlmsghdr *message, const struct group_peer *peer)
{
	mnl_attr_put_u32(message, PAXOS_A_MEMBER_AGENT_HEARD, peer->heard);
	mnl_attr_put_u64(message, PAXOS_A_MEMBER_COMMIT, peer->commit);
	if (peer->generation)
		mnl_attr_put_u32(message, PAXOS_A_MEMBER_GENERATION, peer->generation);
	mnl_attr_put_u64(message, PAXOS_A_MEMBER_DURABLE, peer->durable);
	mnl_attr_put_u64(message, PAXOS_A_MEMBER_INCARNATION,
			 peer->incarnation);
	mnl_attr_put_u64(message, PAXOS_A_MEMBER_CHECKSUM, peer->checksum);
	mnl_attr_put_u64(message, PAXOS_A_MEMBER_MARK, peer->mark);
	if (!peer->build)
		return;
	mnl_attr_put_strz(message, PAXOS_A_MEMBER_BUILD, peer->build);
	mnl_attr_put_u8(message, PAXOS_A_MEMBER_LEVEL, peer->level);
}

int group_peers(struct netlink *netlink, uint32_t group,
		const struct group_peer *peers, unsigned int n, bool confirm)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_PEER_SET,
						 group);
	struct nlattr *nest;
	unsigned int i;

	for (i = 0; i < n; i++) {
		nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);
		mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, peers[i].id);
		mnl_attr_put_u8(message, PAXOS_A_MEMBER_SUSPECTED,
				peers[i].suspected);
		if (peers[i].known)
			put_heard(message, &peers[i]);
		mnl_attr_nest_end(message, nest);
	}
	return confirm ? netlink_ask(netlink, NULL, NULL) : netlink_send(netlink);
}

int group_unready(struct netlink *netlink, uint32_t group, uint32_t epoch, uint64_t unready)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_PEER_SET, group);

	mnl_attr_put_u32(message, PAXOS_A_EPOCH, epoch);
	mnl_attr_put_u64(message, PAXOS_A_UNREADY, unready);
	return netlink_ask(netlink, NULL, NULL);
}

int group_heard(struct netlink *netlink, uint32_t group, uint8_t id,
		uint32_t generation, uint64_t durable)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_PEER_SET,
						 group);
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);

	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, id);
	if (generation)
		mnl_attr_put_u32(message, PAXOS_A_MEMBER_GENERATION, generation);
	mnl_attr_put_u64(message, PAXOS_A_MEMBER_DURABLE, durable);
	mnl_attr_nest_end(message, nest);
	return netlink_ask(netlink, NULL, NULL);
}

struct checkpoint {
	uint64_t *slot;
	uint8_t *bytes;
	uint32_t *length;
};

static int take_checkpoint(void *context, const struct nlmsghdr *message,
			   const struct nlattr *const attrs[])
{
	const struct nlattr *value = attrs[PAXOS_A_VALUE];
	struct checkpoint *checkpoint = context;

	(void)message;
	*checkpoint->slot = netlink_u64(attrs[PAXOS_A_SLOT]);
	*checkpoint->length = value ? mnl_attr_get_payload_len(value) : 0;
	if (*checkpoint->length > WAL_CHECKPOINT_MAX)
		return -EMSGSIZE;
	if (value)
		memcpy(checkpoint->bytes, mnl_attr_get_payload(value),
		       *checkpoint->length);
	return 0;
}

int group_checkpoint(struct netlink *netlink, uint32_t group, uint64_t *slot,
		     uint8_t *bytes, uint32_t *length)
{
	struct checkpoint checkpoint = { slot, bytes, length };

	*slot = 0;
	netlink_begin(netlink, PAXOS_CMD_CHECKPOINT_GET, group);
	return netlink_ask(netlink, take_checkpoint, &checkpoint);
}

int group_space(struct netlink *netlink, uint32_t group,
		const struct group_space *space)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_SPACE_SET,
						 group);

	mnl_attr_put_u32(message, PAXOS_A_AGENT, space->agent);
	mnl_attr_put_u64(message, PAXOS_A_SPACE_USED, space->used);
	mnl_attr_put_u64(message, PAXOS_A_SPACE, space->bound);
	mnl_attr_put_u64(message, PAXOS_A_SPACE_FIRST, space->first);
	if (space->held) {
		mnl_attr_put_u8(message, PAXOS_A_SPACE_HELD, space->held);
		mnl_attr_put_u64(message, PAXOS_A_SPACE_GOES, space->goes);
	}
	return netlink_ask(netlink, NULL, NULL);
}

int group_campaign(struct netlink *netlink, uint32_t group)
{
	netlink_begin(netlink, PAXOS_CMD_CAMPAIGN, group);
	return netlink_ask(netlink, NULL, NULL);
}

int group_resign(struct netlink *netlink, uint32_t group)
{
	netlink_begin(netlink, PAXOS_CMD_RESIGN, group);
	return netlink_ask(netlink, NULL, NULL);
}

int group_transfer(struct netlink *netlink, uint32_t group, uint8_t to,
		   uint32_t timeout)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_TRANSFER,
						 group);

	mnl_attr_put_u8(message, PAXOS_A_LEADER, to);
	mnl_attr_put_u32(message, PAXOS_A_TIMEOUT, timeout);
	return netlink_ask(netlink, NULL, NULL);
}

int group_change(struct netlink *netlink, uint32_t group, uint8_t id,
		 uint8_t role, const union address *address, uint32_t timeout)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_RECONFIGURE,
						 group);

	mnl_attr_put_u32(message, PAXOS_A_TIMEOUT, timeout);
	put_member(message, id, role, address);
	return netlink_send(netlink);
}

int group_raise(struct netlink *netlink, uint32_t group, uint8_t level,
		uint32_t timeout)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_RECONFIGURE,
						 group);

	mnl_attr_put_u32(message, PAXOS_A_TIMEOUT, timeout);
	mnl_attr_put_u8(message, PAXOS_A_LEVEL, level);
	return netlink_send(netlink);
}

static int take_change(void *context, const struct nlmsghdr *message,
		       const struct nlattr *const attrs[])
{
	bool *made = context;

	(void)message;
	*made = attrs[PAXOS_A_EPOCH];
	return 0;
}

int group_changed(struct netlink *netlink, bool *made)
{
	return netlink_receive(netlink, take_change, made);
}

int group_pull(struct netlink *netlink, uint32_t group, uint64_t lsn)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_PULL,
						 group);

	mnl_attr_put_u64(message, PAXOS_A_LSN, lsn);
	return netlink_send(netlink);
}

struct pulled {
	wal_visit visit;
	void *context;
};

static int take_record(const struct pulled *pulled, const struct nlattr *nest)
{
	const struct nlattr *attr[PAXOS_A_RECORD_MAX + 1];
	const struct nlattr *value;
	struct record record = { 0 };

	netlink_parse_nested(nest, attr, PAXOS_A_RECORD_MAX);
	record.lsn = netlink_u64(attr[PAXOS_A_RECORD_LSN]);
	record.slot = netlink_u64(attr[PAXOS_A_RECORD_SLOT]);
	record.ballot = netlink_u64(attr[PAXOS_A_RECORD_BALLOT]);
	record.incarnation = netlink_u64(attr[PAXOS_A_RECORD_INCARNATION]);
	record.seq = netlink_u64(attr[PAXOS_A_RECORD_SEQ]);
	record.type = netlink_u8(attr[PAXOS_A_RECORD_TYPE]);
	record.kind = netlink_u8(attr[PAXOS_A_RECORD_KIND]);
	record.origin = netlink_u8(attr[PAXOS_A_RECORD_ORIGIN]);
	value = attr[PAXOS_A_RECORD_VALUE];
	if (value) {
		record.length = mnl_attr_get_payload_len(value);
		record.value = mnl_attr_get_payload(value);
	}
	return pulled->visit(pulled->context, &record);
}

static int take_records(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	const struct nlattr *attr;
	int result;

	(void)attrs;	/* there are many of one type */
	netlink_for_each(attr, message) {
		if (netlink_type(attr) != PAXOS_A_RECORD)
			continue;
		result = take_record(context, attr);
		if (result)
			return result;
	}
	return 0;
}

int group_records(struct netlink *netlink, wal_visit visit, void *context)
{
	struct pulled pulled = { .visit = visit, .context = context };

	return netlink_receive(netlink, take_records, &pulled);
}
