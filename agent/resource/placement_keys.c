// SPDX-License-Identifier: GPL-2.0
/* The format of the keys that placement.h lists. Unknown fields and words are skipped. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "base/plain_text.h"
#include "placement.h"

const char *const role_names[ROLES] = {
	[ROLE_ABSENT] = "absent",
	[ROLE_STANDBY] = "standby",
	[ROLE_STARTING] = "starting",
	[ROLE_RUNNING] = "running",
	[ROLE_STOPPING] = "stopping",
};

const char *const placement_modes[PLACEMENT_MODES] = {
	[PLACEMENT_NORMAL] = "normal",
	[PLACEMENT_PAUSED] = "paused",
	[PLACEMENT_STOPPED] = "stopped",
};

bool placement_name_fits(const char *name)
{
	const size_t length = strlen(name);

	return length && length <= PAXOS_VOLUME_NAME_MAX &&
	       strspn(name, PAXOS_VOLUME_LETTERS) == length && *name != '.' && *name != '-';
}

struct paxos_bytes placement_key(char key[PLACEMENT_KEY], const char *name,
				 const char *field, uint8_t host)
{
	if (field)
		snprintf(key, PLACEMENT_KEY, PLACEMENT_KEYS "%s/%s/%u", name, field, host);
	else
		snprintf(key, PLACEMENT_KEY, PLACEMENT_KEYS "%s/", name);
	return paxos_string(key);
}

void placement_write_report(char text[PLACEMENT_LINE], const struct host_report *report)
{
	snprintf(text, PLACEMENT_LINE, "%s settled=%d digest=%x name=%s trouble=%s",
		 role_names[report->role], report->settled, report->digest,
		 *report->name ? report->name : "-", report->trouble);
}

static void parse_report(struct host_report *report, const char *text)
{
	const char *trouble = strstr(text, " trouble=");
	unsigned int settled;
	char role[16];

	if (!trouble || sscanf(text, "%15s settled=%1u digest=%8x name=%64s", role, &settled,
			       &report->digest, report->name) != 4)
		return;
	report->settled = settled;
	snprintf(report->trouble, PLACEMENT_TEXT, "%s", trouble + strlen(" trouble="));
	for (enum role i = 0; i < ROLES; i++)
		if (!strcmp(role, role_names[i]))
			report->role = i;
}

static uint8_t parse_id(const char *text)
{
	const unsigned long id = strtoul(text, NULL, 10);

	return id <= PAXOS_NL_MEMBERS_MAX ? id : 0;
}

static void take_field(struct placement *placement, const char *field, uint8_t id,
		       const struct paxos_pair *pair)
{
	struct placement_host *host = &placement->hosts[id];
	char value[PLACEMENT_LINE], *check;

	plain_ascii(value, sizeof(value), pair->value.at, pair->value.length);
	/* 1.6 stored a check's output, and a failure stays on record. */
	check = strstr(value, PLACEMENT_CHECK ":");
	if (check)
		check[strlen(PLACEMENT_CHECK)] = '\0';
	if (id && !strcmp(field, "host")) {
		parse_report(&host->report, value);
	} else if (id && !strcmp(field, "failed")) {
		if (sscanf(value, "%4u %255[^\n]", &host->failures, host->failure) < 1)
			host->failures = 0;
	} else if (!strcmp(field, "owner")) {
		placement->owner = parse_id(value);
		placement->owner_lease = pair->lease;
	} else if (!strcmp(field, "stop")) {
		placement->stop.host = sscanf(value, "%*u %10u", &placement->stop.ms) == 1 ?
				       parse_id(value) : 0;
		placement->stop.mod = pair->mod;
	} else if (!strcmp(field, "prefer")) {
		placement->prefer = parse_id(value);
	} else if (!strcmp(field, "move")) {
		placement->move = parse_id(value);
	} else if (!strcmp(field, "last")) {
		placement->last.host = sscanf(value, "%*u %19" SCNu64, &placement->last.moves) == 1 ?
				       parse_id(value) : 0;
		placement->last.mod = pair->mod;
	} else if (!strcmp(field, "mode")) {
		for (enum placement_mode mode = 0; mode < PLACEMENT_MODES; mode++)
			if (!strcmp(value, placement_modes[mode]))
				placement->mode = mode;
		placement->mode_mod = pair->mod;
	} else if (!strcmp(field, "define")) {
		placement->shared = true;
	} else if (!strcmp(field, "known")) {
		placement->known = true;
	} else if (!strcmp(field, "stuck")) {
		placement->stuck = strtoull(value, NULL, 10);
	}
}

static void begin_service(struct placement *placement, const char *name, uint64_t drained)
{
	const bool maintenance = placement->maintenance;

	memset(placement, 0, sizeof(*placement));
	placement->maintenance = maintenance;
	snprintf(placement->name, sizeof(placement->name), "%s", name);
	placement->drained = drained;
}

/* Returns the key's HOST, or -1 if it is not one of ours. */
static int split_key(const struct paxos_pair *pair, char name[PLACEMENT_NAME], char field[16])
{
	char key[PLACEMENT_KEY], id[4];

	plain_ascii(key, sizeof(key), pair->key.at, pair->key.length);
	if (!paxos_keys_owner(pair->key.at, pair->key.length, 0) ||
	    sscanf(key, PLACEMENT_KEYS "%71[^/]/%15[^/]/%3s", name, field, id) != 3)
		return -1;
	return parse_id(id);
}

bool placement_is_definition(const struct paxos_pair *pair, char name[PLACEMENT_NAME])
{
	int length = 0;

	return sscanf(pair->key.at, PLACEMENT_KEYS "%64[^/]/define/0%n", name, &length) == 1 &&
	       (size_t)length == pair->key.length && placement_name_fits(name);
}

static uint64_t take_drained(const struct paxos_result *list, size_t *at)
{
	char name[PLACEMENT_NAME], field[16];
	uint64_t drained = 0;

	for (; *at < list->n_pairs; ++*at) {
		const int id = split_key(&list->pairs[*at], name, field);

		if (id >= 0 && strcmp(name, PLACEMENT_ALL))
			break;
		if (id > 0 && !strcmp(field, "drain"))
			drained |= 1ULL << (id - 1);
	}
	return drained;
}

bool placement_next(struct placement *placement, const struct paxos_result *list, size_t *at)
{
	char name[PLACEMENT_NAME], field[16];
	bool found = false;

	if (!*at)
		placement->drained = take_drained(list, at);
	for (; *at < list->n_pairs; ++*at) {
		const int id = split_key(&list->pairs[*at], name, field);

		if (id < 0)
			continue;
		if (!found)
			begin_service(placement, name, placement->drained);
		else if (strcmp(name, placement->name))
			break;
		found = true;
		take_field(placement, field, id, &list->pairs[*at]);
	}
	return found;
}

const struct paxos_result *placement_list(struct paxos_client *client, const char *name,
					  uint32_t flags)
{
	char prefix[PLACEMENT_KEY];

	return paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | flags,
		.key = name ? placement_key(prefix, name, NULL, 0) : paxos_string(PLACEMENT_KEYS),
	});
}

const struct paxos_result *placement_read_maintenance(struct paxos_client *client, uint32_t flags,
						      struct placement *placement)
{
	const struct paxos_result *list = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST, .flags = flags, .key = paxos_string(PAXOS_KEYS_MAINTENANCE),
	});

	if (!list->error)
		placement->maintenance = list->n_pairs;
	return list;
}

const struct paxos_result *placement_read(struct paxos_client *client, const char *name,
					  uint32_t flags, struct placement *placement)
{
	const struct paxos_result *list = placement_list(client, PLACEMENT_ALL, flags);
	const uint64_t drained = take_drained(list, &(size_t){ 0 });

	if (!list->error)
		list = placement_read_maintenance(client, PAXOS_F_LOCAL, placement);
	if (!list->error)
		list = placement_list(client, name, PAXOS_F_LOCAL);
	if (list->error)
		return list;
	if (!placement_next(placement, list, &(size_t){ 0 }))
		begin_service(placement, name, 0);
	placement->drained = drained;
	return list;
}
