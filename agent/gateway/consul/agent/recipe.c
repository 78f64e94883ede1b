// SPDX-License-Identifier: GPL-2.0
#include <strings.h>
#include "define.h"
#include "gateway/consul/probe/protocol.h"
#include "recipe.h"

#define ALNUM "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define TIMEOUT_US (10 * SECOND)
#define SCRIPT_TIMEOUT_US (30 * SECOND)

static bool invalid(struct fault *fault, const char *why)
{
	return fault_set(fault, 400, "Invalid check: %s", why);
}

static void set(json_t *recipe, const char *name, json_t *value, struct fault *fault)
{
	if (json_object_set_new(recipe, name, value))
		fault_set(fault, 500, "out of memory");
}

/* Returns whether @given has it. */
static bool copy_duration(json_t *recipe, const json_t *given, const char *name,
			  struct fault *fault)
{
	const json_t *value = body_field(given, name);
	int64_t ns;

	if (json_is_string(value) && !json_string_length(value))
		return false;
	ns = body_duration(given, name, fault);
	if (ns < 0)
		fault_set(fault, 400, "Invalid check: %s must not be negative", name);
	/* A number counts nanoseconds, so whoever writes 30 has forgotten the unit. */
	if (ns > 0 && ns < 1000000 && json_is_number(value))
		fault_set(fault, 400, "Invalid check: %s needs a unit, as in \"10s\"", name);
	if (ns > 0)
		set(recipe, name, json_integer(ns / 1000 ?: 1), fault);
	return ns > 0;
}

static void copy_number(json_t *recipe, const json_t *given, const char *name, struct fault *fault)
{
	const uint64_t number = body_number(given, name, INT32_MAX, fault);

	if (number)
		set(recipe, name, json_integer(number), fault);
}

static void copy_flag(json_t *recipe, const json_t *given, const char *name, struct fault *fault)
{
	if (body_bool(given, name, fault))
		set(recipe, name, json_true(), fault);
}

static bool is_token(const char *text)
{
	return *text && !text[strspn(text, ALNUM "!#$%&'*+-.^_`|~")];
}

static bool valid_headers(json_t *headers)
{
	json_t *values, *value;
	const char *name;
	size_t i;

	json_object_foreach(headers, name, values) {
		if (!is_token(name) || !json_is_array(values))
			return false;
		json_array_foreach(values, i, value)
			if (!json_is_string(value) || strpbrk(json_string_value(value), "\r\n"))
				return false;
	}
	return true;
}

static void parse_tls(json_t *recipe, const json_t *given, struct fault *fault)
{
	const char *name = body_text(given, "TLSServerName", fault);

	if (name[strspn(name, ALNUM ".-_")] || strlen(name) > NAME_MOST)
		invalid(fault, "TLSServerName must be a host name");
	if (*name)
		set(recipe, "TLSServerName", json_string(name), fault);
	copy_flag(recipe, given, "TLSSkipVerify", fault);
}

static void parse_http(json_t *recipe, const json_t *given, const char *url, struct fault *fault)
{
	json_t *headers = body_typed(given, "Header", JSON_OBJECT, fault);
	const char *method = body_text(given, "Method", fault);

	if ((strncasecmp(url, "http://", 7) && strncasecmp(url, "https://", 8)) ||
	    strpbrk(url, " \t\r\n"))
		invalid(fault, "HTTP must be an http:// or https:// URL without spaces");
	if (*method && !is_token(method))
		invalid(fault, "Method must be one word");
	if (!valid_headers(headers))
		invalid(fault, "Header must map names to lists of one-line strings");
	set(recipe, "HTTP", json_string(url), fault);
	set(recipe, "Method", json_string(*method ? method : "GET"), fault);
	set(recipe, "Body", json_string(body_text(given, "Body", fault)), fault);
	if (headers)
		set(recipe, "Header", json_incref(headers), fault);
	parse_tls(recipe, given, fault);
	copy_flag(recipe, given, "DisableRedirects", fault);
}

/* Are the first @length bytes of @text HOST:PORT? */
static bool is_target(const char *text, size_t length)
{
	const char *colon = memrchr(text, ':', length);
	unsigned long port;

	if (!colon || strspn(text, ALNUM ".-_:[]%") != length ||
	    colon + 1 + strspn(colon + 1, "0123456789") != text + length)
		return false;
	port = strtoul(colon + 1, NULL, 10);
	return port && port <= UINT16_MAX;
}

static void parse_tcp(json_t *recipe, const char *target, struct fault *fault)
{
	if (!is_target(target, strlen(target)))
		invalid(fault, "TCP must be HOST:PORT");
	set(recipe, "TCP", json_string(target), fault);
}

static void parse_grpc(json_t *recipe, const json_t *given, const char *target, struct fault *fault)
{
	const size_t length = strcspn(target, "/");

	if (!is_target(target, length) || strlen(target + length) > 1 + PROBE_SERVICE_MOST)
		invalid(fault, "GRPC must be HOST:PORT, or HOST:PORT/SERVICE with up to 512 bytes");
	set(recipe, "GRPC", json_string(target), fault);
	copy_flag(recipe, given, "GRPCUseTLS", fault);
	parse_tls(recipe, given, fault);
}

static const char *parse_script(json_t *recipe, const json_t *given, json_t *args,
				struct fault *fault)
{
	if (!options.script_checks)
		fault_set(fault, 400, "Script checks are off: set ScriptChecks = yes in consul.conf");
	if (!json_string_length(json_array_get(args, 0)))
		invalid(fault, "Args must begin with a program");
	if (!json_object_get(recipe, "Interval") || json_object_get(recipe, "TTL"))
		invalid(fault, "a script needs an Interval, and no TTL");
	if (!copy_duration(recipe, given, "Timeout", fault))
		set(recipe, "Timeout", json_integer(SCRIPT_TIMEOUT_US), fault);
	set(recipe, "Script", json_true(), fault);
	set(recipe, "Args", json_incref(args), fault);
	return "script";
}

/* NULL if there are none. A request never has any: define.c refuses it. */
static json_t *args_of(const json_t *given, struct fault *fault)
{
	const char *name = catalog_is_unset(body_field(given, "Args")) ? "ScriptArgs" : "Args";

	if (catalog_is_unset(body_field(given, name)))
		return NULL;
	return body_strings(given, name, JSON_ARRAY, fault);
}

static const char *parse_type(json_t *recipe, const json_t *given, struct fault *fault)
{
	const char *http = body_text(given, "HTTP", fault), *tcp = body_text(given, "TCP", fault);
	const char *grpc = body_text(given, "GRPC", fault);
	const bool interval = copy_duration(recipe, given, "Interval", fault);
	const bool ttl = copy_duration(recipe, given, "TTL", fault);
	const int targets = !!*http + !!*tcp + !!*grpc;
	json_t *args = args_of(given, fault);

	if (args && targets)
		invalid(fault, "only one of Args, HTTP, TCP and GRPC can be specified");
	if (args)
		return parse_script(recipe, given, args, fault);
	if (interval && ttl)
		invalid(fault, "Interval and TTL cannot both be specified");
	if (!targets) {
		if (!ttl)
			invalid(fault, "TTL must be > 0 for TTL checks");
		return "ttl";
	}
	if (!interval)
		invalid(fault, "Interval must be > 0 for HTTP, TCP or gRPC checks");
	if (targets > 1)
		invalid(fault, "only one of HTTP, TCP and GRPC can be specified");
	if (!copy_duration(recipe, given, "Timeout", fault))
		set(recipe, "Timeout", json_integer(TIMEOUT_US), fault);
	if (*http)
		parse_http(recipe, given, http, fault);
	else if (*tcp)
		parse_tcp(recipe, tcp, fault);
	else
		parse_grpc(recipe, given, grpc, fault);
	return *http ? "http" : *tcp ? "tcp" : "grpc";
}

json_t *recipe_parse(const json_t *given, const char **type, struct fault *fault)
{
	json_t *recipe = json_object();

	*type = parse_type(recipe, given, fault);
	copy_duration(recipe, given, "DeregisterCriticalServiceAfter", fault);
	copy_number(recipe, given, "SuccessBeforePassing", fault);
	copy_number(recipe, given, "FailuresBeforeWarning", fault);
	copy_number(recipe, given, "FailuresBeforeCritical", fault);
	copy_number(recipe, given, "OutputMaxSize", fault);
	if (!fault->code)
		return recipe;
	json_decref(recipe);
	return NULL;
}
