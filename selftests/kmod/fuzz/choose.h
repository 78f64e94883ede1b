/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _FUZZ_CHOOSE_H
#define _FUZZ_CHOOSE_H

/* How the gateways' targets use their input. */

#include <stdio.h>
#include <stdlib.h>
#include "gateway/arena.h"
#include "gateway/buffer.h"

#define PICK(input, array) ((array)[choose(input, sizeof(array) / sizeof((array)[0]))])

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size);

/* The next byte of the input, modulo @below. 0 at its end. */
static inline unsigned int choose(struct bytes *input, unsigned int below)
{
	if (!input->length)
		return 0;
	input->length--;
	return *input->at++ % below;
}

/* True once in @times, and never at the end of the input. */
static inline bool rarely(struct bytes *input, unsigned int times)
{
	return choose(input, times) == times - 1;
}

/* The next bytes as they are, fewer than @below. */
static inline struct bytes verbatim(struct bytes *input, unsigned int below)
{
	const size_t wanted = choose(input, below);
	const struct bytes taken = { input->at, wanted < input->length ? wanted : input->length };

	input->at += taken.length;
	input->length -= taken.length;
	return taken;
}

/* Change one of the last 256 bytes of @text. */
static inline void damage(struct buffer *text, struct bytes *input)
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
