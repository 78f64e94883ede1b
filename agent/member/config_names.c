// SPDX-License-Identifier: GPL-2.0
/*
 * Members whose Address is a host name. A restart must not depend on DNS, which may be
 * down after a power cut or have dropped a dead host. So the agent keeps the last answers
 * in its state directory, as lines of "NAME ADDRESS".
 */
#include <stdio.h>
#include <string.h>
#include "base/whole_file.h"
#include "member/config_keys.h"

#define CACHE		"/host-names"
#define LINE_SIZE	(ADDRESS_TEXT_SIZE + ADDRESS_NAME_SIZE + 1)

static bool names_recall(const struct config *config, const char *name,
			 union address *address)
{
	char path[PATH_MAX + sizeof(CACHE)], line[LINE_SIZE], *rest;
	bool found = false;
	FILE *file;

	snprintf(path, sizeof(path), "%s" CACHE, config->state_directory);
	file = fopen(path, "re");
	if (!file)
		return false;
	while (!found && fgets(line, sizeof(line), file) && strchr(line, '\n')) {
		rest = line;
		found = !strcmp(strsep(&rest, " "), name) && rest &&
			!address_parse(address, strsep(&rest, "\n"));
	}
	fclose(file);
	return found;
}

int config_names_save(const struct config *config)
{
	char text[PAXOS_NL_MEMBERS_MAX * LINE_SIZE], name[ADDRESS_NAME_SIZE];
	char path[PATH_MAX + sizeof(CACHE)];
	bool changed = false;
	union address saved;
	size_t length = 0;
	unsigned int i;

	for (i = 0; i < config->n_members; i++) {
		const union address *address = &config->members[i].address;

		if (!config->names[i][0])
			continue;
		changed |= !names_recall(config, config->names[i], &saved) ||
			   !address_same(&saved, address);
		length += sprintf(text + length, "%s %s\n", config->names[i],
				  address_name(address, name));
	}
	if (!length)
		return 0;
	snprintf(path, sizeof(path), "%s" CACHE, config->state_directory);
	if (changed && whole_file_write(path, text, length))
		return -1;
	/* An earlier process may have written it, and got no further. */
	return whole_file_sync(path);
}

static int names_resolve_one(struct parser *parser, unsigned int i, int family)
{
	struct config *config = parser->config;
	union address *address = &config->members[i].address;
	const size_t used = strlen(config->warning);
	const char *name = config->names[i], *should;
	const uint8_t id = config->members[i].id;
	char last[ADDRESS_NAME_SIZE];
	union address saved;
	const bool known = names_recall(config, name, &saved);

	parser->looked_up = true;
	should = address_resolve(address, name, ADDRESS_PORT, family);
	if (!should && known && address_loopback(address) &&
	    !address_loopback(&saved))
		should = "a host name that does not resolve to a loopback address";
	if (!should)
		return 0;
	if (!known && id != config->self && parser->optional >> (id - 1) & 1) {
		config->omitted |= 1ULL << (id - 1);
		address->any.sa_family = AF_UNSPEC;
		snprintf(config->warning + used, sizeof(config->warning) - used,
			 "%s%s should be %s; member %u is not contacted there",
			 used ? ". " : "", name, should, id);
		return 0;
	}
	if (!known)
		return config_wrong(parser, parser->member_at[i],
				    "Address must be %s", should);
	*address = saved;
	snprintf(config->warning + used, sizeof(config->warning) - used,
		 "%s%s should be %s; using its last known address, %s",
		 used ? ". " : "", name, should, address_name(address, last));
	return 0;
}

/* IPv4, unless a member is known to need IPv6. */
static int names_family(const struct config *config)
{
	unsigned int i;

	for (i = 0; i < config->n_members; i++)
		if (config->members[i].address.any.sa_family == AF_INET6)
			return AF_INET6;
	return AF_INET;
}

static void names_drop_omitted(struct parser *parser)
{
	struct config *config = parser->config;
	unsigned int i, n = 0;

	for (i = 0; i < config->n_members; i++) {
		if (config->omitted >> (config->members[i].id - 1) & 1)
			continue;
		config->members[n] = config->members[i];
		memmove(config->names[n], config->names[i], sizeof(config->names[n]));
		parser->member_at[n] = parser->member_at[i];
		parser->second_at[n++] = parser->second_at[i];
	}
	config->n_members = n;
}

int config_names_resolve(struct parser *parser)
{
	const struct config *running = parser->running;
	struct config *config = parser->config;
	unsigned int i;
	int family;

	/* A reload cannot move a member, so it looks up only new names. */
	for (i = 0; running && i < config->n_members; i++) {
		const struct config_member *was = config_member(running, config->members[i].id);

		if (was && config->names[i][0] &&
		    !strcmp(config->names[i], running->names[was - running->members]))
			config->members[i].address = was->address;
	}
	do {
		family = names_family(config);
		for (i = 0; i < config->n_members; i++)
			if (config->names[i][0] &&
			    config->members[i].address.any.sa_family != family &&
			    names_resolve_one(parser, i, family))
				return -1;
		names_drop_omitted(parser);
	} while (family != names_family(config));
	return 0;
}
