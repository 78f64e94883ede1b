// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include "gateway/buffer.h"
#include "scan.h"

#define DIGITS	"0123456789"
#define HEX	DIGITS "abcdefABCDEF"
#define LETTERS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_"
#define WORD	LETTERS DIGITS "-."

static bool is_in(char c, const char *set)
{
	return c && strchr(set, c);
}

json_t *scan_fail(struct scanner *scanner, const char *at, const char *why)
{
	unsigned int line = 1, column = 1;
	const char *each;

	if (scanner->fault->code)
		return NULL;
	for (each = scanner->text; each < at; each++) {
		line += *each == '\n';
		column = *each == '\n' ? 1 : column + ((*each & 0xc0) != 0x80);
	}
	if (*at & 0x80)
		why = "outside of strings, only ASCII is allowed: check the quotes and blanks";
	fault_set(scanner->fault, 400, "line %u: invalid HCL at column %u: %s", line, column, why);
	return NULL;
}

/* Not strstr(): the sanitizers' version measures the whole text at each call. */
static void skip_block_comment(struct scanner *scanner)
{
	const char *at = scanner->at + 2;

	while (*at && (at[0] != '*' || at[1] != '/'))
		at++;
	if (*at)
		scanner->at = at + 2;
	else
		scan_fail(scanner, scanner->at, "the comment is not closed");
}

/* As in HCL 1, only LF ends it. What an editor shows as further lines must not vanish in it. */
static void skip_line_comment(struct scanner *scanner)
{
	const char *at = scanner->at, *end = strchrnul(at, '\n');

	while (end > at && is_in(end[-1], " \t\r"))
		end--;
	for (; at < end; at++)
		if (*at == '\r' || !strncmp(at, "\xc2\x85", 2) || !strncmp(at, "\u2028", 3) ||
		    !strncmp(at, "\u2029", 3))
			scan_fail(scanner, scanner->at,
				  "this comment would hide the next lines: end lines with LF or CRLF");
	scanner->at = end;
}

char scan_peek(struct scanner *scanner)
{
	while (!scanner->fault->code) {
		const char *at = scanner->at;

		if (is_in(*at, " \t\r\n"))
			scanner->at++;
		else if (*at == '#' || (at[0] == '/' && at[1] == '/'))
			skip_line_comment(scanner);
		else if (at[0] == '/' && at[1] == '*')
			skip_block_comment(scanner);
		else
			return *at;
	}
	return 0;
}

/* Frees @text, which began at @start. */
static json_t *finish_string(struct scanner *scanner, const char *start, struct buffer *text)
{
	const char *bytes = (const char *)buffer_at(text);
	json_t *string = NULL;

	errno = 0;
	if (!scanner->fault->code && !text->failed && !memchr(bytes, 0, text->length))
		string = json_stringn(bytes, text->length);
	if (!string && (text->failed || errno == ENOMEM))
		fault_set(scanner->fault, 500, "out of memory");
	buffer_free(text);
	return string ?: scan_fail(scanner, start, "a string must be UTF-8 without NUL");
}

static void add_character(struct buffer *text, uint32_t code)
{
	int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
	uint8_t byte = (more ? 0xff80 >> more : 0) | code >> 6 * more;

	buffer_add(text, &byte, 1);
	while (more--) {
		byte = 0x80 | (code >> 6 * more & 0x3f);
		buffer_add(text, &byte, 1);
	}
}

/* @at: after the backslash. Returns how many bytes the escape has there; 0: it is invalid. */
static size_t add_escape(struct buffer *text, const char *at)
{
	static const char letters[] = "abfnrtv\\\"", controls[] = "\a\b\f\n\r\t\v\\\"";
	const bool wide = is_in(*at, "uU"), hex = wide || *at == 'x';
	const size_t n = !hex ? 3 : !wide ? 2 : *at == 'u' ? 4 : 8;
	char digits[9] = "";
	uint32_t code;

	if (is_in(*at, letters)) {
		buffer_add(text, controls + (strchr(letters, *at) - letters), 1);
		return 1;
	}
	memcpy(digits, at + hex, strnlen(at + hex, n));
	code = strtoul(digits, NULL, hex ? 16 : 8);
	if (strspn(digits, hex ? HEX : "01234567") != n || code > (wide ? 0x10ffff : 0xff))
		return 0;
	if (wide)
		add_character(text, code);
	else
		buffer_add(text, &(uint8_t){ code }, 1);
	return hex + n;
}

/* Within ${...}, quotes, escapes and line ends are plain text. */
static json_t *scan_string(struct scanner *scanner)
{
	const char *start = scanner->at, *at = start + 1;
	struct buffer text = { 0 };
	size_t braces = 0, n;

	for (; (*at != '"' || braces) && !scanner->fault->code; at++) {
		if (!*at || (*at == '\n' && !braces)) {
			scan_fail(scanner, start, braces ? "the string has ${ without }" :
							   "the string is not closed");
			break;
		}
		if (*at == '\\' && !braces) {
			n = add_escape(&text, at + 1);
			if (!n)
				scan_fail(scanner, at, "invalid escape: write a backslash as \\\\");
			at += n;
			continue;
		}
		braces += *at == '{' && (braces || at[-1] == '$');
		braces -= *at == '}' && braces;
		buffer_add(&text, at, 1);
	}
	scanner->at = at + !scanner->fault->code;
	return finish_string(scanner, start, &text);
}

/* The line from @line on that has only blanks and @marker, or NULL. */
static const char *find_marker(const char *line, const char *marker, size_t length)
{
	const char *word, *end;

	for (; *line; line = end + !!*end) {
		word = line + strspn(line, " \t");
		end = strchrnul(word, '\n');
		if ((size_t)(end - word) == length && !memcmp(word, marker, length))
			return line;
	}
	return NULL;
}

/* As in HCL 1, <<- removes the indentation of the closing marker, if every line has it. */
static json_t *scan_heredoc(struct scanner *scanner)
{
	const char *start = scanner->at, *marker = start + 2 + (start[2] == '-');
	const size_t length = strspn(marker, LETTERS DIGITS);
	const char *first = marker + length + 1, *last, *line, *next;
	struct buffer text = { 0 };
	size_t indent, cut;

	if (!length || marker[length] != '\n')
		return scan_fail(scanner, start, "<< needs a word, and then a new line");
	last = find_marker(first, marker, length);
	if (!last)
		return scan_fail(scanner, start, "the heredoc is not closed");
	indent = strspn(last, " \t");
	cut = start[2] == '-' ? indent : 0;
	for (line = first; line < last; line = strchrnul(line, '\n') + 1)
		if (strncmp(line, last, cut))
			cut = 0;
	for (line = first; line < last; line = next) {
		next = strchrnul(line, '\n') + 1;
		buffer_add(&text, line + cut, next - line - cut);
	}
	buffer_add(&text, last, start[2] == '-' ? 0 : indent);
	scanner->at = last + indent + length;
	return finish_string(scanner, start, &text);
}

static json_t *allocated(struct scanner *scanner, json_t *value)
{
	if (!value)
		fault_set(scanner->fault, 500, "out of memory");
	return value;
}

static json_t *scan_number(struct scanner *scanner)
{
	const char *start = scanner->at, *digits = start + (*start == '-');
	const size_t length = strspn(start, WORD "+");
	const bool hex = digits[0] == '0' && is_in(digits[1], "xX");
	const bool real = !hex && is_in(digits[strspn(digits, DIGITS)], ".eE");
	json_int_t integer = 0;
	double number = 0;
	char *end;

	errno = 0;
	if (real)
		number = strtod(start, &end);
	else
		integer = strtoll(start, &end, hex ? 16 : *digits == '0' ? 8 : 10);
	if (end != start + length)
		return scan_fail(scanner, start, "invalid number: put text in double quotes");
	if (real ? !isfinite(number) : errno == ERANGE)
		return scan_fail(scanner, start, "the number is too large");
	scanner->at = end;
	return allocated(scanner, real ? json_real(number) : json_integer(integer));
}

json_t *scan_name(struct scanner *scanner, const char *otherwise)
{
	const char *start = scanner->at;

	if (*start == '"')
		return scan_string(scanner);
	if (!is_in(*start, LETTERS))
		return scan_fail(scanner, start, otherwise);
	scanner->at += strspn(start, WORD);
	return allocated(scanner, json_stringn(start, scanner->at - start));
}

json_t *scan_literal(struct scanner *scanner)
{
	const char *start = scanner->at;
	const struct bytes word = { (const uint8_t *)start, strspn(start, WORD) };

	if (*start == '"')
		return scan_string(scanner);
	if (start[0] == '<' && start[1] == '<')
		return scan_heredoc(scanner);
	if (is_in(*start, DIGITS "-."))
		return scan_number(scanner);
	if (!bytes_are(word, "true") && !bytes_are(word, "false"))
		return scan_fail(scanner, start, "expected a value: put text in double quotes");
	scanner->at += word.length;
	return json_boolean(*start == 't');
}
