/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_UTF8_H
#define _PAXOS_BASE_UTF8_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Are these 8 bytes as ascii_length() wants them? No sum carries unless one is not ASCII. */
static inline bool ascii_word(const uint8_t *at, uint8_t quote)
{
	const uint64_t each = 0x0101010101010101;
	uint64_t word, above, below, special;

	memcpy(&word, at, sizeof(word));
	above = word | (word + each);
	below = ~(word + (0x80 - ' ') * each);
	special = ~((word ^ ('\\' * each)) + 0x7f * each) | ~((word ^ (quote * each)) + 0x7f * each);
	return !((above | below | special) & (0x80 * each));
}

/* How many bytes from @at on are printable ASCII, and neither a backslash nor @quote. */
static inline size_t ascii_length(const uint8_t *at, size_t length, uint8_t quote)
{
	size_t n = 0;

	while (length - n >= sizeof(uint64_t) && ascii_word(at + n, quote))
		n += sizeof(uint64_t);
	for (; n < length; n++)
		if (at[n] < 0x20 || at[n] > 0x7e || at[n] == '\\' || at[n] == quote)
			break;
	return n;
}

/* The length of the character at @at, or 0 if it is not UTF-8. @left is not 0. */
static inline size_t utf8_length(const uint8_t *at, size_t left)
{
	/* The first byte determines the length, and the range of the second byte. */
	const size_t n = *at < 0x80 ? 1 : *at < 0xc2 ? 0 : *at < 0xe0 ? 2 :
			 *at < 0xf0 ? 3 : *at < 0xf5 ? 4 : 0;
	const uint8_t min = *at == 0xe0 ? 0xa0 : *at == 0xf0 ? 0x90 : 0x80;
	const uint8_t max = *at == 0xed ? 0x9f : *at == 0xf4 ? 0x8f : 0xbf;
	size_t i;

	if (n > left || (n > 1 && (at[1] < min || at[1] > max)))
		return 0;
	for (i = 2; i < n; i++)
		if ((at[i] & 0xc0) != 0x80)
			return 0;
	return n;
}

static inline bool utf8_valid(const uint8_t *at, size_t left)
{
	size_t n;

	for (; left; at += n, left -= n) {
		n = ascii_length(at, left, '\\') ?: utf8_length(at, left);
		if (!n)
			return false;
	}
	return true;
}

/* Would a terminal take this character of @n bytes for a command? */
static inline bool utf8_control(const uint8_t *at, size_t n)
{
	if (n == 1)
		return at[0] < 0x20 || at[0] == 0x7f;
	return n == 2 && at[0] == 0xc2 && at[1] < 0xa0;
}

#endif
