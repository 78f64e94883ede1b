// SPDX-License-Identifier: GPL-2.0
#include <strings.h>
#include <unistd.h>
#include "fence.h"
#include "hosts.h"
#include "resource/placement.h"

static void hosts_add(struct hosts *hosts, uint8_t id, const char *text)
{
	struct host_name *name = hosts->names;

	for (; name < hosts->names + hosts->n_names; name++)
		if (name->id == id && !strcmp(name->text, text))
			return;
	if (!*text || id < 1 || id > PAXOS_NL_MEMBERS_MAX || hosts->n_names == HOST_NAMES_MAX)
		return;
	name->id = id;
	snprintf(name->text, sizeof(name->text), "%s", text);
	hosts->n_names++;
}

static void hosts_add_fenced(struct hosts *hosts, struct paxos_client *client, const char *prefix)
{
	const struct paxos_result *list = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(prefix),
	});
	struct fence_host host;

	for (size_t i = 0; i < list->n_pairs; i++)
		if (pair_owner(&list->pairs[i]) &&
		    fence_host_parse(&host, list->pairs[i].value.at, list->pairs[i].value.length))
			hosts_add(hosts, host.id, host.name);
}

/* A store that cannot be read only means fewer names. */
void hosts_read_names(struct hosts *hosts)
{
	char own[FENCE_NAME_MAX + 1] = "";
	static struct placement service;
	const struct paxos_result *list;
	struct paxos_client *client;

	hosts->n_names = 0;
	gethostname(own, sizeof(own));
	hosts_add(hosts, hosts->state.self, own);
	/* Asking would open a store that is not in use. */
	client = fence_holds_store(&hosts->state) ? paxos_client_open(hosts->state.id) : NULL;
	if (!client)
		return;
	hosts_add_fenced(hosts, client, FENCE_HOST_KEYS);
	hosts_add_fenced(hosts, client, PAXOS_KEYS_FENCE);
	list = placement_list(client, NULL, PAXOS_F_LOCAL);
	for (size_t at = 0; placement_next(&service, list, &at);)
		for_each_host(id)
			if (service.hosts[id].report.role)
				hosts_add(hosts, id, service.hosts[id].report.name);
	paxos_client_close(client);
}

/* These two return sets, by 1 << (id - 1). */
static uint64_t hosts_called(const struct hosts *hosts, const char *text)
{
	uint64_t set = 0;

	for (unsigned int i = 0; i < hosts->n_names; i++)
		if (!strcasecmp(hosts->names[i].text, text))
			set |= 1ULL << (hosts->names[i].id - 1);
	return set;
}

static uint64_t hosts_at(const struct group_state *state, const char *text)
{
	const bool ipv6 = state->n_members && state->members[0].address.any.sa_family == AF_INET6;
	union address wanted, address;
	uint64_t set = 0;

	if (address_resolve(&wanted, text, 0, ipv6 ? AF_INET6 : AF_INET))
		return 0;
	for (unsigned int i = 0; i < state->n_members; i++) {
		for (unsigned int link = 1; link <= 2; link++) {
			address = link == 1 ? state->members[i].address : state->members[i].second;
			if (!address_port(&wanted))
				address_set_port(&address, 0);
			if (address_same(&address, &wanted))
				set |= 1ULL << (state->members[i].id - 1);
		}
	}
	return set;
}

/* List the hosts of @set, as in "1 (alpha), 2 (10.0.0.2:7400)". */
static void hosts_list(const struct hosts *hosts, uint64_t set, char *text, size_t size)
{
	const char *names[PAXOS_NL_MEMBERS_MAX + 1] = { NULL };
	char addresses[PAXOS_NL_MEMBERS_MAX][ADDRESS_NAME_SIZE];
	size_t at = 0;

	for (unsigned int i = 0; i < hosts->state.n_members; i++)
		names[hosts->state.members[i].id] =
			view_address(&hosts->state.members[i], 1, addresses[i]);
	for (unsigned int i = 0; i < hosts->n_names; i++)
		names[hosts->names[i].id] = hosts->names[i].text;
	*text = '\0';
	for_each_host(id)
		if (names[id] && set >> (id - 1) & 1 && at < size)
			at += snprintf(text + at, size - at, "%s%u (%s)", at ? ", " : "", id, names[id]);
}

int host_find(const struct arguments *arguments, uint32_t group, const char *text, uint32_t ms,
	      uint8_t *id)
{
	static struct hosts hosts;
	char choices[768];
	uint64_t number, set, end;
	int result;

	if (parse_number(text, 1, PAXOS_NL_MEMBERS_MAX, &number)) {
		*id = number;
		return EXIT_FINE;
	}
	result = view_read(arguments, &group, &hosts.state);
	if (result)
		return result;
	*id = hosts.state.self;
	if (!strcmp(text, "self"))
		return EXIT_FINE;
	hosts_read_names(&hosts);
	/* A replacement may have the name of a dead member, so neither source overrides the other. */
	set = hosts_called(&hosts, text) | hosts_at(&hosts.state, text);
	for (end = now_ms() + ms; !set && now_ms() < end; set = hosts_called(&hosts, text)) {
		change_nap();
		hosts_read_names(&hosts);
	}
	*id = __builtin_ffsll(set);
	if (__builtin_popcountll(set) == 1)
		return EXIT_FINE;
	hosts_list(&hosts, set ?: ~0ULL, choices, sizeof(choices));
	if (set)
		return wrong(arguments, "'%s' names several hosts; give one of these ids: %s", text,
			     choices);
	return wrong(arguments, "group %u has no host called '%s'; give self or one of %s", group,
		     text, choices);
}
