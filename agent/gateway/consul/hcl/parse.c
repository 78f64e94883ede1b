// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "scan.h"

#define QUOTE(number) #number
#define TEXT(number) QUOTE(number)

/* @line: that of @counted, which is NULL unless blocks are numbered. */
struct parser {
	struct scanner scanner;
	unsigned int depth, blocks, values, line;
	const char *counted;
};

static json_t *parse_value(struct parser *parser);
static json_t *parse_block(struct parser *parser, bool label);

static bool take(struct parser *parser, char wanted)
{
	const bool found = scan_peek(&parser->scanner) == wanted;

	parser->scanner.at += found;
	return found;
}

static void fail(struct parser *parser, const char *why)
{
	scan_fail(&parser->scanner, parser->scanner.at, why);
}

static void check_memory(struct parser *parser, bool short_of_it)
{
	if (short_of_it)
		fault_set(parser->scanner.fault, 500, "out of memory");
}

/* Before each value; @nests: it is a list or a block. */
static bool admit(struct parser *parser, bool nests)
{
	parser->depth += nests;
	if (parser->depth > HCL_DEPTH_MOST)
		fail(parser, "nested more than " TEXT(HCL_DEPTH_MOST) " levels deep");
	if (++parser->values > HCL_VALUES_MOST)
		fail(parser, "more than " TEXT(HCL_VALUES_MOST) " values");
	return !parser->scanner.fault->code;
}

/* Takes over @value. */
static void put(struct parser *parser, json_t *object, const char *name, json_t *value,
		const char *start)
{
	json_t *old = json_object_get(object, name);

	if (json_is_object(value))
		value = json_pack("[o]", value);
	if (old && value && json_is_array(old) != json_is_array(value))
		scan_fail(&parser->scanner, start, "the name already has a value of another kind");
	else if (json_is_array(old))
		check_memory(parser, json_array_extend(old, value));
	else if (old && value && !json_equal(old, value))
		scan_fail(&parser->scanner, start, "the name already has another value: remove one");
	else
		check_memory(parser, json_object_set(object, name, value));
	json_decref(value);
}

/* @label: the name follows another, so a block must come. */
static void parse_item(struct parser *parser, json_t *object, bool label)
{
	const char *start = parser->scanner.at;
	json_t *name = scan_name(&parser->scanner, label ? "expected = or {" : "expected a name");
	const char next = scan_peek(&parser->scanner);

	if (next == '=' && label)
		scan_fail(&parser->scanner, start, "expected = or { before this name");
	else if (name)
		put(parser, object, json_string_value(name),
		    take(parser, '=') ? parse_value(parser) : parse_block(parser, next != '{'),
		    start);
	json_decref(name);
}

static void parse_items(struct parser *parser, json_t *object, char end)
{
	char next;

	while ((next = scan_peek(&parser->scanner)) && next != end) {
		parse_item(parser, object, false);
		take(parser, ',');
	}
}

/* This and the next two functions may return a part, or NULL, after a fault. */
static json_t *parse_block(struct parser *parser, bool label)
{
	json_t *object = admit(parser, true) ? json_object() : NULL;
	const char *start = parser->scanner.at;

	check_memory(parser, !object);
	if (!object)
		return NULL;
	if (parser->counted && !parser->blocks) {
		while (parser->counted < start)
			parser->line += *parser->counted++ == '\n';
		check_memory(parser,
			     json_object_set_new(object, HCL_LINE, json_integer(parser->line)));
	}
	parser->blocks++;
	if (label) {
		parse_item(parser, object, true);
	} else {
		take(parser, '{');
		parse_items(parser, object, '}');
		if (!take(parser, '}'))
			scan_fail(&parser->scanner, start, "the block is not closed");
	}
	parser->blocks--;
	parser->depth--;
	return object;
}

static json_t *parse_list(struct parser *parser)
{
	json_t *list = admit(parser, true) ? json_array() : NULL;

	check_memory(parser, !list);
	take(parser, '[');
	while (scan_peek(&parser->scanner) && *parser->scanner.at != ']') {
		check_memory(parser, json_array_append_new(list, parse_value(parser)));
		if (!take(parser, ','))
			break;
	}
	if (!take(parser, ']'))
		fail(parser, "expected a comma or ]");
	parser->depth--;
	return list;
}

static json_t *parse_value(struct parser *parser)
{
	const char next = scan_peek(&parser->scanner);

	if (next == '{')
		return parse_block(parser, false);
	if (next == '[')
		return parse_list(parser);
	return admit(parser, false) ? scan_literal(&parser->scanner) : NULL;
}

static json_t *parse(const char *text, size_t length, bool numbered, struct fault *fault)
{
	char *copy = length <= HCL_BYTES_MOST ? malloc(length + 1) : NULL;
	struct parser parser = {
		.scanner = { copy, copy, fault }, .line = 1, .counted = numbered ? copy : NULL,
	};
	json_t *object = json_object();
	size_t i, n = 0;

	if (length > HCL_BYTES_MOST)
		fault_set(fault, 400, "HCL must not be larger than %d bytes", HCL_BYTES_MOST);
	check_memory(&parser, !copy || !object);
	if (copy) {
		i = length >= 3 && !memcmp(text, "\ufeff", 3) ? 3 : 0;
		for (; i < length && text[i]; i++)
			if (text[i] != '\r' || i + 1 == length || text[i + 1] != '\n')
				copy[n++] = text[i];
		copy[n] = '\0';
		if (i < length)
			scan_fail(&parser.scanner, copy + n, "a NUL byte: this is not UTF-8 text");
		parse_items(&parser, object, '\0');
	}
	free(copy);
	if (!fault->code)
		return object;
	json_decref(object);
	return NULL;
}

json_t *hcl_parse(const char *text, size_t length, struct fault *fault)
{
	return parse(text, length, false, fault);
}

json_t *hcl_parse_numbered(const char *text, size_t length, struct fault *fault)
{
	return parse(text, length, true, fault);
}
