// SPDX-License-Identifier: GPL-2.0
/* Reads the text of a policy. Unknown words are errors: a misspelled "deny" rule must not vanish. */
#include <string.h>
#include "base/plain_text.h"
#include "gateway/consul/hcl.h"
#include "gateway/net/pace.h"
#include "rights.h"

#define INVALID	  "Failed to parse ACL rules: "
#define BOM	  "\xef\xbb\xbf"
#define BYTE_WORK 200	/* instructions */

/* Where the walk is: in the rule @name of @kind. Either is NULL until it is known. */
struct place {
	json_t *description;
	struct fault *fault;
	const char *kind, *name;
};

static void rules_refuse(const struct place *place, const char *word, const char *problem)
{
	char quote[80];

	plain_quote(quote, sizeof(quote), word);
	/* Consul's status. */
	fault_set(place->fault, 500, INVALID "\"%s\" %s", quote, problem);
}

static void rules_set(const struct place *place, const json_t *value)
{
	const enum level level = level_named(json_string_value(value));
	const int kind = kind_named(place->kind);

	if (!level || (level == LEVEL_LIST && (kind < 0 || kind / 2 != RESOURCE_KEY)))
		rules_refuse(place, *place->name ? place->name : place->kind,
			     "needs a policy of \"read\", \"write\" or \"deny\", or for keys \"list\"");
	else if (kind >= 0 && !rights_add(place->description, place->kind, place->name, level))
		fault_set(place->fault, 500, "Out of memory");
}

static void rules_walk(struct place place, json_t *json);

static void rules_kind(struct place place, json_t *value)
{
	/* Apart from the first two, these lists are of features that the gateway lacks. */
	static const char *const plain[] = { "acl", "operator", "keyring", "mesh", "peering", NULL };
	static const char *const named[] = {
		"event", "event_prefix", "query", "query_prefix", "identity", "identity_prefix", NULL,
	};

	if (word_among(place.kind, plain)) {
		place.name = "";
		if (!json_is_string(value) || json_string_length(value))
			rules_set(&place, value);
	} else if (kind_named(place.kind) >= 0 || word_among(place.kind, named)) {
		rules_walk(place, value);
	} else {
		rules_refuse(&place, place.kind, "is not a kind of rule that paxos-consul knows");
	}
}

static void rules_walk(struct place place, json_t *json)
{
	static const char *const fields[] = { "policy", "intentions", NULL };
	struct place inner = place;
	const char *word;
	json_t *value;
	size_t i;

	json_array_foreach(json, i, value)
		rules_walk(place, value);
	if (json_is_array(json))
		return;
	if (!json_is_object(json))
		rules_refuse(&place, place.kind ?: "",
			     "must have the form KIND \"NAME\" { policy = \"read\" }");
	else if (place.name)
		rules_set(&place, body_field(json, "policy"));
	json_object_foreach(json, word, value) {
		if (!place.kind) {
			inner.kind = word;
			rules_kind(inner, value);
		} else if (!place.name) {
			inner.name = word;
			rules_walk(inner, value);
		} else if (!word_among(word, fields)) {
			rules_refuse(&place, word, "is not a field of a rule");
		} else if (!strcasecmp(word, "policy") && !json_equal(value, body_field(json, "policy"))) {
			rules_refuse(&place, word, "is given twice in a rule");
		}
	}
}

bool rights_add_policy(json_t *description, const char *text, struct fault *fault)
{
	const char *start = strncmp(text, BOM, strlen(BOM)) ? text : text + strlen(BOM);
	struct fault syntax = { 0 };
	json_error_t error;
	json_t *json;

	pace_spend(BYTE_WORK * strlen(text));
	if (start[strspn(start, " \t\r\n")] == '{') {
		json = json_loads(start, JSON_REJECT_DUPLICATES, &error);
		if (!json)
			fault_set(&syntax, 400, "line %d: %s", error.line, error.text);
	} else {
		json = hcl_parse(text, strlen(text), &syntax);
	}
	if (!json)
		return fault_set(fault, 500, INVALID "%s", syntax.text);
	rules_walk((struct place){ .description = description, .fault = fault }, json);
	json_decref(json);
	return !fault->code;
}
