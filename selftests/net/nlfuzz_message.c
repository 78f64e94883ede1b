// SPDX-License-Identifier: GPL-2.0
/* Messages that are right, or nearly, with numbers that somebody forgot. */

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "nlfuzz.h"

#define ROOM	4096	/* for what mistakes add */
#define DEEP	24
#define PORT	7000	/* of group 0 */

/* Steele, Lea, Flood: "Fast splittable pseudorandom number generators", 2014 */
uint64_t fuzz_draw(struct fuzz *fuzz, uint64_t below)
{
	uint64_t z = fuzz->random += 0x9e3779b97f4a7c15ULL;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ z >> 27) * 0x94d049bb133111ebULL;
	return (z ^ z >> 31) % below;
}

/* A mistake, one in @n. */
static bool slip(struct fuzz *fuzz, unsigned int n)
{
	return !fuzz->right && fuzz->mistakes == ANY && one_in(fuzz, n);
}

/* The one kind of mistake that this message has. */
static bool has(struct fuzz *fuzz, enum mistakes mistakes)
{
	return !fuzz->right && fuzz->mistakes == mistakes && one_in(fuzz, 4);
}

static bool is(const struct attribute_set *set,
	       const struct attribute_set *other)
{
	return set->number == other->number;
}

/* Around each, and 0 is next to the largest. */
static uint64_t extreme(struct fuzz *fuzz)
{
	static const uint64_t around[] = {
		0, 0, 1 << 8, 1 << 16, 1U << 31, 1ULL << 32, 1ULL << 56,
		1ULL << 63,
	};

	return around[fuzz_draw(fuzz, 8)] + fuzz_draw(fuzz, 17) - 8;
}

/* As the specification allows it at most, what is there now, or an extreme. */
static uint64_t odd(struct fuzz *fuzz, const struct attribute_set *set,
		    unsigned int type)
{
	const struct attribute *attr = &set->attributes[type];

	switch (fuzz_draw(fuzz, 4)) {
	case 0:
		return (one_in(fuzz, 2) ? attr->min : attr->max) +
		       fuzz_draw(fuzz, 3) - 1;
	case 1:
		return fuzz_known(fuzz, set, type) + fuzz_draw(fuzz, 3) - 1;
	default:
		return extreme(fuzz);
	}
}

/*
 * Group 1 has one member and the smallest log, 2 has two, 3 a third that does not
 * exist.
 */
static unsigned int members(const struct fuzz *fuzz)
{
	return fuzz->group % GROUPS;
}

static uint64_t member_number(struct fuzz *fuzz, unsigned int type)
{
	switch (type) {
	case PAXOS_A_MEMBER_ID:
		if (fuzz->command->cmd != PAXOS_CMD_GROUP_ADD)
			fuzz->member = one_in(fuzz, 2) ? 2 - fuzz->host :
							 1 + fuzz_draw(fuzz, 4);
		else if (members(fuzz) < 2)
			fuzz->member = fuzz->host + 1;
		else
			fuzz->member++;
		return fuzz->member;
	case PAXOS_A_MEMBER_ROLE:
		return fuzz->command->cmd == PAXOS_CMD_GROUP_ADD ? 0 :
		       fuzz_draw(fuzz, 3);
	case PAXOS_A_MEMBER_PORT:
		return htons(PORT + fuzz->group);
	default:
		return fuzz_known(fuzz, &member_set, type);
	}
}

/* Values that are chosen, or records from a disk, one after the other. */
static uint64_t record_number(struct fuzz *fuzz, unsigned int type)
{
	bool restores = fuzz->command->cmd == PAXOS_CMD_RESTORE;

	switch (type) {
	case PAXOS_A_RECORD_LSN:
	case PAXOS_A_RECORD_SLOT:
		return fuzz->slot;
	case PAXOS_A_RECORD_TYPE:
		fuzz->record = restores ? 1 + fuzz_draw(fuzz, 5) :
			       one_in(fuzz, 8) ? PAXOS_NL_RECORD_TRIM :
						 PAXOS_NL_RECORD_ACCEPT;
		return fuzz->record;
	case PAXOS_A_RECORD_BALLOT:
		return (1 + fuzz_draw(fuzz, 3)) << 8 | 1;
	case PAXOS_A_RECORD_KIND:
		return PAXOS_NL_KIND_DATA;
	case PAXOS_A_RECORD_SEQ:
		return fuzz->slot;
	default:
		return 1 + fuzz_draw(fuzz, 2);
	}
}

static bool announces_compare(uint32_t operation)
{
	return operation == PAXOS_KV_OPERATION_NEST ||
	       operation == PAXOS_KV_OPERATION_REQUIRE;
}

static bool is_compare(const struct fuzz *fuzz)
{
	return fuzz->section == PAXOS_KV_SECTION_IF || announces_compare(fuzz->before);
}

/* Some operations are followed by the item that they need. */
static uint64_t item_number(struct fuzz *fuzz, unsigned int type)
{
	const bool notifies = fuzz->before == PAXOS_KV_OPERATION_NOTIFY;

	switch (type) {
	case PAXOS_KV_A_ITEM_SECTION:
		fuzz->before = fuzz->operation;
		fuzz->operation = 0;
		if (fuzz->before < PAXOS_KV_OPERATION_NEST && one_in(fuzz, 3) &&
		    fuzz->section < PAXOS_KV_SECTION_ELSE)
			fuzz->section++;
		return fuzz->section;
	case PAXOS_KV_A_ITEM_TARGET:
		return is_compare(fuzz) ? 1 + fuzz_draw(fuzz, PAXOS_KV_TARGET_RANGE_VALUE) : 0;
	case PAXOS_KV_A_ITEM_WHAT:
		if (is_compare(fuzz))
			return 1 + fuzz_draw(fuzz, 4);
		fuzz->operation = notifies || one_in(fuzz, 2) ? PAXOS_KV_OPERATION_PUT :
				  1 + fuzz_draw(fuzz, PAXOS_KV_OPERATION_RELEASE);
		return fuzz->operation;
	default:
		if (announces_compare(fuzz->operation))
			return 1;
		return notifies || one_in(fuzz, 4) ?
		       fuzz_known(fuzz, &paxos_kv_set, PAXOS_KV_A_LEASE) : 0;
	}
}

/* Long ones outlive their socket, and should not its namespace. */
static uint64_t timeout(struct fuzz *fuzz)
{
	return one_in(fuzz, 4) ? UINT32_MAX - fuzz_draw(fuzz, 2) :
	       one_in(fuzz, 4) ? 1U << (10 + fuzz_draw(fuzz, 22)) :
				 1 + fuzz_draw(fuzz, 2000);
}

static uint64_t kv_number(struct fuzz *fuzz, unsigned int type)
{
	uint64_t known = fuzz_known(fuzz, &paxos_kv_set, type);

	switch (type) {
	case PAXOS_KV_A_GROUP:
		return fuzz->group;
	case PAXOS_KV_A_TIMEOUT:
		return timeout(fuzz);
	case PAXOS_KV_A_LEASE:
		return known;
	case PAXOS_KV_A_REVISION:
		if (fuzz->command->cmd == PAXOS_KV_CMD_VALUE)
			return known;
		return known ? 1 + fuzz_draw(fuzz, known) : 0;
	case PAXOS_KV_A_SUB:
	case PAXOS_KV_A_OFFSET:
		return one_in(fuzz, 4) ? fuzz_draw(fuzz, 100) : 0;
	case PAXOS_KV_A_LIMIT:
		return 1 << (20 + fuzz_draw(fuzz, 6));
	case PAXOS_KV_A_EXACT:
	case PAXOS_KV_A_SHOW:
	case PAXOS_KV_A_TOTAL:
	case PAXOS_KV_A_BEFORE:
	case PAXOS_KV_A_RESERVE:
	case PAXOS_KV_A_LARGE:
	case PAXOS_KV_A_OLDEST:
	case PAXOS_KV_A_QUEUE:
	case PAXOS_KV_A_LONG:
	case PAXOS_KV_A_BULK:
	case PAXOS_KV_A_INITIAL:
	case PAXOS_KV_A_RIGHTS:
		return fuzz_draw(fuzz, paxos_kv_attributes[type].max + 1);
	default:
		return 1 + fuzz_draw(fuzz, 3000);
	}
}

static uint64_t paxos_number(struct fuzz *fuzz, unsigned int type)
{
	const struct attribute *attr = &paxos_attributes[type];
	const uint64_t *now = fuzz_memory(fuzz)->now;
	uint64_t number;

	switch (type) {
	case PAXOS_A_GROUP:
		return fuzz->group;
	case PAXOS_A_SELF:
		return fuzz->host + 1;
	case PAXOS_A_LEADER:
		return 1 + fuzz_draw(fuzz, 2);
	case PAXOS_A_DURABILITY:
		return fuzz->group > 2 ? PAXOS_NL_DURABILITY_MEMORY :
					 PAXOS_NL_DURABILITY_SYNC;
	case PAXOS_A_EPOCH:
		return 1;
	case PAXOS_A_ENCRYPTION:	/* mostly so that both hosts hear each other */
		return (fuzz->group + one_in(fuzz, 4)) % 3;
	case PAXOS_A_Q1:
	case PAXOS_A_Q2:
		return members(fuzz) / 2 + 1;
	case PAXOS_A_WINDOW:
		return fuzz->group == 1 ? 16 : 16 << fuzz_draw(fuzz, 2);
	case PAXOS_A_LOG_SIZE:
		return fuzz->group == 1 ? 32 : 64 << fuzz_draw(fuzz, 2);
	case PAXOS_A_BYTES:
		return 1 << (20 + fuzz_draw(fuzz, 4));
	case PAXOS_A_TIMEOUT:
		return timeout(fuzz);
	case PAXOS_A_INCARNATION:
		return one_in(fuzz, 4) ? extreme(fuzz) :
					 1 + fuzz_draw(fuzz, 1000);
	case PAXOS_A_LSN:
		if (fuzz->command->cmd == PAXOS_CMD_START)
			return one_in(fuzz, 4) ? extreme(fuzz) : now[type];
		/* As if there were a disk that has all that was pulled. */
		number = fuzz_known(fuzz, &record_set, PAXOS_A_RECORD_LSN);
		return number > now[PAXOS_A_DURABLE] && number <= now[type] ?
		       number : now[PAXOS_A_DURABLE];
	case PAXOS_A_AGENT:
		return now[type];
	case PAXOS_A_WHICH:
		return fuzz_known(fuzz, &consumer_set, PAXOS_A_CONSUMER_ID);
	case PAXOS_A_SLOT:
	case PAXOS_A_GOAL:
		return now[PAXOS_A_COMMIT];
	case PAXOS_A_FROM:
		return 2 - fuzz->host;
	default:
		return attr->max ? attr->min + fuzz_draw(fuzz, attr->max + 1 -
							       attr->min) :
				   fuzz_draw(fuzz, 4);
	}
}

static uint64_t right_number(struct fuzz *fuzz, const struct attribute_set *set,
			     unsigned int type)
{
	if (is(set, &paxos_set))
		return paxos_number(fuzz, type);
	if (is(set, &paxos_kv_set))
		return kv_number(fuzz, type);
	if (is(set, &member_set))
		return member_number(fuzz, type);
	if (is(set, &item_set))
		return item_number(fuzz, type);
	/* This user namespace has only root. */
	if (is(set, &prefix_set))
		return type == PAXOS_KV_A_PREFIX_QUOTA ? fuzz_draw(fuzz, 100000) :
		       type == PAXOS_KV_A_PREFIX_WRITE ? fuzz->operation :
		       type == PAXOS_KV_A_PREFIX_EXACT && one_in(fuzz, 4);
	return record_number(fuzz, type);
}

static bool has_room(const struct fuzz *fuzz, size_t size)
{
	return fuzz->message->nlmsg_len + size + ROOM < GENL_MESSAGE_MAX;
}

static void put(struct fuzz *fuzz, unsigned int type, const void *bytes,
		size_t size)
{
	if (has_room(fuzz, size))
		mnl_attr_put(fuzz->message, type, size, bytes);
}

/* A key is one of few, so that it is found again. */
static void put_bytes(struct fuzz *fuzz, const struct attribute_set *set,
		      unsigned int type)
{
	const struct attribute *attr = &set->attributes[type];
	static uint8_t bytes[2 * PAXOS_NL_VALUE_MAX];
	size_t size = attr->min, i;

	if (is(set, &member_set) && type == PAXOS_A_MEMBER_ADDRESS) {
		uint32_t address = htonl(0x0a4d0000 + fuzz->member);

		put(fuzz, type, &address, sizeof(address));
		return;
	}
	/* What the slots up to some one have left behind. */
	if (is(set, &record_set) && fuzz->record == PAXOS_NL_RECORD_TRIM) {
		const struct said *said = fuzz_said(fuzz, &paxos_set,
						    PAXOS_A_VALUE);

		if (said) {
			put(fuzz, type, said->bytes, said->len);
			return;
		}
	}
	if (slip(fuzz, 20))
		size = fuzz_draw(fuzz, one_in(fuzz, 4) ? sizeof(bytes) : 64);
	else if (!size && !strcmp(attr->name, "key"))
		size = (fuzz->before == PAXOS_KV_OPERATION_NUMBERED ? 10 : 1) +
		       fuzz_draw(fuzz, 2);
	else if (!size)
		size = fuzz_draw(fuzz, one_in(fuzz, 50) ? PAXOS_NL_VALUE_MAX :
							  200);
	/* Keys and ids of groups are the same on all hosts. */
	for (i = 0; i < size && i < 64; i++)
		bytes[i] = attr->min == attr->max && !slip(fuzz, 100) ? 0 :
			   'a' + fuzz_draw(fuzz, 4);
	put(fuzz, type, bytes, size);
}

/* Does the command take it there, and is it no riddle beside the others? */
static bool fits(struct fuzz *fuzz, const struct attribute_set *set,
		 unsigned int type)
{
	unsigned int cmd = fuzz->command->cmd;

	if (is(set, &item_set)) {
		if (type == PAXOS_KV_A_ITEM_KEY)
			return fuzz->operation < PAXOS_KV_OPERATION_NEST ||
			       fuzz->operation == PAXOS_KV_OPERATION_NUMBERED ||
			       fuzz->operation == PAXOS_KV_OPERATION_NOTIFY;
		/* What compares a number has no value, what deletes neither. */
		return type != PAXOS_KV_A_ITEM_VALUE ||
		       (fuzz->operation < PAXOS_KV_OPERATION_NEST && one_in(fuzz, 2));
	}
	if (is(set, &prefix_set)) {
		if (type == PAXOS_KV_A_PREFIX_KEY) {
			fuzz->operation = fuzz_draw(fuzz, 2);
			fuzz->member = PAXOS_KV_A_PREFIX_UID + fuzz_draw(fuzz, 2);
		}
		return type < PAXOS_KV_A_PREFIX_UID ||
		       (cmd == PAXOS_KV_CMD_ACCESS_SET &&
			(type == PAXOS_KV_A_PREFIX_QUOTA ? fuzz->operation : type == fuzz->member));
	}
	if (is(set, &record_set))
		return type != PAXOS_A_RECORD_LSN || cmd == PAXOS_CMD_RESTORE;
	if (is(set, &member_set)) {
		if (type == PAXOS_A_MEMBER_ID)
			return true;
		if (cmd == PAXOS_CMD_PEER_SET)
			return (type >= PAXOS_A_MEMBER_AGENT_HEARD &&
				type != PAXOS_A_MEMBER_RTT &&
				type != PAXOS_A_MEMBER_RESPONSE &&
				type < PAXOS_A_MEMBER_SAME) ||
			       type == PAXOS_A_MEMBER_LEVEL;
		return type == PAXOS_A_MEMBER_ADDRESS ||
		       type == PAXOS_A_MEMBER_PORT ||
		       (type == PAXOS_A_MEMBER_ROLE &&
			cmd != PAXOS_CMD_GROUP_SET && cmd != PAXOS_CMD_LINKS_SET);
	}
	if (is(set, &paxos_set))
		switch (type) {
		case PAXOS_A_EPOCH:
		case PAXOS_A_Q1:
		case PAXOS_A_Q2:
		case PAXOS_A_KIND:
		case PAXOS_A_LEVEL:	/* only without a member */
			return one_in(fuzz, 10);
		case PAXOS_A_RECORD:
			return cmd != PAXOS_CMD_CONSUMER_FEED ||
			       one_in(fuzz, 2);
		case PAXOS_A_FEED:
			return cmd != PAXOS_CMD_LEARN || one_in(fuzz, 4);
		case PAXOS_A_FIRST:
		case PAXOS_A_LAST:
			return one_in(fuzz, 2);
		}
	if (is(set, &paxos_kv_set))
		switch (type) {
		case PAXOS_KV_A_KEY:
		case PAXOS_KV_A_EXACT:
		case PAXOS_KV_A_REVISION:
		case PAXOS_KV_A_SUB:
		case PAXOS_KV_A_AFTER:
		case PAXOS_KV_A_PERIOD:
		case PAXOS_KV_A_COUNT:
		case PAXOS_KV_A_END:
		case PAXOS_KV_A_SHOW:
		case PAXOS_KV_A_TOTAL:
		case PAXOS_KV_A_BEFORE:
		case PAXOS_KV_A_LARGE:
			return cmd == PAXOS_KV_CMD_COMPACT || cmd == PAXOS_KV_CMD_VALUE ||
			       cmd == PAXOS_KV_CMD_QUOTA || one_in(fuzz, 3);
		case PAXOS_KV_A_DATA:
		case PAXOS_KV_A_OLDEST:
		case PAXOS_KV_A_UNLESS:
			return one_in(fuzz, 6);
		case PAXOS_KV_A_NEWEST:
		case PAXOS_KV_A_QUEUE:
			return one_in(fuzz, 12);
		case PAXOS_KV_A_TIMEOUT:	/* what a dump refuses */
			return cmd != PAXOS_KV_CMD_GET || one_in(fuzz, 2);
		case PAXOS_KV_A_LEASE:
			return cmd != PAXOS_KV_CMD_GRANT || one_in(fuzz, 2);
		}
	return true;
}

static void attribute(struct fuzz *fuzz, const struct attribute_set *set,
		      unsigned int type, unsigned int depth);

static void put_nest(struct fuzz *fuzz, const struct attribute_set *set,
		     unsigned int type, unsigned int depth)
{
	const struct attribute_set *within = set->attributes[type].nest;
	struct nlattr *nest;
	unsigned int i;

	/* a pair may hold another one */
	if (!has_room(fuzz, 64) || depth > DEEP)
		return;
	nest = mnl_attr_nest_start(fuzz->message, type);
	for (i = 1; i <= within->max; i++)
		if (within->attributes[i].name &&
		    fits(fuzz, within, i) != slip(fuzz, 100))
			attribute(fuzz, within, i, depth + 1);
	if (slip(fuzz, 40) && depth < DEEP)
		put_nest(fuzz, set, type, depth + 1);
	mnl_attr_nest_end(fuzz->message, nest);
	if (slip(fuzz, 60))
		nest->nla_type &= NLA_TYPE_MASK;
	fuzz->slot++;
}

/* One that the kernel itself has said, nests and all; false: it never did. */
static bool repeat(struct fuzz *fuzz, const struct attribute_set *set,
		   unsigned int type)
{
	const struct said *said = fuzz_said(fuzz, set, type);

	if (!said)
		return false;
	if (set->attributes[type].holds == NEST)
		type |= NLA_F_NESTED;
	put(fuzz, type, said->bytes, said->len);
	return true;
}

static void attribute(struct fuzz *fuzz, const struct attribute_set *set,
		      unsigned int type, unsigned int depth)
{
	const struct attribute *attr = &set->attributes[type];
	unsigned int holds = attr->holds;
	uint64_t number;

	if (slip(fuzz, 100))
		holds = fuzz_draw(fuzz, 9);
	switch (holds) {
	case NEST:
		if (!is(attr->nest, &record_set) || one_in(fuzz, 3) ||
		    !repeat(fuzz, set, type))
			put_nest(fuzz, set, type, depth);
		break;
	case BYTES:
		if (attr->min || fuzz->record == PAXOS_NL_RECORD_TRIM ||
		    one_in(fuzz, 2) || !repeat(fuzz, set, type))
			put_bytes(fuzz, set, type);
		break;
	case PAD:
		if (slip(fuzz, 20))
			put(fuzz, type, "", 0);
		return;
	default:
		number = slip(fuzz, 12) || has(fuzz, NUMBERS) ?
			 odd(fuzz, set, type) : right_number(fuzz, set, type);
		put(fuzz, type, &number, holds);
	}
	/* Once more, and not the same; in a nest who reads it may not look. */
	if (slip(fuzz, set->number == fuzz->family->set->number ? 30 : 10) ||
	    has(fuzz, REPETITIONS))
		attribute(fuzz, set, type, depth);
}

/* A header that lies, bytes that were flipped, an end that is too early. */
static void damage(struct fuzz *fuzz)
{
	struct nlmsghdr *message = fuzz->message;
	size_t head = sizeof(*message) + sizeof(struct genlmsghdr);
	unsigned int i;

	if (slip(fuzz, 40) && message->nlmsg_len > head)
		for (i = fuzz_draw(fuzz, 8); i; i--)
			fuzz->buffer[head + fuzz_draw(fuzz, message->nlmsg_len -
							    head)] =
				fuzz_draw(fuzz, 256);
	if (slip(fuzz, 80))
		message->nlmsg_len -= fuzz_draw(fuzz, message->nlmsg_len -
						      sizeof(*message));
	if (slip(fuzz, 80))
		message->nlmsg_len += fuzz_draw(fuzz, 16);
}

/* How many of an attribute that may be repeated. */
static unsigned int repetitions(struct fuzz *fuzz,
				const struct attribute_set *set,
				unsigned int type)
{
	if (set->attributes[type].holds != NEST)
		return 1;
	if (is(set, &paxos_set) && type == PAXOS_A_MEMBER)
		return fuzz->command->cmd == PAXOS_CMD_GROUP_ADD &&
		       members(fuzz) ? members(fuzz) : 1;
	return 1 + fuzz_draw(fuzz, 4);
}

void fuzz_build(struct fuzz *fuzz, uint32_t seq)
{
	const struct attribute_set *set = fuzz->family->set;
	const struct command *command = fuzz->command;
	const uint64_t *now = fuzz_memory(fuzz)->now;
	uint16_t flags = NLM_F_ACK;
	unsigned int i, n;
	uint8_t cmd = command->cmd;

	if (slip(fuzz, 100))
		cmd = fuzz_draw(fuzz, 256);
	if (!(command->ways & DO) || slip(fuzz, 20))
		flags |= NLM_F_DUMP;
	fuzz->member = 0;
	fuzz->record = 0;
	fuzz->section = fuzz_draw(fuzz, 2);
	fuzz->operation = 0;
	fuzz->before = 0;
	fuzz->slot = 1 + now[command->cmd == PAXOS_CMD_RESTORE ?
			     PAXOS_A_LSN : PAXOS_A_COMMIT];
	memset(fuzz->buffer, 0, ROOM);
	fuzz->message = genl_request(fuzz->buffer,
				     fuzz_ids[fuzz->family->number], cmd,
				     flags, seq);
	for (i = 0; i < COMMAND_ATTRIBUTES && command->attributes[i]; i++) {
		if (fits(fuzz, set, command->attributes[i]) == slip(fuzz, 60))
			continue;
		for (n = repetitions(fuzz, set, command->attributes[i]); n; n--)
			attribute(fuzz, set, command->attributes[i], 0);
	}
	while (slip(fuzz, 20)) {
		i = fuzz_draw(fuzz, set->max + 1);
		if (set->attributes[i].name)
			attribute(fuzz, set, i, 0);
	}
	damage(fuzz);
}

/* " NAME=u32:7 NEST( ... )": as nlsend has it, or nearly. */
static size_t print(char *text, size_t size, const struct attribute_set *set,
		    const void *payload, size_t len)
{
	const struct attribute *known;
	const struct nlattr *attr;
	unsigned int type, has;
	uint64_t number;
	size_t at = 0;

	mnl_attr_for_each_payload(payload, len) {
		if (at + 64 > size)
			break;
		type = mnl_attr_get_type(attr);
		has = mnl_attr_get_payload_len(attr);
		known = &set->attributes[type <= set->max ? type : 0];
		if (known->name)
			at += sprintf(text + at, " %s", known->name);
		else
			at += sprintf(text + at, " %u", type);
		if (known->holds == NEST) {
			at += sprintf(text + at, "(");
			at += print(text + at, size - at, known->nest,
				    mnl_attr_get_payload(attr), has);
			at += sprintf(text + at, " )");
		} else if (has <= sizeof(number)) {
			number = 0;
			memcpy(&number, mnl_attr_get_payload(attr), has);
			at += sprintf(text + at, "=u%u:%llu", 8 * has,
				      (unsigned long long)number);
		} else {
			at += sprintf(text + at, "=zero:%u", has);
		}
	}
	return at;
}

void fuzz_print(const struct fuzz *fuzz, const char *where)
{
	const struct nlmsghdr *message = fuzz->message;
	size_t head = sizeof(*message) + sizeof(struct genlmsghdr);
	size_t len = message->nlmsg_len;
	char text[900];
	size_t at;

	at = snprintf(text, 100, "nlfuzz: %s host %u %s %s", where,
		      fuzz->host + 1, fuzz->family->name, fuzz->command->name);
	if (len > head)
		at += print(text + at, sizeof(text) - at - 8, fuzz->family->set,
			    fuzz->buffer + head, len - head);
	text[at++] = '\n';
	/* At once: the guest may be dead after the next step. */
	if (write(STDERR_FILENO, text, at) < 0)
		genl_fail("cannot write");
}
