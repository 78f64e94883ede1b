// SPDX-License-Identifier: GPL-2.0
#include "acl.h"
#include "client.h"

#define ARENA_MOST (64 << 20)
#define BODY_MOST  (64 << 20)

/* A request being decoded. @last: where its next op goes. */
struct decoder {
	struct request *request;
	struct jute in;
	struct op **last;
};

static const struct verb *verb_find(int32_t opcode)
{
	const struct verb *verb = verbs;

	while (verb < verbs + VERBS - 1 && verb->opcode != opcode)
		verb++;
	return verb;
}

void *request_memory(struct request *request, size_t size)
{
	void *memory = arena_take(request->arena, size);

	if (!memory)
		client_drop(request->client, DROP_MEMORY);
	return memory;
}

static struct op *decode_op(struct decoder *decoder, int32_t opcode)
{
	struct op *op = request_memory(decoder->request, sizeof(*op));

	if (!op) {
		decoder->in.failed = true;
		return NULL;
	}
	op->opcode = opcode;
	*decoder->last = op;
	decoder->last = &op->next;
	return op;
}

static void decode_record(struct decoder *decoder, const struct verb *verb);

static bool multi_takes(const struct verb *multi, const struct verb *step)
{
	if (multi->opcode == ZK_MULTI_READ)
		return step->opcode == ZK_GET_DATA || step->opcode == ZK_GET_CHILDREN;
	return step->class == VERB_WRITE && step->opcode != ZK_MULTI && step->opcode != ZK_SET_ACL;
}

static void decode_multi(struct decoder *decoder)
{
	struct jute *in = &decoder->in;
	const struct verb *step;
	bool done;

	for (;;) {
		step = verb_find(jute_int(in));
		done = jute_bool(in);
		jute_int(in);
		if (done || in->failed)
			return;
		if (multi_takes(decoder->request->verb, step))
			decode_record(decoder, step);
		else
			in->failed = true;
	}
}

static void decode_field(struct jute *in, struct op *op, char field)
{
	switch (field) {
	case 'p':	/* a path, or the scheme of auth */
		op->path = jute_string(in);
		break;
	case 'd':
		op->data = jute_buffer(in);
		break;
	case 'a':
		op->acl = acl_read(in);
		break;
	case 'n':
		op->number = jute_int(in);
		break;
	case 'w':	/* whether to watch */
		op->number = jute_bool(in);
		break;
	case 't':
		op->ttl = jute_long(in);
		break;
	}
}

static void decode_record(struct decoder *decoder, const struct verb *verb)
{
	const char *field = verb->fields;
	struct op *op;

	if (*field == 'M') {
		decode_multi(decoder);
	} else if (*field == 'R') {
		restore_decode(decoder->request, &decoder->in);
	} else if (*field && (op = decode_op(decoder, verb->opcode))) {
		while (*field)
			decode_field(&decoder->in, op, *field++);
	}
}

struct request *request_new(struct client *client, struct bytes frame)
{
	struct arena *arena = arena_new(ARENA_MOST);
	struct request *request = arena ? arena_take(arena, sizeof(*request) + frame.length) : NULL;
	struct decoder decoder = { .request = request };

	if (!request) {
		arena_free(arena);
		client_drop(client, DROP_MEMORY);
		return NULL;
	}
	request->client = client;
	request->arena = arena;
	request->size = frame.length;
	request->arrived = client_now(client);
	decoder.in.rest.at = memcpy(request + 1, frame.at, frame.length);
	decoder.in.rest.length = frame.length;
	decoder.last = &request->ops;
	request->xid = jute_int(&decoder.in);
	request->verb = verb_find(jute_int(&decoder.in));
	decode_record(&decoder, request->verb);
	if (!decoder.in.failed)
		return request;
	arena_free(arena);
	client_drop(client, DROP_MALFORMED);
	return NULL;
}

void request_free(struct request *request)
{
	store_forget(request->client->gateway->store, &request->call);
	if (request->verb->class == VERB_READ)
		scan_stop(&request->read.scan);
	else
		arena_free(request->write.bulk_arena);
	connection_keep(request->client->connection, -request->kept);
	buffer_free(&request->body);
	arena_free(request->arena);
}

bool request_charge(struct request *request)
{
	struct connection *connection = request->client->connection;

	connection_keep(connection, request->body.length - request->kept);
	request->kept = request->body.length;
	if (request->body.failed || request->kept > BODY_MOST ||
	    (request->kept > CONNECTION_OUT && !connection_fits(connection, 0)))
		client_drop(request->client, DROP_MEMORY);
	return request->client->state != CLIENT_CLOSED;
}

void request_done(struct request *request, int32_t error)
{
	if (error)
		buffer_empty(&request->body);
	request->error = error;
	request->state = REQUEST_DONE;
	request_charge(request);
}
