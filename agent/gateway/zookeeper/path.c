// SPDX-License-Identifier: GPL-2.0
#include "base/utf8.h"
#include "path.h"

/*
 * The length of the character at @at, or 0 if ZooKeeper forbids it. That includes all that
 * Java stores as surrogates, or replaces because it is not UTF-8.
 */
static size_t path_character(const uint8_t *at, size_t left)
{
	const size_t length = utf8_length(at, left);
	uint32_t code;

	if (length != 3)
		return length > 3 || utf8_control(at, length) ? 0 : length;
	code = (at[0] & 0x0f) << 12 | (at[1] & 0x3f) << 6 | (at[2] & 0x3f);
	return (code >= 0xe000 && code <= 0xf8ff) || code >= 0xfff0 ? 0 : length;
}

bool path_valid(struct bytes path)
{
	size_t i, name = 1, length;

	if (!path.length || path.length > PATH_MOST || path.at[0] != '/')
		return false;
	if (path.length == 1)
		return true;
	for (i = 1; i <= path.length; i += length) {
		length = 1;
		if (i == path.length || path.at[i] == '/') {
			/* "", "." and ".." are no names. */
			if (i - name <= 2 && !memcmp(path.at + name, "..", i - name))
				return false;
			name = i + 1;
		} else {
			length = path_character(path.at + i, path.length - i);
			if (!length)
				return false;
		}
	}
	return true;
}

struct bytes path_parent(struct bytes path)
{
	const uint8_t *slash = memrchr(path.at, '/', path.length);

	return (struct bytes){ path.at, slash - path.at ?: 1 };
}
