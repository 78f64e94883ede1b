/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_USAGE_H
#define _PAXOS_CONSUL_PROBE_USAGE_H

/* Consul accepts a server's certificate whose key usage lacks digitalSignature. GnuTLS does not. */

#include <curl/curl.h>
#include <stdbool.h>

/*
 * Accept such certificates, if this libcurl shows its session in time. If *@only_h2 is set, also
 * offer nothing but HTTP/2; it must last as long as @easy, and may be cleared. False: out of memory.
 */
bool usage_ignore(CURL *easy, bool *only_h2);
/* libcurl's @error, or the cause and the remedy if it is about the key usage. */
const char *usage_explain(const char *error);

#endif
