// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "recipe.h"

int check_name(const struct arguments *arguments, const char *name)
{
	if (*name && strlen(name) <= PAXOS_NAME_MAX && !strchr(name, '/'))
		return EXIT_FINE;
	return wrong(arguments, "'%s': a name has 1 to %d bytes, and no /",
		     name, PAXOS_NAME_MAX);
}

int argument_wait(const struct arguments *arguments, uint32_t *ms, bool *given)
{
	const char *text = argument(arguments, "wait");

	*given = text || argument(arguments, "timeout");
	if (!text)
		return *given ? argument_timeout(arguments, ms) : EXIT_FINE;
	if (argument(arguments, "timeout"))
		return wrong(arguments, "--wait and --timeout mean the same here: give one");
	return argument_time(arguments, "wait", 0, ms);
}

struct filter {
	pair_fn take;
	void *arg;
};

static void take_reserved(const struct paxos_pair *pair, void *arg)
{
	const struct filter *filter = arg;

	if (pair_owner(pair))
		filter->take(pair, filter->arg);
}

int recipe_each(struct store *store, const char *prefix, pair_fn take, void *arg)
{
	struct filter filter = { take, arg };

	return store_each(store, prefix, take_reserved, &filter);
}
