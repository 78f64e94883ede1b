// SPDX-License-Identifier: GPL-2.0
#include "access.h"
#include "acl/mode.h"
#include "feed.h"
#include "filter.h"
#include "fleet.h"
#include "gateway/net/timer.h"
#include "gateway/store/consistency.h"
#include "gateway/store/group.h"
#include "layout.h"
#include "options.h"
#include "query.h"
#include "route.h"

#define MANUAL	 "; see paxos-consul(8)"
#define PATIENCE (10 * SECOND)
#define FRESH	 (SECOND / 2)	/* how long rights are used without asking a quorum */

/* A request that waits until the mirror has the tokens that there were @since. */
struct admission {
	struct store_call ask;
	struct feed_wait wait;
	struct timer timer;
	struct request *request;
	uint64_t since;
};

static uint64_t fresh_until;

static const struct route *const tables[] = {
	kv_routes, txn_routes, session_routes, health_routes, catalog_routes, agent_routes,
	status_routes, snapshot_routes, acl_routes, fleet_routes, NULL,
};

static const struct {
	const char *path, *what;
} missing[] = {
	{ "/v1/acl/", "ACL roles, auth methods, binding rules, replication or legacy tokens" },
	{ "/v1/agent/token/", "setting the agent's tokens: use DefaultTokenFile" },
	{ "/v1/connect/", "the service mesh" },
	{ "/v1/agent/connect/", "the service mesh" },
	{ "/v1/catalog/connect/", "the service mesh" },
	{ "/v1/catalog/gateway-services/", "the service mesh" },
	{ "/v1/health/connect/", "the service mesh" },
	{ "/v1/health/ingress/", "the service mesh" },
	{ "/v1/config", "the service mesh" },
	{ "/v1/discovery-chain/", "the service mesh" },
	{ "/v1/peering", "federation" },
	{ "/v1/namespace", "namespaces" },
	{ "/v1/partition", "partitions" },
	{ "/v1/event/", "gossip or its events" },
	{ "/v1/coordinate/", "gossip or its coordinates" },
	{ "/v1/agent/join/", "gossip: paxosctl manages the members" },
	{ "/v1/operator/", "this part of the operator API: use paxosctl" },
	{ "/v1/query", "prepared queries" },
	{ "/v1/agent/metrics", "Consul's metrics: set MetricsListen" },
	{ "/v1/agent/monitor", "log streaming: read the journal" },
	{ "/v1/agent/host", "host information" },
	{ "/v1/internal/", "the web interface" },
	{ "/ui", "the web interface" },
	{ NULL, NULL },
};

/* Options that would change a result, unless they have the @harmless value. */
static const struct {
	const char *name, *harmless;
} unsupported[] = {
	{ "hash", "" }, { "peer", "" },
	{ "ns", "default" }, { "partition", "default" }, { "segment", "_all" },
	{ "sameness-group", "" }, { "connect", "false" }, { "ingress", "false" }, { NULL, NULL },
};

static void route_check_options(const struct request *request, struct fault *fault)
{
	const struct parameter *given;
	unsigned int i;

	for (given = request->parameters; given; given = given->next) {
		if (!*given->value)
			continue;
		if ((!strcmp(given->name, "dc") || !strcmp(given->name, "datacenter")) &&
		    strcasecmp(given->value, options.datacenter))
			fault_set(fault, 500, "No path to datacenter");
		for (i = 0; unsupported[i].name; i++)
			if (!strcmp(given->name, unsupported[i].name) &&
			    strcmp(given->value, unsupported[i].harmless))
				fault_set(fault, 400, "paxos-consul does not support ?%s" MANUAL,
					  given->name);
	}
}

/* The route with the longest path that matches; among those, the one for @method if any is. */
static const struct route *route_find(const char *path, enum http_method method)
{
	const struct route *route, *best = NULL;
	const char *rest, *furthest = path;
	unsigned int i;

	for (i = 0; !best && tables[i]; i++)
		for (route = tables[i]; route->path; route++) {
			rest = layout_after(path, route->path);
			if (!rest || (*rest && rest[-1] != '/') || rest < furthest)
				continue;
			if (rest > furthest || route->method == method)
				best = route;
			furthest = rest;
		}
	return best;
}

static void route_missing(const char *path, struct fault *fault)
{
	unsigned int i;

	for (i = 0; missing[i].path; i++)
		if (layout_after(path, missing[i].path))
			fault_set(fault, 501, "paxos-consul does not support %s" MANUAL,
				  missing[i].what);
	fault_set(fault, 404, "Invalid URL path: not a recognized HTTP API endpoint");
}

/* Copy @path without empty segments, "." and "..". Returns the end of the copy. */
static char *route_clean(char *start, struct bytes path)
{
	const uint8_t *end = path.at + path.length, *at, *next;
	struct bytes segment;
	char *to = start;

	for (at = path.at; at < end; at = next) {
		next = memchr(at + 1, '/', end - at - 1) ?: end;
		segment = (struct bytes){ at, next - at };
		if (bytes_are(segment, "/.."))
			to = memrchr(start, '/', to - start) ?: start;
		else if (!bytes_are(segment, "/.") && (segment.length > 1 || next == end))
			to = mempcpy(to, at, segment.length);
	}
	return to == start ? stpcpy(to, "/") : to;
}

/* Consul redirects /v1/kv//a to /v1/kv/a, and clients rely on that. True: it is answered. */
static bool route_redirects(struct request *request)
{
	static const char name[] = "Location: ";
	const struct bytes path = http1_path(request->http1);
	const size_t length = request->http1->target.length;
	char *field, *start, *end;

	if (!strstr(request->rest, "//") && !strstr(request->rest, "/.") &&
	    strcmp(request->rest, "/v1/kv"))
		return false;
	field = request_take(request, sizeof(name) + length + strlen("/\r\n"));
	if (!field)
		return true;
	start = stpcpy(field, name);
	end = route_clean(start, path);
	if (bytes_are(path, "/v1/kv"))
		*end++ = '/';
	if (end == start + path.length)
		return false;
	strcpy(mempcpy(end, path.at + path.length, length - path.length), "\r\n");
	request->fields = field;
	reply_text(request, 301, "Moved Permanently");
	return true;
}

static bool has_control(const char *text)
{
	while ((unsigned char)*text >= ' ' && *text != 0x7f)
		text++;
	return *text;
}

static bool is_public(const struct request *request)
{
	return layout_after(request->rest, "/v1/status/") || !strcmp(request->rest, "/") ||
	       (!strcmp(request->rest, ACCESS_BOOTSTRAP) && !access_has_files());
}

static void route_serve(struct request *request)
{
	const enum http_method method = request->http1->verb;
	const struct route *route = route_find(request->rest, method);
	const char *filter = request_option(request, "filter") ?: "";
	struct fault fault = { 0 };

	if (route_redirects(request))
		return;
	if (!strcmp(request->rest, "/")) {
		reply_text(request, 200, "Consul Agent");
		return;
	}
	if (access_from_page(request) && !layout_after(request->rest, "/v1/status/"))
		fault_set(&fault, 403, ACCESS_PAGE);
	else if (mode_now() & MODE_CERTIFICATES && !access_is_certified(request) &&
		 !layout_after(request->rest, "/v1/status/"))
		fault_set(&fault, 403, ACCESS_CERTIFICATE);
	else if (!request->rights && !is_public(request))
		fault_set(&fault, 403, mode_now() & MODE_ACL ? ACCESS_NOT_FOUND :
			  "Permission denied: the token is missing or unknown");
	else if (has_control(request->rest))
		fault_set(&fault, 400, "The path must not contain control characters");
	else if (!(mode_now() & MODE_DENY) && layout_after(request->rest, "/v1/acl/"))
		fault_set(&fault, 401, "ACL support disabled");	/* clients match all of it */
	else if (!route)
		route_missing(request->rest, &fault);
	else if (route->method != method)
		fault_set(&fault, 405, "method %s not allowed", request->http1->parser.method);
	/* A transaction may consist of reads. */
	else if (method != HTTP_GET && route != txn_routes && request->rights &&
		 rights_read_only(request->rights))
		fault_set(&fault, 403, ACCESS_READ_ONLY);
	route_check_options(request, &fault);
	if (route && !fault.code && *filter)
		request->filter = filter_parse(filter, route->path, call_arena(request->call),
					       &fault);
	if (fault.code || !route) {
		reply_fault(request, &fault);
		return;
	}
	request->rest += strlen(route->path);
	request->serve = route->serve;
	route->serve(request);
}

static void admission_end(struct request *request)
{
	struct admission *admission = request->context;

	store_forget(consul->store, &admission->ask);
	feed_cancel(&admission->wait);
	timer_cancel(&admission->timer);
	if (request->http1)
		connection_pause(request->http1->connection, false);
	request->context = NULL;
}

static void admission_decide(struct feed_wait *wait)
{
	const struct admission *admission = owner_of(wait, struct admission, wait);
	struct request *request = admission->request;

	if (admission->since && admission->since + FRESH > fresh_until)
		fresh_until = admission->since + FRESH;
	request_release(request);
	access_identify(request);
	route_serve(request);
}

static void admission_synced(struct store_call *ask, const struct paxos_result *result)
{
	struct admission *admission = (struct admission *)ask;

	if (result->error)
		reply_error(admission->request, result->error);
	else
		feed_await(&admission->wait, result->revision, admission_decide);
}

static void admission_give_up(struct timer *timer)
{
	reply_error(owner_of(timer, struct admission, timer)->request, -ETIMEDOUT);
}

static void admission_begin(struct request *request, bool confirm)
{
	struct admission *admission = request_take(request, sizeof(*admission));

	if (!admission || !request_keep_body(request))
		return;
	rights_put(request->rights);
	request->rights = NULL;
	admission->request = request;
	request->context = admission;
	request->ended = admission_end;
	connection_pause(request->http1->connection, true);
	timer_set(&admission->timer, PATIENCE, admission_give_up);
	admission->since = confirm ? timer_now() : 0;
	if (confirm)
		store_revision(consul->store, &admission->ask, READ_LATEST, admission_synced);
	else
		feed_await(&admission->wait, 0, admission_decide);
}

/* These must not depend on a quorum, or must not wait for a busy feed. */
static bool takes_old_rights(const struct request *request)
{
	const char *check = layout_after(request->rest, "/v1/agent/check/");

	if (request->gets)
		return query_may_be_stale(request) || layout_after(request->rest, "/v1/agent/") ||
		       !strcmp(request->rest, FLEET_DNS);
	return request->only_reads || layout_after(request->rest, "/v1/session/renew/") ||
	       layout_after(request->rest, FLEET_RENEW) ||
	       (check && !layout_after(check, "register") && !layout_after(check, "deregister"));
}

/*
 * A token that another gateway has just created must work here, so only a quorum can say that one
 * is unknown. And a mirror that lags must not delay a revocation, or a stricter mode.
 */
void route_request(struct request *request)
{
	const bool known = request->rights || access_identify(request);

	request->only_reads = !strcmp(request->rest, "/v1/txn") && query_may_be_stale(request) &&
			      !store_group(consul->store)->leader;
	if (!*request->credential || is_public(request))
		route_serve(request);
	else if (takes_old_rights(request) ? !known && feed_revision() :
					     !known || timer_now() >= fresh_until)
		admission_begin(request, true);
	else if (!known)
		admission_begin(request, false);
	else
		route_serve(request);
}
