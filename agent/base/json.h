/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_JSON_H
#define _PAXOS_BASE_JSON_H

/*
 * Writes JSON as a stream, one object per line. Each thread has its own. @name is
 * NULL in an array, and for the outermost object. No function may have a name of jansson's,
 * because the linker would give ours to paxos-consul.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Receives the text, at the latest when the outermost object ends. It goes to standard
 * output unless the program defines this.
 */
void json_output(const void *bytes, size_t length);

void json_put_object(const char *name);
/* Begins an object about a group, whose number comes first. */
void json_put_group(uint64_t group);
void json_put_array(const char *name);
/* Ends the innermost object or array; the outermost ends its line too. */
void json_end(void);
void json_number(const char *name, uint64_t number);
void json_signed(const char *name, int64_t number);
/* With three decimals; @number must be finite. */
void json_decimal(const char *name, double number);
void json_bool(const char *name, bool truth);
void json_put_null(const char *name);
/* Bytes that are not UTF-8 become U+FFFD. */
void json_text(const char *name, const void *bytes, size_t length);
/* False: out of memory, and nothing was written. */
bool json_base64(const char *name, const void *bytes, size_t length);
/* As "name" if the bytes are UTF-8, otherwise as "name_base64". */
void json_bytes(const char *name, const void *bytes, size_t length);
void json_put_string(const char *name, const char *text);

#endif
