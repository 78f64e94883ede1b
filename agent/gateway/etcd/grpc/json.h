/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_JSON_H
#define _PAXOS_ETCD_JSON_H

/*
 * Messages as etcd's JSON gateway has them: 64-bit numbers are strings, bytes are
 * base64, and what is 0 is left out.
 */

#include "base/json.h"
#include "gateway/buffer.h"
#include "message.h"

/*
 * Read the message at the beginning of @text into @to, which is cleared, and set @used to
 * its length. If there is none, because all of it is blank, @used becomes 0. Returns
 * NULL, or what is wrong, until the next call.
 */
const char *json_read(const struct message *message, void *to, struct bytes text,
		      size_t *used, struct arena *arena);

/* From now on, the functions of base/json.h add to @out. */
void json_into(struct buffer *out);
void json_message(const char *name, const struct message *message, const void *from);
/* Take back the line break that ended the outermost object. */
void json_chomp(void);
/* All three: add one message to @out, without a line break. */
void json_write(const struct message *message, const void *from, struct buffer *out);

#endif
