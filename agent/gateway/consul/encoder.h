/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ENCODER_H
#define _PAXOS_CONSUL_ENCODER_H

/* Makes the body of an answer from its text, piece by piece. */

#include "gateway/buffer.h"

/* Cleared at first. @pretty: indent the text, which is JSON; it is at @depth. */
struct encoder {
	struct buffer body;
	bool pretty;
	unsigned int depth;
};

/* Take what is in @text, which must not end within a string. */
void encoder_add(struct encoder *encoder, struct buffer *text, bool last);
void encoder_free(struct encoder *encoder);

#endif
