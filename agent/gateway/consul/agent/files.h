/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_FILES_H
#define _PAXOS_CONSUL_AGENT_FILES_H

#include <jansson.h>
#include <stdbool.h>

#define FILES_ERROR 1024

/*
 * Read ServiceDirectory; this blocks. Returns new records (define.h), or NULL with the file and
 * the cause in @error, escaped for the log.
 */
json_t *files_read(char error[FILES_ERROR]);
/* Is a file of that name read? */
bool files_is_definition(const char *name);

#endif
