// SPDX-License-Identifier: GPL-2.0
/* kv grants: what the kernel of this host lets users and groups do. */
#include <grp.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdlib.h>
#include "lib/grants.h"
#include "lib/module_missing.h"
#include "kv.h"
#include "paxosctl/cli/subcommands.h"

static const char *name_of(const struct paxos_grant *grant)
{
	/* cppcheck-suppress getgrgidCalled ; there is only one thread */
	const struct group *group = grant->group ? getgrgid(grant->id) : NULL;
	/* cppcheck-suppress getpwuidCalled */
	const struct passwd *user = grant->group ? NULL : getpwuid(grant->id);

	return group ? group->gr_name : user ? user->pw_name : NULL;
}

static void take_json(void *context, const struct paxos_grant *grant)
{
	(void)context;
	json_put_object(NULL);
	json_number(grant->group ? "gid" : "uid", grant->id);
	json_maybe_string("name", name_of(grant));
	json_bytes("prefix", grant->prefix.at, grant->prefix.length);
	json_bool("write", grant->write);
	json_maybe("quota", (struct maybe){ grant->write, grant->quota });
	json_end();
}

static void take_row(void *context, const struct paxos_grant *grant)
{
	const char *name = name_of(grant), *mark = grant->group ? "@" : "";
	struct table *table = context;
	char *text;

	if (!table->n_cells)
		table_titles(table, "WHO|MAY|PREFIX|QUOTA");
	text = name ? text_escaped(name, strlen(name)) : NULL;
	if (text)
		table_cell(table, "%s%s", mark, text);
	else
		table_cell(table, "%s%" PRIu32, mark, grant->id);
	free(text);
	table_cell(table, "%s", grant->write ? "write" : "read");
	text = text_escaped(grant->prefix.at, grant->prefix.length);
	table_cell(table, "%s", text);
	free(text);
	table_maybe(table, (struct maybe){ grant->write, grant->quota });
}

int run_kv_grants(struct store *store)
{
	struct table table = { .columns = 4, .right = 1 << 3 };
	int error;

	/* A module that is not loaded has none. */
	paxos_client_set_autoload(store->client, false);
	error = paxos_grants_each(store->client, print_json ? take_json : take_row, &table);
	if (table.n_cells)
		table_print(&table, "");
	if (error == -ENOPROTOOPT)
		return EXIT_FINE;
	return store_complain(store, error,
			      error == -EOPNOTSUPP ? MODULE_TOO_OLD : strerror(-error));
}
