// SPDX-License-Identifier: GPL-2.0
/*
 * The reader of HCL. The input makes a tree, and writes it in random styles as it goes. The reader
 * must give that tree, or refuse it if, and only if, it is nested too deeply or gives a name
 * two values.
 *
 * Then the text is damaged or cut. It must be refused at a place within it, without a quotation;
 * or give a tree that is read back the same after it has been printed.
 */
#include <sys/param.h>
#include "gateway/consul/hcl.h"
#include "../../../../kmod/fuzz/text.h"

#define SECRET "s3cret"
#define LENGTH_MOST 3000

static struct buffer out;
static struct input *in;
static unsigned int deepest;
static bool crlf, contradicts;

__attribute__((format(printf, 1, 2)))
static void put(const char *format, ...)
{
	char text[256];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	for (const char *at = text; *at; at++) {
		buffer_add(&out, "\r", crlf && *at == '\n');
		buffer_add(&out, at, 1);
	}
}

/* @needed: the next word would run into the last. */
static void gap(bool needed)
{
	static const char *const gaps[] = {
		" ", "\n", "\t \n\n", "# a = \"\n", "// /* {\n", "/**/", "/*/ # \n ** / */", "#\xff\n",
	};

	if (needed || choose(in, 2))
		put("%s", PICK(in, gaps));
}

static void put_quoted(struct buffer *text)
{
	static const char *const parts[][2] = {
		{ SECRET, SECRET }, { "a", "\\x61" }, { "a", "\\141" }, { "\"", "\\\"" }, { "\\", "\\\\" },
		{ "\a\b\f\n\r\t\v", "\\a\\b\\f\\n\\r\\t\\v" }, { "\t", "\t" }, { "\u00e9", "\u00e9" },
		{ "\u00e9", "\\u00E9" }, { "\u00e9", "\\xc3\\251" }, { "\x7f\xc2\x80", "\\u007f\\u0080" },
		{ "\u07ff\u0800", "\\u07ff\\u0800" }, { "\uffff\U00010000", "\\uffff\\U00010000" },
		{ "# // /*", "# // /*" }, { "$ {", "$ {" }, { "}", "}" }, { "${", "\\x24{" },
		{ "${a}", "${a}" }, { "$${f(\"\\n\", {\n})}", "$${f(\"\\n\", {\n})}" }, { "<<A", "<<A" },
	};

	put("\"");
	for (unsigned int n = choose(in, 4); n; n--) {
		const char *const *part = PICK(in, parts);

		buffer_text(text, part[0]);
		put("%s", part[1]);
	}
	put("\"");
}

static void put_heredoc(struct buffer *text)
{
	static const char *const lines[] = { SECRET, "", " a", "EOT2", "EO", "a EOT", "\"\\n${", "# }" };
	static const char *const indents[] = { "", "  ", "\t" };
	const char *indent = PICK(in, indents);
	const bool strips = choose(in, 2), ragged = *indent && rarely(in, 4);

	put("<<%sEOT\n", strips ? "-" : "");
	for (unsigned int n = choose(in, 4); n; n--) {
		const char *line = PICK(in, lines);

		put("%s%s\n", indent, line);
		buffer_text(text, strips && !ragged ? "" : indent);
		buffer_text(text, line);
		buffer_text(text, "\n");
	}
	/* One line without the indentation keeps it on all others. */
	put("%s%sEOT\n", ragged ? "x\n" : "", indent);
	buffer_text(text, ragged ? "x\n" : "");
	buffer_text(text, strips ? "" : indent);
}

static json_t *write_string(void (*style)(struct buffer *text))
{
	struct buffer text = { 0 };
	json_t *string;

	style(&text);
	string = json_string(string_of(&text));
	buffer_free(&text);
	return string;
}

static json_t *write_scalar(void)
{
	const unsigned int kind = choose(in, 8), form = choose(in, 3);
	const long long size = rarely(in, 8) ? LLONG_MAX : input_u16(in), sign = form == 1 ? -1 : 1;
	const double real = sign * (size % 4096) / 8.0;

	switch (kind) {
	case 0:
		put(form ? "true" : "false");
		return json_boolean(form);
	case 1:
	case 2:
		put("%s", sign < 0 ? "-" : "");
		put(kind == 1 ? "%lld" : choose(in, 2) ? "%#llo" : form ? "%#llx" : "%#llX", size);
		return json_integer(sign * size);
	case 3:
		put(choose(in, 2) ? "%.3f" : form ? "%.8e" : "%.8E", real);
		return json_real(real);
	default:
		return write_string(kind == 4 ? put_heredoc : put_quoted);
	}
}

static bool goes_on(void)
{
	return out.length < LENGTH_MOST && choose(in, 3);
}

static json_t *write_items(unsigned int depth);

static json_t *write_block(unsigned int depth)
{
	json_t *block;

	put("{");
	block = write_items(depth);
	put("}");
	return block;
}

/* @depth: its own. @more: how many lists it is at least nested around. */
static json_t *write_list(unsigned int depth, unsigned int more)
{
	json_t *list = json_array();
	bool next = more || goes_on();

	deepest = MAX(deepest, depth);
	put("[");
	for (; next; more = 0) {
		const unsigned int kind = more ? 7 : choose(in, 8);

		gap(false);
		json_array_append_new(list, kind == 7 ? write_list(depth + 1, more - !!more) :
					    kind == 6 ? write_block(depth + 1) : write_scalar());
		gap(false);
		next = goes_on();
		put("%s", next || choose(in, 2) ? "," : "");
	}
	gap(false);
	put("]");
	return list;
}

/* The names of scalars differ from the others, because a name cannot be both. */
static const char *write_name(bool scalar)
{
	static const char *const names[][5] = {
		{ "a", "B_2", "true", "c.d-e", "" }, { "s", "_", "false", "t-1.", "\u00e9 =" },
	};
	const unsigned int i = choose(in, 5);

	put(i == 4 || choose(in, 2) ? "\"%s\"" : "%s", names[scalar][i]);
	return names[scalar][i];
}

static json_t *write_labelled(unsigned int depth)
{
	const char *label;

	if (!rarely(in, 3)) {
		gap(false);
		return write_block(depth);
	}
	gap(true);
	label = write_name(false);
	return json_pack("{s[o]}", label, write_labelled(depth + 1));
}

static json_t *write_items(unsigned int depth)
{
	json_t *object = json_object(), *value, *old;

	deepest = MAX(deepest, depth);
	for (gap(false); goes_on(); gap(true)) {
		const unsigned int kind = choose(in, 6);
		const size_t before = out.length;
		const char *name = write_name(kind < 3);

		/* Seldom, or most documents would be refused. */
		if (kind < 3 && json_object_get(object, name) && !rarely(in, 16)) {
			out.length = before;
			continue;
		}
		if (kind < 5) {
			gap(false);
			put("=");
			gap(false);
		}
		if (kind < 3)
			value = write_scalar();
		else if (kind == 3)
			value = write_list(depth + 1, rarely(in, 16) ? 24 + choose(in, 10) : 0);
		else
			value = json_pack("[o]", (kind == 4 ? write_block : write_labelled)(depth + 1));
		old = json_object_get(object, name);
		contradicts |= old && kind < 3 && !json_equal(old, value);
		if (json_is_array(old))
			json_array_extend(old, value);
		else
			json_object_set(object, name, value);
		json_decref(value);
		put("%s", rarely(in, 3) ? "," : "");
	}
	return object;
}

static void print_string(const char *text)
{
	put("\"");
	for (; *text; text++)
		put("\\%03o", (uint8_t)*text);
	put("\"");
}

/* In one plain style. */
static void print(json_t *json, bool top)
{
	const char *name;
	json_t *value;
	size_t i;

	put("%s", json_is_array(json) ? "[" : json_is_object(json) && !top ? "{" : "");
	json_array_foreach(json, i, value) {
		print(value, false);
		put(",");
	}
	json_object_foreach(json, name, value) {
		print_string(name);
		put("=");
		print(value, false);
		put("\n");
	}
	put("%s", json_is_array(json) ? "]" : json_is_object(json) && !top ? "}" : "");
	if (json_is_string(json))
		print_string(json_string_value(json));
	else if (json_is_integer(json))
		put("%lld", json_integer_value(json));
	else if (json_is_real(json))
		put("%.17e", json_real_value(json));
	else if (json_is_boolean(json))
		put(json_is_true(json) ? "true" : "false");
}

static json_t *read_out(struct fault *fault)
{
	/* A copy that ends where the text ends, so that ASan sees what is beyond. */
	char *copy = memcpy(malloc(out.length), buffer_at(&out), out.length);
	unsigned int line, column, lines = 1;
	json_t *json;

	*fault = (struct fault){ 0 };
	json = hcl_parse(copy, out.length, fault);
	for (size_t i = 0; i < out.length; i++)
		lines += copy[i] == '\n';
	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "%.*s\n=> %s\n", (int)out.length, copy, fault->text);
	free(copy);
	must(json ? !fault->code : fault->code == 400, "neither a tree nor a refusal");
	must(json || (sscanf(fault->text, "line %u: invalid HCL at column %u", &line, &column) == 2 &&
		      line && line <= lines && column && column <= out.length + 1),
	     "a refusal names no place in the text");
	must(!strstr(fault->text, SECRET), "a refusal quotes the text");
	return json;
}

static void try_spoiled(void)
{
	const struct bytes raw = verbatim(in, 64);
	json_t *json, *again;
	struct fault fault;

	if (choose(in, 2)) {
		damage(&out, in);
	} else {
		out.length = input_u16(in) % (out.length + 1);
		buffer_add(&out, raw.at, choose(in, 2) ? raw.length : 0);
	}
	json = read_out(&fault);
	if (!json)
		return;
	buffer_free(&out);
	print(json, true);
	again = read_out(&fault);
	/* A block that is printed in a list is one level deeper. */
	must(json_equal(json, again) || strstr(fault.text, "nested"), "a printed tree is another");
	json_decref(json);
	json_decref(again);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	/* The first bytes are for the damage, so that the document cannot use them up. */
	struct input first = { bytes, bytes + size / 4 }, rest = { first.end, bytes + size };
	json_t *expected, *json;
	struct fault fault;

	in = &rest;
	deepest = 0;
	contradicts = false;
	crlf = rarely(in, 3);
	put("%s", rarely(in, 8) ? "\ufeff" : "");
	expected = write_items(0);
	json = read_out(&fault);
	if (contradicts)
		must(strstr(fault.text, "another value") ||
		     (deepest > HCL_DEPTH_MOST && strstr(fault.text, "nested")),
		     "a name may have two values");
	else if (deepest > HCL_DEPTH_MOST)
		must(strstr(fault.text, "nested"), "a document may be nested too deeply");
	else
		must(json_equal(json, expected), "a document gives the wrong tree");
	json_decref(json);
	json_decref(expected);
	in = &first;
	try_spoiled();
	buffer_free(&out);
	return 0;
}
