// SPDX-License-Identifier: GPL-2.0
#include "base64.h"

static const char letters[] =
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void base64_write(char *to, const uint8_t *bytes, size_t length)
{
	uint32_t bits;

	for (; length >= 3; length -= 3, bytes += 3) {
		bits = bytes[0] << 16 | bytes[1] << 8 | bytes[2];
		*to++ = letters[bits >> 18];
		*to++ = letters[bits >> 12 & 63];
		*to++ = letters[bits >> 6 & 63];
		*to++ = letters[bits & 63];
	}
	if (!length)
		return;
	bits = bytes[0] << 16 | (length > 1 ? bytes[1] << 8 : 0);
	*to++ = letters[bits >> 18];
	*to++ = letters[bits >> 12 & 63];
	*to++ = length > 1 ? letters[bits >> 6 & 63] : '=';
	*to = '=';
}

/* 64: it is none. */
static unsigned int value_of(char letter)
{
	if (letter >= 'A' && letter <= 'Z')
		return letter - 'A';
	if (letter >= 'a' && letter <= 'z')
		return letter - 'a' + 26;
	if (letter >= '0' && letter <= '9')
		return letter - '0' + 52;
	return letter == '+' || letter == '-' ? 62 :
	       letter == '/' || letter == '_' ? 63 : 64;
}

bool base64_read(uint8_t *to, size_t *n, const char *text, size_t length)
{
	unsigned int value, n_bits = 0, ends = 0;
	size_t i, letters = 0;
	uint32_t bits = 0;

	*n = 0;
	for (i = 0; i < length; i++) {
		if (text[i] == '\r' || text[i] == '\n')
			continue;
		letters++;
		if (text[i] == '=') {
			ends++;
			continue;
		}
		value = value_of(text[i]);
		if (value > 63 || ends)
			return false;
		bits = bits << 6 | value;
		n_bits += 6;
		if (n_bits >= 8) {
			n_bits -= 8;
			to[(*n)++] = bits >> n_bits;
		}
	}
	return ends ? ends < 3 && letters % 4 == 0 : letters % 4 != 1;
}
