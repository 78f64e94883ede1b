// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/config_lines.h"
#include "base/plain_text.h"

#define FILE_MAX (256 << 10)

static int open_flags = O_RDONLY | O_CLOEXEC | O_NOCTTY;

char *config_trim(char *text)
{
	char *end;

	text += strspn(text, " \t\r");
	end = text + strlen(text);
	while (end > text && strchr(" \t\r", end[-1]))
		end--;
	*end = '\0';
	return text;
}

bool config_called(const char *text, const char *name)
{
	for (;;) {
		text += strspn(text, " _-");
		if (tolower((unsigned char)*text) !=
		    tolower((unsigned char)*name))
			return false;
		if (!*text)
			return true;
		text++;
		name++;
	}
}

bool config_named(const char *line, const char *name)
{
	char before[64];

	snprintf(before, sizeof(before), "%.*s", (int)strcspn(line, "="), line);
	return line[strcspn(line, "=")] &&
	       config_called(config_trim(before), name);
}

/* A value may run on into another setting, or be a URL with a password. */
static bool may_be_secret(const char *value)
{
	return strpbrk(value, "=@") || strcasestr(value, "pass") ||
	       strcasestr(value, "secret") || strcasestr(value, "token");
}

char *config_uncomment(char *line)
{
	char *at;

	for (at = line; (at = strpbrk(at, "#;")); at++)
		if (at == line || strchr(" \t", at[-1])) {
			*at = '\0';
			break;
		}
	return line;
}

/* Without its comment, in which people note passwords. */
static void quote_line(const struct config_lines *file, const char *line,
		       char *quote, size_t size)
{
	char text[200], *at;

	snprintf(text, sizeof(text), "%s", line);
	at = strchr(config_uncomment(text), '=');
	if (at && (file->hidden || may_be_secret(at + 1)))
		snprintf(at, text + sizeof(text) - at, "= (not shown)");
	plain_quote(quote, size, config_trim(text));
}

static int add_fault(struct config_lines *file, int n, const char *format,
		     va_list args)
{
	if (n >= 0 && (size_t)n < file->size)
		vsnprintf(file->error + n, file->size - n, format, args);
	return -1;
}

int config_vfault(struct config_lines *file, unsigned int line,
		  const char *format, va_list args)
{
	const char *instead;
	char quote[200];
	int n;

	if (!line) {
		n = snprintf(file->error, file->size, "%s: ", file->path);
	} else {
		instead = file->secret ? file->secret(file->lines[line]) : NULL;
		quote_line(file, file->lines[line], quote, sizeof(quote));
		n = snprintf(file->error, file->size, "%s:%u: '%s': ",
			     file->path, line, instead ?: quote);
	}
	return add_fault(file, n, format, args);
}

int config_stray(struct config_lines *file, const char *format, ...)
{
	const int n = snprintf(file->error, file->size, "%s:%u: ", file->path,
			       file->line);
	va_list args;

	va_start(args, format);
	add_fault(file, n, format, args);
	va_end(args);
	return -1;
}

/* Base64 ends in = or ==, so what precedes an = need not be a name. */
const char *config_stray_name(const char *name, const char *value)
{
	static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "abcdefghijklmnopqrstuvwxyz0123456789._-";
	const size_t length = strspn(name, letters);

	value += strspn(value, " \t");
	return !name[length] && length <= 64 && !strchr("=#;", *value) ?
		       name : "(not shown)";
}

int config_fault(struct config_lines *file, unsigned int line,
		 const char *format, ...)
{
	va_list args;

	va_start(args, format);
	config_vfault(file, line, format, args);
	va_end(args);
	return -1;
}

/* The quotes that @value stands in, typed or typographic; or NULL. */
static const char *const *quotes_of(const char *value)
{
	static const char *const quotes[][2] = {
		{ "\"", "\"" }, { "'", "'" },
		{ "\u201c", "\u201d" }, { "\u201e", "\u201c" },
		{ "\u2018", "\u2019" }, { "\u00ab", "\u00bb" },
	};
	unsigned int i;

	for (i = 0; i < sizeof(quotes) / sizeof(quotes[0]); i++)
		if (!strncmp(value, quotes[i][0], strlen(quotes[i][0])))
			return quotes[i];
	return NULL;
}

bool config_is_quoted(const char *value)
{
	return quotes_of(value);
}

/* Does @path exist, up to the end of the name that @at is in? */
static bool exists_through(const char *path, const char *at)
{
	char part[PATH_MAX];

	snprintf(part, sizeof(part), "%.*s", (int)(strchrnul(at, '/') - path), path);
	return !access(part, F_OK);
}

/*
 * A ; next to a blank begins a comment. Released builds took it for a part of the value,
 * so it stays one in a path that exists, and in free text, which may be a password.
 */
static char *cut_semicolon(char *value, bool path)
{
	char *at;

	if (path && value[0] != '/')
		return value;
	for (at = value; (at = strchr(at, ';')); at++) {
		if (at > value && !strchr(" \t", at[-1]) && !strchr(" \t", at[1]))
			continue;
		if (value[0] == '/' && exists_through(value, at))
			continue;
		*at = '\0';
		break;
	}
	return config_trim(value);
}

char *config_value(struct config_lines *file, char *value, bool path)
{
	const char *const *quotes;
	char *end;

	file->quoted = false;
	value = config_trim(value);
	quotes = quotes_of(value);
	end = quotes ? strstr(value + strlen(quotes[0]), quotes[1]) : NULL;
	if (end) {
		char *rest = config_trim(end + strlen(quotes[1]));

		if (!*rest || *rest == '#' || *rest == ';') {
			file->quoted = true;
			*end = '\0';
			return value + strlen(quotes[0]);
		}
	}
	for (end = value; *end; end++)
		if (*end == '#' && (!path || end == value ||
				    strchr(" \t", end[-1]))) {
			*end = '\0';
			break;
		}
	return cut_semicolon(config_trim(value), path);
}

/*
 * Names of files may contain commas and blanks. So a path ends at a comma with a blank,
 * or where another path or an address follows, unless a file has just that name.
 */
static bool ends_path(const char *path, const char *gap)
{
	const size_t length = strspn(gap, CONFIG_SEPARATORS);
	const char *next = gap + length;

	return ((length > 1 && memchr(gap, ',', length)) || !*next ||
		*next == '/' || next[strcspn(next, ":/ ,")] == ':') &&
	       !exists_through(path, gap);
}

size_t config_item(const struct config_lines *file, const char *list)
{
	const char *at = list;

	/* Only a path can have a separator in it. */
	while (!(file->quoted && list[0] == '/') && (at = strpbrk(at, CONFIG_SEPARATORS))) {
		if (list[0] != '/' || ends_path(list, at))
			return at - list;
		at += strspn(at, CONFIG_SEPARATORS);
	}
	return strlen(list);
}

/* A byte from an old code page may stand for any character. */
static int check_bytes(struct config_lines *file, const char *text)
{
	size_t length;

	for (; *text; text += length) {
		length = plain_character(text);
		if (!length)
			return config_fault(file, file->line,
					    "the byte \\x%02x is not UTF-8: save the file as UTF-8",
					    (unsigned char)*text);
	}
	return 0;
}

/* Files from before a # could belong to a path may have meant a comment. */
static int check_path(struct config_lines *file, const char *path)
{
	const char *mark = strchr(path, '#');
	char before[PATH_MAX];

	if (path[0] == '/' && path[config_item(file, path)])
		return config_fault(file, file->line,
				    "this setting takes only one path; if the path contains spaces or commas, put quotes around it");
	if (!mark || file->quoted || !access(path, F_OK))
		return 0;
	snprintf(before, sizeof(before), "%.*s", (int)(mark - path), path);
	if (access(before, F_OK))
		return 0;
	return config_fault(file, file->line,
			    "%s exists, but %s does not: put a space before # if it begins a comment, or quotes around the path",
			    before, path);
}

/* Does @value leave a quote open that @comment closes? */
static bool ends_in_quotes(const char *value, const char *comment)
{
	const char *end;

	for (; (value = strpbrk(value, "\"'")); value = end + 1) {
		end = strchr(value + 1, *value);
		if (!end)
			return strchr(comment, *value);
	}
	return false;
}

/* Earlier releases cut all of these off, so to keep one would silently change a setting. */
static bool may_belong(const char *value, bool quoted, const char *comment, unsigned int how)
{
	if ((how & CONFIG_COMMAND && *comment == ';') || (!quoted && ends_in_quotes(value, comment)))
		return true;
	if (strchr(" \t", comment[-1]))
		return how & CONFIG_COMMAND && comment[-2] == '\\';
	/* The next item of a list, a number, a path, or another setting. */
	return (!quoted && (how & (CONFIG_REPEATED | CONFIG_PATH)) == CONFIG_REPEATED) ||
	       isdigit((unsigned char)comment[1]) || (comment[-1] == '/' && comment[1] != ' ') ||
	       strpbrk(comment, quoted ? "/=\"'" : "/=");
}

static int check_comment(struct config_lines *file, const char *value, unsigned int how)
{
	const char *rest = file->lines[file->line] + (strchr(value, '\0') - file->copy);
	const char *comment = strpbrk(rest, "#;"), *const *quotes = quotes_of(value);
	const char *end;

	if (comment && may_belong(value, file->quoted, comment, how))
		return config_fault(file, file->line,
				    "it is unclear whether %c begins a comment: put quotes around the whole value, or a space and # before a comment",
				    *comment);
	if (!quotes || file->quoted)
		return 0;
	end = strstr(value + strlen(quotes[0]), quotes[1]);
	if (!end)
		return config_fault(file, file->line, "the quote is not closed");
	if (strchr(" \t=\\", end[-1]))
		return config_fault(file, file->line,
				    "quotes cannot be nested or escaped: use ' around a value with \", and the other way round");
	return 0;
}

int config_check_value(struct config_lines *file, const char *value, unsigned int how)
{
	return check_bytes(file, value) ?: (file->lenient ? 0 : check_comment(file, value, how)) ?:
	       (how & ~CONFIG_SECRET) == CONFIG_PATH ? check_path(file, value) : 0;
}

bool config_number(const char *text, uint64_t max, uint64_t *number)
{
	char *end;

	if (text[0] < '0' || text[0] > '9')
		return false;
	errno = 0;
	*number = strtoull(text, &end, 10);
	return !errno && !*end && *number <= max;
}

/* 1.024 is refused: in many countries that means 1024. */
bool config_size(const char *text, uint64_t max, uint64_t *bytes)
{
	static const char units[] = "KMGT";
	uint64_t whole, hundredths = 0, factor;
	const char *unit;
	char *end;

	if (!isdigit((unsigned char)*text))
		return false;
	whole = strtoull(text, &end, 10);
	if (*end == '.')
		for (end++, factor = 10; factor && isdigit((unsigned char)*end);
		     factor /= 10)
			hundredths += factor * (*end++ - '0');
	end += strspn(end, " ");
	unit = *end ? strchr(units, toupper((unsigned char)*end++)) : NULL;
	if (!unit || (*end && strcasecmp(end, "B") && strcasecmp(end, "i") &&
		      strcasecmp(end, "iB")))
		return false;
	factor = 1ULL << 10 * (unit - units + 1);
	*bytes = whole * factor + hundredths * factor / 100;
	return whole <= max / factor && *bytes <= max;
}

/* Take a unit off *@text. Returns its length in ms; 0: there is no such unit. */
static double take_unit(const char **text)
{
	static const struct {
		const char *name;
		double ms;
	} units[] = {
		{ "ns", 1e-6 }, { "us", 1e-3 }, { "\u00b5s", 1e-3 }, { "\u03bcs", 1e-3 }, { "ms", 1 },
		{ "s", 1e3 }, { "m", 60e3 }, { "min", 60e3 }, { "h", 3600e3 }, { "d", CONFIG_DAY },
	};
	const char *name = *text + strspn(*text, " ");
	const size_t length = strcspn(name, "0123456789. ");

	*text = name + length + strspn(name + length, " ");
	for (size_t i = 0; i < sizeof(units) / sizeof(*units); i++)
		if (length == strlen(units[i].name) && !strncasecmp(name, units[i].name, length))
			return units[i].ms;
	return 0;
}

int config_time(const char *text, bool bare, uint32_t min, uint32_t max, uint32_t *ms)
{
	double sum = 0, number, unit;
	uint32_t whole;
	char *end;

	text += *text == '+';
	do {
		number = strtod(text, &end);
		if (!isdigit((unsigned char)text[*text == '.']))
			return -EINVAL;
		text = end;
		unit = bare && !*text ? 1000 : take_unit(&text);
		sum += number * unit;
		if (!unit || sum > max + 0.25)
			return -EINVAL;
		bare = false;
	} while (*text);
	whole = sum + 0.5;
	if (whole < min)
		return -EINVAL;
	/* Binary fractions are inexact, as in 1.1 * 1000. */
	if (sum > whole * (1 + 1e-14) || sum < whole * (1 - 1e-14))
		return -EDOM;
	*ms = whole;
	return 0;
}

bool config_bool(const char *text, bool *yes)
{
	*yes = !strcasecmp(text, "yes") || !strcasecmp(text, "true") || !strcasecmp(text, "on");
	return *yes || !strcasecmp(text, "no") || !strcasecmp(text, "false") ||
	       !strcasecmp(text, "off");
}

void config_refuse_pipes(void)
{
	open_flags |= O_NONBLOCK;
}

int config_open(const char *path)
{
	return open(path, open_flags);
}

const char *config_drain(int fd, char *bytes, size_t *length, mode_t *mode)
{
	const size_t room = *length;
	const char *why = NULL;
	struct stat status;
	ssize_t n = 1;

	*mode = fstat(fd, &status) ? 0 : status.st_mode;
	if (S_ISFIFO(*mode) && fcntl(fd, F_GETFL) & O_NONBLOCK)
		why = "a pipe cannot be read again: use a regular file";
	for (*length = 0; !why && n && *length < room;) {
		n = read(fd, bytes + *length, room - *length);
		if (n >= 0)
			*length += n;
		else if (errno != EINTR)
			why = strerror(errno);
	}
	close(fd);
	return why ?: !S_ISFIFO(*mode) || *length ? NULL :
	       "the pipe is empty: its writer has failed, or this command needs a regular file";
}

static ssize_t read_bytes(struct config_lines *file, char *bytes)
{
	const int fd = (file->open ?: config_open)(file->path);
	size_t length = FILE_MAX;
	const char *why;

	if (fd < 0)
		return config_fault(file, 0, "cannot open: %s",
				    strerror(errno));
	why = config_drain(fd, bytes, &length, &file->mode);
	if (why)
		return config_fault(file, 0, "cannot read: %s", why);
	if (length == FILE_MAX)
		return config_fault(file, 0,
				    "over %u KiB: not a configuration",
				    FILE_MAX >> 10);
	return length;
}

static int read_lines(struct config_lines *file)
{
	char *bytes = calloc(1, FILE_MAX + 1), *at;
	const char *fault = "out of memory";
	unsigned int lines = 2, i;
	ssize_t length;

	if (!bytes)
		return config_fault(file, 0, "%s", fault);
	length = read_bytes(file, bytes);
	if (length >= 0)
		file->text = plain_text(bytes, length, &fault);
	explicit_bzero(bytes, FILE_MAX);
	free(bytes);
	if (length < 0)
		return -1;
	if (!file->text)
		return config_fault(file, 0, "%s", fault);
	file->length = strlen(file->text);
	for (at = file->text; *at; at++)
		lines += *at == '\n';
	file->lines = calloc(lines, sizeof(*file->lines));
	if (!file->lines)
		return config_fault(file, 0, "out of memory");
	at = file->text;
	for (i = 1; i < lines; i++)
		file->lines[i] = strsep(&at, "\n");
	file->n_lines = lines - 1;
	return 0;
}

int config_load(struct config_lines *file,
		int (*take)(void *arg, char *line), void *arg)
{
	char *copy;
	int result = read_lines(file);

	for (file->line = 1; !result && file->line <= file->n_lines;
	     file->line++) {
		copy = strdup(file->lines[file->line]);
		if (!copy)
			return config_fault(file, 0, "out of memory");
		file->copy = copy;
		result = take(arg, copy);
		explicit_bzero(copy, strlen(file->lines[file->line]));
		free(copy);
	}
	return result;
}

void config_unload(struct config_lines *file)
{
	if (file->text)
		explicit_bzero(file->text, file->length);
	free(file->text);
	free(file->lines);
	file->text = NULL;
	file->lines = NULL;
}
