/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FILES_TRIAL_H
#define _SELFTESTS_FILES_TRIAL_H

/* One input's run: it gets an empty directory in memory, and limited processor time. */

#include <stdbool.h>
#include "../../kmod/fuzz/input.h"

#define REQUIRE(condition)	((condition) ? (void)0 : trial_fail(__FILE__, __LINE__, #condition))

extern char trial_path[];
extern int trial_directory;
/* For the product's errors. A failure prints it. */
extern char trial_error[8192];
/* The next random number that the product gets. */
extern uint32_t trial_salt;

void trial_begin(void);
/* Fails if a file descriptor was left open. */
void trial_end(void);
__attribute__((noreturn))
void trial_fail(const char *file, int line, const char *condition);
/* With FUZZ_TRACE set. */
__attribute__((format(printf, 1, 2)))
void trial_trace(const char *format, ...);

void trial_put(const char *name, const void *bytes, size_t size);
/* The path of @name in the directory, until the next call. */
const char *trial_file(const char *name);

#endif
