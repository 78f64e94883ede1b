/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_PLAIN_TEXT_H
#define _PAXOS_BASE_PLAIN_TEXT_H

#include <stdbool.h>
#include <stddef.h>

/*
 * plain_text - make UTF-8 with plain blanks of a text file as editors save it
 *
 * Removes a byte-order mark, decodes UTF-16 that has one, ends lines with \n,
 * and turns no-break spaces and the like into blanks. Bytes that are not UTF-8
 * stay: they may be in a comment. Returns a text that the caller frees, or NULL
 * with *fault: why @bytes are not a text file.
 */
char *plain_text(const char *bytes, size_t length, const char **fault);

/* The length of the first character of @text, or 0 if it is not UTF-8. */
size_t plain_character(const char *text);

/* Copy @text to @quote, with invisible characters as \xNN. */
void plain_quote(char *quote, size_t size, const char *text);

/* Copy @length bytes to @text as far as they fit, with ? for what is not printable ASCII. */
static inline void plain_ascii(char *text, size_t size, const char *from, size_t length)
{
	size_t i;

	for (i = 0; i < length && i < size - 1; i++)
		text[i] = from[i] >= ' ' && from[i] <= '~' ? from[i] : '?';
	text[i] = '\0';
}

#endif
