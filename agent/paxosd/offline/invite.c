// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "agent.h"
#include "base/config_lines.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "kernel/members.h"
#include "member/relay.h"
#include "membership/execute.h"
#include "offline/invite.h"
#include "runtime/wait.h"
#include "snapshot/configuration.h"

#define CHANGE_MS	10000
#define AGAIN_MS	50

static uint8_t member_at(const struct group_state *state, const union address *address,
			 uint64_t elsewhere)
{
	unsigned int i;

	for (i = 0; i < state->n_members; i++)
		if (address_same(&state->members[i].address, address) &&
		    !(elsewhere >> (state->members[i].id - 1) & 1))
			return state->members[i].id;
	return 0;
}

static uint64_t former_ids(struct netlink *netlink, uint32_t group)
{
	uint8_t checkpoint[WAL_CHECKPOINT_MAX];
	struct configuration chosen;
	uint32_t length;
	uint64_t slot;

	if (group_checkpoint(netlink, group, &slot, checkpoint, &length) || !slot ||
	    configuration_of_checkpoint(&chosen, checkpoint, length))
		return 0;
	return chosen.gone;
}

/*
 * One above the highest that was ever used, so that a repeated removal cannot hit the new host.
 * After 64, the lowest that is free.
 */
static uint8_t free_id(const struct group_state *state, uint64_t former)
{
	uint8_t id = state->members[state->n_members - 1].id + 1;

	while (id <= PAXOS_NL_MEMBERS_MAX && former >> (id - 1))
		id++;
	if (id > PAXOS_NL_MEMBERS_MAX)
		for (id = 1; members_find(state, id);)
			id++;
	return id;
}

/* Does a quorum confirm that @epoch is the latest? A leader alone may have been deposed. */
static bool is_current(struct netlink *netlink, uint32_t group, uint32_t epoch)
{
	struct relay_answer read;
	struct group_state state;

	mnl_attr_put_u32(netlink_begin(netlink, PAXOS_CMD_READ, group), PAXOS_A_TIMEOUT, CHANGE_MS);
	if (netlink_send(netlink))
		return false;
	relay_finish(netlink, &read);
	return read.outcome == PAXOS_NL_OUTCOME_CHOSEN &&
	       !group_get(netlink, group, &state) && state.epoch == epoch;
}

/* Other changes may be under way, and this host may not have learned of them yet. */
static bool is_transient(const struct relay_answer *answer)
{
	switch (le16toh(answer->error)) {
	case 0:
		return answer->status != RELAY_DECLINED;
	case EAGAIN:
	case EEXIST:
	case EINPROGRESS:
	case ENOLINK:
	case ENOTUNIQ:
		return true;
	default:
		return false;
	}
}

/*
 * Returns the id of the member at @address, which is added if need be; or 0.
 * This host may lag, or have an address from an outdated file, so the leader must confirm it.
 * A leader before 1.6 would take that question for a move, unless the address is taken.
 */
static uint8_t add(struct netlink *netlink, const struct config *config,
		   struct group_state *state, const union address *address)
{
	struct relay_request request = {
		.command = RELAY_MEMBER,
		.exclusive = true,
		.timeout = htole32(CHANGE_MS),
	};
	struct relay_answer answer;
	uint64_t end = 0, elsewhere = 0, bit;
	uint32_t epoch = 0;
	bool taken = false;
	uint8_t unused;

	relay_set_address(&request, address);
	do {
		if (state->epoch != epoch)
			end = agent_now() + CHANGE_MS * 1000000ULL;
		epoch = state->epoch;
		request.leader = state->leader;
		unused = free_id(state, former_ids(netlink, config->group));
		taken |= unused > PAXOS_NL_MEMBERS_MAX;
		request.member = (taken ? member_at(state, address, elsewhere) : 0) ?: unused;
		if (request.member > PAXOS_NL_MEMBERS_MAX) {
			snprintf(answer.text, sizeof(answer.text), "it is full");
			break;
		}
		bit = 1ULL << (request.member - 1);
		/* A leader that ignores .exclusive must not demote a voter. */
		request.role = state->voters & bit ? PAXOS_NL_ROLE_VOTER : PAXOS_NL_ROLE_LEARNER;
		relay_ask(config, &request, &answer);
		if (le16toh(answer.error) == EALREADY && !is_current(netlink, config->group, epoch))
			answer = (struct relay_answer){ .status = RELAY_UNKNOWN };
		if (answer.status == RELAY_ANSWERED &&
		    (answer.epoch || le16toh(answer.error) == EALREADY))
			return request.member;
		if (le16toh(answer.error) == EEXIST)
			elsewhere |= bit;
		taken = le16toh(answer.error) == ENOTUNIQ;
		agent_sleep(AGAIN_MS);
	} while (is_transient(&answer) && agent_now() < end &&
		 !group_get(netlink, config->group, state));
	say_error("cannot add the host to group %u: %s. It is safe to try again", config->group,
		  *answer.text ? answer.text : "the change was not confirmed in time");
	return 0;
}

static void print_key(const char *name, const uint8_t key[PAXOS_KEY_SIZE])
{
	char text[sodium_base64_ENCODED_LEN(PAXOS_KEY_SIZE, sodium_base64_VARIANT_ORIGINAL)];

	printf("%s = %s\n", name, sodium_bin2base64(text, sizeof(text), key, PAXOS_KEY_SIZE,
						    sodium_base64_VARIANT_ORIGINAL));
	sodium_memzero(text, sizeof(text));
}

/* Copy a line of [Group], unless it is about this host or a key. @arg: is it in [Group]? */
static int print_setting(void *arg, char *line)
{
	static const char *const own[] = { "Self", "Key", "KeyFile", "OtherKey", "OtherKeyFile" };
	bool *in_group = arg;
	unsigned int i;

	line = config_trim(line);
	if (*line == '[') {
		line[strcspn(line, "]")] = '\0';
		*in_group = config_called(config_trim(line + 1), "Group");
		return 0;
	}
	for (i = 0; i < sizeof(own) / sizeof(own[0]); i++)
		if (config_named(line, own[i]))
			return 0;
	if (*in_group && *line && *line != '#' && *line != ';')
		puts(line);
	return 0;
}

static void print_member(uint8_t id, const union address *address)
{
	char name[ADDRESS_NAME_SIZE];

	printf("\n[Member]\nId = %u\nAddress = %s\n", id, address_name(address, name));
}

/*
 * This kernel may have a silent member at an address from an outdated file, where another
 * member is by now. A file must not list an address twice.
 */
static bool is_displaced(const struct config *config, const struct group_state *state,
			 const struct group_member *member)
{
	const struct group_member *other, *best = NULL;

	for (other = state->members; other < state->members + state->n_members; other++) {
		if (!address_same(&other->address, &member->address))
			continue;
		if (other->id == config->self)
			return other != member;
		if (!best || state->heard[other->id] <= state->heard[best->id])
			best = other;
	}
	return best != member;
}

static int print_file(const struct config *config, const char *path,
		      const struct group_state *state, uint8_t id, const union address *address)
{
	char error[512];
	struct config_lines file = { .path = path, .error = error, .size = sizeof(error) };
	bool in_group = false;
	unsigned int i;
	int result;

	printf("# See paxosd.conf(5).\n[Group]\nSelf = %u\n", id);
	print_key("Key", config->key);
	if (config->two_keys)
		print_key("OtherKey", config->other_key);
	result = config_load(&file, print_setting, &in_group);
	config_unload(&file);
	for (i = 0; i < state->n_members; i++)
		if (state->members[i].id != id && state->members[i].address.any.sa_family &&
		    !address_same(&state->members[i].address, address) &&
		    !is_displaced(config, state, &state->members[i]))
			print_member(state->members[i].id, &state->members[i].address);
	print_member(id, address);
	puts("Role = invited");
	if (result)
		say_error("%s", error);
	else if (fflush(stdout) || ferror(stdout))
		say_error("cannot print the configuration: %s", strerror(errno));
	else
		return 0;
	return -1;
}

static int invite_with(struct netlink *netlink, const struct config *config, const char *path,
		       const union address *address)
{
	struct group_state state;
	uint8_t id;

	if (netlink_open(netlink) || group_get(netlink, config->group, &state)) {
		say_error("cannot read the state of group %u: %s", config->group, netlink->error);
		return -1;
	}
	if (!configuration_has_generations(state.level)) {
		say_error("this needs feature level 5: run paxosctl level. Until then, use paxosctl member add");
		return -1;
	}
	id = add(netlink, config, &state, address);
	if (!id || print_file(config, path, &state, id, address))
		return -1;
	say_notice("that host is member %u. Save the output there, readable only by root, and run paxosd join",
		   id);
	return 0;
}

int invite(const struct config *config, const char *path, const char *text)
{
	const union address *own = &config_member(config, config->self)->address;
	struct netlink netlink = { 0 };
	union address address;
	const char *should;
	int result;

	should = address_resolve(&address, text, address_port(own), own->any.sa_family);
	if (should) {
		say_error("'%s' must be %s", text, should);
		return -1;
	}
	if (isatty(STDOUT_FILENO)) {
		say_error("the output contains the key: redirect it to a file or a pipe");
		return -1;
	}
	if (whole_file_hide(STDOUT_FILENO)) {
		say_error(WHOLE_FILE_NOT_HIDDEN);
		return -1;
	}
	result = invite_with(&netlink, config, path, &address);
	netlink_close(&netlink);
	return result;
}
