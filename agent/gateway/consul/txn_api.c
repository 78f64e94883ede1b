// SPDX-License-Identifier: GPL-2.0
/* /v1/txn */

#include "access.h"
#include "answer.h"
#include "base/base64.h"
#include "gateway/refusal.h"
#include "options.h"
#include "print.h"
#include "query.h"
#include "txn.h"

#define OPERATIONS 128	/* as in Consul */

static void print_errors(struct buffer *out, const struct txn *txn)
{
	const char *before = "{\"OpIndex\":";
	size_t i;

	buffer_text(out, "{\"Results\":null,\"Errors\":[");
	for (i = 0; i < txn->n_steps; i++) {
		if (!txn->steps[i].error)
			continue;
		print_number(out, before, i);
		before = ",{\"OpIndex\":";
		buffer_text(out, ",\"What\":");
		print_string(out, txn->steps[i].error, strlen(txn->steps[i].error));
		buffer_text(out, "}");
	}
	buffer_text(out, "]");
}

static void print_end(struct buffer *out, const struct txn *txn)
{
	const uint64_t contact = txn->request->contact;

	if (!txn->writes) {
		print_number(out, ",\"Index\":0,\"LastContact\":", contact * 1000000);
		buffer_text(out, ",\"KnownLeader\":");
		buffer_text(out, contact ? "false" : "true");
		buffer_text(out, ",\"ConsistencyLevel\":\"\"");
	}
	buffer_text(out, "}");
}

static bool print_results(struct draft *draft)
{
	struct buffer *out = &draft->text;

	if (!draft->steps)
		buffer_text(out, "{\"Results\":");
	if (draft->steps < draft->n) {
		draft_item(draft, "[]");
		buffer_text(out, "{\"KV\":");
		print_entry(out, &draft->entries[draft->steps]);
		buffer_text(out, "}");
		return true;
	}
	draft_close(draft, "[]");
	buffer_text(out, ",\"Errors\":null");
	print_end(out, draft->request->context);
	return false;
}

static void txn_report(struct txn *txn)
{
	struct request *request = txn->request;
	struct draft draft = {
		.request = request, .entries = (const void *)txn->results.bytes,
		.n = txn->results.length / sizeof(struct entry),
	};

	if (!txn->writes)
		request->index = txn->revision ?: 1;
	if (txn->failed) {
		print_errors(&draft.text, txn);
		print_end(&draft.text, txn);
		reply_buffer(request, 409, &draft.text);
	} else if (txn->writes) {
		/* Not as an answer that may be refused for its size: this one has committed. */
		while (print_results(&draft))
			draft.steps++;
		reply_buffer(request, 200, &draft.text);
	} else {
		timer_cancel(&txn->deadline);
		turn_end(&txn->turn);
		answer_entries(request, print_results, draft.entries, draft.n);
	}
}

static struct bytes parse_value(struct txn *txn, const char *text, struct fault *fault)
{
	const size_t size = strlen(text);
	uint8_t *bytes = arena_take(call_arena(txn->request->call), size);
	size_t length = 0;

	if (!bytes)
		fault_of_error(fault, -ENOMEM);
	else if (!base64_decode(bytes, size, text, size, "\r\n", &length,
				sodium_base64_VARIANT_ORIGINAL))
		fault_set(fault, 400, "Failed to parse body: Value must be base64");
	return (struct bytes){ bytes, length };
}

/* Otherwise a misspelled Value would empty a key, and a misspelled KV would skip a check. */
static void refuse_unknown(const json_t *object, const char *const *known, struct fault *fault)
{
	const json_t *value;
	const char *name;

	json_object_foreach((json_t *)object, name, value)
		if (!word_among(name, known))
			fault_set(fault, 400, "Failed to parse body: unknown field \"%s\"", name);
}

static void parse_step(struct txn *txn, const json_t *operation, struct fault *fault)
{
	static const char *const kinds[] = { "KV", "Node", "Service", "Check", "Session", NULL };
	static const char *const fields[] = {
		"Verb", "Key", "Value", "Flags", "Index", "Session", "Namespace", "Partition", NULL,
	};
	const json_t *kv = body_typed(operation, "KV", JSON_OBJECT, fault);
	struct step *step = &txn->steps[txn->n_steps];

	if (!json_is_object(operation))
		fault_set(fault, 400, "Failed to parse body: an operation must be an object");
	if (body_field(operation, "Node") || body_field(operation, "Service") ||
	    body_field(operation, "Check") || body_field(operation, "Session"))
		fault_set(fault, 400, "paxos-consul supports only KV operations in transactions");
	refuse_unknown(operation, kinds, fault);
	refuse_unknown(kv, fields, fault);
	body_default_namespace(kv, fault);
	if (!kv)
		return;
	txn->n_steps++;
	step->name = body_text(kv, "Verb", fault);
	step->verb = verb_named(step->name);
	step->given.key = body_text(kv, "Key", fault);
	step->given.session = body_text(kv, "Session", fault);
	step->given.flags = body_number(kv, "Flags", UINT64_MAX, fault);
	step->given.mod = body_number(kv, "Index", UINT64_MAX, fault);
	step->given.value = parse_value(txn, body_text(kv, "Value", fault), fault);
	entry_key_fits(step->given.key, fault);
	entry_value_fits(step->given.value.length, fault);
	txn->writes |= step->verb->flags & VERB_WRITES;
}

static void txn_serve(struct request *request)
{
	const json_t *operations = request_json(request, JSON_ARRAY, options.txn_size);
	const size_t n = json_array_size(operations);
	const size_t most = consul->settings.txn_ops ?: OPERATIONS;
	struct fault fault = { 0 };
	struct txn *txn;
	size_t i;

	if (n > most) {
		refusal_note(LIMIT_OPERATIONS);
		reply_text(request, 413, "Transaction contains too many operations (%zu > %zu)", n,
			   most);
		return;
	}
	txn = operations ? txn_new(request, n, txn_report) : NULL;
	if (!txn)
		return;
	for (i = 0; i < n; i++)
		parse_step(txn, json_array_get(operations, i), &fault);
	if (txn->writes && rights_read_only(request->rights))
		fault_set(&fault, 403, ACCESS_READ_ONLY);
	if (txn->writes && request->only_reads)
		fault_of_error(&fault, -ENOLINK);
	if (fault.code)
		reply_fault(request, &fault);
	else if (txn->writes || query_mode(request, &txn->stale))
		txn_run(txn);
}

const struct route txn_routes[] = {
	{ HTTP_PUT, "/v1/txn", txn_serve },
	{ 0 },
};
