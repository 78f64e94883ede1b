/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_SESSION_H
#define _PAXOS_CONSUL_SESSION_H

/* Sessions. They end in update.c, with the change that causes it. */

#include "mirror.h"
#include "request.h"

#define UUID_SIZE 37

/* Keep the topics of sessions up to date. */
void sessions_start(void);
void session_create(struct request *request);

/* Consul's error if @id is not a UUID; otherwise NULL. */
const char *session_malformed(const char *id);
/* May @session, which may be NULL, be renewed and take locks? */
bool session_valid(const struct record *session);
/* Has its TTL run out? An inherited one without a TTL expires, too. */
bool session_expired(const struct record *session);

#endif
