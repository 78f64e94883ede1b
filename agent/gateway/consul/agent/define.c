// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include "define.h"
#include "gateway/consul/hcl.h"
#include "gateway/consul/presence.h"
#include "gateway/refusal.h"
#include "recipe.h"

/* Leaves room in a check's record for its output. */
#define RECORD_MOST (20 * 1024)
#define DERIVED_SIZE (NAME_MOST + 64)

static const char *const file_fields[] = {
	"service", "services", "check", "checks", NULL
};
static const char *const service_fields[] = {
	"id", "name", "tags", "address", "taggedaddresses", "port", "meta", "weights",
	"enabletagoverride", "check", "checks", "token", NULL
};
static const char *const check_fields[] = {
	"id", "checkid", "name", "notes", "status", "serviceid", "token", "ttl", "tcp", "http",
	"interval", "timeout", "method", "header", "body", "tlsskipverify", "disableredirects",
	"successbeforepassing", "failuresbeforewarning", "failuresbeforecritical",
	"deregistercriticalserviceafter", "outputmaxsize", "tlsservername", "grpc", "grpcusetls",
	NULL
};
static const char *const script_fields[] = { "args", "scriptargs", NULL };
static const char *const scope_fields[] = { "namespace", "partition", NULL };
static const char *const mesh_fields[] = {
	"kind", "proxy", "proxydestination", "connect", NULL
};
static const char *const other_checks[] = {
	"script", "args", "scriptargs", "shell", "dockercontainerid",
	"aliasnode", "aliasservice", "h2ping", "h2pingusetls", "udp", "osservice", NULL
};

static bool is_among(const char *name, const char *const *fields)
{
	char word[64] = "";
	size_t n = 0;

	for (; *name && n < sizeof(word) - 1; name++)
		if (*name != '_')
			word[n++] = *name;
	return word_among(word, fields);
}

static const char *refusal(const char *name, const char *const *fields)
{
	if (fields == file_fields)
		return "only service, services, check and checks are read from these files";
	if (is_among(name, mesh_fields))
		return "paxos-consul has no service mesh";
	if (is_among(name, other_checks))
		return "paxos-consul runs only TTL, TCP, HTTP and gRPC checks, "
		       "and scripts that local files give as args";
	return "unknown field";
}

static bool has_only(json_t *given, const char *const *fields, bool scripts, struct fault *fault)
{
	const char *name;
	json_t *value;

	if (!json_is_object(given))
		return fault_set(fault, 400, "A definition must be a JSON object");
	json_object_foreach(given, name, value)
		if (!is_among(name, fields) && !is_among(name, scope_fields) &&
		    !(scripts && is_among(name, script_fields)) && !catalog_is_unset(value))
			return fault_set(fault, 400, "\"%.80s\" is not supported: %s", name,
					 refusal(name, fields));
	body_default_namespace(given, fault);
	return !fault->code;
}

/* Takes over @record and @agent, which may be NULL. */
static bool add(json_t *records, const char *kind, const char *id, json_t *record, json_t *agent,
		struct fault *fault)
{
	const char *key = KEY(kind, options.node, id);

	if (json_object_set_new(record, "Agent", agent)) {
		fault_set(fault, 500, "out of memory");
	} else if (json_object_get(records, key)) {
		fault_set(fault, 400, "The ID \"%s\" is defined twice", id);
	} else if (json_dumpb(record, NULL, 0, JSON_COMPACT) > RECORD_MOST) {
		refusal_note(LIMIT_VALUE_SIZE);
		fault_set(fault, 413, "The definition of \"%s\" exceeds %d bytes", id, RECORD_MOST);
	} else if (json_object_set(records, key, record)) {
		fault_set(fault, 500, "out of memory");
	}
	json_decref(record);
	return !fault->code;
}

/* @tokens, here and below: as for define_file(); NULL in a request. */
struct check_fields {
	const char *id, *name, *service_id, *status, *notes, *type;
	json_t *tokens;
};

static bool add_check(json_t *records, const struct check_fields *check, json_t *agent,
		      struct fault *fault)
{
	json_t *given = json_pack("{ss,ss,ss,ss*,ss,ss}", "CheckID", check->id, "Name", check->name,
				  "ServiceID", check->service_id, "Status", check->status,
				  "Notes", check->notes, "Type", check->type);
	json_t *record = given ? catalog_parse_check(options.node, given, fault) : NULL;

	json_decref(given);
	return add(records, LAYOUT_CHECK, check->id, record, agent, fault);
}

static const char *text_or(json_t *given, const char *name, const char *other, struct fault *fault)
{
	const char *text = body_text(given, name, fault);

	return *text ? text : other;
}

static void note_token(json_t *tokens, json_t *given, struct fault *fault)
{
	const char *token = json_string_value(body_field(given, "Token")) ?: "";

	if (tokens && *token && json_object_set_new(tokens, token, json_true()))
		fault_set(fault, 500, "out of memory");
}

/* @check has the defaults. */
static bool parse_check(json_t *records, json_t *given, struct check_fields check,
			struct fault *fault)
{
	json_t *agent;

	if (!has_only(given, check_fields, check.tokens, fault))
		return false;
	note_token(check.tokens, given, fault);
	check.name = text_or(given, "Name", check.name, fault);
	if (!check.name)
		return fault_set(fault, 400, "Missing check name");
	check.id = text_or(given, "CheckID", check.id ?: check.name, fault);
	check.id = text_or(given, "ID", check.id, fault);
	if (!strcmp(check.id, CHECK_ALIVE) || !strcmp(check.id, NODE_MAINTENANCE) ||
	    layout_after(check.id, SERVICE_MAINTENANCE))
		return fault_set(fault, 400, "The check ID \"%s\" is reserved", check.id);
	check.status = text_or(given, "Status", NULL, fault);
	check.notes = body_text(given, "Notes", fault);
	agent = recipe_parse(given, &check.type, fault);
	return agent && add_check(records, &check, agent, fault);
}

const char *status_named(const char *name)
{
	if (!strcmp(name, PASSING))
		return PASSING;
	if (!strcmp(name, WARNING))
		return WARNING;
	return strcmp(name, CRITICAL) ? NULL : CRITICAL;
}

bool define_check(json_t *records, json_t *tokens, json_t *given, struct fault *fault)
{
	const struct check_fields check = {
		.service_id = body_text(given, "ServiceID", fault), .tokens = tokens,
	};

	return parse_check(records, given, check, fault);
}

bool define_maintenance(json_t *records, const char *service_id, const char *reason,
			struct fault *fault)
{
	char id[KEY_SIZE], notes[128];
	const struct check_fields check = {
		.id = maintenance_id(id, service_id),
		.name = *service_id ? "Service Maintenance Mode" : "Node Maintenance Mode",
		.service_id = service_id,
		.notes = *reason ? reason : notes,
		.type = "maintenance",
	};

	snprintf(notes, sizeof(notes),
		 "Maintenance mode is enabled for this %s, but no reason was provided. This is a default message.",
		 *service_id ? "service" : "node");
	return add_check(records, &check, json_object(), fault);
}

/* Append the field @name to @all. It must have that @type, unless @either will do. */
static void gather(json_t *all, json_t *given, const char *name, json_type type, bool either,
		   struct fault *fault)
{
	json_t *value = body_field(given, name);

	if (!either || !(json_is_array(value) || json_is_object(value)))
		value = body_typed(given, name, type, fault);
	if (value && (json_is_array(value) ? json_array_extend : json_array_append)(all, value))
		fault_set(fault, 500, "out of memory");
}

/* A new array. In a file, Check is numbered after Checks, and both may be repeated. */
static json_t *gather_checks(json_t *service, bool file, struct fault *fault)
{
	json_t *all = json_array(), *one = body_field(service, "Check");

	if (file)
		gather(all, service, "Checks", JSON_ARRAY, true, fault);
	if (!json_is_object(one) || !catalog_is_unset(one))
		gather(all, service, "Check", JSON_OBJECT, file, fault);
	if (!file)
		gather(all, service, "Checks", JSON_ARRAY, false, fault);
	return all;
}

static bool parse_checks_of(json_t *records, json_t *tokens, json_t *given, json_t *service,
			    struct fault *fault)
{
	json_t *all = gather_checks(given, tokens, fault), *each;
	char id[DERIVED_SIZE], name[DERIVED_SIZE];
	const struct check_fields check = {
		.id = id, .name = name, .service_id = text_of(service, "ID"), .tokens = tokens,
	};
	size_t i;

	snprintf(name, sizeof(name), "Service '%s' check", text_of(service, "Service"));
	snprintf(id, sizeof(id), "service:%s", check.service_id);
	json_array_foreach(all, i, each) {
		if (json_array_size(all) > 1)
			snprintf(id, sizeof(id), "service:%s:%zu", check.service_id, i + 1);
		if (!parse_check(records, each, check, fault))
			break;
	}
	json_decref(all);
	return !fault->code;
}

/* Like Consul's agent, repeat a numeric address among the tagged ones. */
static void tag_address(json_t *service, struct fault *fault)
{
	const char *address = text_of(service, "Address");
	json_t *given = json_object_get(service, "TaggedAddresses"), *place, *tagged;
	const bool v6 = strchr(address, ':');
	struct in6_addr binary;

	if (inet_pton(v6 ? AF_INET6 : AF_INET, address, &binary) != 1)
		return;
	place = json_pack("{ss,sO}", "Address", address, "Port", json_object_get(service, "Port"));
	tagged = json_pack("{sO,sO}", v6 ? "lan_ipv6" : "lan_ipv4", place,
			   v6 ? "wan_ipv6" : "wan_ipv4", place);
	if (given ? json_object_update_missing(given, tagged) :
		    json_object_set(service, "TaggedAddresses", tagged))
		fault_set(fault, 500, "out of memory");
	json_decref(tagged);
	json_decref(place);
}

bool define_service(json_t *records, json_t *tokens, json_t *given, struct fault *fault)
{
	json_t *service, *agent;
	const char *id;

	if (!has_only(given, service_fields, false, fault))
		return false;
	note_token(tokens, given, fault);
	service = catalog_parse_service(options.node, given, "Name", fault);
	if (!service)
		return false;
	id = text_of(service, "ID");
	if (!strcmp(id, SERVICE_SELF))
		fault_set(fault, 400, "The service ID \"%s\" is reserved", id);
	tag_address(service, fault);
	agent = json_object();
	if (json_is_true(json_object_get(service, "EnableTagOverride")))
		catalog_set(&agent, "Tags", json_incref(json_object_get(service, "Tags")));
	return add(records, LAYOUT_SERVICE, id, service, agent, fault) &&
	       parse_checks_of(records, tokens, given, service, fault);
}

/* A new object with the members of all @blocks. NULL: there is something else among them. */
static json_t *merge_blocks(json_t *blocks)
{
	json_t *merged = json_object(), *block;
	size_t i;

	json_array_foreach(blocks, i, block)
		if (json_object_update(merged, block)) {
			json_decref(merged);
			return NULL;
		}
	return merged;
}

/* In Consul's files, 80.0 is 80. Templates that compute a port write it that way. */
static bool is_whole(const json_t *value)
{
	const double number = json_real_value(value);

	return json_is_real(value) && number >= 0 && number < 9e18 && number == (json_int_t)number;
}

/* HCL, and converters from it, put each block into a list. Only definitions stay that way. */
static void unwrap_blocks(json_t *given)
{
	static const char *const maps[] = { "meta", "header", "taggedaddresses", "connect", NULL };
	const char *name;
	json_t *value;
	size_t i;

	json_array_foreach(given, i, value)
		unwrap_blocks(value);
	json_object_foreach(given, name, value) {
		const size_t n = json_array_size(value);

		unwrap_blocks(value);
		if (json_is_object(json_array_get(value, 0)) ?
			    n == 1 || !is_among(name, file_fields) :
			    json_is_array(value) && !n && is_among(name, maps))
			json_object_iter_set_new(given, json_object_key_to_iter(name),
						 merge_blocks(value));
		else if (is_whole(value))
			json_object_iter_set_new(given, json_object_key_to_iter(name),
						 json_integer(json_real_value(value)));
	}
}

/* Unlike in a request, each weight is 1 by default. */
static bool parse_file_service(json_t *records, json_t *tokens, json_t *given, struct fault *fault)
{
	json_t *weights = body_typed(given, "Weights", JSON_OBJECT, fault);
	int error = 0;

	if (weights && !body_field(weights, "Passing"))
		error |= json_object_set_new(weights, "Passing", json_integer(1));
	if (weights && !body_field(weights, "Warning"))
		error |= json_object_set_new(weights, "Warning", json_integer(1));
	if (error)
		return fault_set(fault, 500, "out of memory");
	return define_service(records, tokens, given, fault);
}

bool define_file(json_t *records, json_t *tokens, json_t *given, struct fault *fault)
{
	json_t *all = json_array(), *each;
	struct fault cause = { 0 };
	size_t services, i;
	int line = 0;

	unwrap_blocks(given);
	has_only(given, file_fields, false, &cause);
	gather(all, given, "service", JSON_OBJECT, true, &cause);
	gather(all, given, "services", JSON_ARRAY, true, &cause);
	services = json_array_size(all);
	gather(all, given, "check", JSON_OBJECT, true, &cause);
	gather(all, given, "checks", JSON_ARRAY, true, &cause);
	for (i = 0; !cause.code && (each = json_array_get(all, i)); i++) {
		line = json_integer_value(json_object_get(each, HCL_LINE));
		json_object_del(each, HCL_LINE);
		if (i < services)
			parse_file_service(records, tokens, each, &cause);
		else
			define_check(records, tokens, each, &cause);
	}
	json_decref(all);
	if (cause.code && line)
		return fault_set(fault, cause.code, "in the block at line %d: %s", line,
				 cause.text);
	return !cause.code || fault_set(fault, cause.code, "%s", cause.text);
}
