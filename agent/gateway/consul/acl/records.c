// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include "base/clock.h"
#include "base/say.h"
#include "gateway/consul/access.h"
#include "gateway/consul/topic.h"
#include "mode.h"
#include "records.h"

#define CACHE_MOST (32 << 20)	/* bytes, at which it is emptied */
#define SOURCE	   16		/* bytes of a hash */

#define ALL(kind, level) kind "_prefix \"\" {\n\tpolicy = \"" level "\"\n}\n"
#define GLOBAL_RULES(level) "acl = \"" level "\"\noperator = \"" level "\"\n" ALL("agent", level) \
	ALL("key", level) ALL("node", level) ALL("service", level) ALL("session", level)

/* @source: a hash of all that went into @rights, so an entry never becomes wrong. */
struct cached {
	struct kv_node node;
	uint8_t source[SOURCE];
	struct rights *rights;
};

static struct kv_tree cache;
static size_t cache_size;
static struct record anonymous = { .create = 1, .mod = 1 }, management = { .create = 1, .mod = 1 };
/* The cache tells policies apart by @born, and no record of the mirror has this one. */
static struct record read_only = { .create = 1, .mod = 1, .born = UINT64_MAX };
static char anonymous_credential[CREDENTIAL_SIZE];

bool acl_expired(const struct record *record)
{
	const json_t *expires = json_object_get(record->json, "Expires");

	return expires && json_integer_value(expires) <= (int64_t)clock_ms(CLOCK_REALTIME);
}

const struct record *acl_builtin(const char *kind, const char *id)
{
	if (!strcmp(kind, LAYOUT_TOKEN))
		return strcmp(id, ANONYMOUS_ID) ? NULL : &anonymous;
	if (!strcmp(id, READ_ONLY_ID))
		return &read_only;
	return strcmp(id, MANAGEMENT_ID) ? NULL : &management;
}

const struct record *acl_find(const char *kind, const char *id)
{
	const struct record *record = mirror_get(KEY(kind, id, NULL));

	if (record)
		return acl_expired(record) ? NULL : record;
	return acl_builtin(kind, id);
}

const struct record *acl_policy_named(const char *name)
{
	const struct record *builtin = acl_find(LAYOUT_POLICY, MANAGEMENT_ID);

	if (strcasecmp(name, record_text(builtin, "Name")))
		builtin = acl_find(LAYOUT_POLICY, READ_ONLY_ID);
	return strcasecmp(name, record_text(builtin, "Name")) ?
		       mirror_next(KEY(BY_POLICY, name, ""), NULL) : builtin;
}

const struct record *acl_token_of(const char *credential)
{
	const struct record *token;

	if (!strcmp(credential, anonymous_credential))
		return acl_find(LAYOUT_TOKEN, ANONYMOUS_ID);
	mirror_for_each(token, credential)
		if (!acl_expired(token))
			break;
	return token;
}

/* Does a policy or an identity count in this datacenter? */
static bool applies(const json_t *json)
{
	const json_t *list = json_object_get(json, "Datacenters");
	const char *only = json_string_value(json_object_get(json, "Datacenter"));

	if (word_listed(mode_datacenter(), list))
		return true;
	return only ? !strcasecmp(only, mode_datacenter()) : !json_array_size(list);
}

static bool add_identity(json_t *all, const json_t *identity)
{
	const char *service = json_string_value(json_object_get(identity, "ServiceName"));
	const char *node = json_string_value(json_object_get(identity, "NodeName")) ?: "";
	char proxy[KEY_SIZE];

	if (!applies(identity))
		return true;
	if (!rights_add(all, "service_prefix", "", LEVEL_READ))
		return false;
	if (!service)
		return rights_add(all, "node", node, LEVEL_WRITE);
	snprintf(proxy, sizeof(proxy), "%s-sidecar-proxy", service);
	return rights_add(all, "service", service, LEVEL_WRITE) &&
	       rights_add(all, "service", proxy, LEVEL_WRITE) &&
	       rights_add(all, "node_prefix", "", LEVEL_READ);
}

static bool add_policy(json_t *all, const struct record *policy)
{
	struct fault fault = { 0 };
	static time_t said;

	if (!rights_add_policy(all, record_text(policy, "Rules"), &fault) && labs(time(NULL) - said) > 60) {
		said = time(NULL);
		say_warning("tokens with the policy %s have no rights until you update it: %s",
			    record_text(policy, "ID"), fault.text);
	}
	return !fault.code;
}

/* A policy that cannot be read may have had a "deny", so it leaves the token without rights. */
static struct rights *rights_merge(const struct record *token)
{
	const bool allow = !(mode_now() & MODE_TOKENS);
	json_t *all = json_pack("{ss}", "default", allow ? "write" : "deny"), *each;
	const struct record *policy;
	struct rights *rights;
	bool valid = true;
	size_t i;

	json_array_foreach(json_object_get(token->json, "Policies"), i, each) {
		policy = acl_find(LAYOUT_POLICY, json_string_value(each) ?: "");
		if (policy && applies(policy->json))
			valid &= add_policy(all, policy);
	}
	json_array_foreach(json_object_get(token->json, "ServiceIdentities"), i, each)
		valid &= add_identity(all, each);
	json_array_foreach(json_object_get(token->json, "NodeIdentities"), i, each)
		valid &= add_identity(all, each);
	rights = valid ? rights_from(all) : NULL;
	json_decref(all);
	return rights;
}

static int source_add(const char *bytes, size_t length, void *state)
{
	return crypto_generichash_update(state, (const uint8_t *)bytes, length);
}

/* Tokens with the same policies share their rights. A restore repeats revisions, but not @born. */
static void source_of(uint8_t source[SOURCE], const struct record *token)
{
	crypto_generichash_state state;
	const struct record *policy;
	const json_t *id;
	size_t i;

	crypto_generichash_init(&state, NULL, 0, SOURCE);
	source_add((char []){ mode_now() }, 1, &state);
	source_add(mode_datacenter(), strlen(mode_datacenter()) + 1, &state);
	json_array_foreach(json_object_get(token->json, "Policies"), i, id) {
		policy = acl_find(LAYOUT_POLICY, json_string_value(id) ?: "");
		if (policy)
			source_add((const char *)&policy->born, sizeof(policy->born), &state);
	}
	if (json_object_get(token->json, "ServiceIdentities") ||
	    json_object_get(token->json, "NodeIdentities"))
		source_add((const char *)&token->born, sizeof(token->born), &state);
	crypto_generichash_final(&state, source, SOURCE);
}

static int cached_order(const struct kv_node *node, const void *source)
{
	return memcmp(((const struct cached *)node)->source, source, SOURCE);
}

static void cache_empty(void)
{
	struct cached *cached;

	while ((cached = (struct cached *)kv_tree_pluck(&cache))) {
		rights_put(cached->rights);
		free(cached);
	}
	cache_size = 0;
}

struct rights *acl_rights(const struct record *token)
{
	struct cached *cached;
	uint8_t source[SOURCE];
	struct rights *rights;

	if (!token)
		return NULL;
	source_of(source, token);
	cached = (struct cached *)kv_tree_find(&cache, cached_order, source);
	if (cached)
		return rights_get(cached->rights);
	rights = rights_merge(token);
	cached = rights ? malloc(sizeof(*cached)) : NULL;
	if (!cached)
		return rights;
	if (cache_size > CACHE_MOST)
		cache_empty();
	memcpy(cached->source, source, SOURCE);
	cached->rights = rights_get(rights);
	cache_size += rights_size(rights);
	kv_tree_insert(&cache, &cached->node, cached_order, source, NULL);
	return rights;
}

static void acl_warn_if_open(void)
{
	if (mode_now() & MODE_ACL && !access_has_files() && !mirror_get(LAYOUT_BOOTSTRAP))
		say_warning("ACL bootstrap is open: run consul acl bootstrap as root on a member");
}

static void acl_changed(const struct record *was, const struct record *is, uint64_t revision)
{
	const struct record *record = is ?: was;
	char credential[CREDENTIAL_SIZE];

	if (layout_after(record->key, LAYOUT_TOKEN)) {
		mirror_credential(credential, record_text(record, "SecretID"));
		topic_wake((struct bytes){ (const uint8_t *)credential, strlen(credential) },
			   revision);
	}
	if (layout_after(record->key, LAYOUT_ACL))
		topic_touch(LAYOUT_ACL, revision);
	if (layout_after(record->key, LAYOUT_POLICY))
		topic_touch(LAYOUT_POLICY, revision);
	if (!is && !strcmp(record->key, LAYOUT_BOOTSTRAP))
		acl_warn_if_open();
}

void acl_start(void)
{
	static struct observer observer = { .changed = acl_changed, .loaded = acl_warn_if_open };

	anonymous.json = json_pack("{ss,ss,ss,sb,ss}", "AccessorID", ANONYMOUS_ID,
				   "SecretID", ANONYMOUS_SECRET, "Description", "Anonymous Token",
				   "Local", false, "CreateTime", "1970-01-01T00:00:00Z");
	management.json = json_pack("{ss,ss,ss,ss}", "ID", MANAGEMENT_ID,
				    "Name", "global-management",
				    "Description", "Builtin Policy that grants unlimited access",
				    "Rules", GLOBAL_RULES("write"));
	read_only.json = json_pack("{ss,ss,ss,ss}", "ID", READ_ONLY_ID,
				   "Name", "builtin/global-read-only",
				   "Description", "Builtin Policy that grants read-only access",
				   "Rules", GLOBAL_RULES("read"));
	mirror_credential(anonymous_credential, ANONYMOUS_SECRET);
	mirror_observe(&observer);
}
