// SPDX-License-Identifier: GPL-2.0
/* failover add, show and remove: the shared definition of a service. */
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include "base/child.h"
#include "base/plain_text.h"
#include "failover.h"
#include "paxosctl/cli/subcommands.h"

static int join_operands(const struct arguments *arguments, char **text)
{
	size_t size;
	FILE *lines;

	for (unsigned int i = 1; i < arguments->n_operands; i++)
		if (!strchr(arguments->operands[i], '='))
			return wrong(arguments, "'%s' is not KEY=VALUE: put quotes around a setting that has spaces",
				     arguments->operands[i]);
	lines = open_memstream(text, &size);
	for (unsigned int i = 1; lines && i < arguments->n_operands; i++)
		fprintf(lines, "%s\n", arguments->operands[i]);
	return lines && !fclose(lines) ? EXIT_FINE : wrong(arguments, "out of memory");
}

/* The caller frees *@text. */
static int definition_given(const struct arguments *arguments, char **text)
{
	const char *path = argument(arguments, "file"), *fault;
	struct paxos_bytes bytes;

	if (!path == (arguments->n_operands == 1))
		return wrong(arguments, "give either settings, such as Address=192.0.2.20/24, or --file");
	if (!path)
		return join_operands(arguments, text);
	if (value_read(arguments, path, &bytes))
		return EXIT_ERROR;
	*text = plain_text(bytes.at, bytes.length, &fault);
	return *text ? EXIT_FINE : wrong(arguments, "%s: %s", path, fault);
}

static int definition_read(struct store *store, const char *name)
{
	const struct paxos_result *list;

	if (!placement_name_fits(name))
		return wrong(store->arguments, "'%s': a name has up to 64 letters, digits, _ . and -", name);
	list = placement_read(store->client, name, 0, &service);
	return store_complain(store, list->error, list->text);
}

/* The program that will read it says what is wrong. */
static int run_checker(const struct arguments *arguments, const char *const *words, const char *text)
{
	const int fd = memfd_create("definition", MFD_CLOEXEC);
	const ssize_t length = strlen(text);
	int status = -1, error;

	if (fd >= 0 && pwrite(fd, text, length, 0) == length)
		status = child_wait(child_spawn(&(struct child_setup){ .flags = CHILD_SBIN, .fds = { fd, 1, 2 } },
						words));
	error = errno;
	if (fd >= 0)
		close(fd);
	if (status < 0)
		return wrong(arguments, "cannot run paxos-failover: %s", strerror(error));
	return status ? wrong(arguments, "nothing was changed") : EXIT_FINE;
}

static int definition_check(const struct arguments *arguments, const char *name, const char *text)
{
	const char *words[PAXOS_NL_MEMBERS_MAX + 4] = { "paxos-failover", "--check-shared", name };
	static char hosts[PAXOS_NL_MEMBERS_MAX + 1][PLACEMENT_KEY];
	int n = 3;

	if (strlen(text) > PLACEMENT_DEFINITION)
		return wrong(arguments, "a definition may have %d bytes, and this one has %zu: remove some comments",
			     PLACEMENT_DEFINITION, strlen(text));
	for_each_host(id) {
		snprintf(hosts[id], sizeof(hosts[id]), "%u=%s", id, service.hosts[id].report.name);
		if (service.hosts[id].report.role)
			words[n++] = hosts[id];
	}
	return run_checker(arguments, words, text);
}

/* The hosts find what this misses: local files, and a definition that is added meanwhile. */
static int definition_compare(struct store *store, const char *name, const char *text)
{
	const struct paxos_result *list = placement_list(store->client, NULL, 0);
	int result = store_complain(store, list->error, list->text);
	char other[PLACEMENT_NAME];

	for (const struct paxos_pair *pair = list->pairs; !result && pair < list->pairs + list->n_pairs; pair++)
		if (placement_is_definition(pair, other) && strcmp(other, name) &&
		    pair->value.length <= PLACEMENT_DEFINITION)
			result = run_checker(store->arguments, (const char *[]){
				"paxos-failover", "--check-apart", name, other, pair->value.at, NULL,
			}, text);
	return result;
}

static int definition_put(struct store *store, const char *name, const char *text)
{
	char define[PLACEMENT_KEY], known[PLACEMENT_KEY];

	return store_txn(store, (struct paxos_item[]){
		paxos_put(PAXOS_KV_SECTION_THEN, placement_key(define, name, "define", 0),
			  paxos_string(text), 0),
		paxos_put(PAXOS_KV_SECTION_THEN, placement_key(known, name, "known", 0),
			  paxos_string(""), 0),
	}, 2);
}

int run_failover_add(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	const char *name = arguments->operands[0];
	char *text = NULL;
	const int result = definition_given(arguments, &text) ?: definition_read(store, name) ?:
			   definition_check(arguments, name, text) ?: definition_compare(store, name, text) ?:
			   definition_put(store, name, text);

	free(text);
	if (result)
		return result;
	tell("%s is defined for the cluster\n", name);
	if (!service.shared && (service.owner || service_has_report(0)))
		tell("a host with the file /etc/paxos/%s.failover goes on using that\n", name);
	else if (service.owner)
		tell("new parts apply once it has moved, or has been stopped and started\n");
	if (service.owner || service.mode == PLACEMENT_STOPPED)
		return EXIT_FINE;
	return service_await_start(store, name);
}

int run_failover_show(struct store *store)
{
	const char *name = store->arguments->operands[0], *text;
	char key[PLACEMENT_KEY];
	size_t length;
	const int result = service_read(store, name, "") ?: store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_GET, .key = placement_key(key, name, "define", 0),
	});

	if (result)
		return result;
	if (!store->result->n_pairs)
		return wrong(store->arguments, "%s has no shared definition: see /etc/paxos/%s.failover on its hosts",
			     name, name);
	text = store->result->pairs->value.at;
	if (print_json) {
		json_put_object(NULL);
		json_put_string("service", name);
		json_bytes("definition", text, store->result->pairs->value.length);
		json_end();
		return EXIT_FINE;
	}
	/* So that failover add takes it again, tabs and backslashes stay. */
	for (; *text; text += length) {
		length = strcspn(text, "\n\t\\");
		if (length)
			print_escaped(text, length);
		else
			print_raw(text, ++length);
	}
	return EXIT_FINE;
}

/* Without its definition, no host of a shared service claims it. A repeated command goes on. */
int run_failover_remove(struct store *store)
{
	const char *name = store->arguments->operands[0];
	int result = service_read(store, name, "");

	if (!result && service.shared)
		result = service_set(store, name, "define", 0, NULL);
	/* Otherwise it has local files, and forget says what to do. */
	if (!result && (service.shared || service.hosts[service.owner].report.role != ROLE_RUNNING))
		result = service_await_stop(store, name);
	while (!result && service_has_report(0) && service_nap())
		result = service_read(store, name, "");
	return result ?: run_failover_forget(store);
}
