// SPDX-License-Identifier: GPL-2.0
/*
 * Random requests, from the family's specification. No answer may depend on time, so leases
 * outlive the test, watches do not wait, and history is never compacted automatically.
 */
#include <stdlib.h>
#include <string.h>
#include "replay.h"

#define FOR_EVER	1000000000
#define LONG_VALUE	40000
#define ONE_OF(...) ({						\
	const uint64_t choices[] = { __VA_ARGS__ };		\
								\
	choices[below(MNL_ARRAY_SIZE(choices))];		\
})

static struct nlmsghdr *request;
static uint64_t present;
static uint32_t timeout;
static uint8_t cmd;
static bool faulty;

static unsigned int below(unsigned int limit)
{
	return lrand48() % limit;
}

/* Should this part of the request be wrong? */
static bool slips(void)
{
	return faulty && !below(12);
}

static uint64_t draw_lease(void)
{
	return below(4) ? PAXOS_KV_LEASE_CHOSEN + below(4) : present - below(2);
}

static uint64_t draw_revision(void)
{
	return present + 1 - below(present + 1) % ONE_OF(4, 20, 200);
}

static void put_bytes(uint16_t type, size_t length)
{
	static char bytes[LONG_VALUE];

	bytes[0] = 'a' + below(3);
	bytes[1] = 'a' + below(3);
	mnl_attr_put(request, type, length, bytes);
}

/* @value: the number, or the length of the bytes. */
static void put(const struct attribute_set *set, uint16_t type, uint64_t value)
{
	const struct attribute *attribute = &set->attributes[type];

	if (slips())
		return;
	if (slips() && (attribute->min || attribute->max))
		value = attribute->max ? attribute->max + below(2) : attribute->min - 1;
	if (slips() && !below(4))
		type |= NLA_F_NESTED;
	if (slips() && !below(4))
		put_bytes(type, ONE_OF(0, 3, 9));
	else if (attribute->holds == sizeof(uint8_t))
		mnl_attr_put_u8(request, type, value);
	else if (attribute->holds == sizeof(uint32_t))
		mnl_attr_put_u32(request, type, value);
	else if (attribute->holds == sizeof(uint64_t))
		mnl_attr_put_u64(request, type, value);
	else
		put_bytes(type, value);
}

static uint64_t draw_length(void)
{
	return below(12) || request->nlmsg_len > LONG_VALUE ? below(4) : ONE_OF(20000, LONG_VALUE);
}

static void put_operation(void)
{
	const uint8_t what = below(8) ? ONE_OF(PAXOS_KV_OPERATION_PUT, PAXOS_KV_OPERATION_PUT,
					       1 + below(PAXOS_KV_OPERATION_TOUCH)) :
					1 + below(PAXOS_KV_OPERATION_ROOM);

	put(&item_set, PAXOS_KV_A_ITEM_WHAT, what);
	if (what < PAXOS_KV_OPERATION_NEST || !below(4))
		put(&item_set, PAXOS_KV_A_ITEM_KEY,
		    below(16) ? 1 + below(2) : ONE_OF(1024, 1025, PAXOS_KV_LONG_KEY_MAX));
	if (what == PAXOS_KV_OPERATION_PUT || !below(8))
		put(&item_set, PAXOS_KV_A_ITEM_VALUE, draw_length());
	if (!below(6))
		put(&item_set, PAXOS_KV_A_ITEM_NUMBER,
		    what == PAXOS_KV_OPERATION_PUT ? draw_lease() : below(3));
}

static void put_compare(void)
{
	put(&item_set, PAXOS_KV_A_ITEM_WHAT, 1 + below(PAXOS_KV_RELATION_GREATER));
	put(&item_set, PAXOS_KV_A_ITEM_TARGET, 1 + below(PAXOS_KV_TARGET_RANGE_VALUE));
	put(&item_set, PAXOS_KV_A_ITEM_KEY, 1 + below(2));
}

static void put_items(uint8_t section, unsigned int count)
{
	struct nlattr *nest;

	while (count--) {
		nest = mnl_attr_nest_start(request, PAXOS_KV_A_ITEM);
		put(&item_set, PAXOS_KV_A_ITEM_SECTION, section);
		if (section == PAXOS_KV_SECTION_IF)
			put_compare();
		else
			put_operation();
		if (slips())
			put_bytes(ONE_OF(0, PAXOS_KV_A_ITEM_PAD, PAXOS_KV_A_ITEM_KEY,
					 PAXOS_KV_A_ITEM_MAX + 1), 0);
		mnl_attr_nest_end(request, nest);
		if (slips())
			nest->nla_type &= ~NLA_F_NESTED;
	}
}

static uint64_t draw_value(uint16_t type)
{
	const struct attribute *attribute = &paxos_kv_attributes[type];

	switch (type) {
	case PAXOS_KV_A_GROUP:
		return REPLAY_GROUP + slips();
	case PAXOS_KV_A_TIMEOUT:
		return cmd == PAXOS_KV_CMD_WATCH ? 1 : timeout;
	case PAXOS_KV_A_REVISION:
	case PAXOS_KV_A_NEWEST:
		return draw_revision();
	case PAXOS_KV_A_LEASE:
		return draw_lease();
	case PAXOS_KV_A_TTL:
	case PAXOS_KV_A_HISTORY:
	case PAXOS_KV_A_PERIOD:
		return ONE_OF(0, FOR_EVER, FOR_EVER, FOR_EVER, 1ULL << 63);
	case PAXOS_KV_A_LIMIT:
		return ONE_OF(0, 50000, 1 << 20, 16 << 20, 64 << 20);
	case PAXOS_KV_A_DATA:
		return draw_length();
	default:
		return below(attribute->holds == sizeof(uint8_t) ? attribute->max + 1 : 3);
	}
}

static bool is_wanted(uint16_t type)
{
	switch (type) {
	case PAXOS_KV_A_GROUP:
	case PAXOS_KV_A_TTL:
	case PAXOS_KV_A_LIMIT:
		return true;
	case PAXOS_KV_A_TIMEOUT:
	case PAXOS_KV_A_REVISION:
	case PAXOS_KV_A_SUB:
		return cmd != PAXOS_KV_CMD_GET || !below(4);
	case PAXOS_KV_A_KEY:
	case PAXOS_KV_A_LARGE:
	case PAXOS_KV_A_LONG:
	case PAXOS_KV_A_LEASE:
		return below(4);
	case PAXOS_KV_A_DATA:
	case PAXOS_KV_A_UNLESS:
	case PAXOS_KV_A_NEWEST:
	case PAXOS_KV_A_QUEUE:
		return !below(10);
	default:
		return !below(4);
	}
}

static const struct command *draw_command(void)
{
	const struct command *command = paxos_kv_commands;

	do
		cmd = below(2) ? 1 + below(PAXOS_KV_CMD_MAX) :
		      ONE_OF(PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_GET,
			     PAXOS_KV_CMD_GET, PAXOS_KV_CMD_WATCH);
	while (cmd >= PAXOS_KV_CMD_FENCE_KEEP && cmd != PAXOS_KV_CMD_VALUE);
	while (command->cmd != cmd)
		command++;
	return command;
}

struct nlmsghdr *draw_request(void *buffer, uint64_t revision, uint32_t timeout_ms)
{
	const struct command *command = draw_command();
	const uint8_t *type;
	bool dump;

	present = revision;
	timeout = timeout_ms;
	faulty = !below(3);
	dump = command->ways & DUMP ? !below(4) : slips();
	request = genl_request(buffer, 0, slips() && !below(4) ? PAXOS_KV_CMD_MAX + 1 : cmd,
			       dump ? NLM_F_DUMP : NLM_F_ACK, 0);
	for (type = command->attributes; *type; type++) {
		/* The table repeats the attributes that a dump takes. */
		if (memchr(command->attributes, *type, type - command->attributes))
			continue;
		if (*type == PAXOS_KV_A_ITEM) {
			put_items(PAXOS_KV_SECTION_IF, !below(3));
			put_items(PAXOS_KV_SECTION_THEN, below(4));
			put_items(PAXOS_KV_SECTION_ELSE, !below(4));
		} else if (is_wanted(*type)) {
			put(&paxos_kv_set, *type, draw_value(*type));
		}
	}
	if (slips())
		put_bytes(ONE_OF(0, below(PAXOS_KV_A_MAX + 1), PAXOS_KV_A_MAX + 1), 0);
	if (slips() && !below(4))
		mnl_nlmsg_put_extra_header(request, MNL_ATTR_HDRLEN);
	return request;
}
