// SPDX-License-Identifier: GPL-2.0
/* Validates the nodes, services and checks that clients send, and makes records of them. */
#include <ctype.h>
#include <inttypes.h>
#include "base/utf8.h"
#include "gateway/refusal.h"
#include "internal.h"

#define META_PAIRS_MOST	64
#define META_KEY_MOST	128
#define META_KEY_BYTES	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
#define NS_PER_SECOND	INT64_C(1000000000)

bool catalog_is_name(const char *name, size_t length)
{
	const uint8_t *at = (const uint8_t *)name;
	size_t n;

	if (length > NAME_MOST)
		return false;
	for (; length; at += n, length -= n) {
		n = utf8_length(at, length);
		if (!n || utf8_control(at, n))
			return false;
	}
	return true;
}

bool catalog_is_uuid(const char *text)
{
	const char *form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

	for (; *form; form++, text++)
		if (*form == '-' ? *text != '-' : !isxdigit((unsigned char)*text))
			return false;
	return !*text;
}

static const char *read_name(const json_t *given, const char *field, struct fault *fault)
{
	const char *name = body_text(given, field, fault);

	if (strlen(name) > NAME_MOST)
		refusal_note(LIMIT_KEY_SIZE);
	if (!catalog_is_name(name, strlen(name)))
		fault_set(fault, 400, "%s must have at most %d bytes and no control characters",
			  field, NAME_MOST);
	return name;
}

static json_t *unless_faulty(json_t *record, struct fault *fault)
{
	if (!record && !fault->code)
		fault_of_error(fault, -ENOMEM);
	if (!fault->code)
		return record;
	json_decref(record);
	return NULL;
}

json_t *catalog_parse_node(const json_t *given, struct fault *fault)
{
	json_t *tagged = body_strings(given, "TaggedAddresses", JSON_OBJECT, fault);
	json_t *meta = body_strings(given, "NodeMeta", JSON_OBJECT, fault);
	const char *address = read_name(given, "Address", fault);
	const char *name = read_name(given, "Node", fault);
	const char *id = body_text(given, "ID", fault);

	if (strchr(name, '/'))
		fault_set(fault, 400, "Node must not contain a slash");
	if (!body_bool(given, "SkipNodeUpdate", fault) && !*address)
		fault_set(fault, 500, "Must provide address if SkipNodeUpdate is not set");
	if (*id && !catalog_is_uuid(id))
		fault_set(fault, 500, "Bad node ID: it must be a UUID");
	return unless_faulty(json_pack("{ss,ss,ss,sO?,sO?}", "ID", id, "Node", name,
				       "Address", address, "TaggedAddresses", tagged,
				       "Meta", meta), fault);
}

bool catalog_is_unset(json_t *value)
{
	const char *name;
	json_t *member;

	json_object_foreach(value, name, member)
		if (!catalog_is_unset(member))
			return false;
	return !json_is_true(value) && !json_number_value(value) && !json_string_length(value) &&
	       !json_array_size(value);
}

static void refuse_unsupported(const json_t *given, struct fault *fault)
{
	json_t *connect = body_typed(given, "Connect", JSON_OBJECT, fault);

	/* Even an empty SidecarService asks for a proxy. */
	if (*body_text(given, "Kind", fault) || !catalog_is_unset(body_field(given, "Proxy")) ||
	    !catalog_is_unset(connect) || body_typed(connect, "SidecarService", JSON_OBJECT, fault))
		fault_set(fault, 400, "The service mesh is not supported: omit Kind, Proxy and Connect");
	body_default_namespace(given, fault);
}

const char *catalog_meta_problem(json_t *meta)
{
	const char *key;
	json_t *value;

	if (json_object_size(meta) > META_PAIRS_MOST)
		return "There are more than 64 pairs";
	json_object_foreach(meta, key, value) {
		if (!*key || strlen(key) > META_KEY_MOST)
			return "Key must have 1 to 128 characters";
		if (key[strspn(key, META_KEY_BYTES)])
			return "Key contains invalid characters";
		if (!strncmp(key, "consul-", strlen("consul-")))
			return "Key prefix 'consul-' is reserved for internal use";
		if (json_string_length(value) > META_VALUE_MOST)
			return "Value is too long (limit: 512 characters)";
	}
	return NULL;
}

static int read_u16(const json_t *given, const char *field, struct fault *fault)
{
	return body_number(given, field, UINT16_MAX, fault);
}

/* Unless @strict, a passing weight of 0 selects the defaults. */
static json_t *parse_weights(const json_t *service, bool strict, struct fault *fault)
{
	const json_t *given = body_typed(service, "Weights", JSON_OBJECT, fault);
	const int passing = read_u16(given, "Passing", fault);
	const int warning = read_u16(given, "Warning", fault);

	if (strict && given && !passing)
		fault_set(fault, 400, "Invalid Weights: Passing must be greater than 0");
	return json_pack("{si,si}", "Passing", passing ?: 1, "Warning", passing ? warning : 1);
}

static json_t *parse_tagged(json_t *given, struct fault *fault)
{
	json_t *all = json_object(), *one;
	const char *tag;

	json_object_foreach(given, tag, one) {
		if (!json_is_object(one)) {
			fault_set(fault, 400, "Each of TaggedAddresses must be an object");
			break;
		}
		catalog_set(&all, tag, json_pack("{ss,si}",
						 "Address", read_name(one, "Address", fault),
						 "Port", read_u16(one, "Port", fault)));
	}
	return all;
}

json_t *catalog_parse_service(const char *node, const json_t *given, const char *name_field,
			      struct fault *fault)
{
	/* Consul's agent and its catalog report the same mistakes with different codes. */
	const bool agent = strcmp(name_field, "Service");
	const unsigned int invalid = agent ? 400 : 500;
	json_t *tagged = body_typed(given, "TaggedAddresses", JSON_OBJECT, fault);
	json_t *meta = body_strings(given, "Meta", JSON_OBJECT, fault);
	json_t *tags = body_strings(given, "Tags", JSON_ARRAY, fault);
	const char *address = read_name(given, "Address", fault);
	const char *name = read_name(given, name_field, fault);
	const char *id = read_name(given, "ID", fault);
	const char *problem = catalog_meta_problem(meta);
	json_t *record;

	record = json_pack("{ss,ss,ss,so,ss,si,sO?,so,sb}", "Node", node, "ID", *id ? id : name,
			   "Service", name, "Tags", json_incref(tags) ?: json_array(),
			   "Address", address, "Port", read_u16(given, "Port", fault),
			   "Meta", meta, "Weights", parse_weights(given, agent, fault),
			   "EnableTagOverride", body_bool(given, "EnableTagOverride", fault));
	if (json_object_size(tagged))
		catalog_set(&record, "TaggedAddresses", parse_tagged(tagged, fault));
	refuse_unsupported(given, fault);
	if (!*name)
		fault_set(fault, invalid, "Missing service name");
	if (!strcmp(address, "0.0.0.0") || !strcmp(address, "::") || !strcmp(address, "[::]"))
		fault_set(fault, invalid, "Invalid service address");
	if (problem)
		fault_set(fault, invalid, "Invalid Service Meta: %s", problem);
	return unless_faulty(record, fault);
}

/* As Go prints durations of a millisecond or more. */
json_t *catalog_duration(int64_t ns)
{
	const int64_t minutes = ns / (60 * NS_PER_SECOND);
	const double seconds = (double)(ns % (60 * NS_PER_SECOND)) / NS_PER_SECOND;
	char text[64] = "", *end = text;

	if (minutes >= 60)
		end += sprintf(end, "%" PRId64 "h", minutes / 60);
	if (minutes)
		end += sprintf(end, "%" PRId64 "m", minutes % 60);
	end += sprintf(end, "%.9f", ns < NS_PER_SECOND ? seconds * 1000 : seconds);
	while (end[-1] == '0')
		end--;
	end -= end[-1] == '.';
	return json_sprintf("%.*s%s", (int)(end - text), text, ns < NS_PER_SECOND ? "ms" : "s");
}

/* A header of another shape would keep typed clients from reading any list with this check. */
static bool is_header(json_t *header)
{
	json_t *values, *value;
	const char *name;
	size_t i;

	json_object_foreach(header, name, values) {
		if (!json_is_array(values))
			return false;
		json_array_foreach(values, i, value)
			if (!json_is_string(value))
				return false;
	}
	return true;
}

/* The catalog only keeps a definition, for external monitors. Nothing here runs it. */
static json_t *parse_definition(const json_t *given, struct fault *fault)
{
	static const char *const texts[] = { "HTTP", "Method", "Body", "TCP", NULL };
	static const char *const times[] = {
		"Interval", "Timeout", "DeregisterCriticalServiceAfter", NULL
	};
	json_t *header = body_typed(given, "Header", JSON_OBJECT, fault);
	json_t *definition = json_object();
	const char *const *name;

	for (name = times; *name; name++) {
		const int64_t ns = body_duration(given, *name, fault);

		if (ns > 0)
			catalog_set(&definition, *name, catalog_duration(ns));
	}
	for (name = texts; *name; name++)
		if (*body_text(given, *name, fault))
			catalog_set(&definition, *name, json_incref(body_field(given, *name)));
	if (body_bool(given, "TLSSkipVerify", fault))
		catalog_set(&definition, "TLSSkipVerify", json_true());
	if (!is_header(header))
		fault_set(fault, 400, "Each value in Header must be an array of strings");
	if (json_object_size(header))
		catalog_set(&definition, "Header", json_incref(header));
	return definition;
}

static const char *type_of(const json_t *definition)
{
	if (!json_object_get(definition, "Interval"))
		return "";
	if (json_object_get(definition, "HTTP"))
		return "http";
	return json_object_get(definition, "TCP") ? "tcp" : "";
}

json_t *catalog_parse_check(const char *node, const json_t *given, struct fault *fault)
{
	const char *status = body_text(given, "Status", fault);
	const char *id = read_name(given, "CheckID", fault);
	const char *name = *id ? body_text(given, "Name", fault) : read_name(given, "Name", fault);
	const char *type = body_text(given, "Type", fault);
	json_t *definition, *record;

	if (!*status)
		status = "critical";
	definition = parse_definition(body_typed(given, "Definition", JSON_OBJECT, fault), fault);
	record = json_pack("{ss,ss,ss,ss,ss,ss,ss,ss,so}", "Node", node,
			   "CheckID", *id ? id : name, "Name", name, "Status", status,
			   "Notes", body_text(given, "Notes", fault),
			   "Output", body_text(given, "Output", fault),
			   "ServiceID", read_name(given, "ServiceID", fault),
			   "Type", *type ? type : type_of(definition), "Definition", definition);
	body_default_namespace(given, fault);
	if (!*id && !*name)
		fault_set(fault, 400, "Missing check name");
	if (strcmp(status, "passing") && strcmp(status, "warning") && strcmp(status, "critical"))
		fault_set(fault, 400, "Bad check status: it must be passing, warning or critical");
	return unless_faulty(record, fault);
}
