/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ACL_RIGHTS_H
#define _PAXOS_CONSUL_ACL_RIGHTS_H

/* What a token may do: the merged rules of its policies. Immutable, and for the loop's thread. */

#include "gateway/consul/body.h"

#define RIGHTS_DENIED "Permission denied"

/* The last two have no names: ask for "". */
enum resource {
	RESOURCE_KEY, RESOURCE_SERVICE, RESOURCE_NODE, RESOURCE_SESSION, RESOURCE_AGENT,
	RESOURCE_ACL, RESOURCE_OPERATOR, RESOURCES
};

/* Of two rules for the same name, the higher one counts. */
enum level { LEVEL_NONE, LEVEL_READ, LEVEL_LIST, LEVEL_WRITE, LEVEL_DENY };

struct rights;

/* Both accept NULL. */
struct rights *rights_get(struct rights *rights);
void rights_put(struct rights *rights);

bool rights_allow(const struct rights *rights, enum resource resource, const char *name,
		  enum level level);
/* The same, but a refusal sets @fault. */
bool rights_require(const struct rights *rights, enum resource resource, const char *name,
		    enum level level, struct fault *fault);
/* May all keys that begin with @prefix be written? */
bool rights_allow_tree(const struct rights *rights, const char *prefix);
/* Is no name hidden? Then lists need not look at each item. */
bool rights_read_all(const struct rights *rights);
/* Are these the rights of ReadOnlyTokenFile? */
bool rights_read_only(const struct rights *rights);
/* A short text. Rights with the same digest allow the same. */
const char *rights_digest(const struct rights *rights);
/* About how many bytes they take. */
size_t rights_size(const struct rights *rights);

/*
 * A description has no secrets. "default" is for names without a rule, but never for "acl":
 *
 *	{"default": "deny", "key_prefix": {"vault/": "write"}, "operator": {"": "read"}}
 *
 * rights_describe() returns a new reference, which must not be changed. rights_from() copies
 * what it needs, and returns NULL if @description is invalid or memory is short.
 */
json_t *rights_describe(const struct rights *rights);
struct rights *rights_from(const json_t *description);

/* These build a description. A @kind is a word such as "key" or "key_prefix". */
bool rights_add(json_t *description, const char *kind, const char *name, enum level level);
/* Add the rules of a policy, in HCL or JSON. */
bool rights_add_policy(json_t *description, const char *text, struct fault *fault);

/* LEVEL_NONE: there is no such level. @name may be NULL. */
enum level level_named(const char *name);
/* Twice the resource, plus 1 for a prefix; -1: there is no such kind. */
int kind_named(const char *name);

#endif
