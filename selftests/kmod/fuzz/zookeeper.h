/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FUZZ_ZOOKEEPER_H
#define _FUZZ_ZOOKEEPER_H

#include "gateway/zookeeper/jute.h"
#include "text.h"

/* Add a valid request of any type, with its length. */
void make_request(struct buffer *out, struct input *input, int32_t xid);
/* Add a key and a value such as the gateway stores below its prefix. */
void make_record(struct buffer *key, struct buffer *value, struct input *input);
/* Does the gateway still count a request or a watch? */
bool anything_counted(void);

#endif
