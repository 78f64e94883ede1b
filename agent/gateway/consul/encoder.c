// SPDX-License-Identifier: GPL-2.0
#include "encoder.h"
#include "print.h"

#define PIECE 4096	/* of text, which is worth taking */

void encoder_add(struct encoder *encoder, struct buffer *text, bool last)
{
	if (!last && text->length < PIECE)
		return;
	if (encoder->pretty)
		print_indent(text, &encoder->depth);
	encoder->body.failed |= text->failed;
	buffer_add(&encoder->body, buffer_at(text), text->length);
	buffer_empty(text);
}

void encoder_free(struct encoder *encoder)
{
	buffer_free(&encoder->body);
}
