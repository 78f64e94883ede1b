// SPDX-License-Identifier: GPL-2.0
/* kv get --quorum: what members answered, and which answer is the latest. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "kv.h"
#include "member/control.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/view.h"

#define VALUE_SHOWN	48	/* bytes in the table; JSON has all of it */

struct answers {
	unsigned int n;
	unsigned int voters;
	unsigned int heard;	/* voters that answered */
	const struct control_held *latest;
	struct control_held *of[PAXOS_NL_MEMBERS_MAX];
};

static bool is_answer(const struct control_held *held)
{
	return !held->error[0] && !held->held.error && held->held.applied;
}

static void take(void *context, const struct control_held *held)
{
	struct answers *answers = context;
	struct control_held *copy = malloc(sizeof(*copy));

	if (!copy || answers->n == PAXOS_NL_MEMBERS_MAX)
		abort();
	*copy = *held;
	answers->of[answers->n++] = copy;
	answers->voters += copy->voter;
	if (!is_answer(copy))
		return;
	answers->heard += copy->voter;
	if (!answers->latest ||
	    copy->held.applied > answers->latest->held.applied)
		answers->latest = copy;
}

/* Are the two answers the same? */
static bool same(const struct kv_held *one, const struct kv_held *other)
{
	return one->found == other->found && one->mod == other->mod &&
	       one->version == other->version && one->length == other->length &&
	       !memcmp(one->value, other->value, one->length);
}

/*
 * A member that has applied fewer revisions may have an older answer. But if it has
 * applied the revision of the latest value, it must have the same answer, or one of
 * the two is wrong.
 */
static bool conflicts(const struct answers *answers,
		      const struct control_held *held)
{
	const struct kv_held *latest = &answers->latest->held;

	if (!is_answer(held) || same(&held->held, latest))
		return false;
	return held->held.applied == latest->applied ||
	       held->held.mod > latest->applied ||
	       (latest->found && held->held.applied >= latest->mod);
}

static const char *why(const struct control_held *held)
{
	if (held->error[0])
		return held->error;
	switch (held->held.error) {
	case 0:
		return "its store has applied nothing yet";
	case ENOENT:
		return "it has no such group, or paxos_kv is not loaded there";
	case EBADMSG:
		return "its log differs from the others'";
	case ESTALE:
		return "its log lacks the early slots that its store needs";
	case EMSGSIZE:
		return "its value has more than 32 KiB";
	default:
		return strerror(held->held.error);
	}
}

static void json_answer(const struct answers *answers,
			const struct control_held *held)
{
	json_put_object(NULL);
	json_number("member", held->member);
	json_bool("voter", held->voter);
	if (!is_answer(held)) {
		json_put_string("error", why(held));
		json_end();
		return;
	}
	json_number("applied", held->held.applied);
	json_bool("found", held->held.found);
	if (held->held.found) {
		json_bytes("value", held->held.value, held->held.length);
		json_number("create", held->held.create);
		json_number("mod", held->held.mod);
		json_number("version", held->held.version);
		json_number("lease", held->held.lease);
	}
	json_bool("latest", same(&held->held, &answers->latest->held));
	json_bool("conflict", conflicts(answers, held));
	json_end();
}

static void json_answers(const struct answers *answers, const char *key,
			 uint64_t slot)
{
	unsigned int i;

	json_put_object(NULL);
	json_bytes("key", key, strlen(key));
	json_maybe("slot", unless_zero(slot));
	json_number("voters", answers->voters);
	json_number("answered", answers->heard);
	json_put_array("answers");
	for (i = 0; i < answers->n; i++)
		json_answer(answers, answers->of[i]);
	json_end();
	json_end();
}

static void cell_value(struct table *table, const struct kv_held *held)
{
	const bool whole = held->length <= VALUE_SHOWN;
	char *text;

	if (!held->found) {
		table_cell(table, "no such key");
		return;
	}
	text = text_escaped(held->value, whole ? held->length : VALUE_SHOWN);
	table_cell(table, "%s%s", text, whole ? "" : "...");
	free(text);
}

static void row(struct table *table, const struct answers *answers,
		const struct control_held *held, uint64_t slot)
{
	const struct kv_held *answer = &held->held;
	const char *state = "";

	table_cell(table, "%u", held->member);
	if (!is_answer(held)) {
		table_cell(table, "-");
		table_cell(table, "-");
		table_cell(table, "no answer: %s", why(held));
		table_cell(table, "%s", "");
		return;
	}
	table_cell(table, "%" PRIu64, answer->applied);
	table_maybe(table, (struct maybe){ answer->found, answer->mod });
	cell_value(table, answer);
	if (conflicts(answers, held))
		state = "CONFLICT";
	else if (same(answer, &answers->latest->held))
		state = "latest";
	else
		state = "older";
	if (slot && answer->applied < slot && *state != 'C')
		table_cell(table, "%s, %" PRIu64 " revisions behind", state,
			   slot - answer->applied);
	else
		table_cell(table, "%s", state);
}

static void table_answers(const struct answers *answers, uint64_t slot)
{
	struct table table = { .columns = 5, .right = 7 };
	unsigned int i;

	table_titles(&table, "MEMBER|APPLIED|REVISION|VALUE|");
	for (i = 0; i < answers->n; i++)
		row(&table, answers, answers->of[i], slot);
	table_print(&table, "");
	print("%u of %u voters answered\n", answers->heard, answers->voters);
}

/* The result, as an exit status. */
static int judge(const struct arguments *arguments,
		 const struct answers *answers, uint64_t slot)
{
	unsigned int i;

	for (i = 0; answers->latest && i < answers->n; i++)
		if (conflicts(answers, answers->of[i]))
			return wrong(arguments,
				     "conflict: members %u and %u cannot both be right; see paxosctl(8), DIVERGENCE",
				     answers->of[i]->member,
				     answers->latest->member);
	for (i = 0; i < answers->n; i++)
		if (answers->of[i]->held.error == EMSGSIZE)
			return wrong(arguments,
				     "--quorum cannot compare values of more than 32 KiB");
	if (slot && answers->heard > answers->voters / 2 &&
	    answers->latest->held.applied >= slot)
		return answers->latest->held.found ? EXIT_FINE :
		       wrong(arguments, "no such key");
	wrong(arguments,
	      "no quorum: there may be later values than these");
	return EXIT_NO_QUORUM;
}

int quorum_show(const struct arguments *arguments, uint32_t group,
		const char *key, uint64_t slot)
{
	struct answers answers = { 0 };
	char error[512];
	int result;

	if (control_ask_key(group, key, strlen(key), take, &answers, error,
			    sizeof(error)))
		return wrong(arguments, "%s", error);
	if (print_json)
		json_answers(&answers, key, slot);
	else
		table_answers(&answers, slot);
	result = judge(arguments, &answers, slot);
	while (answers.n)
		free(answers.of[--answers.n]);
	return result;
}
