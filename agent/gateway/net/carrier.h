/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_CARRIER_H
#define _PAXOS_ETCD_CARRIER_H

/* Between a call and what carries it: a stream of HTTP/2, or a request of HTTP/1. */

#include "call.h"
#include "wire.h"

/**
 * struct carrier - how answers reach the client
 * @reply: one, of the method's response type
 * @encode, @send: the same in two steps
 * @end: there are no more. @stream has no call afterwards
 * @full: see call_full()
 * @vouch: see call_vouch()
 * @part, @discard, @announce: see call_takes_parts(); may be NULL
 */
struct carrier {
	void (*reply)(void *stream, const struct message *message,
		      const void *response);
	call_encoder encode;
	void (*send)(void *stream, struct bytes encoded);
	void (*end)(void *stream, enum grpc_status status, const char *text);
	bool (*full)(void *stream);
	void (*vouch)(void *stream);
	bool (*part)(void *stream, struct bytes part);
	void (*discard)(void *stream);
	void (*announce)(void *stream, size_t length);
};

const struct method *call_method(struct bytes path);

/* @timeout: in ms; 0: none. NULL: no memory. */
struct call *call_new(struct wire *wire, const struct method *method,
		      const struct carrier *carrier, void *stream,
		      uint64_t timeout);
/*
 * Each of these may end the call: @stream knows.
 *
 * call_identify(): before the first request; see struct credentials. @token may be NULL.
 * call_closed(): the client sends no more. call_gone(): it does not listen any more,
 * and @stream must not be used again.
 */
void call_identify(struct call *call, const char *token, const struct connection *connection);
void call_take(struct call *call, const void *request);
void call_closed(struct call *call);
void call_gone(struct call *call);
/* End it from this side, for a reason that the service does not know. */
void call_abort(struct call *call, enum grpc_status status, const char *text);
void call_room(struct call *call);
/* Bytes that it takes of the budget for requests. */
size_t call_memory(struct call *call);

/*
 * The @token that the client sent, and the @name in its certificate; either may be empty.
 * @audience and @fd are those of its connection. @fd is not valid once call_abandoned().
 */
struct credentials {
	struct bytes token;
	struct bytes name;
	enum wire_audience audience;
	int fd;
};

/**
 * struct gate - a dialect's access control, between the carriers and the methods
 * @knows: is it certain already that a client with this token, which may be NULL, gets in?
 * @take: gets every request, except for pages. It calls call_pass(), now or later, or
 *        ends the call
 * @defers_close: the client sends no more. True: the gate repeats call_closed() later
 * @memory: bytes that it keeps for the call outside the call's arena
 * @forget: the call has ended
 *
 * The last three are only called once the gate has set call_ticket().
 */
struct gate {
	bool (*knows)(const char *token);
	void (*take)(struct call *call, const void *request);
	bool (*defers_close)(struct call *call);
	size_t (*memory)(struct call *call);
	void (*forget)(struct call *call);
};

void call_pass(struct call *call, const void *request);
/*
 * The client has valid credentials, or needs none because access control is off. Its
 * connection is no longer anonymous.
 */
void call_vouch(struct call *call);
const struct credentials *call_credentials(const struct call *call);
void **call_ticket(struct call *call);

#endif
