/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ENCODER_H
#define _PAXOS_CONSUL_ENCODER_H

/* Makes the body of an answer from its text, piece by piece. */

#include "gateway/buffer.h"

/**
 * struct encoder - cleared at first
 * @pretty: indent the text, which is JSON; it is at @depth
 * @gzip: compress it, with @stream. Cleared if it turns out to be short
 */
struct encoder {
	struct buffer body;
	bool pretty, gzip;
	unsigned int depth;
	struct z_stream_s *stream;
};

/* Take what is in @text, which must not end within a string. */
void encoder_add(struct encoder *encoder, struct buffer *text, bool last);
void encoder_free(struct encoder *encoder);

#endif
