/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_DAEMON_H
#define _PAXOS_BASE_DAEMON_H

/* What the daemons have in common when they start. */

#include <stdbool.h>

#define EXIT_REFUSES 3	/* a person has to fix something; manuals and units know it, too */
#define DAEMON_ERROR 1024	/* room for a sentence */

/* Answer --help and --version, and exit. Returns for other arguments. */
void daemon_help(int argc, char **argv, const char *name, const char *usage);
/*
 * Parse "@name [--check] [FILE]", and return FILE or else @file. Exits for all other
 * arguments.
 */
const char *daemon_arguments(int argc, char **argv, const char *name,
			     const char *file, bool *check);
/*
 * Block SIGTERM, SIGINT and @more (or 0), and return a signalfd for them, or -1. Call it
 * before any thread starts, so that all of these signals arrive there.
 */
int daemon_signals(int more);
/* Call say_apart(). If that fails, warn that @who may have to wait. */
void daemon_say_apart(const char *who);
/* Tell systemd why the daemon cannot start yet, and log it if the reason is new. */
void daemon_waits(const char *why);

#endif
