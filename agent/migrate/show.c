// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include "base/clock.h"
#include "show.h"

#define EVERY_S		2
#define BYTES_SHOWN	200

static const char *phase;
static time_t shown;

void show(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vfprintf(stderr, format, args);
	va_end(args);
	fputc('\n', stderr);
}

void show_phase(const char *name)
{
	phase = name;
	shown = clock_s(CLOCK_MONOTONIC);
}

void show_progress(uint64_t done, uint64_t total)
{
	if (!phase || !total || (done < total && clock_s(CLOCK_MONOTONIC) < shown + EVERY_S))
		return;
	show("%s: %" PRIu64 " of %" PRIu64 " (%u%%)", phase, done, total,
	     (unsigned int)(100.0 * done / total));
	shown = clock_s(CLOCK_MONOTONIC);
	if (done >= total)
		phase = NULL;
}

const char *show_bytes(struct bytes bytes)
{
	static char text[4 * BYTES_SHOWN + sizeof("...")];
	char *at = text;
	size_t i;

	for (i = 0; i < bytes.length && i < BYTES_SHOWN; i++) {
		const uint8_t byte = bytes.at[i];

		at += sprintf(at, byte < ' ' || byte > '~' || byte == '\\' ?
				  "\\x%02x" : "%c", byte);
	}
	sprintf(at, "%s", i < bytes.length ? "..." : "");
	return text;
}

void *needed(void *memory)
{
	if (!memory)
		errx(EXIT_FAILURE, "out of memory");
	return memory;
}
