/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_LOGINS_H
#define _PAXOS_MIGRATE_ZOOKEEPER_LOGINS_H

/* Logging in to ZooKeeper. Errors end the program. */

#include "gateway/buffer.h"

/**
 * struct logins - how to reach an ensemble
 * @digests, @passwords: strings "user:password", for the scheme digest and for SASL's DIGEST-MD5
 * @kerberos: the service in the servers' principals, or NULL
 */
struct logins {
	const char *servers;
	struct buffer digests, passwords;
	const char *kerberos;
};

/* Add the lines of a file to @list. */
void logins_read(struct buffer *list, const char *path);
/* Open the link, and log in. */
void logins_open(const struct logins *logins);
/* Add an id of the scheme digest. */
void logins_digest(const char *login);

#endif
