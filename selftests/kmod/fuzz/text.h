/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FUZZ_TEXT_H
#define _FUZZ_TEXT_H

/* How the gateways' targets make texts of their input, and fail. */

#include <stdio.h>
#include <stdlib.h>
#include "gateway/arena.h"
#include "gateway/buffer.h"
#include "input.h"

/* The next bytes as they are, fewer than @below. */
static inline struct bytes verbatim(struct input *input, unsigned int below)
{
	const size_t wanted = choose(input, below), left = input->end - input->at;
	const struct bytes taken = { input->at, wanted < left ? wanted : left };

	input->at += taken.length;
	return taken;
}

/* Change one of the last 256 bytes of @text. */
static inline void damage(struct buffer *text, struct input *input)
{
	const size_t back = choose(input, 256);
	const uint8_t byte = choose(input, 256);

	if (text->length)
		text->bytes[text->from + text->length - 1 - back % text->length] = byte;
}

/* Make @text a string. The NUL does not count, so more can be added. */
static inline const char *string_of(struct buffer *text)
{
	buffer_add(text, "", 1);
	text->length--;
	return (const char *)text->bytes + text->from;
}

static inline void must(bool holds, const char *otherwise)
{
	if (holds)
		return;
	fprintf(stderr, "broken: %s\n", otherwise);
	abort();
}

#endif
