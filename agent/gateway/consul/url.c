// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include "url.h"

#define SCHEME "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-.:"

char *url_public(char *shown, size_t size, const char *url)
{
	const char *rest = url + strspn(url, SCHEME), *at = strrchr(url, '@'), *from, *end;

	/* libcurl accepts a third slash. */
	rest = rest > url && !strncmp(rest - 1, "://", 3) ? rest + strspn(rest, "/") : url;
	from = at ? at + 1 : rest;
	end = rest + strcspn(rest, rest > url ? "?#; \t\n" : "?#; \t\n=\"");
	/* Such as "host=db password=x", or JSON. An @ after a slash may be a part of the path. */
	if (from > end || memchr(rest, '/', from - rest) ||
	    (rest == url && *end && *end != '?'))
		from = end;
	snprintf(shown, size, "%.*s%.*s", (int)(rest - url), url, (int)(end - from), from);
	return shown;
}
