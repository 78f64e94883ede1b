// SPDX-License-Identifier: GPL-2.0
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "resolver.h"

const char *resolver_hosts = "";

typeof(getaddrinfo) __real_getaddrinfo, __wrap_getaddrinfo;

int __wrap_getaddrinfo(const char *name, const char *service,
		       const struct addrinfo *hints, struct addrinfo **found)
{
	struct addrinfo numeric = *hints, **last = found;
	const char *at = resolver_hosts;
	char host[64], address[64];
	int length;

	if (!at)
		abort();
	numeric.ai_flags |= AI_NUMERICHOST;
	for (; sscanf(at, "%63s %63s%n", host, address, &length) == 2; at += length)
		if (!strcmp(host, name) &&
		    !__real_getaddrinfo(address, service, &numeric, last))
			last = &(*last)->ai_next;
	return last == found ? EAI_NONAME : 0;
}
