// SPDX-License-Identifier: GPL-2.0
/*
 * The expressions of ?filter. The input makes an item of /v1/health/service, and an expression
 * whose result is worked out as it is written. The filter must give that result.
 *
 * Then the text is damaged, repeated or replaced, and tried on every route. It must be refused
 * with a reason, or give the opposite of its negation. Its work is bounded either way.
 */
#include <sys/param.h>
#include "gateway/consul/filter.h"
#include "gateway/consul/request.h"
#include "gateway/refusal.h"
#include "../../../../kmod/fuzz/text.h"

#define HEALTH	  "/v1/health/service/"
#define WORK_MOST 64000000	/* instructions, to parse one filter or to judge one item */
#define CHECKS	  3

/* @meta: NULL if the key is missing. */
static struct {
	const char *address, *meta, *tags[2], *outputs[CHECKS];
	unsigned int port, n_tags, n_checks;
	bool override;
} item;

static size_t work;

void pace_spend(size_t more)
{
	work += more;
}

void refusal_note(enum limit limit)
{
}

void fault_of_error(struct fault *fault, int error)
{
	fault_set(fault, 429, "out of memory");
}

__attribute__((format(printf, 2, 3)))
static void put(struct buffer *out, const char *format, ...)
{
	char text[128];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	buffer_text(out, text);
}

static const char *word(struct input *input)
{
	static const char *const words[] = {
		"a", "ab", "", "b", "10.0.0.1/8", "A", "a b", "\"a\\", "\a\b\f\n\r\t\v", "a`", "(a|b)*",
		"\u00e9", "\u20aca", "\U0001f511", "in_", "nota",
	};

	return PICK(input, words);
}

static json_t *make_item(struct input *input)
{
	json_t *tags = json_array(), *checks = json_array();
	unsigned int i;

	item.address = word(input);
	item.meta = rarely(input, 4) ? NULL : word(input);
	item.port = choose(input, 4) * 9;
	item.override = choose(input, 2);
	item.n_tags = choose(input, 3);
	item.n_checks = choose(input, CHECKS + 1);
	for (i = 0; i < item.n_tags; i++) {
		item.tags[i] = word(input);
		json_array_append_new(tags, json_string(item.tags[i]));
	}
	for (i = 0; i < item.n_checks; i++) {
		item.outputs[i] = word(input);
		json_array_append_new(checks, json_pack("{ss}", "Output", item.outputs[i]));
	}
	return json_pack("{s{ss,s{ss*},si,sb,so},so}", "Service", "Address", item.address,
			 "Meta", "k", item.meta, "Port", item.port,
			 "EnableTagOverride", item.override, "Tags", tags, "Checks", checks);
}

/* One character, in any of its spellings. Returns its length. */
static size_t put_character(struct buffer *out, struct input *input, const uint8_t *at)
{
	static const char controls[] = "\a\b\f\n\r\t\v\\\"", letters[] = "abfnrtv\\\"";
	const size_t length = *at < 0x80 ? 1 : *at < 0xe0 ? 2 : *at < 0xf0 ? 3 : 4;
	const unsigned int form = choose(input, 8);
	const char *control = strchr(controls, *at);
	unsigned int code = length == 1 ? *at : *at & (0xff >> (length + 1)), i;

	for (i = 1; i < length; i++)
		code = code << 6 | (at[i] & 0x3f);
	if (form == 7)
		put(out, code > 0xffff || choose(input, 2) ? "\\U%08x" : "\\u%04X", code);
	else if (form >= 5)
		for (i = 0; i < length; i++)
			put(out, form == 5 ? "\\x%02x" : "\\%03o", at[i]);
	else if (control)
		put(out, "\\%c", letters[control - controls]);
	else
		buffer_add(out, at, length);
	return length;
}

static void put_value(struct buffer *out, struct input *input, const char *text)
{
	const unsigned int form = choose(input, 3);

	if (!form && *text && !text[strspn(text, "abAinot_018./")]) {
		buffer_text(out, text);
	} else if (form == 1 && !strchr(text, '`')) {
		put(out, "`%s`", text);
	} else {
		buffer_text(out, "\"");
		while (*text)
			text += put_character(out, input, (const uint8_t *)text);
		buffer_text(out, "\"");
	}
}

enum test { EQUALS, IS_EMPTY, CONTAINS, IS_IN, MATCHES, TESTS };

static void put_test(struct buffer *out, struct input *input, const char *selector, enum test test,
		     bool negated, const char *value)
{
	const char *not = negated ? "not " : "";
	char pattern[64];

	snprintf(pattern, sizeof(pattern), "^\\Q%s\\E", value);
	if (test == IS_IN) {
		put_value(out, input, value);
		put(out, " %sin %s", not, selector);
	} else if (test == IS_EMPTY) {
		put(out, "%s is %sempty", selector, not);
	} else {
		if (test == EQUALS)
			put(out, choose(input, 2) ? "%s%c=" : "%s\t%c=\r\n", selector, "=!"[negated]);
		else
			put(out, "%s %s%s ", selector, not, test == MATCHES ? "matches" : "contains");
		put_value(out, input, test == MATCHES ? pattern : value);
	}
}

/* @text: NULL for a missing key, which is empty and passes no other test. */
static bool text_passes(const char *text, enum test test, const char *value)
{
	if (!text || test == IS_EMPTY)
		return test == IS_EMPTY && !(text && *text);
	if (test == MATCHES)
		return !strncmp(text, value, strlen(value));
	return test == EQUALS ? !strcmp(text, value) : !!strstr(text, value);
}

/* This and the next three functions return whether what they have written holds. */
static bool write_test(struct buffer *out, struct input *input)
{
	static const char *const metas[] = { "Service.Meta.k", "Service[\"Meta\"][`k`]" };
	static const char *const flags[] = { "false", "true", "F", "T", "0", "1" };
	const unsigned int subject = choose(input, 6), n = choose(input, 6);
	const bool negated = choose(input, 2);
	const char *value = word(input);
	enum test test = choose(input, TESTS);
	bool any = false;
	char number[16];
	unsigned int i;

	switch (subject) {
	case 0:
		put_test(out, input, "Service.Address", test, negated, value);
		return text_passes(item.address, test, value) != negated;
	case 1:
		put_test(out, input, PICK(input, metas), test, negated, value);
		return text_passes(item.meta, test, value) != negated;
	case 2:
		put_test(out, input, "Checks.Output", test, negated, value);
		for (i = 0; i < item.n_checks; i++)
			any |= text_passes(item.outputs[i], test, value) != negated;
		return any;
	case 3:
		test = IS_EMPTY + test % 3;
		put_test(out, input, "Service.Tags", test, negated, value);
		for (i = 0; i < item.n_tags; i++)
			any |= !strcmp(item.tags[i], value);
		return (test == IS_EMPTY ? !item.n_tags : any) != negated;
	case 4:
		snprintf(number, sizeof(number), test % 2 ? "%u" : test ? "%#x" : "%#o", n * 9);
		put_test(out, input, "Service.Port", EQUALS, negated, number);
		return (item.port == n * 9) != negated;
	default:
		put_test(out, input, "Service.EnableTagOverride", EQUALS, negated, flags[n]);
		return (item.override == n % 2) != negated;
	}
}

static bool write_or(struct buffer *out, struct input *input);

static bool write_unary(struct buffer *out, struct input *input)
{
	const unsigned int form = out->length < 1000 ? choose(input, 8) : 0;
	bool holds;

	if (form < 5)
		return write_test(out, input);
	buffer_text(out, form == 5 ? "not " : "(");
	holds = form == 5 ? !write_unary(out, input) : write_or(out, input);
	buffer_text(out, form == 5 ? "" : ")");
	return holds;
}

static bool write_and(struct buffer *out, struct input *input)
{
	bool holds = write_unary(out, input);

	while (out->length < 1000 && rarely(input, 3)) {
		buffer_text(out, " and ");
		holds &= write_unary(out, input);
	}
	return holds;
}

static bool write_or(struct buffer *out, struct input *input)
{
	bool holds = write_and(out, input);

	while (out->length < 1000 && rarely(input, 3)) {
		buffer_text(out, " or ");
		holds |= write_and(out, input);
	}
	return holds;
}

/* Returns whether @text accepts @json, or -1 if it was refused or took too long. */
static int judge(struct buffer *text, const char *route, const json_t *json)
{
	/* A copy that ends where the text ends, so that ASan sees what is beyond. */
	char *copy = strdup(string_of(text));
	struct arena *arena = arena_new(16 << 20);
	const struct filter *filter;
	struct fault fault = { 0 };
	bool accepts;

	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "%s %s\n", route, copy);
	work = 0;
	filter = filter_parse(copy, route, arena, &fault);
	free(copy);
	must(!filter == (fault.code && *fault.text), "a filter needs either a result or a reason");
	must(work <= WORK_MOST, "parsing takes too long");
	work = 0;
	accepts = filter && filter_accepts(filter, json, &fault);
	must(work <= WORK_MOST, "an item takes too long");
	arena_free(arena);
	return fault.code ? -1 : accepts;
}

static void write_pattern(struct buffer *out, struct input *input)
{
	static const char *const parts[] = {
		"a", ".", "*", "+", "?", "|", "(", ")", "(a|aa)", "(.*)", "{2}", "{99}", "{3,9000}", "^",
		"$", "[^b]", "\\d", "\\b", "\\1", "\\X", "\\pL", "(?i)", "(?=", "(?<=", "(?1)", "(?R)",
		"(*ACCEPT)", "(*NO_START_OPT)", "(?C1)", "\\C", "\u00e9", "\xff",
	};
	unsigned int n = choose(input, 12);

	buffer_text(out, "Service.Address matches `");
	while (n--)
		buffer_text(out, PICK(input, parts));
	buffer_text(out, "`");
}

static void spoil(struct buffer *text, struct input *input)
{
	static const char *const parts[] = {
		"(", "not ", "not (", "a in Service.Tags or ", "Service.ID matches `a{9}` and ", ".k",
		"Service.TaggedAddresses.lan.Port == 1 or ", "Service.Proxy.Upstreams is empty or ",
		"k in Service.Meta and ", "ServiceMeta[", "Node == a or ", "\"\\", "Tags ",
	};
	const unsigned int kind = choose(input, 8);
	struct buffer out = { 0 };
	struct bytes raw;
	const char *part;
	size_t n;

	if (kind < 3) {
		damage(text, input);
		return;
	}
	if (kind == 3) {
		part = PICK(input, parts);
		for (n = 1 << choose(input, rarely(input, 16) ? 18 : 12); n; n--)
			buffer_text(&out, part);
		buffer_add(&out, buffer_at(text), text->length);
	} else if (kind == 4) {
		n = choose(input, 256);
		raw = verbatim(input, 128);
		buffer_add(&out, buffer_at(text), MIN(n, text->length));
		buffer_add(&out, raw.at, raw.length);
	} else {
		write_pattern(&out, input);
	}
	buffer_free(text);
	*text = out;
}

static void try_spoiled(struct buffer *text, struct input *input, json_t *json)
{
	static const char *const routes[] = {
		"/v1/agent/services", "/v1/agent/checks", "/v1/catalog/nodes", "/v1/catalog/services",
		"/v1/kv/",
	};
	const char *route = rarely(input, 4) ? PICK(input, routes) : HEALTH;
	json_t *service = json_object_get(json, "Service");
	struct buffer other = { 0 };
	int accepts;
	size_t n;

	spoil(text, input);
	if (rarely(input, 8)) {
		for (n = 1 << choose(input, 12); n; n--)
			buffer_text(&other, item.address);
		json_object_set_new(service, "Address", json_string(string_of(&other)));
		buffer_empty(&other);
	}
	accepts = judge(text, route, strcmp(route, HEALTH) ? service : json);
	/* Within the limit of its length, the negation is valid, too. */
	if (accepts >= 0 && text->length < 8000) {
		buffer_text(&other, "not (");
		buffer_text(&other, string_of(text));
		buffer_text(&other, ")");
		must(judge(&other, route, strcmp(route, HEALTH) ? service : json) == !accepts,
		     "a filter agrees with its negation");
	}
	buffer_free(&other);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	struct input input = { bytes, bytes + size };
	json_t *json = make_item(&input);
	struct buffer text = { 0 };
	const bool holds = write_or(&text, &input);
	unsigned int i;

	must(judge(&text, HEALTH, json) == holds, "a filter gives the wrong result");
	for (i = 0; i < 3 && input.at < input.end; i++)
		try_spoiled(&text, &input, json);
	buffer_free(&text);
	json_decref(json);
	return 0;
}
