/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ACCESS_H
#define _PAXOS_CONSUL_ACCESS_H

/* Who may use the HTTP API: tokens, and the refusal of web pages. */

#include "request.h"

#define ACCESS_READ_ONLY "Permission denied: the token is read-only"

enum access { ACCESS_NONE, ACCESS_READ, ACCESS_WRITE };

/* Grant @access to the tokens in a file. Returns NULL, or what the file must be. */
const char *access_load(const char *path, enum access access);
/* Read a file with one token into *@secret, which is allocated. Returns the same. */
const char *access_load_secret(const char *path, char **secret);
/* Before the mirror is loaded. */
void access_start(void);
/* For dialect.field. */
void access_field(struct http1 *http1, struct bytes name, struct bytes value);
enum access access_of(const struct request *request);

#endif
