/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PROBE_TRUST_H
#define _PAXOS_CONSUL_PROBE_TRUST_H

/*
 * Verifies servers against the system's CAs, which are read when they change, and once a minute.
 * libcurl with GnuTLS would parse them all for every connection.
 */

#include <curl/curl.h>
#include <stdbool.h>

/* @name: what every certificate must be for; "": its URL's host. @error: why one was refused. */
struct trust {
	CURL *easy;
	const char *name;
	char error[CURL_ERROR_SIZE];
};

/* Verify before each request is sent. False: this libcurl must do that itself. */
bool trust_take_over(struct trust *trust);

#endif
