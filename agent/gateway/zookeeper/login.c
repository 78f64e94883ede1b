// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "client.h"
#include "exchange.h"
#include "gateway/net/anonymous.h"
#include "gateway/worker.h"
#include "login.h"
#include "options.h"

#define TOKEN_MOST 65536	/* those of Active Directory have up to 48,000 bytes */
#define REFUSAL_US 1000000	/* slows down the guessing of passwords */

/**
 * struct login - the exchange of a client
 * @request: the one that is running; NULL once the client has gone
 * @busy: the worker has @token and @exchange, so only the job's end may free them
 * @charged: what it takes of the budget for requests
 * @delay: of a refusal
 */
struct login {
	struct job job;
	struct request *request;
	bool busy;
	struct buffer token;
	size_t charged;
	struct exchange exchange;
	sd_event_source *delay;
};

static struct worker *worker;

static void login_free(struct login *login)
{
	sd_event_source_disable_unref(login->delay);
	exchange_end(&login->exchange);
	buffer_free(&login->token);
	arena_budget_charge(&login->charged, 0);
	free(login);
}

void login_end(struct client *client)
{
	struct login *login = client->login;

	client->login = NULL;
	if (login && login->busy) {
		login->request = NULL;
		worker_cancel(&login->job);
	} else if (login) {
		login_free(login);
	}
}

void logins_stop(void)
{
	worker_free(worker);
	worker = NULL;
}

static void login_refuse(struct request *request, const char *why)
{
	struct client *client = request->client;

	stats_drop(DROP_SASL, why, &client->identity.address, client_now(client));
	request->last = true;
	request_done(request, ZK_AUTH_FAILED);
	/* Java's client reads a token whatever the error is. */
	jute_put_int(&request->body, -1);
}

static int login_delayed(sd_event_source *source, uint64_t due, void *context)
{
	struct login *login = context;
	struct client *client = login->request->client;

	(void)source, (void)due;
	login_refuse(login->request, login->exchange.why);
	client_pump(client);
	return 0;
}

/* Java's client takes a null token for the end of Kerberos' exchange, and only for that. */
static void login_answer(struct request *request, struct exchange *exchange)
{
	struct client *client = request->client;
	const bool done = exchange->state == EXCHANGE_DONE;

	if (done && !identity_add_sasl(&client->identity, exchange->name, !exchange->kerberos)) {
		login_refuse(request, "it has too many ids");
		return;
	}
	if (done && !exchange->answer.length)
		jute_put_int(&request->body, -1);
	else
		jute_put_bytes(&request->body, exchange->answer);
	request_done(request, ZK_OK);
	if (done) {
		anonymous_end(client->connection);
		login_end(client);
	}
}

static void login_run(struct job *job)
{
	struct login *login = (struct login *)job;

	exchange_step(&login->exchange, bytes_of(&login->token));
}

static void login_done(struct job *job)
{
	struct login *login = (struct login *)job;
	struct exchange *exchange = &login->exchange;
	struct client *client;

	login->busy = false;
	if (!login->request) {
		login_free(login);
		return;
	}
	client = login->request->client;
	if (job->cancelled) {
		client_close(client);
	} else if (exchange->state == EXCHANGE_BROKEN) {
		/* Clients do not try again after AuthFailed, and another gateway may work. */
		stats_drop(DROP_SASL, exchange->why, &client->identity.address, client_now(client));
		client_close(client);
	} else if (exchange->state != EXCHANGE_REFUSED) {
		login_answer(login->request, exchange);
		client_pump(client);
	} else if (sd_event_add_time(client->gateway->event, &login->delay, CLOCK_MONOTONIC,
				     client_now(client) + REFUSAL_US, 0, login_delayed, login) < 0) {
		client_drop(client, DROP_MEMORY);
	}
}

static bool login_submit(struct login *login, struct request *request)
{
	/* The jobs of clients that have gone stay in its queue for a while. */
	worker = worker ?: worker_new(request->client->gateway->event, "sasl",
				      2 * WIRE_CONNECTIONS);
	login->job.run = login_run;
	login->job.done = login_done;
	login->request = request;
	buffer_empty(&login->token);
	buffer_add(&login->token, request->ops->data.at, request->ops->data.length);
	login->busy = worker && !login->token.failed &&
		      arena_budget_charge(&login->charged, login->token.size) &&
		      !worker_add(worker, &login->job);
	return login->busy;
}

bool login_admits(const struct request *request)
{
	struct client *client = request->client;

	if (!client->session.needs_sasl || client->identity.sasl ||
	    request->verb->opcode == ZK_SASL || request->verb->opcode == ZK_AUTH)
		return true;
	stats_drop(DROP_SASL, "a gateway has RequireSASL, and it has not logged in",
		   &client->identity.address, client_now(client));
	jute_put_reply(client_out(client), request->xid, 0, ZK_NEEDS_SASL, 0);
	client_close(client);
	return false;
}

void login_start(struct request *request)
{
	struct client *client = request->client;

	if (!options_sasl()) {
		login_refuse(request,
			     "it wants SASL, but neither SASLUserFile nor KerberosKeytab is set");
		return;
	}
	if (request->ops->data.length > TOKEN_MOST) {
		login_refuse(request, "its SASL token has more than 64 KiB");
		return;
	}
	request->state = REQUEST_RUNNING;
	client->login = client->login ?: calloc(1, sizeof(*client->login));
	if (!client->login || !login_submit(client->login, request))
		client_drop(client, DROP_MEMORY);
}
