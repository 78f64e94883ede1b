/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_PLACE_H
#define _PAXOS_GATEWAY_PLACE_H

/*
 * A value of Listen or MetricsListen, in one of three forms: "/path", "address:port" for
 * plain text, and "https://host:port". A host name is kept there, since certificates have it.
 */

#include "base/address.h"

#define PLACE_SIZE 108	/* sun_path */
#define PLACE_TLS  "https://"

/* Write the form of @text into @place. Returns NULL, or the end of "must be". */
const char *place_parse(char place[PLACE_SIZE], const char *text);
/* The address of a place that is not a path. May block. Returns as place_parse() does. */
const char *place_address(const char *place, union address *address);
/* Is @text only a port, such as "2181" or ":2181"? That stands for 0.0.0.0:2181. */
bool place_is_port(const char *text);
bool place_is_tls(const char *place);
/* Can other hosts connect there? */
bool place_is_public(const char *place);
/* The URL for clients. For a wildcard address, it has this host's name. */
void place_url(const char *place, char *url, size_t size);

#endif
