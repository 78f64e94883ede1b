// SPDX-License-Identifier: GPL-2.0
/* The routes below /v1/acl. */
#include <ctype.h>
#include <sodium.h>
#include "api.h"
#include "gateway/consul/agent/define.h"
#include "gateway/consul/caller.h"
#include "gateway/consul/query.h"
#include "gateway/consul/stats.h"
#include "gateway/consul/uuid.h"

#define CLONE "/clone"

static json_t *show_hash(const struct record *record)
{
	char text[sodium_base64_ENCODED_LEN(crypto_generichash_BYTES, sodium_base64_VARIANT_ORIGINAL)];
	uint8_t hash[crypto_generichash_BYTES];
	json_t *content = copy_of(record->json);
	char *dump;

	json_object_del(content, "SecretID");
	dump = json_dumps(content, JSON_COMPACT | JSON_SORT_KEYS);
	json_decref(content);
	if (!dump)
		return NULL;
	pace_spend(100 * strlen(dump));
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)dump, strlen(dump), NULL, 0);
	free(dump);
	return json_string(sodium_bin2base64(text, sizeof(text), hash, sizeof(hash),
					     sodium_base64_VARIANT_ORIGINAL));
}

/* A token or a policy. */
static json_t *show(const struct record *record)
{
	json_t *shown = copy_of(record->json), *links = json_array(), *id;
	const struct record *policy;
	size_t i;

	json_array_foreach(record_field(record, "Policies"), i, id) {
		policy = acl_find(LAYOUT_POLICY, json_string_value(id) ?: "");
		if (policy)
			catalog_append(&links, json_pack("{sO,ss}", "ID", id,
							 "Name", record_text(policy, "Name")));
	}
	json_object_del(shown, "Expires");
	json_object_del(shown, "Policies");
	if (!links || json_array_size(links))
		catalog_set(&shown, "Policies", json_incref(links));
	json_decref(links);
	catalog_set(&shown, "Hash", show_hash(record));
	return catalog_indexed(shown, record);
}

static bool may(struct request *request, enum level level)
{
	return request_may(request, RESOURCE_ACL, "", level);
}

static void reply_record(struct request *request, const struct record *record)
{
	json_t *shown;

	if (!may(request, LEVEL_READ))
		return;
	if (!record)
		return reply_text(request, 403, ACCESS_NOT_FOUND);
	shown = show(record);
	if (record_field(record, "SecretID") &&
	    !rights_allow(request->rights, RESOURCE_ACL, "", LEVEL_WRITE))
		catalog_set(&shown, "SecretID", json_string("<hidden>"));
	reply_json(request, 200, shown);
}

static void answer_token(struct request *request)
{
	reply_record(request, acl_find(LAYOUT_TOKEN, request->rest));
}

static void answer_policy(struct request *request)
{
	reply_record(request, acl_find(LAYOUT_POLICY, request->rest));
}

static void answer_policy_named(struct request *request)
{
	reply_record(request, acl_policy_named(request->rest));
}

static void answer_self(struct request *request)
{
	const struct record *token = *request->credential ? acl_token_of(request->credential) : NULL;
	json_t *shown;

	if (!token || token == acl_find(LAYOUT_TOKEN, ANONYMOUS_ID))
		return reply_text(request, 403, ACCESS_NOT_FOUND ": this needs a token from /v1/acl");
	shown = show(token);
	/* The default token is only for this gateway's callers. */
	if (!request->http1 || !access_token(request))
		catalog_set(&shown, "SecretID", json_string("<hidden>"));
	reply_json(request, 200, shown);
}

static bool is_wanted(const struct request *request, const struct record *token)
{
	const char *policy = request_option(request, "policy") ?: "";

	return !*policy || word_listed(policy, record_field(token, "Policies"));
}

static void add_summary(struct draft *draft, const struct record *record)
{
	const bool token = record_field(record, "SecretID");
	json_t *shown;

	if (token && (acl_expired(record) || !is_wanted(draft->request, record)))
		return;
	shown = show(record);
	json_object_del(shown, token ? "SecretID" : "Rules");
	if (!token && !record_field(record, "Datacenters"))
		catalog_set(&shown, "Datacenters", json_null());
	draft_write(draft, NULL, shown);
}

/* @builtin: IDs, and then NULL. */
static bool list(struct draft *draft, const char *kind, const char *const *builtin)
{
	const bool first = !draft->steps;

	if (!rights_require(draft->request->rights, RESOURCE_ACL, "", LEVEL_READ, &draft->fault))
		return false;
	for (; first && *builtin; builtin++)
		if (!mirror_get(KEY(kind, *builtin, NULL)))
			add_summary(draft, acl_find(kind, *builtin));
	return draft_walk(draft, kind, "[]", add_summary);
}

static bool list_tokens(struct draft *draft)
{
	return list(draft, LAYOUT_TOKEN, (const char *[]){ ANONYMOUS_ID, NULL });
}

static bool list_policies(struct draft *draft)
{
	return list(draft, LAYOUT_POLICY, (const char *[]){ MANAGEMENT_ID, READ_ONLY_ID, NULL });
}

static void get_tokens(struct request *request)
{
	if (*(request_option(request, "role") ?: "") ||
	    *(request_option(request, "authmethod") ?: "") ||
	    *(request_option(request, "servicename") ?: ""))
		reply_text(request, 501, "paxos-consul selects tokens only by ?policy");
	else if (may(request, LEVEL_READ))
		query_list(request, LAYOUT_ACL, list_tokens);
}

static void get_policies(struct request *request)
{
	if (may(request, LEVEL_READ))
		query_list(request, LAYOUT_POLICY, list_policies);
}

/* Is @length of the path a UUID? If not, this answers. */
static bool has_id(struct request *request, size_t length)
{
	char id[UUID_SIZE + 1];

	snprintf(id, sizeof(id), "%.*s", (int)length, request->rest);
	if (catalog_is_uuid(id))
		return true;
	return reply_refusal(request, length ? 500 : 400,
			     "The path must have an ID, which is a UUID");
}

static void get_token(struct request *request)
{
	if (may(request, LEVEL_READ) && has_id(request, strlen(request->rest)))
		query_mirror(request, LAYOUT_ACL, answer_token);
}

static void get_policy(struct request *request)
{
	if (may(request, LEVEL_READ) && has_id(request, strlen(request->rest)))
		query_mirror(request, LAYOUT_POLICY, answer_policy);
}

static void get_policy_named(struct request *request)
{
	if (may(request, LEVEL_READ))
		query_mirror(request, LAYOUT_POLICY, answer_policy_named);
}

static void get_self(struct request *request)
{
	query_mirror(request, LAYOUT_ACL, answer_self);
}

void acl_put(struct acl_change *change, const char *kind, const char *id, json_t *json,
	     unsigned int most)
{
	layout_key(change->key, kind, id, NULL);
	if (!mirror_get(change->key) && !acl_find(kind, id) && stats_records(kind) >= most)
		fault_set(&change->update.fault, 429, "The limit of %u is reached: delete some first",
			  most);
	update_put(&change->update, change->key, json, 0);
}

static void change_plan(struct update *update)
{
	const struct record *guard = mirror_get(LAYOUT_ACL_GUARD);
	struct acl_change *change = (struct acl_change *)update;
	struct request *request = change->request;

	/* The guard makes this hold until the commit: a revoked token cannot leave a successor. */
	if (change->plan != token_bootstrap) {
		if (!access_renew(request))
			fault_set(&update->fault, 403, ACCESS_NOT_FOUND);
		if (!rights_require(request->rights, RESOURCE_ACL, "", LEVEL_WRITE, &update->fault))
			return;
	}
	body_default_namespace(change->given, &update->fault);
	change->plan(change, &update->fault);
	batch_guard(&update->batch, LAYOUT_ACL_GUARD, guard ? guard->mod : 0);
	batch_put(&update->batch, LAYOUT_ACL_GUARD, "[]", 0);
}

static void change_done(struct update *update)
{
	const struct acl_change *change = (struct acl_change *)update;
	const struct record *record = mirror_get(change->key);
	json_t *shown;

	if (update->fault.code)
		return reply_fault(change->request, &update->fault);
	if (!*change->key)
		return reply_encoded(change->request, 200, "true");
	if (!record)
		return reply_text(change->request, 500, "It was written, but has been deleted since");
	shown = show(record);
	/* For clients of the legacy API. */
	if (change->plan == token_bootstrap)
		catalog_set(&shown, "ID", json_string(record_text(record, "SecretID")));
	reply_json(change->request, 200, shown);
}

static void random_id(char text[UUID_SIZE])
{
	sd_id128_t id;

	randombytes_buf(&id, sizeof(id));
	uuid_text(id, text);
}

static void change_begin(struct acl_change *change)
{
	/* No node has this name. */
	update_submit(&change->update, "", change_plan, change_done);
}

static void change_scanned(struct store_call *ask, const struct paxos_result *result)
{
	struct acl_change *change = owner_of(ask, struct acl_change, scan.ask);

	change->values = result->n_pairs;
	if (result->error)
		reply_error(change->request, result->error);
	else
		change_begin(change);
}

static void change_submit(struct request *request,
			  void (*plan)(struct acl_change *change, struct fault *fault))
{
	struct acl_change *change;
	size_t i;

	if ((request->body.length || plan == token_write || plan == policy_write) &&
	    !request_object(request))
		return;
	change = request_take(request, sizeof(*change));
	if (!change)
		return;
	change->request = request;
	change->plan = plan;
	change->given = request->json;
	for (i = 0; i < UUID_SIZE - 1 && request->rest[i]; i++)
		change->id[i] = tolower((unsigned char)request->rest[i]);
	random_id(change->fresh);
	random_id(change->secret);
	change->stranger = plan == token_bootstrap && !access_has_files() &&
			   caller_of(request) != CALLER_ROOT;
	if (!change->stranger)
		return change_begin(change);
	change->scan = (struct scan){ .purpose = READ_LATEST, .limit = 1 };
	scan_set(&change->scan, consul, PAXOS_F_PREFIX | PAXOS_F_KEYS, paxos_string(LAYOUT_VALUE),
		 NO_BYTES);
	scan_start(&change->scan, consul->store, change_scanned);
}

static void put_token(struct request *request)
{
	const char *end = strchrnul(request->rest, '/');
	const bool clone = !strcmp(end, CLONE);

	if (may(request, LEVEL_WRITE) &&
	    (!*request->rest || has_id(request, strlen(request->rest) - (clone ? strlen(CLONE) : 0))))
		change_submit(request, clone ? token_clone : token_write);
}

static void put_policy(struct request *request)
{
	if (may(request, LEVEL_WRITE) && (!*request->rest || has_id(request, strlen(request->rest))))
		change_submit(request, policy_write);
}

static void delete_token(struct request *request)
{
	if (may(request, LEVEL_WRITE) && has_id(request, strlen(request->rest)))
		change_submit(request, token_delete);
}

static void delete_policy(struct request *request)
{
	if (may(request, LEVEL_WRITE) && has_id(request, strlen(request->rest)))
		change_submit(request, policy_delete);
}

/* Without token files, anyone may ask, even with an unknown token. */
static void bootstrap(struct request *request)
{
	if (!access_has_files() || may(request, LEVEL_WRITE))
		change_submit(request, token_bootstrap);
}

const struct route acl_routes[] = {
	{ HTTP_PUT, ACCESS_BOOTSTRAP, bootstrap },
	{ HTTP_GET, "/v1/acl/tokens", get_tokens },
	{ HTTP_PUT, "/v1/acl/token", put_token },
	{ HTTP_GET, "/v1/acl/token/self", get_self },
	{ HTTP_GET, "/v1/acl/token/", get_token },
	{ HTTP_PUT, "/v1/acl/token/", put_token },
	{ HTTP_DELETE, "/v1/acl/token/", delete_token },
	{ HTTP_GET, "/v1/acl/policies", get_policies },
	{ HTTP_PUT, "/v1/acl/policy", put_policy },
	{ HTTP_GET, "/v1/acl/policy/name/", get_policy_named },
	{ HTTP_GET, "/v1/acl/policy/", get_policy },
	{ HTTP_PUT, "/v1/acl/policy/", put_policy },
	{ HTTP_DELETE, "/v1/acl/policy/", delete_policy },
	{ 0 },
};
