/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_JSON_LEX_H
#define _PAXOS_GATEWAY_JSON_LEX_H

/*
 * The tokens of JSON (RFC 8259), one at a time. Numbers stay text, so none loses a digit.
 * jansson cannot do this job: it only builds trees, which take many times the memory of the
 * text, and it refuses integers above 2^63 - 1.
 */

#include "gateway/arena.h"
#include "gateway/buffer.h"

enum token { IS_WRONG, IS_NULL, IS_FALSE, IS_TRUE, IS_NUMBER, IS_STRING, IS_OBJECT, IS_ARRAY };

/**
 * struct lexer - to begin, set @text and clear the rest
 * @used: how much of @text has been scanned
 * @value: the last number, string or name, until the next call. Strings are valid UTF-8.
 * @decoded: holds @value if it had escapes
 * @why: the first error
 */
struct lexer {
	struct bytes text;
	size_t used;
	struct bytes value;
	struct buffer decoded;
	char why[256];
};

/* Scan a value. Of an object or array, this takes only the opening bracket. */
enum token lex_value(struct lexer *lexer);
/*
 * Advance to the next value in @container, IS_OBJECT or IS_ARRAY. In an object, its name
 * is then in @lexer->value. False: the container has ended, or the scan has failed.
 */
bool lex_next(struct lexer *lexer, enum token container, bool first);
/* Record an error, unless there is one already. Returns false. */
bool lex_fails(struct lexer *lexer, const char *format, ...) __attribute__((format(printf, 2, 3)));

static inline bool lex_failed(const struct lexer *lexer)
{
	return lexer->why[0];
}

static inline void lex_end(struct lexer *lexer)
{
	buffer_free(&lexer->decoded);
}

#endif
