/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DRAFT_H
#define _PAXOS_CONSUL_DRAFT_H

/* The text of an answer that may be long, and so is written one item at a time. */

#include "mirror.h"
#include "request.h"

struct draft;
struct entry;

/* Write a little more, such as one item. Returns false once the text is complete. */
typedef bool (*draft_step)(struct draft *draft);

/**
 * struct draft - all its steps see the same state of the mirror
 * @request: for its path, parameters and rights; other requests with the same may get the answer
 * @entries: the @n keys that were read for it, if any
 * @text: what the last steps have written
 * @code, @type: of the answer. A step may change them
 * @fault: a step has failed, and the answer is this error
 * @steps: that are done; @items: that were written
 * @at: where draft_next() is
 * @json, @context: for the steps. @json is released at the end
 */
struct draft {
	draft_step step;
	struct request *request;
	const struct entry *entries;
	size_t n;
	struct buffer text;
	unsigned int code;
	const char *type;
	struct fault fault;
	size_t steps, items;
	const struct record *at;
	json_t *json;
	const void *context;
};

/* Take a step, and count its work. False: the draft is complete, or has failed. */
bool draft_advance(struct draft *draft);
/* Take all steps at once, and reply. Only for a text that is known to be short. */
void draft_reply(struct draft *draft, struct request *request);

/* For steps. @brackets are "[]" or "{}". draft_close() returns false. */
void draft_item(struct draft *draft, const char *brackets);
bool draft_close(struct draft *draft, const char *brackets);
/* Takes over @json; NULL: out of memory. With a @name, the item is a member of an object. */
void draft_write(struct draft *draft, const char *name, json_t *json);
/* The same, unless the request's filter rejects it. */
void draft_add(struct draft *draft, const char *name, json_t *json);
/* The next record below @prefix, or NULL. */
const struct record *draft_next(struct draft *draft, const char *prefix);
/* A whole step: pass that record to @add, or close the list if there is none. */
bool draft_walk(struct draft *draft, const char *prefix, const char *brackets,
		void (*add)(struct draft *draft, const struct record *record));

#endif
