// SPDX-License-Identifier: GPL-2.0
/*
 * `paxosctl --complete WORD...` prints what can replace the last WORD. The
 * shell's part is completion/paxosctl.bash; only this file knows what can be
 * completed.
 */
#include <string.h>
#include "lib/paxosclient.h"
#include "paxosctl/failover/fence.h"
#include "paxosctl/failover/hosts.h"

#define KEYS_MAX 200	/* that are offered */

static void offer(const char *candidate, size_t length, const char *start)
{
	if (length && !strncmp(candidate, start, strlen(start)) &&
	    strlen(start) <= length)
		print("%.*s\n", (int)length, candidate);
}

static void offer_groups(const char *start)
{
	struct views views = views_peek();
	char id[16];

	for (unsigned int i = 0; i < views.n; i++) {
		snprintf(id, sizeof(id), "%u", views.views[i].state.id);
		offer(id, strlen(id), start);
	}
	views_free(&views);
}

/* Another host chose this name, and a shell will read it: no quotes, no ; and so on. */
static bool is_harmless(const char *key, size_t length)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "abcdefghijklmnopqrstuvwxyz"
				    "0123456789_./:@%+,=-";
	size_t i;

	for (i = 0; i < length; i++)
		if (!key[i] || !strchr(plain, key[i]))
			return false;
	return length && *key != '-';
}

/* Offer the hosts of all groups: --group may come only later. */
static void offer_hosts(const char *start)
{
	struct views views = views_peek();
	static struct hosts hosts;
	unsigned int i, j;
	char id[16];

	for (i = 0; i < views.n; i++) {
		hosts.state = views.views[i].state;
		hosts_read_names(&hosts);
		for (j = 0; j < hosts.state.n_members; j++) {
			snprintf(id, sizeof(id), "%u", hosts.state.members[j].id);
			offer(id, strlen(id), start);
		}
		for (j = 0; j < hosts.n_names; j++)
			if (is_harmless(hosts.names[j].text, strlen(hosts.names[j].text)))
				offer(hosts.names[j].text, strlen(hosts.names[j].text), start);
	}
	offer("self", 4, start);
	views_free(&views);
}

static void offer_keys_of(uint32_t group, const char *start)
{
	struct paxos_client *client = paxos_client_open(group);
	const struct paxos_result *keys;
	size_t i;

	if (!client)
		return;
	paxos_client_set_long_keys(client, true);
	keys = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL | PAXOS_F_KEYS,
		.key = paxos_string(start),
		.limit = KEYS_MAX,
	});
	for (i = 0; i < keys->n_pairs; i++) {
		const struct paxos_bytes key = keys->pairs[i].key;

		if (is_harmless(key.at, key.length))
			offer(key.at, key.length, start);
	}
	paxos_client_close(client);
}

/* Only of stores that this host holds: asking makes it hold another one. */
static void offer_keys(const char *start)
{
	struct views views = views_peek();

	for (unsigned int i = 0; i < views.n; i++)
		if (fence_holds_store(&views.views[i].state))
			offer_keys_of(views.views[i].state.id, start);
	views_free(&views);
}

/* Offer what @value, as --help names it, can be. */
static void offer_value(const char *value, const char *start)
{
	size_t length;

	value += *value == '[';
	if (!strncmp(value, "GROUP", 5))
		offer_groups(start);
	else if (!strncmp(value, "HOST", 4) || !strncmp(value, "OLD", 3))
		offer_hosts(start);
	else if (!strncmp(value, "KEY", 3))
		offer_keys(start);
	else if (!strncmp(value, "FILE", 4) || !strcmp(value, "DIRECTORY"))
		print(":file\n");
	else if (strchr(value, '|') && *value >= 'a')
		for (;; value += length + 1) {
			length = strcspn(value, "|]");
			offer(value, length, start);
			if (value[length] != '|')
				break;
		}
}

/* Offer first or second words of the subcommands. */
static void offer_commands(const char *first, const char *start)
{
	const struct command *command;
	const char *name, *last = "";
	size_t length, last_length = 0;

	for (command = commands; command->name; command++) {
		name = command->name;
		length = strcspn(name, " ");
		if (first) {
			if (strlen(first) != length || !name[length] ||
			    strncmp(name, first, length))
				continue;
			name += length + 1;
			length = strlen(name);
		}
		/* The words of a family stand together in the table. */
		if (length == last_length && !strncmp(name, last, length))
			continue;
		last = name;
		last_length = length;
		offer(name, length, start);
	}
}

static const struct option_spec *find_option(const struct command *command,
					     const char *word)
{
	const struct option_spec *spec;

	if (word[0] != '-')
		return NULL;
	for (spec = command->options; spec->name; spec++)
		if (word[1] == '-' ? !strcmp(word + 2, spec->name) :
		    spec->letter && word[1] == spec->letter && !word[2])
			return spec;
	return NULL;
}

static void offer_options(const struct command *command, const char *start)
{
	const struct option_spec *spec;
	char name[64];

	for (spec = command->options; spec->name; spec++) {
		snprintf(name, sizeof(name), "--%s", spec->name);
		offer(name, strlen(name), start);
	}
	offer("--json", 6, start);
	offer("--help", 6, start);
}

void complete(int n_words, char **words)
{
	const struct option_spec *spec = NULL;
	const struct command *command;
	const char *start, *operand;
	int named, i;

	while (n_words > 1 && words[0][0] == '-') {
		words++;
		n_words--;
	}
	start = n_words ? words[n_words - 1] : "";
	if (n_words < 2) {
		offer_commands(NULL, start);
		offer("help", 4, start);
		if (*start == '-') {
			offer("--json", 6, start);
			offer("--help", 6, start);
		}
		return;
	}
	if (!strcmp(words[0], "help")) {
		if (n_words == 2)
			offer("--all", 5, start);
		if (n_words <= 3)
			offer_commands(n_words == 3 ? words[1] : NULL, start);
		return;
	}
	command = command_find(n_words - 1, words, &named);
	if (!command) {
		if (n_words == 2)
			offer_commands(words[0], start);
		return;
	}
	operand = command->operands;
	for (i = named; i < n_words - 1; i++) {
		/* from there on it is another program's command line */
		if (!strcmp(words[i], "--") && strstr(command->operands, "--")) {
			print(i == n_words - 2 ? ":command\n" : ":file\n");
			return;
		}
		spec = find_option(command, words[i]);
		if (spec && spec->value && i + 1 < n_words - 1)
			i++;
		else if (words[i][0] != '-')
			operand = strchr(operand, ' ') ? strchr(operand, ' ') + 1 : "";
	}
	spec = find_option(command, words[n_words - 2]);
	if (spec && spec->value)
		offer_value(spec->value, start);
	else if (*start == '-')
		offer_options(command, start);
	else
		offer_value(operand, start);
}
