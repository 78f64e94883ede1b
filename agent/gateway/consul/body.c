// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <strings.h>
#include "base/utf8.h"
#include "body.h"
#include "gateway/buffer.h"

#define DECODE "Request decode failed: "
#define DIGITS "0123456789"

bool fault_set(struct fault *fault, unsigned int code, const char *format, ...)
{
	va_list args;

	if (fault->code)
		return false;
	fault->code = code;
	va_start(args, format);
	vsnprintf(fault->text, sizeof(fault->text), format, args);
	va_end(args);
	return false;
}

/* Flags has 64 bits and jansson's integers have 63, so pass larger ones to it as strings. */
static void quote_large_numbers(struct buffer *out, struct bytes text)
{
	bool in_string = false, large;
	size_t i, n;

	for (i = 0; i < text.length; i += n) {
		const uint8_t *at = text.at + i;

		for (n = 0; !in_string && i + n < text.length && isdigit(at[n]); n++)
			continue;
		large = n > 19 || (n == 19 && memcmp(at, "9223372036854775807", n) > 0);
		if (!n)
			n = *at == '\\' && i + 1 < text.length ? 2 : 1;
		in_string ^= *at == '"';
		buffer_add(out, "\"", large);
		buffer_add(out, at, n);
		buffer_add(out, "\"", large);
	}
}

void body_clean(char *text, size_t length)
{
	size_t i, n;

	for (i = 0; i < length; i += n ?: 1) {
		n = utf8_length((const uint8_t *)text + i, length - i);
		if (!n || !text[i])
			text[i] = '?';
	}
}

/* What the escape \uXXXX at @at stands for, or -1. */
static long escaped_unit(const char *at, const char *end)
{
	char digits[5] = "";

	if (end - at < 6 || memcmp(at, "\\u", 2))
		return -1;
	memcpy(digits, at + 2, 4);
	return strspn(digits, DIGITS "abcdefABCDEF") == 4 ? strtol(digits, NULL, 16) : -1;
}

/* Clean the inside of a JSON string, including escapes of NUL and of half a surrogate pair. */
static void clean_string(char *at, const char *end)
{
	long unit;

	body_clean(at, end - at);
	for (; at < end; at += 1 + (*at == '\\')) {
		unit = escaped_unit(at, end);
		if (unit >> 10 == 0xd800 >> 10 && escaped_unit(at + 6, end) >> 10 == 0xdc00 >> 10)
			at += 6;
		else if (!unit || unit >> 11 == 0xd800 >> 11)
			memcpy(at + 2, "003f", 4);
	}
}

/* A check's output is whatever some program printed, and must not make its report fail. */
static void clean_remarks(char *at, const char *end)
{
	bool named = false, value = false;
	char *start;

	for (; at < end; at++) {
		value |= *at == ':';
		named &= *at != ',' && *at != '{' && *at != '[';
		if (*at != '"')
			continue;
		for (start = ++at; at < end && *at != '"'; at++)
			at += *at == '\\' && at + 1 < end;
		if (at == end)
			return;
		if (named && value)
			clean_string(start, at);
		named = !strncasecmp(start, "Output\"", at - start + 1) ||
			!strncasecmp(start, "Notes\"", at - start + 1);
		value = false;
	}
}

json_t *body_parse(struct bytes text, struct fault *fault)
{
	struct buffer mended = { 0 };
	json_error_t error;
	json_t *json = json_loadb((const char *)text.at, text.length, JSON_DECODE_ANY, &error);

	if (!json)
		quote_large_numbers(&mended, text);
	if (mended.length && !mended.failed) {
		clean_remarks((char *)mended.bytes, (char *)mended.bytes + mended.length);
		json = json_loadb((const char *)mended.bytes, mended.length, JSON_DECODE_ANY, &error);
	}
	buffer_free(&mended);
	if (!json)
		fault_set(fault, 400, DECODE "line %d: %s", error.line,
			  json_error_code(&error) == json_error_null_character ?
				  "a string must not contain \\u0000" : error.text);
	return json;
}

static bool is_called(const char *key, const char *name)
{
	for (;; key++, name++) {
		key += strspn(key, "_");
		name += strspn(name, "_");
		if (!*key || tolower((unsigned char)*key) != tolower((unsigned char)*name))
			return *key == *name;
	}
}

json_t *body_given(const json_t *object, const char *name)
{
	json_t *value, *last = NULL;
	const char *key;

	json_object_foreach((json_t *)object, key, value)
		if (is_called(key, name))
			last = value;
	return last;
}

json_t *body_field(const json_t *object, const char *name)
{
	json_t *value = body_given(object, name);

	return json_is_null(value) ? NULL : value;
}

json_t *body_typed(const json_t *object, const char *name, json_type type, struct fault *fault)
{
	json_t *value = body_field(object, name);

	if (!value || json_typeof(value) == type)
		return value;
	fault_set(fault, 400, DECODE "%s must be %s", name,
		  type == JSON_OBJECT ? "an object" : type == JSON_ARRAY ? "an array" :
		  type == JSON_STRING ? "a string" : "a number");
	return NULL;
}

const char *body_text(const json_t *object, const char *name, struct fault *fault)
{
	return json_string_value(body_typed(object, name, JSON_STRING, fault)) ?: "";
}

bool body_bool(const json_t *object, const char *name, struct fault *fault)
{
	const json_t *value = body_field(object, name);

	if (value && !json_is_boolean(value))
		fault_set(fault, 400, DECODE "%s must be true or false", name);
	return json_is_true(value);
}

uint64_t body_number(const json_t *object, const char *name, uint64_t most, struct fault *fault)
{
	const json_t *value = body_field(object, name);
	uint64_t number = json_integer_value(value);
	bool valid = !value || (json_is_integer(value) && number <= INT64_MAX);

	if (json_is_string(value))
		valid = parse_number(json_string_value(value), &number) && number > INT64_MAX;
	if (valid && number <= most)
		return number;
	fault_set(fault, 400, DECODE "%s must be an integer from 0 to %" PRIu64, name, most);
	return 0;
}

json_t *body_strings(const json_t *object, const char *name, json_type type, struct fault *fault)
{
	json_t *strings = body_typed(object, name, type, fault), *value;
	bool valid = true;
	const char *key;
	size_t i;

	json_array_foreach(strings, i, value)
		valid &= json_is_string(value);
	json_object_foreach(strings, key, value)
		valid &= json_is_string(value);
	if (!valid)
		fault_set(fault, 400, DECODE "%s must contain only strings", name);
	return valid ? strings : NULL;
}

int64_t body_duration(const json_t *object, const char *name, struct fault *fault)
{
	const json_t *value = body_field(object, name);
	const double number = json_number_value(value);
	int64_t ns;

	if (!value || (json_is_number(value) && number > -9e18 && number < 9e18))
		return number;
	if (json_is_string(value) && parse_duration(json_string_value(value), &ns))
		return ns;
	fault_set(fault, 400, DECODE "%s must be a duration, such as \"10s\"", name);
	return 0;
}

void body_default_namespace(const json_t *object, struct fault *fault)
{
	const char *space = body_text(object, "Namespace", fault);
	const char *partition = body_text(object, "Partition", fault);

	if ((*space && strcmp(space, "default")) || (*partition && strcmp(partition, "default")))
		fault_set(fault, 400, "paxos-consul does not support namespaces or partitions");
}

/* In nanoseconds; 0: no such unit. */
static double unit_of(const char *text, size_t length)
{
	static const struct {
		const char *name;
		double ns;
	} units[] = {
		{ "ns", 1 }, { "us", 1e3 }, { "\u00b5s", 1e3 }, { "\u03bcs", 1e3 }, { "ms", 1e6 },
		{ "s", 1e9 }, { "m", 60e9 }, { "h", 3600e9 }, { NULL, 0 },
	};
	const struct bytes unit = { (const uint8_t *)text, length };
	unsigned int i = 0;

	while (units[i].name && !bytes_are(unit, units[i].name))
		i++;
	return units[i].ns;
}

bool parse_duration(const char *text, int64_t *ns)
{
	const int sign = *text == '-' ? -1 : 1;
	double sum = 0, number, unit;
	char *end;

	text += *text == '-' || *text == '+';
	*ns = 0;
	if (!strcmp(text, "0"))
		return true;
	do {
		number = strtod(text, &end);
		if (end == text || end != text + strspn(text, DIGITS "."))
			return false;
		text = end + strcspn(end, DIGITS ".");
		unit = unit_of(end, text - end);
		sum += number * unit;
		if (!unit || sum > 9e18)
			return false;
	} while (*text);
	*ns = sign * (int64_t)(sum + 0.5);
	return true;
}

bool parse_number(const char *text, uint64_t *number)
{
	char *end;

	errno = 0;
	*number = strtoull(text, &end, 10);
	return isdigit((unsigned char)*text) && !*end && !errno;
}

bool parse_bool(const char *text, bool *yes)
{
	*yes = !strcasecmp(text, "true") || !strcasecmp(text, "t") || !strcmp(text, "1");
	return *yes || !strcasecmp(text, "false") || !strcasecmp(text, "f") || !strcmp(text, "0");
}

bool word_among(const char *word, const char *const *words)
{
	while (*words && strcasecmp(*words, word))
		words++;
	return *words;
}

bool word_listed(const char *word, const json_t *array)
{
	const json_t *each;
	size_t i;

	json_array_foreach(array, i, each)
		if (!strcasecmp(json_string_value(each) ?: "", word))
			return true;
	return false;
}
