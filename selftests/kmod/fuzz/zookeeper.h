/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FUZZ_ZOOKEEPER_H
#define _FUZZ_ZOOKEEPER_H

#include "gateway/zookeeper/jute.h"

/* The next byte of the input, modulo @below. 0 at its end. */
unsigned int choose(struct bytes *input, unsigned int below);
/* Add a valid request of any type, with its length. */
void make_request(struct buffer *out, struct bytes *input, int32_t xid);
/* Does the gateway still count a request or a watch? */
bool anything_counted(void);

#endif
