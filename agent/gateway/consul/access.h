/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ACCESS_H
#define _PAXOS_CONSUL_ACCESS_H

/* Who may use the HTTP API: tokens, and the refusal of web pages. */

#include "request.h"

#define ACCESS_PAGE \
	"requests from web pages are rejected: this one has an Origin, or a public Host name; see paxos-consul(8)"
#define ACCESS_CERTIFICATE \
	"Permission denied: this cluster requires a client certificate; see ClientCA in consul.conf(5)"
#define ACCESS_READ_ONLY "Permission denied: the token is read-only"
#define ACCESS_NOT_FOUND "ACL not found"
#define ACCESS_BOOTSTRAP "/v1/acl/bootstrap"

enum access { ACCESS_NONE, ACCESS_READ, ACCESS_WRITE };

/*
 * Grant @access to the tokens in a file; or, with @secret, allocate that for its only token.
 * Returns NULL, or what the file must be.
 */
const char *access_load(const char *path, enum access access, char **secret);
bool access_has_files(void);
/* Before the mirror is loaded. */
void access_start(void);
/* For dialect.field. */
void access_field(struct http1 *http1, struct bytes name, struct bytes value);

/* The secret that @request presents, or NULL. Only while its client has not left. */
const char *access_token(const struct request *request);
/* A new reference; NULL: unknown. Without a @secret, the default or the anonymous token counts. */
struct rights *access_resolve(const char *secret);
/* The same without a secret, except that token files alone do not protect DNS. */
struct rights *access_for_dns(void);
/* Could a web page have sent it, to use the rights of requests without a token? */
bool access_from_page(const struct request *request);
/* Has its client shown a certificate? */
bool access_is_certified(const struct request *request);
/* Set the request's rights and credential. False: its token is unknown. */
bool access_identify(struct request *request);
/* Look up the request's token again. False: it is gone. The second also takes its new rights. */
bool access_lasts(const struct request *request);
bool access_renew(struct request *request);

#endif
