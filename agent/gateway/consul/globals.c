// SPDX-License-Identifier: GPL-2.0
/* Apart from options.c and dialect.c, which set them: those use the whole program. */
#include "options.h"

struct gateway *consul;

struct options options = {
	.datacenter = OPTIONS_DATACENTER,
	.domain = "consul",
	.node_timeout = 10000,
	.dead_client_timeout = DEAD_CLIENT_TIMEOUT,
	.min_session_ttl = 10000,
	.value_size = OPTIONS_SIZE,
	.txn_size = OPTIONS_SIZE,
	.services = OPTIONS_SERVICES,
};
