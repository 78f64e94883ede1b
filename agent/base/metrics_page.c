// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include "metrics.h"
#include "utf8.h"

#define VALUE_SIZE 80	/* longer values of labels are cut */

/* In us. From 5 ms on, these are the default bounds of Prometheus's client libraries. */
static const uint32_t time_bounds[METRICS_TIMES] = {
	100, 250, 500, 1000, 2500, 5000, 10000, 25000, 50000, 100000, 250000, 500000,
	1000000, 2500000, 5000000, 10000000,
};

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
	struct metrics_page bucket = *page;

	metrics_label(&bucket, "le", "%.9g", bound);
	fprintf(sample(&bucket, "_bucket"), " %" PRIu64 "\n", count);
}

void metrics_totals(struct metrics_page *page, double sum, uint64_t count)
{
	struct metrics_page bucket = *page, total = *page;

	metrics_label(&bucket, "le", "+Inf");
	fprintf(sample(&bucket, "_bucket"), " %" PRIu64 "\n", count);
	fprintf(sample(&total, "_sum"), " %.9g\n", sum);
	fprintf(sample(page, "_count"), " %" PRIu64 "\n", count);
}

void metrics_identity(struct metrics_page *page, const uint8_t *cluster, uint8_t id)
{
	uint64_t start;

	memcpy(&start, cluster, sizeof(start));
	metrics_family(page, "identity", "gauge",
		       "Always 1. The label has the start of the cluster's id, and this member's id.");
	metrics_label(page, "identity", "%016" PRIx64 "/%u", be64toh(start), id);
	metrics_integer(page, 1);
}

void metrics_observe(struct metrics_times *times, uint64_t us)
{
	unsigned int i = 0;

	while (i < METRICS_TIMES && us > time_bounds[i])
		i++;
	times->buckets[i]++;
	times->us += us;
}

void metrics_histogram(struct metrics_page *page, const struct metrics_times *times)
{
	uint64_t count = 0;
	unsigned int i;

	for (i = 0; i <= METRICS_TIMES; i++) {
		count += __atomic_load_n(&times->buckets[i], __ATOMIC_RELAXED);
		if (i < METRICS_TIMES)
			metrics_bucket(page, time_bounds[i] / 1e6, count);
	}
	metrics_totals(page, __atomic_load_n(&times->us, __ATOMIC_RELAXED) / 1e6, count);
}
