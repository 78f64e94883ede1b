// SPDX-License-Identifier: GPL-2.0
/* Turns bytes into requests, names and JSON that are mostly valid. */
#include <inttypes.h>
#include "gateway/consul/mirror.h"
#include "fuzz.h"

#define ONE_OF(...) ((const char *const []){ __VA_ARGS__, NULL })

/* There are few names, so that requests meet. In JSON, ' stands for ". */
static const struct rule {
	const char *name;
	const char *const *forms;
} rules[] = {
	{ "node", ONE_OF("far", "far", "far", "here", "FAR", "a.far", "paxosctl") },
	{ "service", ONE_OF("web", "web", "web", "db", "WEB", "consul", "web/1") },
	{ "check", ONE_OF("up", "up", "disk", "service:web", "serfHealth") },
	{ "key", ONE_OF("a", "a", "a/b", "a/b", "a/c/d", "b", "") },
	{ "tag", ONE_OF("x", "x", "y", "v1.x") },
	{ "status", ONE_OF("passing", "passing", "passing", "warning", "critical") },
	{ "flag", ONE_OF("false", "true") },
	{ "number", ONE_OF("1", "2", "0", "80") },
	{ "time", ONE_OF("10s", "1h", "1m30.5s", "100000ms") },
	{ "uuid", ONE_OF("", "11111111-2222-3333-4444-555555555555",
			 "aaaaaaaa-2222-3333-4444-555555555555") },
	{ "address", ONE_OF("127.0.0.2", "127.0.0.2", "::1", "127.0.0.3", "db.example.",
			    "<service>.service.consul", "<node>.node.consul") },
	{ "place", ONE_OF("<address>", "<address>:<number>", "[::1]:80", "http://u@<address>:80/p") },
	{ "meta", ONE_OF("{}", "{'k':'<tag>'}", "{'rfc1035-a':'<tag>','<tag>':'`'}") },
	{ "instance", ONE_OF(
		"'Port':<number>", "'ID':'<service>','Tags':['<tag>'],'Address':'<address>'",
		"'Tags':['<tag>','<tag>'],'Meta':<meta>,'EnableTagOverride':<flag>,'Kind':''",
		"'Weights':{'Passing':<number>,'Warning':<number>},'Proxy':{},'Connect':{'Native':false}",
		"'TaggedAddresses':{'lan_ipv6':{'Address':'<address>','Port':<number>}},<instance>") },
	{ "listed", ONE_OF(
		"{'Name':'<check>','Status':'<status>'}",
		"{'CheckID':'<check>','ServiceID':'<service>','Status':'<status>','Output':'<tag>'}",
		"{'Name':'<check>','Node':'<node>','Notes':'<tag>','Definition':{<probe>}}") },
	{ "probe", ONE_OF(
		"'TTL':'<time>'", "'TTL':'<time>','DeregisterCriticalServiceAfter':'<time>'",
		"'TCP':'127.0.0.1:<number>','Interval':'<time>','SuccessBeforePassing':<number>",
		"'HTTP':'http://localhost/','Interval':'<time>','Timeout':'<time>','Method':'PUT',"
		"'Header':{'<tag>':['<tag>']},'Body':'<tag>','TLSSkipVerify':<flag>",
		"'GRPC':'localhost:1/<tag>','Interval':'<time>','TLSServerName':'<tag>',"
		"'FailuresBeforeWarning':1,'FailuresBeforeCritical':<number>,'OutputMaxSize':<number>") },
	{ "own check", ONE_OF("{'Name':'<check>','Status':'<status>',<probe>}",
			      "{'ID':'<check>','Name':'n','service_id':'<service>',<probe>}") },
	{ "own service", ONE_OF("{'Name':'<service>',<instance>}",
				"{'Name':'<service>',<instance>,'Check':{'Status':'<status>',<probe>}}",
				"{'Name':'<service>','Check':{<probe>},'Checks':[<own check>]}") },
	{ "file", ONE_OF("{'service':<own service>}", "{'service':[<own service>],'check':<own check>}",
			 "{'services':[<own service>,<own service>],'checks':[<own check>]}",
			 "\xef\xbb\xbf{'check':\r\n<own check>}") },
	{ "entity", ONE_OF("'Service':{'Service':'<service>',<instance>}", "'Check':<listed>",
			   "<entity>,'Checks':[<listed>,<listed>]", "<entity>,'SkipNodeUpdate':<flag>",
			   "<entity>,'ID':'<uuid>','NodeMeta':<meta>,'Datacenter':'dc1'",
			   "<entity>,'TaggedAddresses':{'lan_ipv4':'<address>'}") },
	{ "needs", ONE_OF("'Name':'<tag>'", "'TTL':'<time>','LockDelay':'<time>'",
			  "'Behavior':'delete','LockDelay':<number>", "'Node':'<node>','Checks':[]",
			  "'Node':'<node>','NodeChecks':['<check>']", "'Checks':['<check>'],<needs>",
			  "'ServiceChecks':[{'ID':'<check>'}]") },
	{ "verb", ONE_OF("set", "get", "cas", "lock", "unlock", "get-tree", "check-index", "delete",
			 "check-session", "check-not-exists", "delete-tree", "delete-cas") },
	{ "steps", ONE_OF("{'KV':{'Verb':'<verb>','Key':'<key>','Value':'dg==','Flags':<number>,"
			  "'Index':<index>,'Session':'<session>'}}",
			  "{'KV':{'Verb':'<verb>','Key':'<key>'}},<steps>",
			  "{'KV':{'Verb':'set','Key':'<key>'}},<steps>") },
	{ "level", ONE_OF("read", "write", "deny", "deny", "list") },
	{ "rules", ONE_OF("key_prefix \\'<key>\\' { policy = \\'<level>\\' }", "acl = \\'<level>\\'",
			  "service \\'<service>\\' { policy = \\'<level>\\' }", "<rules>\\n<rules>",
			  "{\\'node\\':{\\'<node>\\':{\\'policy\\':\\'<level>\\'}}}") },
	{ "grants", ONE_OF("'Policies':[{'Name':'x'}]", "'Policies':[{'ID':'<policy>'},{'Name':'<tag>'}]",
			   "'ServiceIdentities':[{'ServiceName':'<service>'}],<grants>",
			   "'NodeIdentities':[{'NodeName':'<node>','Datacenter':'dc1'}]",
			   "'SecretID':'<uuid>',<grants>", "'ExpirationTTL':'<time>','Local':<flag>",
			   "'ExpirationTime':'2100-0<number>-01T00:00:00.<number>+01:00'") },
	{ "client", ONE_OF("'Client':'<address>','Datacenter':'dc1','Domain':'consul'") },
	{ "change", ONE_OF("'<record>':null", "'alive/<node>':{'TTL':<number>}", "<change>,<change>",
			   "'node/<node>':{'Node':'<node>','Address':'<address>','Meta':{'k':'<tag>'}}",
			   "'service/<node>/web':{'Service':'web','Port':<number>,'Agent':{}}",
			   "'check/<node>/<check>':<listed>") },
	{ "acl", ONE_OF("tokens", "policies", "token/<token>", "policy/<policy>", "policy/name/<tag>") },
	{ "root", ONE_OF("token=bbbbbbbb-2222-3333-4444-555555555555") },
	{ "option", ONE_OF("index=<index>&wait=<time>", "index=<index>", "stale", "max_stale=<time>",
			   "consistent", "cached", "pretty", "pretty", "dc=dc1", "ns=default", "tag=<tag>",
			   "node-meta=k:<tag>", "near=<node>", "near=_agent", "passing=<flag>", "wan=1",
			   "format=text", "filter=Node+!=+<node>", "filter=<tag>+in+Service.Tags",
			   "token=<uuid>", "<option>&<option>") },
	{ "list", ONE_OF("catalog/datacenters", "catalog/nodes", "catalog/services",
			 "catalog/service/<service>", "catalog/node/<node>", "catalog/node/<uuid>",
			 "catalog/node-services/<node>", "health/node/<node>", "health/state/any",
			 "health/state/<status>", "health/checks/<service>", "health/service/<service>",
			 "session/list", "session/info/<session>", "session/node/<node>", "agent/self",
			 "agent/members", "agent/services", "agent/service/<service>", "agent/checks",
			 "agent/health/service/id/<service>", "agent/health/service/name/<service>",
			 "status/leader", "status/peers", "acl/token/self", "kv", "kv//<key>/../.") },
	{ "field", ONE_OF("Accept-Encoding: gzip", "Accept-Encoding: br, gzip;q=<number>",
			  "Host: <address>:8500", "Host: <tag>.localhost", "X-Consul-Token: <tag>",
			  "Authorization: Bearer <tag>", "Expect: 100-continue", "Connection: close",
			  "Origin: <tag>", "<tag>: <tag>") },
	{ "method", ONE_OF("GET", "PUT", "DELETE", "POST", "HEAD", "OPTIONS") },
	{ "zone", ONE_OF("consul", "consul", "dc1.consul", "CONSUL", "dc2.consul") },
	{ "name", ONE_OF("<service>.service.<zone>", "<service>.service.<zone>", "<node>.node.<zone>",
			 "<tag>.<service>.service.<zone>", "_<service>._tcp.<zone>", "<zone>",
			 "_<service>._<tag>.service.<zone>", "7f000002.addr.<zone>", "<tag>.<zone>",
			 "<number>.0.0.127.in-addr.arpa",
			 "<number>.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.ip6.arpa") },
	{ "record", ONE_OF("node/<node>", "service/<node>/<service>", "check/<node>/<check>",
			   "guard/<node>", "alive/<node>", "session/<session>", "ttl/<session>",
			   "lock/<key>", "delay/<key>", "value/<key>", "acl/token/<token>",
			   "acl/policy/<policy>", "<tag>") },
	{ "odd", ONE_OF("", " ", "/", ".", "..", "%s%n", "%00", "%2f", "\\u0000", "\\n\\\"", "\\ud800",
			"\u00e9", "\xff", "-1", "1e300", "0.5", "65536", "9223372036854775808",
			"18446744073709551616", "9999999h", "-1h", "1ns", "null", "0.0.0.0", "consul-") },
};

static const struct endpoint {
	const char *method, *path, *body;
} endpoints[] = {
	{ "PUT", "catalog/register?", "{'Node':'<node>','Address':'<address>',<entity>}" },
	{ "PUT", "catalog/register?", "{'Node':'far','Address':'<address>',<entity>}" },
	{ "PUT", "catalog/deregister?", "{'Node':'<node>','ServiceID':'<service>'}" },
	{ "PUT", "catalog/deregister?", "{'Node':'<node>','CheckID':'<check>'}" },
	{ "PUT", "catalog/deregister?", "{'Node':'<node>'}" },
	{ "PUT", "agent/service/register?", "<own service>" },
	{ "PUT", "agent/service/register?replace-existing-checks=<flag>", "<own service>" },
	{ "PUT", "agent/service/deregister/<service>?" },
	{ "PUT", "agent/service/maintenance/<service>?enable=<flag>&reason=<tag>" },
	{ "PUT", "agent/maintenance?enable=<flag>" },
	{ "PUT", "agent/check/register?", "<own check>" },
	{ "PUT", "agent/check/deregister/<check>?" },
	{ "PUT", "agent/check/pass/<check>?note=<tag>" },
	{ "PUT", "agent/check/warn/<check>?" },
	{ "PUT", "agent/check/fail/<check>?" },
	{ "PUT", "agent/check/update/<check>?", "{'Status':'<status>','Output':'<tag>'}" },
	{ "PUT", "agent/reload?" },
	{ "PUT", "agent/force-leave/<node>?" },
	{ "PUT", "session/create?" },
	{ "PUT", "session/create?", "{<needs>}" },
	{ "PUT", "session/create?", "{<needs>}" },
	{ "PUT", "session/renew/<session>?" },
	{ "PUT", "session/destroy/<session>?" },
	{ "PUT", "acl/policy/<policy>?<root>", "{'Name':'<tag>','Rules':'<rules>'}" },
	{ "PUT", "acl/policy?<root>", "{'Name':'<tag>','Rules':'<rules>','Datacenters':['dc1']}" },
	{ "PUT", "acl/token?<root>", "{<grants>}" },
	{ "PUT", "acl/token/<token>?<root>", "{<grants>}" },
	{ "PUT", "acl/token/00000000-0000-0000-0000-000000000002?<root>", "{<grants>}" },
	{ "PUT", "acl/token/<token>/clone?<root>" },
	{ "DELETE", "acl/token/<token>?<root>" },
	{ "DELETE", "acl/policy/<policy>?<root>" },
	{ "GET", "acl/<acl>?<root>&<option>" },
	{ "PUT", "paxos/renew/<node>?", "{<client>}" },
	{ "PUT", "paxos/commit/<node>?<root>", "{<client>,'Tokens':['<uuid>',null],'Changes':{<change>}}" },
	{ "GET", "paxos/dns?own&<option>", "<odd>" },
	{ "PUT", "txn?", "[<steps>]" },
	{ "PUT", "txn?", "[<steps>]" },
	{ "PUT", "kv/<key>?flags=<number>", "<tag>" },
	{ "PUT", "kv/<key>?cas=<index>", "<tag>" },
	{ "PUT", "kv/<key>?acquire=<session>", "<tag>" },
	{ "PUT", "kv/<key>?acquire=<session>" },
	{ "PUT", "kv/<key>?release=<session>" },
	{ "DELETE", "kv/<key>?" },
	{ "DELETE", "kv/<key>?recurse" },
	{ "DELETE", "kv/<key>?cas=<index>" },
	{ "GET", "kv/<key>?<option>" },
	{ "GET", "kv/<key>?raw" },
	{ "GET", "kv/<key>?recurse&<option>" },
	{ "GET", "kv/<key>?keys&separator=/" },
	{ "GET", "<list>?" }, { "GET", "<list>?" }, { "GET", "<list>?" }, { "GET", "<list>?" },
	{ "GET", "<list>?<option>" }, { "GET", "<list>?<option>" }, { "GET", "<list>?<option>" },
};

/* So that a single request finds something to read or to break. */
static const struct endpoint basics[] = {
	{ "PUT", "catalog/register",
	  "{'Node':'far','Address':'127.0.0.2','NodeMeta':{'k':'x'},'Checks':[<listed>],"
	  "'Service':{'Service':'web','Tags':['y','x']}}" },
	{ "PUT", "agent/service/register",
	  "{'Name':'web','Checks':[{'ID':'up','Status':'passing','TTL':'1m'},"
	  "{'ID':'disk','TCP':'127.0.0.1:1','Interval':'1s'}]}" },
	{ "PUT", "acl/bootstrap", "{'BootstrapSecret':'bbbbbbbb-2222-3333-4444-555555555555'}" },
	{ "PUT", "acl/policy?<root>", "{'Name':'x','Rules':'<rules>'}" },
	{ "PUT", "session/create", "{'TTL':'10s','Checks':['up']}" },
	{ "PUT", "kv/a/b?acquire=<session>", "<tag>" },
};

static void add_number(struct buffer *out, const char *format, uint64_t number)
{
	char text[48];

	buffer_add(out, text, snprintf(text, sizeof(text), format, number));
}

const struct record *choose_record(struct input *input, const char *prefix)
{
	const struct record *record;
	unsigned int n = 0;

	mirror_for_each(record, prefix)
		n++;
	n = choose(input, n ?: 1);
	mirror_for_each(record, prefix)
		if (!n--)
			break;
	return record;
}

/* Bytes of the input, a text near one of the limits, or an odd one. */
static void add_anything(struct buffer *out, struct input *input)
{
	static const size_t lengths[] = { 63, 128, 240, 255, 512, 1016, 2048, 4088, 9000, 33000 };
	const unsigned int kind = choose(input, 4);
	struct bytes raw;
	size_t n;

	if (kind == 3) {
		n = PICK(input, lengths) - 8 + choose(input, 16);
		memset(buffer_room(out, n), 'x', n);
		buffer_added(out, n);
	} else if (kind == 2) {
		raw = verbatim(input, 32);
		buffer_add(out, raw.at, raw.length);
	} else {
		make_text(out, input, "<odd>");
	}
}

static void expand(struct buffer *out, struct input *input, struct bytes name)
{
	const char *kind = bytes_are(name, "session") ? LAYOUT_SESSION :
			   bytes_are(name, "token") ? LAYOUT_TOKEN :
			   bytes_are(name, "policy") ? LAYOUT_POLICY : NULL;
	const struct rule *rule = rules;
	const struct record *record;
	unsigned int n = 0;

	if (rarely(input, 48)) {
		add_anything(out, input);
	} else if (bytes_are(name, "index")) {
		add_number(out, "%" PRIu64, rarely(input, 4) ? 0 : host_revision() - choose(input, 4));
	} else if (kind) {
		record = choose_record(input, kind);
		buffer_text(out, record ? layout_after(record->key, kind) :
					  "00000000-0000-0000-0000-000000000000");
	} else {
		while (!bytes_are(name, rule->name))
			rule++;
		while (rule->forms[n])
			n++;
		make_text(out, input, rule->forms[choose(input, n)]);
	}
}

void make_text(struct buffer *out, struct input *input, const char *form)
{
	size_t n;

	for (; *form; form += n) {
		n = strcspn(form, "<'");
		if (n) {
			buffer_add(out, form, n);
		} else if (*form == '\'') {
			buffer_text(out, "\"");
			n = 1;
		} else {
			n = strcspn(form, ">") + 1;
			expand(out, input, (struct bytes){ (const uint8_t *)form + 1, n - 2 });
		}
	}
}

/* A new reference to @json with one change, or NULL to leave it out. */
static json_t *mutate(struct input *input, const json_t *json)
{
	static const char *const values[] = {
		"null", "<flag>", "<number>", "<odd>", "'<odd>'", "'<node>'", "'<service>'",
		"'<session>'", "'<status>'", "'<time>'", "[]", "{}", "[null]", "[{}]", "<meta>", "",
	};
	const size_t n = json_array_size(json) + json_object_size(json);
	json_t *copy = json_copy((json_t *)json), *inner;
	struct buffer text = { 0 };
	size_t i = choose(input, n ?: 1);
	const char *key;

	if (!n || rarely(input, 8)) {
		json_decref(copy);
		make_text(&text, input, PICK(input, values));
		copy = json_loads(string_of(&text), JSON_DECODE_ANY, NULL);
		buffer_free(&text);
	} else if (json_is_array(json) && rarely(input, 4)) {
		for (i = n + (1 << choose(input, 8)); i > n; i--)
			json_array_append(copy, json_array_get(json, i % n));
	} else if (json_is_array(json)) {
		if (json_array_set_new(copy, i, mutate(input, json_array_get(json, i))))
			json_array_remove(copy, i);
	} else {
		json_object_foreach((json_t *)json, key, inner)
			if (!i-- && json_object_set_new(copy, key, mutate(input, inner)))
				json_object_del(copy, key);
	}
	return copy;
}

void make_mutant(struct buffer *out, struct input *input, const json_t *json)
{
	json_t *mutant = mutate(input, json);
	char *text = json_dumps(mutant, JSON_ENCODE_ANY | JSON_COMPACT);

	buffer_text(out, text ?: "");
	free(text);
	json_decref(mutant);
}

void make_json(struct buffer *out, struct input *input, const char *form)
{
	json_t *json;

	make_text(out, input, form);
	json = rarely(input, 6) ? json_loads(string_of(out), 0, NULL) : NULL;
	if (json) {
		buffer_empty(out);
		make_mutant(out, input, json);
	}
	json_decref(json);
	if (rarely(input, 32))
		damage(out, input);
}

/* Escaped, so that it cannot end its line. */
static void add_escaped(struct buffer *out, struct input *input, const char *form, uint8_t least)
{
	struct buffer text = { 0 };
	const uint8_t *at;

	make_text(&text, input, form);
	for (at = buffer_at(&text); at < buffer_at(&text) + text.length; at++)
		if (*at < least)
			add_number(out, "%%%02" PRIx64, *at);
		else
			buffer_add(out, at, 1);
	buffer_free(&text);
}

static void add_body(struct buffer *out, struct input *input, struct buffer *body)
{
	size_t n;

	if (!rarely(input, 16)) {
		add_number(out, "Content-Length: %" PRIu64 "\r\n\r\n", body->length);
		buffer_add(out, buffer_at(body), body->length);
		return;
	}
	buffer_text(out, "Transfer-Encoding: chunked\r\n\r\n");
	do {
		n = body->length - choose(input, body->length ?: 1);
		add_number(out, "%" PRIx64 "\r\n", n);
		buffer_add(out, buffer_at(body), n);
		buffer_text(out, "\r\n");
		buffer_drop(body, n);
	} while (n);
}

static void add_request(struct buffer *out, struct input *input, const struct endpoint *endpoint)
{
	struct buffer body = { 0 };
	size_t before;

	add_escaped(out, input, rarely(input, 32) ? "<method>" : endpoint->method, '!');
	buffer_text(out, " /v1/");
	add_escaped(out, input, endpoint->path, '!');
	if (rarely(input, 8))
		add_escaped(out, input, "&<option>", '!');
	buffer_text(out, rarely(input, 32) ? " HTTP/1.0\r\n" : " HTTP/1.1\r\n");
	while (rarely(input, 6)) {
		before = out->length;
		add_escaped(out, input, "<field>", ' ');
		buffer_text(out, out->length > before ? "\r\n" : "");
	}
	if (endpoint->body)
		make_json(&body, input, endpoint->body);
	add_body(out, input, &body);
	buffer_free(&body);
}

void make_request(struct buffer *out, struct input *input)
{
	add_request(out, input, &PICK(input, endpoints));
}

bool make_basic(struct buffer *out, unsigned int i)
{
	if (i == sizeof(basics) / sizeof(*basics))
		return false;
	add_request(out, &(struct input){ 0 }, &basics[i]);
	return true;
}

size_t LLVMFuzzerCustomMutator(uint8_t *bytes, size_t size, size_t most, unsigned int seed);
__attribute__((weak)) size_t LLVMFuzzerMutate(uint8_t *bytes, size_t size, size_t most);

/* libFuzzer lengthens an input mostly by repeating it. Fresh bytes make new requests. */
size_t LLVMFuzzerCustomMutator(uint8_t *bytes, size_t size, size_t most, unsigned int seed)
{
	const size_t n = 1 + rand_r(&seed) % 96;
	size_t i;

	if (rand_r(&seed) % 2 || size + n > most)
		return LLVMFuzzerMutate(bytes, size, most);
	size -= rand_r(&seed) % (size / 2 + 1);
	for (i = 0; i < n; i++)
		bytes[size + i] = rand_r(&seed);
	return size + n;
}
