// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <ctype.h>
#include <unistd.h>
#include "access.h"
#include "agent.h"
#include "catalog.h"
#include "client.h"
#include "gateway/dialect.h"
#include "gateway/net/place.h"
#include "options.h"

#define DNS_PORT   "8600"
#define DNS_TTL    "whole seconds from 0s to 86400s"
#define LABEL_MOST 63
#define META_MOST  (16 << 10)

static bool dns_off;

/* A name for DNS; a final dot is dropped. */
static const char *set_name(char name[SETTINGS_TEXT], const char *value, bool fold)
{
	static const char should[] = "a DNS name of up to 127 letters, digits, hyphens and dots";
	size_t i, label = 0;

	for (i = 0; value[i]; i++) {
		const unsigned char c = value[i];

		if (i == SETTINGS_TEXT - 1 || (c == '.' ? !label : label == LABEL_MOST) ||
		    (!isalnum(c) && !strchr("-_.", c)))
			return should;
		label = c == '.' ? 0 : label + 1;
		name[i] = fold ? tolower(c) : c;
	}
	if (!i)
		return should;
	name[i - !label] = '\0';
	return NULL;
}

static const char *set_node(struct settings *settings, const char *value)
{
	(void)settings;
	return set_name(options.node, value, false) ?:
	       strcasecmp(options.node, "paxosctl") ? NULL : "another name: this one is reserved for paxosctl's services";
}

static const char *set_address(struct settings *settings, const char *value)
{
	const int family = strchr(value, ':') ? AF_INET6 : AF_INET;
	struct in6_addr address = IN6ADDR_ANY_INIT;

	(void)settings;
	if (inet_pton(family, value, &address) != 1 || IN6_IS_ADDR_UNSPECIFIED(&address))
		return "the IP address at which others reach this host, without a port";
	inet_ntop(family, &address, options.address, sizeof(options.address));
	return NULL;
}

static const char *set_meta(struct settings *settings, const char *value)
{
	const char *colon = strchr(value, ':'), *problem;
	static char should[128];
	char key[SETTINGS_TEXT + 2];

	(void)settings;
	if (!colon)
		return "KEY:VALUE, such as rack:7";
	snprintf(key, sizeof(key), "%.*s", (int)(colon - value), value);
	options.meta = options.meta ?: json_object();
	if (json_object_get(options.meta, key))
		return "given only once for each key";
	if (json_object_set_new(options.meta, key, json_string(colon + 1)))
		return "UTF-8";
	if (json_dumpb(options.meta, NULL, 0, JSON_COMPACT) > META_MOST)
		return "at most 16 KiB for all keys together";
	problem = catalog_meta_problem(options.meta);
	snprintf(should, sizeof(should), "KEY:VALUE as in Consul: %s", problem ?: "");
	return problem ? should : NULL;
}

static const char *set_datacenter(struct settings *settings, const char *value)
{
	(void)settings;
	return strchr(value, '.') || set_name(options.datacenter, value, true) ?
		       "up to 63 letters, digits and hyphens" : NULL;
}

static const char *set_domain(struct settings *settings, const char *value)
{
	(void)settings;
	return set_name(options.domain, value, true);
}

/* An address, with @port unless it has one. */
static bool parse_place(char place[SETTINGS_TEXT], const char *value, const char *port)
{
	const char *colon = strrchr(value, ':');
	char text[ADDRESS_TEXT_SIZE];

	snprintf(text, sizeof(text), "%s%s", value, colon && !strchr(colon, ']') ? "" : port);
	return !strchr(value, '/') && (colon == strchr(value, ':') || *value == '[') &&
	       !place_parse(place, text);
}

static const char *set_dns_listen(struct settings *settings, const char *value)
{
	(void)settings;
	if (!strcasecmp(value, "none")) {
		dns_off = true;
		return NULL;
	}
	if (options.n_dns_listen == SETTINGS_LIST)
		return "given at most 8 times";
	if (!parse_place(options.dns_listen[options.n_dns_listen++], value, ":" DNS_PORT))
		return "an address such as 127.0.0.1:" DNS_PORT " or [::1]:53, or none";
	return NULL;
}

static const char *set_recursor(struct settings *settings, const char *value)
{
	(void)settings;
	if (options.n_recursors == SETTINGS_LIST)
		return "given at most 8 times";
	if (!parse_place(options.recursors[options.n_recursors++], value, ":53"))
		return "the address of a DNS server, such as 192.0.2.53 or [2001:db8::53]:53";
	return NULL;
}

static const char *check_dns_ttl(struct settings *settings, const char *value)
{
	(void)settings;
	(void)value;
	return options.dns_ttl % 1000 ? DNS_TTL : NULL;
}

static const char *set_servers(struct settings *settings, const char *value)
{
	settings->remote = true;
	return servers_add(value);
}

static const char *set_server_name(struct settings *settings, const char *value)
{
	(void)settings;
	return set_name(options.server_name, value, true);
}

static const char *set_agent_token(struct settings *settings, const char *value)
{
	(void)settings;
	return access_load(value, ACCESS_NONE, &options.agent_token);
}

static const char *set_write_tokens(struct settings *settings, const char *value)
{
	settings->tokens = true;
	return access_load(value, ACCESS_WRITE, NULL);
}

static const char *set_read_tokens(struct settings *settings, const char *value)
{
	settings->tokens = true;
	return access_load(value, ACCESS_READ, NULL);
}

static const char *set_acl(struct settings *settings, const char *value)
{
	options.acl = !strcasecmp(value, "allow") ? MODE_ACL :
		      !strcasecmp(value, "deny") ? MODE_DENY : MODE_OFF;
	settings->tokens |= options.acl == MODE_DENY;
	return options.acl ? NULL : "allow or deny";
}

static const char *set_default_token(struct settings *settings, const char *value)
{
	(void)settings;
	return access_load(value, ACCESS_NONE, &options.default_token);
}

const struct config_key options_keys[] = {
	SETTINGS_KEYS,
	{ "Servers", CONFIG_REPEATED | CONFIG_LIST, .set = set_servers },
	{ "ServerCA", CONFIG_PATH, SETTINGS_PATH(CONFIG_SETTING(server_ca)) },
	{ "ServerName", 0, .set = set_server_name },
	{ "AgentTokenFile", CONFIG_PATH | CONFIG_SECRET, .set = set_agent_token },
	SETTINGS_KEY_SNAPSHOT,
	{ "TokenFile", CONFIG_PATH | CONFIG_SECRET, .set = set_write_tokens },
	{ "ReadOnlyTokenFile", CONFIG_PATH | CONFIG_SECRET, .set = set_read_tokens },
	{ "ACLDefaultPolicy", 0, .set = set_acl },
	{ "DefaultTokenFile", CONFIG_PATH | CONFIG_SECRET, .set = set_default_token },
	{ "NodeName", 0, .set = set_node },
	{ "NodeAddress", 0, .set = set_address },
	{ "NodeMeta", CONFIG_REPEATED, .set = set_meta },
	{ "NodeTimeout", 0,
	  CONFIG_RANGE(TIME, CONFIG_GLOBAL(options.node_timeout), NODE_TIMEOUT_LEAST,
		       NODE_TIMEOUT_MOST, "a time from 100ms to 3600s, such as 10s") },
	{ "DeadClientTimeout", 0,
	  CONFIG_RANGE(TIME, CONFIG_GLOBAL(options.dead_client_timeout), 1000, 1000 * 3600000U,
		       "a time from 1s to 1000h, such as 72h") },
	{ "Datacenter", 0, .set = set_datacenter },
	{ "Domain", 0, .set = set_domain },
	{ "DNSListen", CONFIG_REPEATED | CONFIG_LIST, .set = set_dns_listen },
	{ "DNSTTL", 0, CONFIG_RANGE(TIME, CONFIG_GLOBAL(options.dns_ttl), 0, CONFIG_DAY, DNS_TTL),
	  .set = check_dns_ttl },
	{ "DNSOnlyPassing", 0, CONFIG_BOOL(CONFIG_GLOBAL(options.only_passing)) },
	{ "DNSRecursor", CONFIG_REPEATED | CONFIG_LIST, .set = set_recursor },
	{ "MinSessionTTL", 0, SETTINGS_TIME(options.min_session_ttl) },
	SETTINGS_KEY_TXN_OPS,
	/* In base64, 2M is enough for the largest value. */
	{ "MaxTxnSize", 0, CONFIG_RANGE(SIZE, CONFIG_GLOBAL(options.txn_size), 64 << 10, 2 << 20,
					"a size from 64K to 2M") },
	{ "MaxValueSize", 0, SETTINGS_VALUE_SIZE(options.value_size) },
	{ "ServiceDirectory", CONFIG_PATH,
	  CONFIG_STRING(FILE, CONFIG_GLOBAL(options.services), "the absolute path of a directory") },
	{ "ScriptChecks", 0, CONFIG_BOOL(CONFIG_GLOBAL(options.script_checks)) },
};

_Static_assert(sizeof(options_keys) == OPTIONS_KEYS * sizeof(*options_keys), "OPTIONS_KEYS");
_Static_assert(OPTIONS_KEYS <= CONFIG_KEYS, "raise CONFIG_KEYS");

/* A setting that only members act on, or NULL. */
static const char *member_setting(const struct settings *settings)
{
	return settings->group ? "Group" :
	       strcmp(settings->prefix, dialect.prefix) ? "Prefix" :
	       settings->quota ? "Quota" :
	       settings->client_ca[0] ? "ClientCA" :
	       settings->snapshot ? "AllowSnapshot" :
	       settings->txn_ops ? "MaxTxnOps" :
	       options.txn_size != OPTIONS_SIZE ? "MaxTxnSize" :
	       options.value_size != OPTIONS_SIZE ? "MaxValueSize" :
	       options.acl ? "ACLDefaultPolicy" :
	       settings->tokens ? "TokenFile or ReadOnlyTokenFile" :
	       options.dead_client_timeout != DEAD_CLIENT_TIMEOUT ? "DeadClientTimeout" :
	       options.dns_ttl ? "DNSTTL" :
	       options.only_passing ? "DNSOnlyPassing" : NULL;
}

static const char *check_role(const struct settings *settings)
{
	static char wrong[128];
	unsigned int i;

	if (!is_client())
		return settings->server_ca[0] || options.server_name[0] || options.agent_token ?
			       "ServerCA, ServerName and AgentTokenFile are for clients: set Servers, too" :
			       NULL;
	if (member_setting(settings)) {
		snprintf(wrong, sizeof(wrong), "with Servers, this is a client: set %s on the members",
			 member_setting(settings));
		return wrong;
	}
	for (i = 0; i < settings->n_listen; i++)
		if (place_is_public(settings->listen[i]) && !settings->allow_anonymous)
			return "Listen lets other hosts act with this client's certificate and default token: use loopback, or set AllowAnonymous = yes";
	return servers_check(settings);
}

const char *options_complete(struct settings *settings)
{
	const char *wrong = check_role(settings);
	char host[HOST_NAME_MAX + 1] = "";

	if (wrong)
		return wrong;
	options.starter = getuid();
	if (!options.node[0] && (gethostname(host, sizeof(host)) || set_node(settings, host)))
		return "this host's name is not a valid node name: set NodeName";
	if (dns_off && options.n_dns_listen)
		return "DNSListen has both an address and none";
	if (!dns_off && !options.n_dns_listen)
		set_dns_listen(settings, "127.0.0.1");
	if (options.acl == MODE_ACL && access_has_files())
		return "ACLDefaultPolicy = allow contradicts the token files: use deny, with which they keep their meaning";
	if (settings->allow_anonymous && settings->tokens && !options.acl)
		return "AllowAnonymous contradicts the token files: with them, every client needs a token";
	return agent_configure();
}
