// SPDX-License-Identifier: GPL-2.0
#include "client.h"
#include "control.h"
#include "feed.h"

void control_ping(struct request *request)
{
	request_done(request, ZK_OK);
}

static void control_answered(struct store_call *call, const struct paxos_result *answer)
{
	struct request *request = (struct request *)call;
	struct client *client = request->client;

	if (answer->error) {
		client_fail(client, answer->error);
		return;
	}
	if (request->last)
		client->session.closes = false;
	request->revision = answer->revision;
	request_done(request, ZK_OK);
	client_pump(client);
}

void control_sync(struct request *request)
{
	jute_put_bytes(&request->body, request->ops->path);
	request->silent = true;
	request->state = REQUEST_RUNNING;
	store_revision(request->client->gateway->store, &request->call, READ_LATEST,
		       control_answered);
}

void control_close(struct request *request)
{
	struct client *client = request->client;

	client->session.closing = true;
	request->last = true;
	request->state = REQUEST_RUNNING;
	store_ask(client->gateway->store, &request->call, &(struct paxos_request){
		.op = PAXOS_OP_REVOKE, .lease = client->session.id,
	}, control_answered);
}

void control_auth(struct request *request)
{
	const struct op *op = request->ops;

	request->last = !identity_add(&request->client->identity, op->path,
				      op->data.at ? op->data : BYTES(""));
	request_done(request, request->last ? ZK_AUTH_FAILED : ZK_OK);
}

void control_who_am_i(struct request *request)
{
	identity_put(&request->body, &request->client->identity);
	request_done(request, ZK_OK);
}

void control_now(struct request *request)
{
	request->revision = feed_revision();
	request_done(request, ZK_OK);
}

void control_watches(struct request *request)
{
	/* By WatcherType. The last two are new in ZooKeeper 3.9. */
	static const uint8_t modes[] = {
		0, WATCH_CHILDREN, WATCH_DATA, WATCH_ANY, WATCH_PERSISTENT, WATCH_RECURSIVE,
	};
	const struct op *op = request->ops;

	if (op->number < 1 || op->number >= (int32_t)sizeof(modes))
		request->error = ZK_MARSHALLING_ERROR;
	else if (!(watch_modes(request->client, op->path) & modes[op->number]))
		request->error = ZK_NO_WATCHER;
	else if (op->opcode == ZK_REMOVE_WATCHES)
		watch_remove(request->client, op->path, modes[op->number]);
}

/* Not ReconfigDisabled: kazoo does not know that error, and would wait for ever. */
void control_reconfig(struct request *request)
{
	request_done(request, ZK_UNIMPLEMENTED);
}

void control_unknown(struct request *request)
{
	request->last = true;
	request_done(request, ZK_UNIMPLEMENTED);
}
