// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include <string.h>
#include "gateway/net/pace.h"
#include "rights.h"

#define DIGEST	  16	/* bytes */
#define RULE_SIZE 160	/* bytes in the description, besides the name */
#define RULE_WORK 500	/* instructions */

#define EXACT(resource)	 (2 * (resource))
#define PREFIX(resource) (2 * (resource) + 1)

struct rule {
	const char *name;
	size_t length;
	unsigned int kind;
	enum level level;
};

/* The @n @rules are sorted by kind and name. Their names are in @description. */
struct rights {
	size_t users, size, n;
	json_t *description;
	enum level fallback;
	bool denies;
	char digest[2 * DIGEST + 1];
	struct rule rules[];
};

static const char *const levels[] = { "", "read", "list", "write", "deny" };
static const char *const kinds[2 * RESOURCES] = {
	"key", "key_prefix", "service", "service_prefix", "node", "node_prefix",
	"session", "session_prefix", "agent", "agent_prefix", "acl", NULL, "operator", NULL,
};

enum level level_named(const char *name)
{
	enum level level = name ? LEVEL_DENY : LEVEL_NONE;

	while (level && strcasecmp(levels[level], name))
		level--;
	return level;
}

int kind_named(const char *name)
{
	int kind = 2 * RESOURCES - 1;

	while (kind >= 0 && (!kinds[kind] || strcasecmp(kinds[kind], name)))
		kind--;
	return kind;
}

static size_t rule_shares(const struct rule *a, const struct rule *b)
{
	size_t i = 0;

	while (i < a->length && i < b->length && a->name[i] == b->name[i])
		i++;
	return i;
}

static int rule_order(const void *left, const void *right)
{
	const struct rule *a = left, *b = right;

	return (int)a->kind - (int)b->kind ?:
	       memcmp(a->name, b->name, a->length < b->length ? a->length : b->length) ?:
	       (a->length > b->length) - (a->length < b->length);
}

/* The number of rules that sort at or before @place. */
static size_t rules_up_to(const struct rights *rights, const struct rule *place)
{
	size_t low = 0, high = rights->n, middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (rule_order(&rights->rules[middle], place) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Of the rule for @name; for a kind of prefix, of the longest that matches. */
static enum level rights_find(const struct rights *rights, unsigned int kind, const char *name)
{
	struct rule place = { .name = name, .length = strlen(name), .kind = kind };
	const struct rule *rule;
	size_t n;

	while ((n = rules_up_to(rights, &place)) && rights->rules[n - 1].kind == kind) {
		rule = &rights->rules[n - 1];
		if (kind % 2 == 0)
			return rule_order(rule, &place) ? LEVEL_NONE : rule->level;
		/* A matching prefix that sorts before this rule is a prefix of it, too. */
		place.length = rule_shares(rule, &place);
		if (place.length == rule->length)
			return rule->level;
	}
	return LEVEL_NONE;
}

bool rights_allow(const struct rights *rights, enum resource resource, const char *name,
		  enum level level)
{
	const enum level has = rights_find(rights, EXACT(resource), name) ?:
			       rights_find(rights, PREFIX(resource), name) ?:
			       resource == RESOURCE_ACL ? LEVEL_DENY : rights->fallback;

	return has >= level && has != LEVEL_DENY;
}

bool rights_require(const struct rights *rights, enum resource resource, const char *name,
		    enum level level, struct fault *fault)
{
	return rights_allow(rights, resource, name, level) || fault_set(fault, 403, RIGHTS_DENIED);
}

bool rights_allow_tree(const struct rights *rights, const char *prefix)
{
	struct rule place = { .name = prefix, .length = strlen(prefix) };
	const struct rule *rule;

	if ((rights_find(rights, PREFIX(RESOURCE_KEY), prefix) ?: rights->fallback) != LEVEL_WRITE ||
	    !rights_allow(rights, RESOURCE_KEY, prefix, LEVEL_WRITE))
		return false;
	for (place.kind = EXACT(RESOURCE_KEY); place.kind <= PREFIX(RESOURCE_KEY); place.kind++)
		for (rule = rights->rules + rules_up_to(rights, &place);
		     rule < rights->rules + rights->n && rule->kind == place.kind &&
		     rule_shares(rule, &place) == place.length; rule++)
			if (rule->level != LEVEL_WRITE)
				return false;
	return true;
}

bool rights_read_all(const struct rights *rights)
{
	return !rights->denies && rights->fallback != LEVEL_DENY;
}

bool rights_read_only(const struct rights *rights)
{
	return rights->fallback == LEVEL_READ;
}

const char *rights_digest(const struct rights *rights)
{
	return rights->digest;
}

size_t rights_size(const struct rights *rights)
{
	return rights->size;
}

struct rights *rights_get(struct rights *rights)
{
	if (rights)
		rights->users++;
	return rights;
}

void rights_put(struct rights *rights)
{
	if (!rights || --rights->users)
		return;
	json_decref(rights->description);
	free(rights);
}

json_t *rights_describe(const struct rights *rights)
{
	return json_incref(rights->description);
}

bool rights_add(json_t *description, const char *kind, const char *name, enum level level)
{
	const char *word = kinds[kind_named(kind)];
	json_t *names;

	if (!json_object_get(description, word))
		json_object_set_new(description, word, json_object());
	names = json_object_get(description, word);
	return level <= level_named(json_string_value(json_object_get(names, name))) ||
	       !json_object_set_new(names, name, json_string(levels[level]));
}

static void rights_seal(struct rights *rights)
{
	crypto_generichash_state state;
	const struct rule *rule;
	uint8_t hash[DIGEST];

	qsort(rights->rules, rights->n, sizeof(*rule), rule_order);
	crypto_generichash_init(&state, NULL, 0, DIGEST);
	crypto_generichash_update(&state, (uint8_t []){ rights->fallback }, 1);
	for (rule = rights->rules; rule < rights->rules + rights->n; rule++) {
		crypto_generichash_update(&state, (uint8_t []){ rule->kind, rule->level }, 2);
		crypto_generichash_update(&state, (const uint8_t *)rule->name, rule->length + 1);
		rights->denies |= rule->level == LEVEL_DENY;
		rights->size += RULE_SIZE + rule->length;
	}
	crypto_generichash_final(&state, hash, DIGEST);
	sodium_bin2hex(rights->digest, sizeof(rights->digest), hash, DIGEST);
	pace_spend(RULE_WORK * rights->n);
}

/* Kinds that only a later version knows are skipped. */
struct rights *rights_from(const json_t *description)
{
	json_t *copy = json_deep_copy(description), *names, *level;
	const char *kind, *name;
	struct rights *rights;
	bool valid;
	size_t n = 0;

	json_object_foreach(copy, kind, names)
		n += json_object_size(names);
	rights = malloc(sizeof(*rights) + n * sizeof(*rights->rules));
	if (!rights) {
		json_decref(copy);
		return NULL;
	}
	*rights = (struct rights){
		.users = 1, .size = 8 * RULE_SIZE, .description = copy,
		.fallback = level_named(json_string_value(json_object_get(copy, "default"))),
	};
	/* Without memory, the copy silently lacks members. */
	valid = rights->fallback && json_equal(copy, description);
	json_object_foreach(copy, kind, names) {
		if (kind_named(kind) < 0)
			continue;
		valid &= json_is_object(names);
		json_object_foreach(names, name, level) {
			rights->rules[rights->n] = (struct rule){
				name, strlen(name), kind_named(kind),
				level_named(json_string_value(level)),
			};
			valid &= rights->rules[rights->n++].level != LEVEL_NONE;
		}
	}
	rights_seal(rights);
	if (valid)
		return rights;
	rights_put(rights);
	return NULL;
}
