// SPDX-License-Identifier: GPL-2.0
#include "draft.h"
#include "filter.h"
#include "gateway/net/pace.h"
#include "print.h"

/* In instructions: to find a record and those that belong to it, and to pass on a byte. */
#define STEP_WORK 5000
#define BYTE_WORK 30

bool draft_advance(struct draft *draft)
{
	const size_t before = draft->text.length;
	bool more;

	if (!draft->steps) {
		draft->code = 200;
		draft->type = HTTP1_JSON;
	}
	more = draft->step(draft);
	draft->steps++;
	pace_spend(STEP_WORK + BYTE_WORK * (draft->text.length - before));
	if (draft->text.failed)
		fault_of_error(&draft->fault, -ENOMEM);
	return more && !draft->fault.code;
}

void draft_reply(struct draft *draft, struct request *request)
{
	draft->request = request;
	while (draft_advance(draft))
		continue;
	if (draft->fault.code)
		reply_fault(request, &draft->fault);
	else if (!strcmp(draft->type, HTTP1_JSON))
		reply_buffer(request, draft->code, &draft->text);
	else
		reply_bytes(request, draft->code, draft->type,
			    (struct bytes){ buffer_at(&draft->text), draft->text.length });
	buffer_free(&draft->text);
	json_decref(draft->json);
}

void draft_item(struct draft *draft, const char *brackets)
{
	buffer_add(&draft->text, draft->items++ ? "," : brackets, 1);
}

bool draft_close(struct draft *draft, const char *brackets)
{
	buffer_text(&draft->text, brackets + !!draft->items);
	return false;
}

void draft_write(struct draft *draft, const char *name, json_t *json)
{
	draft_item(draft, name ? "{}" : "[]");
	if (name) {
		print_string(&draft->text, name, strlen(name));
		buffer_text(&draft->text, ":");
	}
	print_json(&draft->text, json);
}

void draft_add(struct draft *draft, const char *name, json_t *json)
{
	const struct filter *filter = draft->request->filter;

	if (json && filter && !filter_accepts(filter, json, &draft->fault))
		json_decref(json);
	else
		draft_write(draft, name, json);
}

const struct record *draft_next(struct draft *draft, const char *prefix)
{
	draft->at = mirror_next(prefix, draft->at);
	return draft->at;
}

bool draft_walk(struct draft *draft, const char *prefix, const char *brackets,
		void (*add)(struct draft *draft, const struct record *record))
{
	if (!draft_next(draft, prefix))
		return draft_close(draft, brackets);
	add(draft, draft->at);
	return true;
}
