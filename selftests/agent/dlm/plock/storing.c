// SPDX-License-Identifier: GPL-2.0
/*
 * Uses the store as the threads of paxos-dlm do. Reads commands, one a line, and
 * answers each with one line.
 *
 * usage: storing GROUP
 *
 *	timeout MS		for the commands that follow
 *	put KEY MOD VALUE	if KEY was last changed in MOD (0: there is none)
 *	del KEY MOD		the same
 *	list PREFIX [quorum]	"KEY=VALUE@MOD ..."
 *	watch PREFIX
 *	unwatch PREFIX
 *	news MS			waits for news: "news" or "quiet"
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "resource/store.h"

static struct store store;

/* The sum of a command: @result as store_txn() returns it, or an error. */
static void say(int result)
{
	if (result < 0)
		printf("%s: %s\n", strerrorname_np(-result), store.error);
	else
		printf("%d %" PRIu64 "\n", result, store.seen);
}

static int show(void *context, const struct store_pair *pair)
{
	(void)context;
	printf("%s=%.*s@%" PRIu64 " ", pair->key, (int)pair->length,
	       (const char *)pair->value, pair->mod);
	return 0;
}

static void change(const char *key, const char *mod, const char *value)
{
	const struct store_if is = { key, strtoull(mod, NULL, 0) };
	const struct store_change change = {
		.key = key, .value = value, .length = value ? strlen(value) : 0,
	};

	say(store_txn(&store, &is, 1, &change, 1));
}

static void list(const char *prefix, bool quorum)
{
	int result = store_list(&store, prefix, quorum, show, NULL);

	if (result)
		say(result);
	else
		printf(".\n");
}

/* Empty news may come, such as that a watch is asked for again. */
static void await(int timeout)
{
	struct pollfd fd = { .fd = store_fd(&store), .events = POLLIN };

	while (poll(&fd, 1, timeout) == 1)
		if (store_changed(&store)) {
			printf("news\n");
			return;
		}
	printf("quiet\n");
}

static void obey(char *line)
{
	char *word[4] = { "", "", "", "" };
	unsigned int n;

	for (n = 0; n < 4; n++) {
		word[n] = strsep(&line, n < 3 ? " \n" : "\n");
		if (!word[n])
			word[n] = "";
	}
	if (!strcmp(word[0], "timeout"))
		say((paxos_client_set_timeout(store.client, atoi(word[1])), 0));
	else if (!strcmp(word[0], "put"))
		change(word[1], word[2], word[3]);
	else if (!strcmp(word[0], "del"))
		change(word[1], word[2], NULL);
	else if (!strcmp(word[0], "list"))
		list(word[1], *word[2]);
	else if (!strcmp(word[0], "watch"))
		say(store_watch(&store, word[1]));
	else if (!strcmp(word[0], "unwatch"))
		say((store_unwatch(&store, word[1]), 0));
	else if (!strcmp(word[0], "news"))
		await(atoi(word[1]));
	else
		printf("what is '%s'?\n", word[0]);
	fflush(stdout);
}

int main(int argc, char **argv)
{
	static char line[1 << 16];
	int error = store_open(&store, argc > 1 ? atoi(argv[1]) : 1);

	if (error) {
		say(error);
		return 1;
	}
	while (fgets(line, sizeof(line), stdin))
		obey(line);
	store_close(&store);
	return 0;
}
