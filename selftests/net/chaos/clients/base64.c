// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <sodium.h>
#include "../../genl.h"
#include "base64.h"

#define BASE64	sodium_base64_VARIANT_ORIGINAL

json_t *base64_of(const char *text)
{
	char encoded[sodium_base64_ENCODED_LEN(TEXT_SIZE, BASE64)];

	return json_string(sodium_bin2base64(encoded, sizeof(encoded),
					     (const uint8_t *)text,
					     strlen(text), BASE64));
}

char *base64_text(const json_t *object, const char *name, char text[TEXT_SIZE])
{
	const char *encoded = json_string_value(json_object_get(object, name));
	size_t length = 0;

	if (encoded && sodium_base642bin((uint8_t *)text, TEXT_SIZE - 1,
					 encoded, strlen(encoded), NULL,
					 &length, NULL, BASE64))
		genl_fail("a %s that is not ours: %s", name, encoded);
	text[length] = '\0';
	return text;
}
