// SPDX-License-Identifier: GPL-2.0
/* Plans that change policies. As in Consul 1.7, what is invalid gets status 500. */
#include "api.h"

#define POLICIES_MOST 5000
#define NAME_LONGEST  128

bool acl_is_name(const char *name, const char *characters, size_t most)
{
	return *name && strlen(name) <= most && !name[strspn(name, characters)];
}

static void policy_check_id(const struct acl_change *change, struct fault *fault)
{
	const char *id = body_text(change->given, "ID", fault);

	if (*id && !*change->id)
		fault_set(fault, 400, "Bad request: Cannot specify the ID when creating a new policy");
	else if (*id && strcasecmp(id, change->id))
		fault_set(fault, 400, "Bad request: Policy ID in URL and payload do not match");
	else if (*change->id && !acl_find(LAYOUT_POLICY, change->id))
		fault_set(fault, 500, "cannot find policy %s", change->id);
}

void policy_write(struct acl_change *change, struct fault *fault)
{
	json_t *datacenters = body_strings(change->given, "Datacenters", JSON_ARRAY, fault);
	const char *description = body_text(change->given, "Description", fault);
	const char *rules = body_text(change->given, "Rules", fault);
	const char *name = body_text(change->given, "Name", fault);
	const char *id = *change->id ? change->id : change->fresh;
	const struct record *namesake = acl_policy_named(name);
	const struct record *builtin = acl_builtin(LAYOUT_POLICY, id);
	json_t *scratch = json_object();

	policy_check_id(change, fault);
	if (!acl_is_name(name, ACL_LOWER "ABCDEFGHIJKLMNOPQRSTUVWXYZ", NAME_LONGEST) &&
	    !(builtin && !strcmp(name, record_text(builtin, "Name"))))
		fault_set(fault, 500, "Invalid Policy: %s", !*name ? "no Name is set" :
			  "invalid Name. Only alphanumeric characters, '-' and '_' are allowed");
	else if (namesake && strcasecmp(record_text(namesake, "ID"), id))
		fault_set(fault, 500, "Invalid Policy: A Policy with Name \"%s\" already exists",
			  name);
	if (builtin &&
	    (json_array_size(datacenters) ||
	     strcmp(rules, record_text(acl_find(LAYOUT_POLICY, id), "Rules"))))
		fault_set(fault, 500, "Changing the %s the builtin %s policy is not permitted",
			  json_array_size(datacenters) ? "Datacenters of" : "Rules for",
			  record_text(builtin, "Name"));
	acl_put(change, LAYOUT_POLICY, id,
		json_pack("{ss,ss,ss,ss,sO*}", "ID", id, "Name", name, "Description", description,
			  "Rules", rules,
			  "Datacenters", json_array_size(datacenters) ? datacenters : NULL),
		POLICIES_MOST);
	/* Last, because by now the size of the rules is known to be within the limit. */
	if (!fault->code)
		rights_add_policy(scratch, rules, fault);
	json_decref(scratch);
}

/* Tokens keep its ID, which is never used again. */
void policy_delete(struct acl_change *change, struct fault *fault)
{
	const struct record *builtin = acl_builtin(LAYOUT_POLICY, change->id);

	if (builtin)
		fault_set(fault, 500, "Delete operation not permitted on the builtin %s policy",
			  record_text(builtin, "Name"));
	else
		update_delete(&change->update, KEY(LAYOUT_POLICY, change->id, NULL));
}
