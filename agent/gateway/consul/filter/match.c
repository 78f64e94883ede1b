// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "gateway/net/pace.h"
#include "internal.h"

/* In instructions. Unlike Go's, PCRE2's patterns may backtrack without end. */
#define ITEM_WORK    20000	/* to make an item, even if it is then rejected */
#define TEST_WORK    300
#define SELECT_WORK  100
#define CALLOUT_WORK 150
#define BYTE_WORK    8
#define PATTERN_MOST 30000000	/* for one item */
#define TESTS_MOST   30000000
#define HEAP_KIB     4096

/* Of one item. @position: where the pattern of @test was last seen. */
struct match {
	struct fault *fault;
	const struct filter *test;
	size_t work, pattern_work, position;
};

static int count_work(pcre2_callout_block *block, void *context)
{
	struct match *match = context;
	const struct filter *test = match->test;
	size_t bytes = MIN(test->reach, block->subject_length);

	if (block->current_position > match->position)
		bytes += block->current_position - match->position;
	/* A class beyond Latin-1 is a list, which is searched for each character. */
	match->pattern_work += CALLOUT_WORK + test->frame / 8 + (BYTE_WORK + test->widest) * bytes;
	match->position = block->current_position;
	return match->pattern_work > PATTERN_MOST ? PCRE2_ERROR_CALLOUT : 0;
}

static bool pattern_matches(struct match *match, const struct filter *test, const char *text)
{
	static pcre2_match_context *context;
	static pcre2_match_data *frames;
	int result = PCRE2_ERROR_NOMEMORY;

	context = context ?: pcre2_match_context_create(NULL);
	frames = frames ?: pcre2_match_data_create(1, NULL);
	if (context && frames) {
		match->test = test;
		match->position = 0;
		pcre2_set_callout(context, count_work, match);
		pcre2_set_heap_limit(context, HEAP_KIB);
		result = pcre2_match(test->pattern, (PCRE2_SPTR)text, PCRE2_ZERO_TERMINATED, 0, 0,
				     frames, context);
	}
	if (result < PCRE2_ERROR_NOMATCH)
		fault_set(match->fault, 500,
			  "The regular expression \"%.80s\" takes too long to match: simplify it",
			  test->text);
	return result >= 0;
}

static bool has_text(const json_t *texts, const char *wanted)
{
	const json_t *text;
	size_t i;

	json_array_foreach(texts, i, text)
		if (!strcmp(json_string_value(text) ?: "", wanted))
			return true;
	return false;
}

/* What the API leaves out, or shows as null, has its zero value. */
static bool value_passes(struct match *match, const struct filter *test, const json_t *value)
{
	const char *text = json_string_value(value) ?: "";

	match->work += TEST_WORK + SELECT_WORK * json_array_size(value) +
		       BYTE_WORK * json_string_length(value);
	if (test->op == OP_EMPTY)
		return !*text && !json_array_size(value) && !json_object_size(value);
	if (test->op == OP_MATCHES)
		return pattern_matches(match, test, text);
	switch (test->shape) {
	case SHAPE_NUMBER:
		return json_integer_value(value) == test->number;
	case SHAPE_FLAG:
		return json_is_true(value) == test->number;
	case SHAPE_TEXTS:
		return has_text(value, test->text);
	case SHAPE_MAP:
		return json_object_get(value, test->text);
	default:
		return test->op == OP_IN ? !!strstr(text, test->text) : !strcmp(text, test->text);
	}
}

static bool test_holds(struct match *match, const struct filter *test,
		       const struct selector *selector, const json_t *value)
{
	const json_t *inner;
	size_t i;

	match->work += SELECT_WORK;
	if (match->work > TESTS_MOST)
		return fault_set(match->fault, 500,
				 "The filter takes too long for one item: simplify it");
	if (!selector)
		return value_passes(match, test, value) != test->negated;
	if (selector->in == SHAPE_LIST) {
		json_array_foreach(value, i, inner)
			if (test_holds(match, test, selector->next,
				       json_object_get(inner, selector->name)))
				return true;
		return false;
	}
	inner = json_object_get(value, selector->name);
	/* A missing key has no value at all: it does not even equal "". */
	if (!inner && selector->in == SHAPE_MAP)
		return (test->op == OP_EMPTY) != test->negated;
	return test_holds(match, test, selector->next, inner);
}

static bool holds(struct match *match, const struct filter *filter, const json_t *item)
{
	match->work += TEST_WORK;
	switch (filter->op) {
	case OP_OR:
		return holds(match, filter->left, item) || holds(match, filter->right, item);
	case OP_AND:
		return holds(match, filter->left, item) && holds(match, filter->right, item);
	case OP_NOT:
		return !holds(match, filter->right, item);
	default:
		return test_holds(match, filter, filter->selector, item);
	}
}

bool filter_accepts(const struct filter *filter, const json_t *item, struct fault *fault)
{
	struct match match = { .fault = fault, .work = ITEM_WORK };
	const bool accepts = holds(&match, filter, item);

	pace_spend(match.work + match.pattern_work);
	return accepts;
}
