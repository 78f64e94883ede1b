// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "migrate/show.h"
#include "v2.h"

#define LEFT "paxos-etcd has no v2 API, so they stay behind"

/* Read the start of the list of all v2 keys into @page. Returns the status of HTTP, or 0. */
static int v2_list(const struct client *client, char *page, size_t size)
{
	struct channel channel = {
		.credentials = client->channel.credentials, .secure = client->channel.secure,
		.http1 = true, .fd = -1,
	};
	size_t length = 0;
	ssize_t n;
	int status;

	n = snprintf(page, size, "GET /v2/keys/?recursive=true HTTP/1.0\r\nHost: %s\r\n\r\n",
		     client->channel.authority);
	channel_allow(&channel, client->call_ms);
	if (!channel_open(&channel, client->endpoint) && !channel_write(&channel, (void *)page, n))
		while (length < size - 1 &&
		       (n = channel_read(&channel, page + length, size - 1 - length, true)) > 0)
			length += n;
	channel_close(&channel);
	page[length] = '\0';
	return sscanf(page, "HTTP/1.%*c %3d", &status) == 1 ? status : 0;
}

void v2_check(const struct remote *remote, bool allowed)
{
	static const char mark[] = "{\"key\":\"";	/* in a string, quotes are escaped */
	static char page[1 << 16];
	const int status = v2_list(&remote->client, page, sizeof(page));
	const char *at = page;
	unsigned int found;

	for (found = 0; found < SHOWN_MAX && (at = strstr(at, mark)); found++) {
		at += strlen(mark);
		show("v2 key '%s'", show_bytes((struct bytes){ (void *)at, strcspn(at, "\"") }));
	}
	if (found && !allowed)
		errx(EXIT_FAILURE,
		     "%s has v2 keys. " LEFT ". Move their clients to v3 first, then use --allow-v2-keys",
		     remote->name);
	if (found)
		warnx("warning: %s has v2 keys. " LEFT, remote->name);
	else if (status != 404)
		warnx("warning: %s may have v2 keys that cannot be listed. " LEFT, remote->name);
}
