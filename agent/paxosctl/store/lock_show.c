// SPDX-License-Identifier: GPL-2.0
/* lock --show: who holds a lock, since when, and who waits for it. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include "paxosctl/cli/print.h"
#include "recipe.h"

#define OWNER_HOST	63

void lock_owner(char text[LOCK_OWNER_SIZE], time_t since)
{
	char host[OWNER_HOST + 1] = "";

	gethostname(host, sizeof(host) - 1);
	snprintf(text, LOCK_OWNER_SIZE, "host=%s pid=%d since=%lld",
		 *host ? host : "?", getpid(), (long long)since);
}

/**
 * struct wanted - a key of somebody who wants the lock
 * @token: its create revision
 * @pid, @since: 0: not known
 */
struct wanted {
	uint64_t token;
	bool shared;
	char host[OWNER_HOST + 1];
	int pid;
	long long since;
};

struct wanting {
	size_t prefix;
	struct wanted *list;
	size_t n;
};

static void take_wanted(const struct paxos_pair *pair, void *arg)
{
	struct wanting *wanting = arg;
	char text[LOCK_OWNER_SIZE];
	struct wanted *wanted;

	if (pair->key.length <= wanting->prefix)
		return;
	wanting->list = reallocarray(wanting->list, wanting->n + 1,
				     sizeof(*wanting->list));
	if (!wanting->list)
		abort();
	wanted = &wanting->list[wanting->n++];
	memset(wanted, 0, sizeof(*wanted));
	wanted->token = pair->create;
	wanted->shared = ((const char *)pair->key.at)[wanting->prefix] ==
			 PAXOS_KEYS_SHARED;
	snprintf(text, sizeof(text), "%.*s", (int)pair->value.length,
		 (const char *)pair->value.at);
	/* kernel subsystems and older programs do not say who they are */
	if (sscanf(text, "host=%63s pid=%d since=%lld", wanted->host,
		   &wanted->pid, &wanted->since) != 3)
		wanted->host[0] = '\0';
}

static int by_token(const void *a, const void *b)
{
	const struct wanted *left = a, *right = b;

	return (left->token > right->token) - (left->token < right->token);
}

/* @wanting is sorted, so only earlier entries can be in the way. */
static bool holds(const struct wanting *wanting, const struct wanted *wanted)
{
	const struct wanted *other;

	for (other = wanting->list; other < wanted; other++)
		if (paxos_keys_ahead(wanted->token, wanted->shared,
				     other->token, other->shared ?
				     PAXOS_KEYS_SHARED : PAXOS_KEYS_ALONE))
			return false;
	return true;
}

static void show_json(const struct wanted *wanted, bool held)
{
	json_put_object(NULL);
	json_bool("held", held);
	json_bool("shared", wanted->shared);
	json_number("token", wanted->token);
	if (*wanted->host) {
		json_put_string("host", wanted->host);
		json_number("pid", wanted->pid);
		json_number("since", wanted->since);
	} else {
		json_put_null("host");
		json_put_null("pid");
		json_put_null("since");
	}
	json_end();
}

static void show_row(struct table *table, const struct wanted *wanted,
		     bool held)
{
	table_cell(table, "%s%s", held ? "holds" : "waits",
		   wanted->shared ? ", shared" : "");
	if (*wanted->host) {
		table_escaped(table, wanted->host);
		table_cell(table, "%d", wanted->pid);
	} else {
		table_cell(table, "-");
		table_cell(table, "-");
	}
	table_time(table, wanted->since);
	table_cell(table, "%" PRIu64, wanted->token);
}

int lock_show(struct store *store, const char *prefix)
{
	struct table table = { .columns = 5, .right = 0x14 };
	struct wanting wanting = { .prefix = strlen(prefix) };
	int result;
	size_t i;

	result = recipe_each(store, prefix, take_wanted, &wanting);
	if (!result && !wanting.n)
		result = wrong(store->arguments, "nobody holds it");
	if (result) {
		free(wanting.list);
		return result;
	}
	qsort(wanting.list, wanting.n, sizeof(*wanting.list), by_token);
	if (!print_json)
		table_titles(&table, "|HOST|PROCESS|SINCE|TOKEN");
	for (i = 0; i < wanting.n; i++) {
		const struct wanted *wanted = &wanting.list[i];

		if (print_json)
			show_json(wanted, holds(&wanting, wanted));
		else
			show_row(&table, wanted, holds(&wanting, wanted));
	}
	if (!print_json)
		table_print(&table, "");
	free(wanting.list);
	return EXIT_FINE;
}
