/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_PRINT_H
#define _PAXOS_CONSUL_PRINT_H

/* The JSON of entries. jansson cannot hold all values of Flags, and would copy every value. */

#include "entry.h"

void print_entry(struct buffer *out, const struct entry *entry);
void print_string(struct buffer *out, const char *text, size_t length);
void print_number(struct buffer *out, const char *before, uint64_t number);
/* Takes over @json; NULL: out of memory. */
void print_json(struct buffer *out, json_t *json);
/* For ?pretty: indent a piece of @json that begins at *@depth, and move that to its end. */
void print_indent(struct buffer *json, unsigned int *depth);

#endif
