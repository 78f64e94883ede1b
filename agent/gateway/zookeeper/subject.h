/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_SUBJECT_H
#define _PAXOS_ZOOKEEPER_SUBJECT_H

/* The subject of a certificate as text. */

#include <gnutls/gnutls.h>

/**
 * struct subject - each is for free(), or NULL if it cannot be spelled
 * @java: as X500Principal.getName() has it, which is ZooKeeper's x509 id
 * @gnutls: as GnuTLS has it, which is the id that release 1.6 stored in ACLs
 */
struct subject {
	char *java, *gnutls;
};

/* What Java puts for bytes that are not UTF-8. */
#define SUBJECT_UNREADABLE "\ufffd"

/* @der: the certificate. */
struct subject subject_of(const gnutls_datum_t *der);

#endif
