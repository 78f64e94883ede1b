// SPDX-License-Identifier: GPL-2.0
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include "attempt.h"
#include "gateway/consul/url.h"
#include "grpc.h"
#include "trust.h"
#include "usage.h"

#define REDIRECTS_MOST 10L

/* @only_h2: see usage_ignore(). @answered: the head of the final response is complete. */
struct attempt {
	struct probe_ticket ticket;
	json_t *definition;
	CURL *easy;
	struct curl_slist *headers, *detour;
	struct trust trust;
	struct grpc_call call;
	char error[CURL_ERROR_SIZE];
	char body[PROBE_OUTPUT_MOST];
	size_t length;
	bool only_h2, answered;
};

#define SET(attempt, option, value) (!curl_easy_setopt((attempt)->easy, CURLOPT_##option, value))

static json_t *field(const struct attempt *attempt, const char *name)
{
	return json_object_get(attempt->definition, name);
}

static const char *text(const struct attempt *attempt, const char *name)
{
	return json_string_value(field(attempt, name)) ?: "";
}

/* Ends the transfer once the buffer is full: a body may be endless. */
static size_t take_body(char *bytes, size_t size, size_t n, void *context)
{
	struct attempt *attempt = context;
	const char nul = field(attempt, "GRPC") ? '\0' : '?';
	size_t i;

	for (i = 0; i < size * n && attempt->length < sizeof(attempt->body); i++)
		attempt->body[attempt->length++] = bytes[i] ?: nul;
	return i;
}

/*
 * At the end of each response's head, decide as Go's client does. libcurl would follow any status
 * 3xx, and keep a custom method even where it drops the body. It reads that for each request.
 */
static size_t take_field(char *line, size_t size, size_t n, void *context)
{
	struct attempt *attempt = context;
	long status = 0;

	if (!n || (*line != '\r' && *line != '\n'))
		return size * n;
	curl_easy_getinfo(attempt->easy, CURLINFO_RESPONSE_CODE, &status);
	if (status >= 301 && status <= 303)
		return SET(attempt, CUSTOMREQUEST, NULL) ? size * n : 0;
	attempt->answered = status >= 200 && status != 307 && status != 308;
	return attempt->answered && status / 100 == 3 ? 0 : size * n;
}

static bool add_header(struct attempt *attempt, const char *name, const char *value)
{
	struct curl_slist *longer;
	char *line;

	/* "Name;" is how libcurl spells an empty header. */
	if (asprintf(&line, "%s%s%s", name, *value ? ": " : ";", value) < 0)
		return false;
	longer = curl_slist_append(attempt->headers, line);
	free(line);
	if (longer)
		attempt->headers = longer;
	return longer;
}

static bool set_headers(struct attempt *attempt)
{
	json_t *values, *value;
	const char *name;
	size_t i;

	/* Keeps libcurl from declaring every body a form. */
	attempt->headers = curl_slist_append(NULL, "Content-Type:");
	if (!attempt->headers)
		return false;
	json_object_foreach(field(attempt, "Header"), name, values) {
		json_array_foreach(values, i, value) {
			if (!add_header(attempt, name, json_string_value(value) ?: ""))
				return false;
		}
	}
	return true;
}

static bool set_method(struct attempt *attempt)
{
	const char *method = text(attempt, "Method"), *body = text(attempt, "Body");
	const bool post = !strcmp(method, "POST");

	if (!strcmp(method, "HEAD"))
		return SET(attempt, NOBODY, 1L);
	if ((*body || post || !strcmp(method, "PUT")) && !SET(attempt, POSTFIELDS, body))
		return false;
	return post || SET(attempt, CUSTOMREQUEST, method);
}

/*
 * libcurl takes the name for TLS from the URL. So put TLSServerName there, and send the
 * connection and the Host header to the original host. A Host of the definition comes first.
 */
static bool set_server_name(struct attempt *attempt, const char *target)
{
	char *host = NULL, *port = NULL, *renamed = NULL, both[512], detour[1024];
	const char *name = text(attempt, "TLSServerName");
	CURLU *url = curl_url();
	bool fine = url && !curl_url_set(url, CURLUPART_URL, target, 0) &&
		    !curl_url_get(url, CURLUPART_HOST, &host, 0) &&
		    !curl_url_get(url, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) &&
		    !curl_url_set(url, CURLUPART_HOST, name, 0) &&
		    !curl_url_get(url, CURLUPART_URL, &renamed, 0);

	if (fine) {
		snprintf(both, sizeof(both), "%s:%s", host, port);
		snprintf(detour, sizeof(detour), "%s:%s:%s", name, port, both);
		attempt->detour = curl_slist_append(NULL, detour);
		fine = attempt->detour && SET(attempt, CONNECT_TO, attempt->detour) &&
		       SET(attempt, URL, renamed) &&
		       add_header(attempt, "Host", strcmp(port, "443") ? both : host);
	}
	curl_free(host);
	curl_free(port);
	curl_free(renamed);
	curl_url_cleanup(url);
	return fine;
}

/* What HTTP and gRPC share. It comes after their headers. */
static bool set_request(struct attempt *attempt, const char *url)
{
	const char *name = text(attempt, "TLSServerName");
	const bool renames = *name && !strncasecmp(url, "https:", strlen("https:"));
	long verify;

	attempt->trust = (struct trust){ .easy = attempt->easy, .name = name };
	verify = !json_is_true(field(attempt, "TLSSkipVerify")) &&
		 !trust_take_over(&attempt->trust);
	return (renames ? set_server_name(attempt, url) : SET(attempt, URL, url)) &&
	       SET(attempt, HTTPHEADER, attempt->headers) &&
	       usage_ignore(attempt->easy, &attempt->only_h2) &&
	       SET(attempt, USERAGENT, "Consul Health Check") &&
	       SET(attempt, SSL_VERIFYPEER, verify) && SET(attempt, SSL_VERIFYHOST, 2 * verify) &&
	       (verify || (SET(attempt, CAINFO, NULL) && SET(attempt, CAPATH, NULL))) &&
	       SET(attempt, WRITEFUNCTION, take_body) && SET(attempt, WRITEDATA, attempt);
}

static bool set_http(struct attempt *attempt)
{
	const long follow = !json_is_true(field(attempt, "DisableRedirects"));

	return SET(attempt, FOLLOWLOCATION, follow) && SET(attempt, MAXREDIRS, REDIRECTS_MOST) &&
	       SET(attempt, HEADERFUNCTION, take_field) && SET(attempt, HEADERDATA, attempt) &&
	       set_method(attempt) && set_headers(attempt) &&
	       set_request(attempt, text(attempt, "HTTP"));
}

static bool set_grpc(struct attempt *attempt)
{
	const char *target = text(attempt, "GRPC"), *slash = strchrnul(target, '/');
	const long length = grpc_ask(&attempt->call, slash + !!*slash);
	const bool tls = json_is_true(field(attempt, "GRPCUseTLS"));
	char *url;
	bool fine;

	if (asprintf(&url, "http%s://%s%.*s" GRPC_PATH, tls ? "s" : "",
		     *target == ':' ? "localhost" : "", (int)(slash - target), target) < 0)
		return false;
	attempt->only_h2 = tls;
	fine = SET(attempt, HTTP_VERSION, (long)CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE) &&
	       SET(attempt, POSTFIELDSIZE, length) &&
	       SET(attempt, POSTFIELDS, (char *)attempt->call.request) &&
	       SET(attempt, HEADERFUNCTION, grpc_take_field) &&
	       SET(attempt, HEADERDATA, &attempt->call) &&
	       add_header(attempt, "Content-Type", "application/grpc") &&
	       add_header(attempt, "TE", "trailers") && set_request(attempt, url);
	free(url);
	return fine;
}

static bool set_tcp(struct attempt *attempt)
{
	const char *target = text(attempt, "TCP");
	char *url;
	bool fine;

	if (asprintf(&url, "http://%s%s", *target == ':' ? "localhost" : "", target) < 0)
		return false;
	fine = SET(attempt, URL, url) && SET(attempt, CONNECT_ONLY, 1L);
	free(url);
	return fine;
}

static bool set_protocols(struct attempt *attempt)
{
#if CURL_AT_LEAST_VERSION(7, 85, 0)
	return SET(attempt, PROTOCOLS_STR, "http,https") &&
	       SET(attempt, REDIR_PROTOCOLS_STR, "http,https");
#else
	const long protocols = CURLPROTO_HTTP | CURLPROTO_HTTPS;

	return SET(attempt, PROTOCOLS, protocols) && SET(attempt, REDIR_PROTOCOLS, protocols);
#endif
}

static bool set_options(struct attempt *attempt)
{
	const json_int_t ms = json_integer_value(field(attempt, "Timeout")) / 1000 + 1;

#if CURL_AT_LEAST_VERSION(7, 87, 0)
	/* Without this, a name lookup that times out holds up all other checks. */
	if (!SET(attempt, QUICK_EXIT, 1L))
		return false;
#endif
	return set_protocols(attempt) && SET(attempt, NOSIGNAL, 1L) && SET(attempt, PROXY, "") &&
	       SET(attempt, PRIVATE, attempt) && SET(attempt, ERRORBUFFER, attempt->error) &&
	       SET(attempt, FRESH_CONNECT, 1L) && SET(attempt, FORBID_REUSE, 1L) &&
	       SET(attempt, DNS_CACHE_TIMEOUT, 0L) &&
	       SET(attempt, TIMEOUT_MS, (long)(ms < INT_MAX ? ms : INT_MAX)) &&
	       (*text(attempt, "TCP") ? set_tcp(attempt) :
		*text(attempt, "GRPC") ? set_grpc(attempt) : set_http(attempt));
}

static void attempt_free(struct attempt *attempt)
{
	curl_easy_cleanup(attempt->easy);
	curl_slist_free_all(attempt->headers);
	curl_slist_free_all(attempt->detour);
	json_decref(attempt->definition);
	free(attempt);
}

bool attempt_begin(CURLM *multi, const struct probe_order *order, size_t length)
{
	struct attempt *attempt = calloc(1, sizeof(*attempt));

	if (!attempt)
		return false;
	attempt->ticket = order->ticket;
	attempt->definition = json_loadb(order->definition, length, 0, NULL);
	attempt->easy = curl_easy_init();
	if (attempt->definition && attempt->easy && set_options(attempt) &&
	    !curl_multi_add_handle(multi, attempt->easy))
		return true;
	attempt_free(attempt);
	return false;
}

static enum probe_verdict judge_grpc(const struct attempt *attempt, const char *error, char *output,
				     size_t size)
{
	const int n = snprintf(output, size, "gRPC check %.1000s: ", text(attempt, "GRPC"));

	if (!*attempt->call.status)
		snprintf(output + n, size - n, "%s", error);
	else if (grpc_serves(&attempt->call, attempt->body, attempt->length, output + n, size - n))
		return PROBE_PASSING;
	return PROBE_CRITICAL;
}

static enum probe_verdict judge(struct attempt *attempt, CURLcode code, char *output, size_t size)
{
	const char *error = *attempt->trust.error ? attempt->trust.error :
			    *attempt->error ? usage_explain(attempt->error) : curl_easy_strerror(code);
	const char *target = text(attempt, "TCP");
	long status = 0;
	int n;

	if (*target) {
		snprintf(output, size, "TCP connect %s: %s", target, code ? error : "Success");
		return code ? PROBE_CRITICAL : PROBE_PASSING;
	}
	if (*text(attempt, "GRPC"))
		return judge_grpc(attempt, code ? error : "not a gRPC server", output, size);
	/* Every reader of the catalog sees the output. */
	n = snprintf(output, size / 2, "HTTP %.64s ", text(attempt, "Method"));
	n += strlen(url_public(output + n, size / 2 - n, text(attempt, "HTTP")));
	curl_easy_getinfo(attempt->easy, CURLINFO_RESPONSE_CODE, &status);
	/* As in Consul, only the status counts, even if the body is late or ends abruptly. */
	if (code && !attempt->answered) {
		snprintf(output + n, size - n, ": %s", error);
		return PROBE_CRITICAL;
	}
	snprintf(output + n, size - n, ": %ld Output: %.*s", status, (int)attempt->length,
		 attempt->body);
	if (status / 100 == 2)
		return PROBE_PASSING;
	return status == 429 ? PROBE_WARNING : PROBE_CRITICAL;
}

void attempt_end(CURLM *multi, CURL *easy, CURLcode code, struct probe_result *result)
{
	struct attempt *attempt;

	curl_easy_getinfo(easy, CURLINFO_PRIVATE, &attempt);
	result->ticket = attempt->ticket;
	result->verdict = judge(attempt, code, result->output, sizeof(result->output));
	curl_multi_remove_handle(multi, easy);
	attempt_free(attempt);
}
