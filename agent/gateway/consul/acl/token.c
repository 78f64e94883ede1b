// SPDX-License-Identifier: GPL-2.0
/* Plans that change tokens. As in Consul 1.7, what is invalid gets status 500. */
#include <inttypes.h>
#include <time.h>
#include "api.h"
#include "gateway/consul/agent/define.h"
#include "gateway/consul/history.h"
#include "gateway/consul/presence.h"
#include "gateway/consul/stats.h"

#define TOKENS_MOST  20000
#define LINKS_MOST   64		/* policies of a token, and identities of each kind */
#define SWEEP_MOST   64		/* expired tokens that one change deletes */
#define NAME_LONGEST 256
#define RESERVED     "00000000-0000-0000-0000-0000000000"
#define TIME_FORM    "%Y-%m-%dT%H:%M:%S"

static json_t *time_show(int64_t ms)
{
	const time_t seconds = ms / 1000;
	char text[40];
	struct tm tm;

	strftime(text, sizeof(text), TIME_FORM, gmtime_r(&seconds, &tm));
	return json_sprintf("%s.%03dZ", text, (int)(ms % 1000));
}

/* From RFC 3339 to milliseconds. */
static int64_t time_parse(const char *text, struct fault *fault)
{
	struct tm tm = { 0 };
	char *rest = strptime(text, TIME_FORM, &tm);
	int64_t ms = 0, worth = 100;

	if (rest && *rest == '.')
		for (rest++; *rest >= '0' && *rest <= '9'; rest++, worth /= 10)
			ms += worth * (*rest - '0');
	rest = rest ? strptime(rest, "%z", &tm) : NULL;
	if (!rest || *rest)
		return fault_set(fault, 400, "ExpirationTime must look like 2030-01-31T12:00:00Z");
	ms -= 1000LL * tm.tm_gmtoff;
	return ms + 1000LL * timegm(&tm);
}

/* 0: never. */
static int64_t parse_expiry(const json_t *given, const struct record *old, struct fault *fault)
{
	const int64_t had = old ? json_integer_value(record_field(old, "Expires")) : 0;
	const int64_t ttl = body_duration(given, "ExpirationTTL", fault);
	const char *text = body_text(given, "ExpirationTime", fault);
	/* Go writes this for a time that is not set. */
	const bool timed = *text && !layout_after(text, "0001-01-01T");
	const int64_t now = clock_ms(CLOCK_REALTIME);
	const int64_t at = timed ? time_parse(text, fault) : now + (ttl + 999999) / 1000000;

	if (!timed && !ttl)
		return had;
	if (timed && ttl)
		fault_set(fault, 500, "Token Expiration TTL and Expiration Time cannot both be set");
	else if (old && at != had)
		fault_set(fault, 500, "Cannot change expiration time of %s",
			  record_text(old, "AccessorID"));
	else if (ttl < 0 || (timed && at <= now))
		fault_set(fault, 500, "ExpirationTime cannot be before CreateTime");
	return at;
}

static json_t *parse_link(const json_t *link, struct fault *fault)
{
	const char *id = body_text(link, "ID", fault), *name = body_text(link, "Name", fault);
	const struct record *policy = *id ? acl_find(LAYOUT_POLICY, id) : acl_policy_named(name);

	if (policy)
		return json_incref(record_field(policy, "ID"));
	fault_set(fault, 500, "No such ACL policy with %s \"%s\"", *id ? "ID" : "name",
		  *id ? id : name);
	return NULL;
}

static const char *identity_name(const json_t *identity, const char *field, struct fault *fault)
{
	const char *name = body_text(identity, field, fault);

	if (!acl_is_name(name, ACL_LOWER, NAME_LONGEST) || strchr("-_", *name) ||
	    strchr("-_", name[strlen(name) - 1]))
		fault_set(fault, 500,
			  "An identity's %s must have only lowercase letters and digits, with '-' or '_' between them",
			  field);
	return name;
}

static json_t *parse_service(const json_t *identity, struct fault *fault)
{
	json_t *datacenters = body_strings(identity, "Datacenters", JSON_ARRAY, fault);

	return json_pack("{ss,sO*}", "ServiceName", identity_name(identity, "ServiceName", fault),
			 "Datacenters", json_array_size(datacenters) ? datacenters : NULL);
}

static json_t *parse_node(const json_t *identity, struct fault *fault)
{
	const char *datacenter = body_text(identity, "Datacenter", fault);

	if (!*datacenter)
		fault_set(fault, 500, "Node identity is missing the datacenter field on this token");
	return json_pack("{ss,ss}", "NodeName", identity_name(identity, "NodeName", fault),
			 "Datacenter", datacenter);
}

/* Set the list @name of *@token without duplicates, unless it is empty. */
static void parse_list(json_t **token, const json_t *given, const char *name,
		       json_t *(*parse)(const json_t *item, struct fault *fault), struct fault *fault)
{
	const json_t *items = body_typed(given, name, JSON_ARRAY, fault);
	json_t *list = json_array(), *item;
	size_t i, at;

	if (json_array_size(items) > LINKS_MOST)
		fault_set(fault, 413, "A token has at most %d %s", LINKS_MOST, name);
	for (i = 0; i < json_array_size(items) && !fault->code; i++) {
		item = parse(json_array_get(items, i), fault);
		for (at = 0; at < json_array_size(list); at++)
			if (json_equal(item, json_array_get(list, at)))
				break;
		if (at == json_array_size(list))
			catalog_append(&list, json_incref(item));
		json_decref(item);
	}
	if (i)
		catalog_set(token, name, json_incref(list));
	json_decref(list);
}

/* The AccessorID or SecretID of a new token; @fresh unless the client has chosen one. */
static const char *parse_id(const json_t *given, const char *field, const char *fresh,
			    struct fault *fault)
{
	const char *id = body_text(given, field, fault);
	char credential[CREDENTIAL_SIZE];

	if (!*id)
		return fresh;
	if (!catalog_is_uuid(id))
		fault_set(fault, 500, "Invalid Token: %s is not a valid UUID", field);
	else if (acl_find(LAYOUT_TOKEN, id) || acl_token_of(mirror_credential(credential, id)))
		fault_set(fault, 500, "Invalid Token: %s is already in use", field);
	else if (layout_after(id, RESERVED))
		fault_set(fault, 500, "Invalid Token: UUIDs with the prefix \"%s\" are reserved",
			  RESERVED);
	return id;
}

/* A new token removes expired ones whose IDs begin like its own, so a few hundred remain. */
static unsigned int token_sweep(struct acl_change *change, const char *id)
{
	const bool full = stats_records(LAYOUT_TOKEN) >= TOKENS_MOST;
	const char part[] = { full ? 0 : id[0], id[0] ? id[1] : 0, 0 };
	const struct record *token;
	unsigned int n = 0;

	mirror_for_each(token, KEY(LAYOUT_TOKEN, part, NULL)) {
		if (!acl_expired(token) || !strcasecmp(record_text(token, "AccessorID"), id))
			continue;
		update_delete(&change->update, token->key);
		if (++n == SWEEP_MOST)
			break;
	}
	return n;
}

/* Takes over @token, which gets these IDs and, unless it replaces @old, the present time. */
static void token_put(struct acl_change *change, json_t *token, const char *id, const char *secret,
		      const struct record *old)
{
	catalog_set(&token, "AccessorID", json_string(id));
	catalog_set(&token, "SecretID", json_string(secret));
	catalog_set(&token, "CreateTime",
		    old ? json_incref(record_field(old, "CreateTime")) :
			  time_show(clock_ms(CLOCK_REALTIME)));
	acl_put(change, LAYOUT_TOKEN, id, token, TOKENS_MOST + (old ? 0 : token_sweep(change, id)));
	/* Also after a token file has made the first one: that file may be removed later. */
	if (!old)
		update_put(&change->update, LAYOUT_BOOTSTRAP, json_array(), 0);
}

static void refuse_missing(const json_t *given, struct fault *fault)
{
	static const char *const fields[] = {
		"Roles", "TemplatedPolicies", "AuthMethod", "Rules", "Type", NULL,
	};
	const char *const *field;

	for (field = fields; *field; field++)
		if (!catalog_is_unset(body_field(given, *field)))
			fault_set(fault, 501,
				  "paxos-consul does not support %s in a token: use Policies", *field);
}

static void check_unchanged(const json_t *given, const struct record *old, struct fault *fault)
{
	const char *id = body_text(given, "AccessorID", fault);
	const char *secret = body_text(given, "SecretID", fault);

	if (*id && strcasecmp(id, record_text(old, "AccessorID")))
		fault_set(fault, 400,
			  "Bad request: Token Accessor ID in URL and payload do not match");
	if (*secret && strcmp(secret, record_text(old, "SecretID")))
		fault_set(fault, 500, "Changing a tokens SecretID is not permitted");
	if (body_bool(given, "Local", fault) != json_is_true(record_field(old, "Local")))
		fault_set(fault, 500, "cannot toggle local mode of %s",
			  record_text(old, "AccessorID"));
}

void token_write(struct acl_change *change, struct fault *fault)
{
	const struct record *old = *change->id ? acl_find(LAYOUT_TOKEN, change->id) : NULL;
	const json_t *given = change->given;
	const int64_t expires = parse_expiry(given, old, fault);
	json_t *token = json_pack("{ss,sb}", "Description", body_text(given, "Description", fault),
				  "Local", body_bool(given, "Local", fault));
	const char *id, *secret;

	refuse_missing(given, fault);
	if (old)
		check_unchanged(given, old, fault);
	else if (*change->id)
		fault_set(fault, 500, "Cannot find token \"%s\"", change->id);
	id = old ? record_text(old, "AccessorID") :
		   parse_id(given, "AccessorID", change->fresh, fault);
	secret = old ? record_text(old, "SecretID") :
		       parse_id(given, "SecretID", change->secret, fault);
	if (!strcasecmp(id, secret))
		fault_set(fault, 500, "Invalid Token: SecretID must differ from AccessorID");
	parse_list(&token, given, "Policies", parse_link, fault);
	parse_list(&token, given, "ServiceIdentities", parse_service, fault);
	parse_list(&token, given, "NodeIdentities", parse_node, fault);
	if (expires) {
		catalog_set(&token, "Expires", json_integer(expires));
		catalog_set(&token, "ExpirationTime", time_show(expires));
	}
	token_put(change, token, id, secret, old);
}

void token_clone(struct acl_change *change, struct fault *fault)
{
	const struct record *model = acl_find(LAYOUT_TOKEN, change->id);
	const char *description = body_text(change->given, "Description", fault);
	json_t *token;

	if (!model) {
		fault_set(fault, 403, ACCESS_NOT_FOUND);
		return;
	}
	token = copy_of(model->json);
	if (*description)
		catalog_set(&token, "Description", json_string(description));
	token_put(change, token, change->fresh, change->secret, NULL);
}

void token_delete(struct acl_change *change, struct fault *fault)
{
	const struct record *token = acl_find(LAYOUT_TOKEN, change->id);
	const char *own = change->request->credential;

	if (!strcmp(change->id, ANONYMOUS_ID))
		fault_set(fault, 500, "Delete operation not permitted on the anonymous token");
	else if (token && *own && token == acl_token_of(own))
		fault_set(fault, 500,
			  "Deletion of the request's authorization token is not permitted");
	else
		update_delete(&change->update, KEY(LAYOUT_TOKEN, change->id, NULL));
}

/*
 * A management token can also fetch a snapshot, which has the other gateways' data. And a host
 * without ACLDefaultPolicy does not know whether the others have token files.
 */
static bool bootstrap_needs_root(const struct acl_change *change)
{
	const struct record *service;

	mirror_for_each(service, LAYOUT_SERVICE)
		if (strcmp(record_text(service, "ID"), SERVICE_SELF))
			return true;
	return change->values || mirror_next(LAYOUT_SESSION, NULL) ||
	       mirror_next(LAYOUT_TOKEN, NULL) || mirror_next(LAYOUT_POLICY, NULL) ||
	       history_inherited(0) || consul->settings.snapshot == SETTING_YES || !options.acl;
}

void token_bootstrap(struct acl_change *change, struct fault *fault)
{
	const struct record *done = mirror_get(LAYOUT_BOOTSTRAP);
	json_t *token = json_pack("{ss,sb,s[s]}", "Description", "Bootstrap Token (Global Management)",
				  "Local", false, "Policies", MANAGEMENT_ID);

	if (done)
		fault_set(fault, 403,
			  RIGHTS_DENIED ": ACL bootstrap no longer allowed (reset index: %" PRIu64 ")",
			  done->mod);
	else if (change->stranger && bootstrap_needs_root(change))
		fault_set(fault, 403,
			  RIGHTS_DENIED ": only root may bootstrap the ACLs of a store that is in use. Run consul acl bootstrap as root on a member, against its own gateway");
	token_put(change, token, change->fresh,
		  parse_id(change->given, "BootstrapSecret", change->secret, fault), NULL);
}
