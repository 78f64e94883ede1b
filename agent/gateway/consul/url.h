/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_URL_H
#define _PAXOS_CONSUL_URL_H

#include <stddef.h>

/*
 * Write what anyone may see of a URL or another address: its scheme, host, port and path.
 * If it is unclear where a password ends, that is only the scheme. Returns @shown.
 */
char *url_public(char *shown, size_t size, const char *url);

#endif
