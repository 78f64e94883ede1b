/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_BASE64_H
#define _PAXOS_BASE_BASE64_H

#include <sodium.h>
#include <stdbool.h>

/*
 * Decode all of @text, as sodium_base642bin() does. In libsodium 1.0.18 that takes each byte
 * beyond ASCII for the last digit, so use this instead.
 */
static inline bool base64_decode(void *to, size_t size, const char *text, size_t length,
				 const char *ignored, size_t *decoded, int variant)
{
	unsigned char bits = 0;
	size_t i;

	for (i = 0; i < length; i++)
		bits |= text[i];
	return bits < 0x80 &&
	       !sodium_base642bin(to, size, text, length, ignored, decoded, NULL, variant);
}

#endif
