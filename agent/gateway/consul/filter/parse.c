// SPDX-License-Identifier: GPL-2.0
/*
 *	or	and {"or" and}
 *	and	unary {"and" unary}
 *	unary	"not" unary | "(" or ")" | test
 *	test	VALUE ["not"] "in" SELECTOR | SELECTOR ("==" | "!=") VALUE |
 *		SELECTOR "is" ["not"] "empty" | SELECTOR ["not"] ("contains" | "matches") VALUE
 */
#include <errno.h>
#include <sys/param.h>
#include "gateway/consul/request.h"
#include "gateway/refusal.h"
#include "internal.h"

#define TEXT_MOST     8192
#define PATTERNS_MOST (256 << 10)	/* bytes to compile all of them */
#define PATTERN_WORK  100		/* instructions for each of those */

#define WORD "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define HEX  "0123456789abcdefABCDEF"

/* Consul's status and words. */
#define fail(reader, ...) \
	fault_set((reader)->fault, 500, "Failed to create boolean expression evaluator: " __VA_ARGS__)

/* After a fault, functions return NULL or false, and @at is of no use. */
struct reader {
	const char *at;
	const struct member *members;
	struct arena *arena;
	struct fault *fault;
	size_t patterns;
};

static void *reader_take(struct reader *reader, size_t size)
{
	void *memory = arena_take(reader->arena, size);

	if (!memory)
		fault_of_error(reader->fault, -ENOMEM);
	return memory;
}

static void skip_blanks(struct reader *reader)
{
	reader->at += strspn(reader->at, " \t\r\n");
}

static bool skip(struct reader *reader, const char *token)
{
	const size_t length = strlen(token);

	skip_blanks(reader);
	if (strncmp(reader->at, token, length) ||
	    (strchr(WORD, *token) && strspn(reader->at, WORD) != length))
		return false;
	reader->at += length;
	return true;
}

static bool expected(struct reader *reader, const char *what)
{
	return fail(reader, "expected %s at \"%.40s\"", what, reader->at);
}

/* The next @length bytes. */
static char *read_text(struct reader *reader, size_t length)
{
	char *text = reader_take(reader, length + 1);

	if (text)
		memcpy(text, reader->at, length);
	reader->at += length;
	return text;
}

static char *put_utf8(char *to, uint32_t code)
{
	unsigned int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	*to++ = (more ? 0xff80 >> more : 0) | code >> 6 * more;
	while (more--)
		*to++ = 0x80 | (code >> 6 * more & 0x3f);
	return to;
}

/* Replace the escape sequences of Go, in place. False: one is malformed, or stands for NUL. */
static bool unescape(char *text)
{
	static const char letters[] = "abfnrtv\\\"", meanings[] = "\a\b\f\n\r\t\v\\\"";
	const char *from = text, *letter;
	char digits[9], *end;
	unsigned long code;
	size_t n;

	while (*from) {
		if (*from != '\\') {
			*text++ = *from++;
			continue;
		}
		letter = strchr(letters, *++from);
		if (letter && *letter) {
			*text++ = meanings[letter - letters];
			from++;
			continue;
		}
		n = *from == 'x' ? 2 : *from == 'u' ? 4 : *from == 'U' ? 8 : 3;
		from += n != 3;
		if (strspn(from, HEX) < n)
			return false;
		*(char *)mempcpy(digits, from, n) = '\0';
		code = strtoul(digits, &end, n == 3 ? 8 : 16);
		if (*end || !code || code > (n < 4 ? 0xff : 0x10ffff))
			return false;
		from += n;
		if (n < 4)
			*text++ = code;
		else
			text = put_utf8(text, code);
	}
	*text = '\0';
	return true;
}

/* In double quotes, in backticks, or bare. */
static const char *read_value(struct reader *reader)
{
	char quote, *text;
	size_t n;

	skip_blanks(reader);
	quote = *reader->at;
	if (quote != '"' && quote != '`') {
		n = strspn(reader->at, WORD "./-");
		return n || expected(reader, "a value") ? read_text(reader, n) : NULL;
	}
	for (n = 1; reader->at[n] && reader->at[n] != quote; n++)
		n += quote == '"' && reader->at[n] == '\\' && reader->at[n + 1];
	if (!reader->at[n]) {
		fail(reader, "Unterminated string literal");
		return NULL;
	}
	reader->at++;
	text = read_text(reader, n - 1);
	reader->at++;
	if (!text || quote == '`' || unescape(text))
		return text;
	fail(reader, "invalid escape sequence in a string: use backticks for a pattern");
	return NULL;
}

/* NAME if it is the @first, otherwise .NAME or ["NAME"]. */
static const char *read_name(struct reader *reader, bool first)
{
	const char *name;
	size_t n;

	if (!first && *reader->at++ == '[') {
		name = read_value(reader);
		return name && (skip(reader, "]") || expected(reader, "]")) ? name : NULL;
	}
	n = strspn(reader->at, WORD);
	return n || expected(reader, "a selector") ? read_text(reader, n) : NULL;
}

static bool read_selector(struct reader *reader, struct filter *test)
{
	struct member named = { .shape = SHAPE_STRUCT, .members = reader->members };
	const struct selector **last = &test->selector;
	const struct member *member;
	struct selector *selector;
	const char *start;

	skip_blanks(reader);
	start = reader->at;
	do {
		const char *name = read_name(reader, reader->at == start);

		selector = name ? reader_take(reader, sizeof(*selector)) : NULL;
		if (!selector)
			return false;
		*selector = (struct selector){ .name = name, .in = named.shape };
		*last = selector;
		last = &selector->next;
		if (named.shape == SHAPE_MAP) {
			named.shape = named.members ? SHAPE_STRUCT : SHAPE_TEXT;
			continue;
		}
		for (member = named.members; member && member->name; member++)
			if (!strcmp(member->name, name))
				break;
		if (!member || !member->name)
			return fail(reader, "Selector \"%.*s\" is not valid",
				    (int)(reader->at - start), start);
		named = *member;
	} while (*reader->at == '.' || *reader->at == '[');
	test->shape = named.shape;
	return true;
}

/* What follows the selector. */
static bool read_operator(struct reader *reader, struct filter *test)
{
	if (skip(reader, "is")) {
		test->op = OP_EMPTY;
		test->negated = skip(reader, "not");
		return skip(reader, "empty") || expected(reader, "empty");
	}
	test->negated = skip(reader, "!=");
	if (test->negated || skip(reader, "==")) {
		test->op = OP_EQUAL;
	} else {
		test->negated = skip(reader, "not");
		test->op = skip(reader, "contains") ? OP_IN : OP_MATCHES;
		if (test->op == OP_MATCHES && !skip(reader, "matches"))
			return expected(reader, "==, !=, is, in, contains or matches");
	}
	test->text = read_value(reader);
	return test->text;
}

static void *pattern_take(size_t size, void *context)
{
	struct reader *reader = context;

	reader->patterns += size;
	pace_spend(PATTERN_WORK * size);
	return reader->patterns <= PATTERNS_MOST ? reader_take(reader, size) : NULL;
}

static void pattern_leave(void *memory, void *context)
{
	(void)memory, (void)context;
}

/* Returns 1 if its work cannot be counted. */
static int weigh_item(pcre2_callout_enumerate_block *block, void *context)
{
	struct filter *test = context;
	const char *item = test->text + block->pattern_position;
	/* After a final (?i), PCRE2 reports an item beyond the end. */
	const size_t length = strnlen(item, block->next_item_length);
	size_t i;

	test->widest = MAX(test->widest, length);
	/* The braces of \x{2603} hold no count. */
	for (i = 1; i < length; i++)
		if (item[i] == '{' && (i == 1 || strncmp(item + i - 2, "\\x", 2)))
			test->reach = MAX(test->reach, strtoul(item + i + 1, NULL, 10));
	return length >= 2 && (!strncmp(item, "\\X", 2) || !strncmp(item, "(*", 2));
}

/* What this refuses is not in Go's syntax either. */
static bool weigh(struct reader *reader, struct filter *test)
{
	uint32_t behind = 0, references = 0;

	pcre2_pattern_info(test->pattern, PCRE2_INFO_MAXLOOKBEHIND, &behind);
	pcre2_pattern_info(test->pattern, PCRE2_INFO_BACKREFMAX, &references);
	pcre2_pattern_info(test->pattern, PCRE2_INFO_FRAMESIZE, &test->frame);
	test->reach = MAX(behind, 1);
	return (!references && !pcre2_callout_enumerate(test->pattern, weigh_item, test)) ||
	       fail(reader, "Failed to compile regular expression \"%.80s\": %s", test->text,
		    "backreferences, \\X and (* are not supported");
}

static bool compile(struct reader *reader, struct filter *test)
{
	/* The callouts let match.c count the work. */
	const uint32_t flags = PCRE2_UTF | PCRE2_DOLLAR_ENDONLY | PCRE2_NEVER_BACKSLASH_C |
			       PCRE2_AUTO_CALLOUT;
	pcre2_general_context *memory = pcre2_general_context_create(pattern_take, pattern_leave,
								     reader);
	pcre2_compile_context *context = memory ? pcre2_compile_context_create(memory) : NULL;
	int error = PCRE2_ERROR_NOMEMORY;
	PCRE2_UCHAR why[128];
	PCRE2_SIZE offset;

	if (context)
		test->pattern = pcre2_compile((PCRE2_SPTR)test->text, PCRE2_ZERO_TERMINATED, flags,
					      &error, &offset, context);
	if (test->pattern)
		return weigh(reader, test);
	pcre2_get_error_message(error, why, sizeof(why));
	return fail(reader, "Failed to compile regular expression \"%.80s\": %s", test->text,
		    reader->patterns > PATTERNS_MOST ? "too large" : (const char *)why);
}

static bool convert(struct reader *reader, struct filter *test)
{
	const char *text = test->text;
	bool valid, yes;
	char *end;

	if (test->shape == SHAPE_FLAG) {
		valid = parse_bool(text, &yes);
		test->number = yes;
		return valid || fail(reader, "\"%.80s\" is not true or false", text);
	}
	errno = 0;
	test->number = strtoll(text, &end, 0);
	return (*text && !*end && !errno) || fail(reader, "\"%.80s\" is not an integer", text);
}

static bool prepare(struct reader *reader, struct filter *test)
{
	static const bool suits[][SHAPE_STRUCT + 1] = {
		[OP_EQUAL] = { [SHAPE_TEXT] = true, [SHAPE_NUMBER] = true, [SHAPE_FLAG] = true },
		[OP_EMPTY] = { [SHAPE_TEXT] = true, [SHAPE_TEXTS] = true, [SHAPE_MAP] = true,
			       [SHAPE_LIST] = true },
		[OP_IN] = { [SHAPE_TEXT] = true, [SHAPE_TEXTS] = true, [SHAPE_MAP] = true },
		[OP_MATCHES] = { [SHAPE_TEXT] = true },
	};
	const struct selector *last = test->selector;

	while (last->next)
		last = last->next;
	if (!suits[test->op][test->shape])
		return fail(reader, "Invalid match operator for selector \"%.80s\"", last->name);
	if (test->op == OP_MATCHES)
		return compile(reader, test);
	return (test->shape != SHAPE_NUMBER && test->shape != SHAPE_FLAG) || convert(reader, test);
}

static const struct filter *read_test(struct reader *reader)
{
	struct filter *test = reader_take(reader, sizeof(*test));
	const char *start = reader->at;
	bool valid;

	if (!test)
		return NULL;
	test->op = OP_IN;
	test->text = read_value(reader);
	if (!test->text)
		return NULL;
	test->negated = skip(reader, "not");
	if (skip(reader, "in")) {
		valid = read_selector(reader, test);
	} else {
		reader->at = start;
		valid = read_selector(reader, test) && read_operator(reader, test);
	}
	return valid && prepare(reader, test) ? test : NULL;
}

static const struct filter *join(struct reader *reader, enum operator op,
				 const struct filter *left, const struct filter *right)
{
	struct filter *filter = right ? reader_take(reader, sizeof(*filter)) : NULL;

	if (filter)
		*filter = (struct filter){ .op = op, .left = left, .right = right };
	return filter;
}

static const struct filter *read_or(struct reader *reader);

static const struct filter *read_unary(struct reader *reader)
{
	const struct filter *inner;

	if (skip(reader, "not"))
		return join(reader, OP_NOT, NULL, read_unary(reader));
	if (!skip(reader, "("))
		return read_test(reader);
	inner = read_or(reader);
	return inner && (skip(reader, ")") || expected(reader, ")")) ? inner : NULL;
}

static const struct filter *read_and(struct reader *reader)
{
	const struct filter *filter = read_unary(reader);

	while (filter && skip(reader, "and"))
		filter = join(reader, OP_AND, filter, read_unary(reader));
	return filter;
}

static const struct filter *read_or(struct reader *reader)
{
	const struct filter *filter = read_and(reader);

	while (filter && skip(reader, "or"))
		filter = join(reader, OP_OR, filter, read_and(reader));
	return filter;
}

const struct filter *filter_parse(const char *text, const char *path, struct arena *arena,
				  struct fault *fault)
{
	struct reader reader = {
		.at = text, .members = members_of_route(path), .arena = arena, .fault = fault,
	};
	const struct filter *filter = NULL;

	if (!reader.members) {
		fault_set(fault, 400, "paxos-consul does not support ?filter on %s", path);
	} else if (strlen(text) > TEXT_MOST) {
		refusal_note(LIMIT_REQUEST_SIZE);
		fault_set(fault, 413, "The filter exceeds the %d byte limit", TEXT_MOST);
	} else {
		filter = read_or(&reader);
	}
	return filter && (!*reader.at || expected(&reader, "and, or, or the end")) ? filter : NULL;
}
