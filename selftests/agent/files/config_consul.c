// SPDX-License-Identifier: GPL-2.0
/*
 * consul.conf, its files of tokens, and service definitions. What is accepted is within its
 * manual's limits, and admits no stranger unless it says so.
 */
#include "format.h"

/* The program reads its settings once. To forget them, this file has their variables. */
#define agent_configure consul_services
#include "gateway/consul/access.c"
#include "gateway/consul/options.c"
#include "gateway/consul/agent/files.h"

const char *consul_services(void)
{
	static char error[FILES_ERROR];
	json_t *records = files_read(error);
	const char *scripts = json_string_value(json_object_get(records, "Scripts"));

	if (scripts)
		json_decref(files_read_commands(scripts, error));
	json_decref(records);
	return records ? NULL : error;
}

static int consul_read(void)
{
	static struct settings settings;
	static struct options defaults;
	int result;

	if (!defaults.node_timeout)
		defaults = options;
	options = defaults;
	dns_off = false;
	n_tokens = 0;
	result = gateway_read(&settings);
	json_decref(options.meta);
	free(options.default_token);
	free(options.agent_token);
	if (result)
		return -1;
	REQUIRE(IS_STRING(options.node) && *options.node && IS_STRING(options.address));
	REQUIRE(*options.datacenter && strlen(options.datacenter) <= 63 && *options.domain);
	REQUIRE(options.n_dns_listen <= 8 && IS_PATH(options.services));
	REQUIRE(options.n_recursors <= 8 && options.dead_client_timeout >= 1000);
	REQUIRE(options.n_servers <= 8 && settings.remote == !!options.n_servers);
	REQUIRE(options.dns_ttl <= 86400000 && !(options.dns_ttl % 1000));
	REQUIRE(options.node_timeout >= 100 && options.node_timeout <= 3600000);
	REQUIRE(options.min_session_ttl >= 100 && options.min_session_ttl <= 3600000);
	REQUIRE(settings.tokens == (n_tokens || options.acl == MODE_DENY) && n_tokens <= 256);
	for (unsigned int i = 0; i < settings.n_listen; i++)
		REQUIRE(!place_is_public(settings.listen[i]) || settings.allow_anonymous ||
			n_tokens || options.acl == MODE_DENY ||
			(place_is_tls(settings.listen[i]) && *settings.client_ca));
	settings_free(&settings);
	return 0;
}

const struct format format_consul = {
	.read = consul_read,
	.samples = {
		{ "main.conf",
		  GATEWAY_SAMPLE
		  "TokenFile = /etc/paxos/tokens|?ReadOnlyTokenFile = /readers|"
		  "?<AllowAnonymous = no~ServerName = a>|"
		  "NodeName = <Node-1.example.~paxosctl~a..b>|?NodeAddress = <fd00::1~::>|"
		  "?NodeMeta = <rack$:7~rack~a:1\nNodeMeta = a:2>|?NodeTimeout = 5s|"
		  "?Datacenter = East|?Domain = my.consul|"
		  "?DNSListen = 127.0.0.$, <[::1]:53~none><~*5>|?DNSTTL = <30s~1500ms>|"
		  "?MinSessionTTL = 1s|"
		  "?ACLDefaultPolicy = <deny~allow>\nDefaultTokenFile = /readers|"
		  "?DNSRecursor = 192.0.2.$, [fd00::53]:53<~*5>|?DeadClientTimeout = 48h|"
		  "?DNSOnlyPassing = yes|?MaxTxnSize = <2M~2049K>|?MaxValueSize = <64K~63K>|"
		  "?ScriptChecks = no|?MaxTxnOps = 64|?ServiceDirectory = /srv/consul.d|" },
		{ "tokens", "?# A comment|<~#>token-of-writer-$<~*257~\ntoken-of-writer-1>|" },
		{ "readers", "token-of-reader-$|" },
		{ "web.json",
		  "{|?\"check\": {\"id\": \"disk\", \"name\": \"disk\", \"ttl\": \"1m\"},|"
		  "\"services\": [|?{\"name\": \"db\", \"id\": \"db$\", \"port\": 5432},|{|"
		  "?\"tags\": [\"a\", \"b\"],|?\"address\": \"10.0.0.1\",|?\"port\": 80,|"
		  "?\"meta\": {\"version\": \"1\"},|?\"enable_tag_override\": true,|"
		  "?\"weights\": {\"passing\": 5, \"warning\": 1},|\"checks\": [|"
		  "?{\"tcp\": \"127.0.0.1:80\",\n\"interval\": \"5s\",\n\"timeout\": \"1s\"},|"
		  "?{\"http\": \"http://127.0.0.1/\",\n\"method\": \"HEAD\",\n\"interval\": \"5s\",\n"
		  "\"header\": {\"a\": [\"b\"]},\n\"deregister_critical_service_after\": \"1h\"},|"
		  "{\"ttl\": \"10s\"}],|\"name\": \"web\"|}]}|" },
	},
};

const struct format format_consul_client = {
	.read = consul_read,
	.samples = {
		{ "main.conf",
		  "Servers = db$<~*9>|"
		  "?Servers = https://[fd00::1]:8501/, http://<127.0.0.1~10.0.0.1~a/b>|"
		  "<~#>ServerCA = /ca.pem|?ServerName = server.dc1.consul|NodeName = client|"
		  "?AgentTokenFile = /token|DefaultTokenFile = /token|ScriptChecks = <yes~no>|"
		  "?<DNSListen = none~Quota = 1G~DNSOnlyPassing = yes>|?AllowPlaintext = no<~\n"
		  "Listen = https://db1:1\nCertificate = /a\nPrivateKey = /b>|" },
		{ "token", "<token-of-client-$~fifteen-letters><~*2>|" },
		{ "db.hcl",
		  "?# A comment|service {|name = \"db\"|?port = 5432|?token = \"secret\"|"
		  "check {\nargs = [\"/bin/true\"]\ninterval = \"5s\"\n}|<}~>|" },
		{ "more.json",
		  "<~// no\n>{\"service\": {\"name\": \"<web~db>\"},|"
		  "\"check\": {\"name\": \"a\", \"ttl\": \"1m\",|"
		  "\"service_id\": \"<db~none>\"}}|" },
	},
};
