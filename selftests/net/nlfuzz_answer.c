// SPDX-License-Identifier: GPL-2.0
/* What the kernel answered: to say it back, and to see how far it let us. */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include "nlfuzz.h"

/*
 * States that a message is only let into after others have done their work.
 * @least: what the attribute has to be; @group: 0 is any.
 */
static const struct state {
	const char *name;
	const struct attribute_set *set;
	uint8_t cmd;
	uint8_t type;
	uint64_t least;
	uint64_t most;
	unsigned int group;
} states[] = {
	{ "a group leads", &paxos_set, PAXOS_CMD_GROUP_GET, PAXOS_A_PHASE,
	  PAXOS_NL_PHASE_LEADER, PAXOS_NL_PHASE_LEADER, 0 },
	{ "a record was made durable", &paxos_set, PAXOS_CMD_GROUP_GET,
	  PAXOS_A_DURABLE, 2, UINT32_MAX, 1 },
	{ "a value was chosen", &paxos_set, PAXOS_CMD_PROPOSE, PAXOS_A_OUTCOME,
	  PAXOS_NL_OUTCOME_CHOSEN, PAXOS_NL_OUTCOME_CHOSEN, 0 },
	{ "a value was chosen by two hosts, on disks", &paxos_set,
	  PAXOS_CMD_PROPOSE, PAXOS_A_OUTCOME, PAXOS_NL_OUTCOME_CHOSEN,
	  PAXOS_NL_OUTCOME_CHOSEN, 2 },
	{ "a value was chosen by two hosts, in memory", &paxos_set,
	  PAXOS_CMD_PROPOSE, PAXOS_A_OUTCOME, PAXOS_NL_OUTCOME_CHOSEN,
	  PAXOS_NL_OUTCOME_CHOSEN, 3 },
	{ "a read was answered", &paxos_set, PAXOS_CMD_READ, PAXOS_A_OUTCOME,
	  PAXOS_NL_OUTCOME_CHOSEN, PAXOS_NL_OUTCOME_CHOSEN, 0 },
	{ "a store was changed", &paxos_kv_set, PAXOS_KV_CMD_TXN,
	  PAXOS_KV_A_REVISION, 1, UINT64_MAX, 0 },
	{ "a lease was granted", &paxos_kv_set, PAXOS_KV_CMD_GRANT,
	  PAXOS_KV_A_LEASE, 1, UINT64_MAX, 0 },
};
#define STATES (sizeof(states) / sizeof(states[0]))
_Static_assert(STATES <= STATES_MAX, "room in struct totals");

static uint64_t number_of(const void *bytes, size_t len)
{
	uint64_t number = 0;

	memcpy(&number, bytes, len < sizeof(number) ? len : sizeof(number));
	return number;
}

const struct said *fuzz_said(struct fuzz *fuzz, const struct attribute_set *set,
			     unsigned int type)
{
	const struct memory *memory = fuzz_memory(fuzz);
	unsigned int count = memory->count[set->number][type];

	if (!count)
		return NULL;
	if (count > KEPT)
		count = KEPT;
	return &memory->said[set->number][type][fuzz_draw(fuzz, count)];
}

uint64_t fuzz_known(struct fuzz *fuzz, const struct attribute_set *set,
		    unsigned int type)
{
	const struct memory *memory = fuzz_memory(fuzz);
	unsigned int count = memory->count[set->number][type];
	const struct said *said;

	if (!count)
		return 0;
	said = &memory->said[set->number][type][(count - 1) % KEPT];
	return number_of(said->bytes, said->len);
}

static void remember(struct memory *memory, const struct attribute_set *set,
		     const void *payload, size_t len)
{
	const struct nlattr *attr;
	struct said *said;
	unsigned int type;
	uint8_t *count;

	mnl_attr_for_each_payload(payload, len) {
		type = mnl_attr_get_type(attr);
		if (type > set->max || !set->attributes[type].name)
			genl_fail("an answer has attribute %u of set %u", type,
				  set->number);
		if (set->attributes[type].holds == NEST)
			remember(memory, set->attributes[type].nest,
				 mnl_attr_get_payload(attr),
				 mnl_attr_get_payload_len(attr));
		if (mnl_attr_get_payload_len(attr) > SAID_MAX)
			continue;
		count = &memory->count[set->number][type];
		said = &memory->said[set->number][type][*count % KEPT];
		said->len = mnl_attr_get_payload_len(attr);
		memcpy(said->bytes, mnl_attr_get_payload(attr), said->len);
		/* Goes on in the same place, and is never 0 again. */
		*count = *count == 2 * KEPT - 1 ? KEPT : *count + 1;
	}
}

static const char *command_name(unsigned int number)
{
	const struct family *family = &families[FAMILIES - 1];

	while (number < family->first)
		family--;
	return family->commands[number - family->first].name;
}

static void add(uint64_t *count)
{
	__atomic_fetch_add(count, 1, __ATOMIC_RELAXED);
}

static void look(struct fuzz *fuzz, const struct attribute_set *set,
		 unsigned int cmd, unsigned int group, const struct nlattr *attr)
{
	uint64_t number = number_of(mnl_attr_get_payload(attr),
				    mnl_attr_get_payload_len(attr));
	unsigned int type = mnl_attr_get_type(attr), i;

	for (i = 0; i < STATES; i++)
		if (states[i].set->number == set->number &&
		    states[i].cmd == cmd && states[i].type == type &&
		    (!states[i].group || states[i].group == group) &&
		    number >= states[i].least && number <= states[i].most)
			add(&fuzz->totals->reached[i]);
}

/* What goes wrong later, if at all, is wrong already. */
static void check_status(const uint64_t *now, unsigned int group)
{
	if (now[PAXOS_A_DURABLE] > now[PAXOS_A_LSN])
		genl_fail("group %u: record %llu is on the disk, and the last one is %llu",
			  group, (unsigned long long)now[PAXOS_A_DURABLE],
			  (unsigned long long)now[PAXOS_A_LSN]);
}

/* Who may restart the host: root there, not an ordinary user's. */
static bool is_for_root(unsigned int command)
{
	const struct family *family = &families[1];
	unsigned int cmd;

	if (command < family->first)
		return false;
	cmd = family->commands[command - family->first].cmd;
	return cmd == PAXOS_KV_CMD_FENCE_KEEP ||
	       cmd == PAXOS_KV_CMD_FENCE_ARM ||
	       cmd == PAXOS_KV_CMD_FENCE_WATCHDOG;
}

void fuzz_answer(struct fuzz *fuzz, const struct nlmsghdr *answer,
		 unsigned int host, unsigned int group, unsigned int command)
{
	const size_t head = sizeof(struct genlmsghdr);
	const struct genlmsghdr *genl = mnl_nlmsg_get_payload(answer);
	struct memory *memory = &fuzz->memory[host][group];
	const struct family *family;
	const struct nlattr *attr;
	bool status;

	if (answer->nlmsg_type == NLMSG_ERROR ||
	    answer->nlmsg_type == NLMSG_DONE) {
		if (genl_error(answer) == -ENOENT)
			memory->there = false;
		if (fuzz->verbose)
			fprintf(stderr, "nlfuzz: %s: %s %s\n",
				command_name(command),
				strerrorname_np(-genl_error(answer)) ?: "ok",
				genl_sentence(answer) ?: "");
		add(genl_error(answer) ? &fuzz->totals->refused[command] :
					 &fuzz->totals->ok[command]);
		if (!genl_error(answer) && is_for_root(command))
			genl_fail("an ordinary user was allowed to %s",
				  command_name(command));
		return;
	}
	for (family = families; family < families + FAMILIES; family++)
		if (fuzz_ids[family->number] == answer->nlmsg_type)
			break;
	if (family == families + FAMILIES)
		return;
	status = family == families && genl->cmd == PAXOS_CMD_GROUP_GET &&
		 !(answer->nlmsg_flags & NLM_F_MULTI);
	if (answer->nlmsg_seq)
		add(&fuzz->totals->answers[command]);
	if (status) {
		memory->there = true;
		memset(memory->now, 0, sizeof(memory->now));
	}
	remember(memory, family->set, mnl_nlmsg_get_payload_offset(answer, head),
		 mnl_nlmsg_get_payload_len(answer) - head);
	mnl_attr_for_each(attr, answer, head) {
		look(fuzz, family->set, genl->cmd, group, attr);
		if (status)
			memory->now[mnl_attr_get_type(attr)] =
				number_of(mnl_attr_get_payload(attr),
					  mnl_attr_get_payload_len(attr));
	}
	if (status)
		check_status(memory->now, group);
}

static bool was_done(const struct totals *totals, const struct family *family,
		     unsigned int i)
{
	unsigned int ways = family->commands[i].ways;

	if (is_for_root(family->first + i))
		return totals->refused[family->first + i];
	return !ways || (totals->ok[family->first + i] &&
			 (!(ways & ANSWERS) ||
			  totals->answers[family->first + i]));
}

const char *fuzz_lacks(const struct totals *totals)
{
	const struct family *family;
	unsigned int i;

	for (family = families; family < families + FAMILIES; family++)
		for (i = 0; i < family->count; i++)
			if (!was_done(totals, family, i))
				return family->commands[i].name;
	for (i = 0; i < STATES; i++)
		if (!totals->reached[i])
			return states[i].name;
	return totals->scoped ? NULL : "a scope has had entries chosen";
}

void fuzz_report(const struct totals *totals)
{
	const struct family *family;
	unsigned int i, command;

	printf("%llu times: a scope has had entries chosen\n", (unsigned long long)totals->scoped);
	printf("%-24s %9s %9s %9s\n", "", "ok", "refused", "answers");
	for (family = families; family < families + FAMILIES; family++)
		for (i = 0; i < family->count; i++) {
			command = family->first + i;
			printf("%-8s %-15s %9llu %9llu %9llu%s\n", family->name,
			       family->commands[i].name,
			       (unsigned long long)totals->ok[command],
			       (unsigned long long)totals->refused[command],
			       (unsigned long long)totals->answers[command],
			       was_done(totals, family, i) ? "" : " never done");
		}
	for (i = 0; i < STATES; i++)
		printf("%llu times: %s%s\n",
		       (unsigned long long)totals->reached[i], states[i].name,
		       totals->reached[i] ? "" : ": never reached");
}
