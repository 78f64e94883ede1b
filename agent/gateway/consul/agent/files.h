/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_FILES_H
#define _PAXOS_CONSUL_AGENT_FILES_H

#include <jansson.h>
#include <stdbool.h>

#define FILES_ERROR 1024

/*
 * Read ServiceDirectory; this blocks. Returns NULL with the file and the cause in @error, escaped
 * for the log; or a new object of
 *	Records		see define.h. They have neither tokens nor commands
 *	Tokens		an array of the distinct tokens of all definitions
 *	Scripts		the names of the files that have script checks, each followed by a slash
 */
json_t *files_read(char error[FILES_ERROR]);
/* The last good reading, for the loop's thread. agent.c replaces it on a reload. */
extern json_t *files_current;
/*
 * Read such @scripts again, which only root or the caller's user may be able to change. Returns a
 * new object with the Args of each script by its check's ID, or NULL with @error.
 */
json_t *files_read_commands(const char *scripts, char error[FILES_ERROR]);
/* Is a file of that name read? */
bool files_is_definition(const char *name);

#endif
