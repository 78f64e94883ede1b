/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FUZZ_INPUT_H
#define _SELFTESTS_FUZZ_INPUT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PICK(in, array) ((array)[choose(in, sizeof(array) / sizeof((array)[0]))])

/* The bytes that steer a run; after their end all is 0. */
struct input {
	const uint8_t *at;
	const uint8_t *end;
};

static inline uint8_t input_u8(struct input *in)
{
	return in->at < in->end ? *in->at++ : 0;
}

static inline uint16_t input_u16(struct input *in)
{
	uint16_t low = input_u8(in);

	return low | input_u8(in) << 8;
}

static inline unsigned int choose(struct input *in, unsigned int below)
{
	return input_u8(in) % below;
}

/* True once in @times, and never at the end of the input. */
static inline bool rarely(struct input *in, unsigned int times)
{
	return choose(in, times) == times - 1;
}

/* The target: what libFuzzer calls, and the driver where there is none. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size);

#endif
