// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sodium.h>
#include "transcript.h"

char *transcript_next(void)
{
	static char *line;
	static size_t size;

	while (getline(&line, &size, stdin) > 0) {
		if (strncmp(line, "> ", 2))
			continue;
		line[strcspn(line, "\n")] = '\0';
		puts(line);
		return line + 2;
	}
	return NULL;
}

bool transcript_is_new(int64_t revision)
{
	const char *last = getenv("LAST_REVISION");

	return last && revision > atoll(last);
}

const char *transcript_value(const char *word)
{
	static char value[1 << 20];
	size_t length;

	if (word[0] != '*')
		return word;
	length = atol(word + 1);
	if (length >= sizeof(value))
		errx(1, "the value %s is too long", word);
	/* It compresses well, and neighbouring fragments differ. */
	for (size_t i = 0; i < length; i++)
		value[i] = 'a' + i % 23;
	value[length] = '\0';
	return value;
}

const char *transcript_show(const char *bytes, size_t length)
{
	uint8_t hash[crypto_generichash_BYTES_MIN];
	char hex[2 * sizeof(hash) + 1];
	static char text[200];
	bool plain = length < sizeof(text);

	for (size_t i = 0; plain && i < length; i++)
		plain = isprint((uint8_t)bytes[i]);
	if (plain) {
		snprintf(text, sizeof(text), "%.*s", (int)length, bytes);
		return text;
	}
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)bytes, length, NULL, 0);
	snprintf(text, sizeof(text), "%zu bytes, hash %s", length,
		 sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash)));
	return text;
}
