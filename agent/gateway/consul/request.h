/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_REQUEST_H
#define _PAXOS_CONSUL_REQUEST_H

/* A request of Consul's HTTP API. It lives until it is answered, even if its client has left. */

#include "acl/rights.h"
#include "gateway/net/http1.h"
#include "gateway/net/pace.h"
#include "gateway/store/store.h"
#include "layout.h"

#define REPLY_TEXT "text/plain; charset=utf-8"

struct parameter {
	const char *name, *value;
	struct parameter *next;
};

/**
 * struct request - lives in the arena of @call
 * @http1: NULL once the client has left
 * @rest: of the path, after the route's; decoded, UTF-8
 * @parameters: of the query, decoded, UTF-8, in order
 * @serve: the route's function
 * @body: valid until the route's function returns
 * @json: released with the request; see request_object(). It is @charged to the budget
 * @index: for X-Consul-Index; 0: none
 * @contact: of a stale read: ms since this host knew a leader; 0: it does
 * @fields: more header fields for the answer, or NULL
 * @filter: of ?filter, or NULL
 * @gets: it is a GET
 * @only_reads: it is a transaction that was admitted without a quorum
 * @gzip: the client accepts that
 * @rights: of its token, released with the request
 * @credential: finds that token in the mirror again; "" if the rights cannot change
 * @ended: called before it is freed. If set, the request also ends when its client leaves
 * @left: if set, it is called instead when the client leaves
 * @room: if set, it is called when the client has read
 * @task: serves it or sends its answer, if that has to wait. Also queued once the client has read
 * @query, @delivery: private to query.c and answer.c
 * @ask, @context: for the route
 */
struct request {
	struct call *call;
	struct http1 *http1;
	const char *rest;
	struct parameter *parameters;
	void (*serve)(struct request *request);
	struct bytes body;
	json_t *json;
	size_t charged;
	uint64_t index;
	uint64_t contact;
	const char *fields;
	const struct filter *filter;
	bool gets, only_reads, gzip;
	struct rights *rights;
	char credential[CREDENTIAL_SIZE];
	void (*ended)(struct request *request);
	void (*left)(struct request *request);
	void (*room)(struct request *request);
	struct task task;
	struct query *query;
	struct delivery *delivery;
	struct store_call ask;
	void *context;
};

/* A @path that ends with a slash is a prefix. Tables end with an empty route. */
struct route {
	enum http_method method;
	const char *path;
	void (*serve)(struct request *request);
};

extern const struct route kv_routes[], txn_routes[], session_routes[], catalog_routes[],
	health_routes[], status_routes[], agent_routes[], snapshot_routes[], acl_routes[],
	fleet_routes[];

/* intake.c: begin a request and pass it to route_request(), with its whole path in @rest. */
void request_begin(struct http1 *http1, struct bytes body);
/* Call its @ended now, instead of at the end. */
void request_release(struct request *request);
/* Call @serve once the mirror has been loaded, and has no half revision. */
void request_locally(struct request *request, void (*serve)(struct request *request));
/*
 * Call @work, and then @then unless that has set its fault, which is the answer. If the body is
 * large, @work runs on another thread, and this returns first.
 */
void request_compute(struct request *request,
		     void (*work)(struct request *request, struct fault *fault),
		     void (*then)(struct request *request));
/* The first value of a parameter; NULL: it is absent. */
const char *request_option(const struct request *request, const char *name);

/*
 * If these return NULL or false, they have answered the request.
 *
 * request_take(): cleared memory that lives as long as the request.
 * request_keep_body(): the same for @body.
 * request_object(): parse the body, which must be an object, into @json.
 * request_json(): the same for a body of that @type and at @most so many bytes.
 *	Both also return NULL while another thread parses a large body. @serve is then called
 *	again, so it must have no effect before them.
 * request_number(): a parameter; *@number stays if it is absent.
 * request_may(): do its rights allow that?
 */
void *request_take(struct request *request, size_t size);
bool request_keep_body(struct request *request);
json_t *request_object(struct request *request);
json_t *request_json(struct request *request, json_type type, size_t most);
bool request_number(struct request *request, const char *name, uint64_t *number);
bool request_may(struct request *request, enum resource resource, const char *name,
		 enum level level);

/* Each of these ends the request. reply_json() takes over @json; NULL: out of memory. */
void reply_json(struct request *request, unsigned int code, json_t *json);
void reply_encoded(struct request *request, unsigned int code, const char *json);
/* @json is freed. */
void reply_buffer(struct request *request, unsigned int code, struct buffer *json);
void reply_bytes(struct request *request, unsigned int code, const char *type, struct bytes body);
__attribute__((format(printf, 3, 4)))
void reply_text(struct request *request, unsigned int code, const char *format, ...);
/* The same, and yields false for a check to return. */
#define reply_refusal(...) (reply_text(__VA_ARGS__), false)
void reply_fault(struct request *request, const struct fault *fault);
/* @error: of the store. */
void reply_error(struct request *request, int error);
/* Before and after a body that is sent in parts: @length bytes, or with -1 by http1_part(). */
void reply_head(const struct request *request, unsigned int code, const char *type, size_t length,
		bool gzip);
void reply_end(struct request *request);
void fault_of_error(struct fault *fault, int error);

#endif
