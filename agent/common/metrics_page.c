// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include "metrics.h"
#include "utf8.h"

#define VALUE_SIZE 80	/* longer values of labels are cut */

void metrics_family(struct metrics_page *page, const char *name,
		    const char *type, const char *help)
{
	snprintf(page->family, sizeof(page->family), "%s", name);
	fprintf(page->out, "# HELP %s%s %s\n# TYPE %s%s %s\n", page->prefix,
		name, help, page->prefix, name, type);
}

/* One byte that is not UTF-8 would make Prometheus reject the whole page. */
static void escape(char *to, const char *text)
{
	size_t n;

	for (*to = '\0'; *text; text += n ?: 1) {
		n = utf8_length((const uint8_t *)text, strlen(text));
		if (!n)
			to += sprintf(to, "\\\\x%02x", (uint8_t)*text);
		else if (strchr("\n\"\\", *text))
			to += sprintf(to, "\\%c", *text == '\n' ? 'n' : *text);
		else
			to += sprintf(to, "%.*s", (int)n, text);
	}
}

void metrics_label(struct metrics_page *page, const char *name,
		   const char *format, ...)
{
	const size_t used = strlen(page->labels);
	char value[VALUE_SIZE], escaped[5 * VALUE_SIZE];
	va_list args;

	va_start(args, format);
	vsnprintf(value, sizeof(value), format, args);
	va_end(args);
	escape(escaped, value);
	snprintf(page->labels + used, sizeof(page->labels) - used, ",%s=\"%s\"",
		 name, escaped);
}

/* Print a sample up to its value. */
static FILE *sample(struct metrics_page *page, const char *suffix)
{
	fprintf(page->out, "%s%s%s", page->prefix, page->family, suffix);
	if (page->group)
		fprintf(page->out, "{group=\"%" PRIu32 "\"%s}", page->group,
			page->labels);
	else if (page->labels[0])
		fprintf(page->out, "{%s}", page->labels + 1);
	page->labels[0] = '\0';
	return page->out;
}

void metrics_integer(struct metrics_page *page, uint64_t value)
{
	fprintf(sample(page, ""), " %" PRIu64 "\n", value);
}

void metrics_number(struct metrics_page *page, double value)
{
	fprintf(sample(page, ""), " %.9g\n", value);
}

void metrics_single(struct metrics_page *page, const char *name,
		    const char *type, const char *help, uint64_t value)
{
	metrics_family(page, name, type, help);
	metrics_integer(page, value);
}

void metrics_bucket(struct metrics_page *page, double bound, uint64_t count)
{
	metrics_label(page, "le", "%.9g", bound);
	fprintf(sample(page, "_bucket"), " %" PRIu64 "\n", count);
}

void metrics_totals(struct metrics_page *page, double sum, uint64_t count)
{
	metrics_label(page, "le", "+Inf");
	fprintf(sample(page, "_bucket"), " %" PRIu64 "\n", count);
	fprintf(sample(page, "_sum"), " %.9g\n", sum);
	fprintf(sample(page, "_count"), " %" PRIu64 "\n", count);
}
