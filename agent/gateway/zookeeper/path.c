// SPDX-License-Identifier: GPL-2.0
#include "path.h"

/*
 * The length of the character at @at, or 0 if ZooKeeper forbids it. That includes all that
 * Java stores as surrogates, or replaces because it is not UTF-8.
 */
static size_t path_character(const uint8_t *at, size_t left)
{
	const size_t length = *at < 0x80 ? 1 : *at < 0xe0 ? 2 : 3;
	uint32_t code = length == 1 ? *at : *at & (0x7f >> length);
	size_t i;

	if (length > left || (length > 1 && (*at < 0xc0 || *at > 0xef)))
		return 0;
	for (i = 1; i < length; i++) {
		if ((at[i] & 0xc0) != 0x80)
			return 0;
		code = code << 6 | (at[i] & 0x3f);
	}
	if (length == 1)
		return code >= 0x20 && code != 0x7f;
	if (code < (length == 2 ? 0xa0 : 0x800) || (code >= 0xd800 && code <= 0xf8ff) ||
	    code >= 0xfff0)
		return 0;
	return length;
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
