/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_AGENT_RESOLVER_H
#define _SELFTESTS_AGENT_RESOLVER_H

/*
 * A fake getaddrinfo(), so that no test asks this machine's name servers. It knows the
 * pairs "NAME ADDRESS NAME ADDRESS ..." in this text. If that is NULL, a lookup aborts.
 */
extern const char *resolver_hosts;

#endif
