// SPDX-License-Identifier: GPL-2.0
#include "options.h"
#include "protocol.h"

/* ZooKeeper's defaults, with its usual tickTime of 2 s. */
struct options options = {
	.min_timeout = 4000, .max_timeout = 40000, .reap_interval = 60000,
	.request_size = ZK_FRAME_MOST,
};
