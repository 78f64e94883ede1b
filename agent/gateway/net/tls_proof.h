/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_TLS_PROOF_H
#define _PAXOS_GATEWAY_TLS_PROOF_H

/* Files that parse may still be useless together. Only a handshake shows that. */

#include "tls_files.h"

/* Can a client complete a handshake with @files? If not, @error says why. Blocks. */
bool tls_prove(const struct tls_files *files, const struct settings *settings, char *error,
	       size_t size);

#endif
