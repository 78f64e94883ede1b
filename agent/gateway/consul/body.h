/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_BODY_H
#define _PAXOS_CONSUL_BODY_H

/*
 * Reads JSON from clients and files as Consul does: names in any case, and null for absent.
 * A field of the wrong type sets @fault and reads as absent, so check once, at the end.
 */

#include <jansson.h>
#include "gateway/arena.h"

/* The first thing that was wrong. @code: a status of HTTP; 0: nothing. */
struct fault {
	unsigned int code;
	char text[400];
};

/* Sets @fault unless it is set. Returns false. */
__attribute__((format(printf, 3, 4)))
bool fault_set(struct fault *fault, unsigned int code, const char *format, ...);

/* Put a question mark for each byte of @text that is 0 or not UTF-8. */
void body_clean(char *text, size_t length);
/* A new reference, or NULL with @fault, which names the line. Output and Notes are cleaned. */
json_t *body_parse(struct bytes text, struct fault *fault);

/* @object may be NULL. Underscores are ignored: "check_id" is "CheckID". */
json_t *body_field(const json_t *object, const char *name);
/* The same, but null is not absent. */
json_t *body_given(const json_t *object, const char *name);
json_t *body_typed(const json_t *object, const char *name, json_type type, struct fault *fault);
/* "" if it is absent. */
const char *body_text(const json_t *object, const char *name, struct fault *fault);
bool body_bool(const json_t *object, const char *name, struct fault *fault);
uint64_t body_number(const json_t *object, const char *name, uint64_t most, struct fault *fault);
/* An array or object, as @type says, of strings only. */
json_t *body_strings(const json_t *object, const char *name, json_type type, struct fault *fault);
/* "1m30s" or a number, in nanoseconds. */
int64_t body_duration(const json_t *object, const char *name, struct fault *fault);
/* Refuse a Namespace or Partition other than the default. */
void body_default_namespace(const json_t *object, struct fault *fault);

bool parse_duration(const char *text, int64_t *ns);
bool parse_number(const char *text, uint64_t *number);
bool parse_bool(const char *text, bool *yes);
/* Both ignore case. @words end with NULL. */
bool word_among(const char *word, const char *const *words);
bool word_listed(const char *word, const json_t *array);

#endif
