// SPDX-License-Identifier: GPL-2.0
#define ZLIB_CONST
#include <stdlib.h>
#include <zlib.h>
#include "encoder.h"
#include "gateway/net/pace.h"
#include "print.h"

#define PIECE	  4096			/* of text, which is worth taking and compressing */
#define GZIP_BITS (MAX_WBITS + 16)	/* how zlib is asked for gzip's header */
#define MEMORY	  8			/* its default level */
#define BYTE_WORK 60			/* instructions to indent, or to compress */

static void stream_end(struct encoder *encoder)
{
	if (encoder->stream)
		deflateEnd(encoder->stream);
	free(encoder->stream);
	encoder->stream = NULL;
}

static bool stream_add(struct encoder *encoder, const struct buffer *text, bool last)
{
	z_stream *stream = encoder->stream ?: calloc(1, sizeof(*stream));

	encoder->stream = stream;
	if (!stream || (!stream->state && deflateInit2(stream, Z_BEST_SPEED, Z_DEFLATED, GZIP_BITS,
						       MEMORY, Z_DEFAULT_STRATEGY) != Z_OK))
		return false;
	stream->next_in = buffer_at(text);
	stream->avail_in = text->length;
	do {
		stream->next_out = buffer_room(&encoder->body, PIECE);
		stream->avail_out = PIECE;
		if (deflate(stream, last ? Z_FINISH : Z_NO_FLUSH) == Z_STREAM_ERROR)
			return false;
		buffer_added(&encoder->body, PIECE - stream->avail_out);
	} while (!stream->avail_out);
	if (last)
		stream_end(encoder);
	return true;
}

void encoder_add(struct encoder *encoder, struct buffer *text, bool last)
{
	if (!last && text->length < PIECE)
		return;
	if (!encoder->stream && text->length < PIECE)
		encoder->gzip = false;
	if (encoder->pretty)
		print_indent(text, &encoder->depth);
	pace_spend(BYTE_WORK * text->length * (encoder->pretty + encoder->gzip));
	if (text->failed || (encoder->gzip && !stream_add(encoder, text, last)))
		encoder->body.failed = true;
	else if (!encoder->gzip)
		buffer_add(&encoder->body, buffer_at(text), text->length);
	buffer_empty(text);
}

void encoder_free(struct encoder *encoder)
{
	stream_end(encoder);
	buffer_free(&encoder->body);
}
