/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_WRONG_H
#define _PAXOS_BASE_WRONG_H

#include <stdarg.h>
#include <stdio.h>

/* Write to @error, which has @size bytes, what is wrong. Returns -1. */
__attribute__((format(printf, 3, 4)))
static inline int wrong(char *error, size_t size, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(error, size, format, args);
	va_end(args);
	return -1;
}

/* The same, but yields @result. */
#define wrong_with(result, ...)	(wrong(__VA_ARGS__), (result))
/* The same, unless @error says something already. */
#define wrong_first(error, ...)	((void)(*(error) || wrong(error, __VA_ARGS__)))

#endif
