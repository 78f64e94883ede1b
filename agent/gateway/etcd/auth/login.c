// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <time.h>
#include "gate.h"
#include "gateway/etcd/answer.h"
#include "gateway/etcd/services.h"
#include "gateway/net/carrier.h"
#include "password.h"
#include "token.h"

/**
 * struct login - an Authenticate whose password is being checked
 * @call: NULL: the client has left
 * @stamp: of the user when the check began
 * @hashed: the check has finished
 */
struct login {
	struct auth_hashing hashing;
	struct call *call;
	uint64_t stamp;
	bool hashed;
};

static void login_hashed(struct job *job)
{
	struct login *login = (struct login *)job;

	login->hashed = true;
	if (login->call)
		auth_gate_again(login->call);
	else
		free(login);
}

/* An unknown user's password is hashed too, so that the time tells nothing. */
static enum auth_error login_start(struct call *call, const struct auth_entry *user,
				   struct bytes password)
{
	struct login *login = calloc(1, sizeof(*login));

	if (!login)
		return AUTH_BUSY;
	login->call = call;
	login->stamp = user ? user->value.stamp : 0;
	login->hashing.job.done = login_hashed;
	if (auth_password_hash(call_gateway(call), &login->hashing, password,
			       user ? user->value.hash : (struct bytes){ 0 })) {
		free(login);
		return AUTH_BUSY;
	}
	*call_context(call) = login;
	return AUTH_OK;
}

static void login_grant(struct call *call, const struct auth_entry *user)
{
	struct gateway *gateway = call_gateway(call);
	char text[AUTH_TOKEN_SIZE];

	call_vouch(call);
	call_reply(call, &(struct auth_response){
		.header = answer_header(gateway, store_seen(gateway->store)),
		.token = auth_token_make(text, user, time(NULL)),
	});
}

/* Called again after the check, when the password may have changed. */
void auth_login(struct call *call, const void *message)
{
	const struct auth_request *request = message;
	const struct auth_entry *user = auth_find(&auth_cache.users, request->user);
	struct login *login = *call_context(call);
	const bool checked = login && login->stamp == (user ? user->value.stamp : 0);
	const bool matches = checked && login->hashing.matches;
	enum auth_error error = AUTH_OK;

	free(login);
	*call_context(call) = NULL;
	if (!auth_enabled())
		error = AUTH_NOT_ENABLED;
	else if (user && user->value.no_password)
		error = AUTH_PASSWORD_UNWANTED;
	else if (!checked)
		error = login_start(call, user, request->password);
	else if (!user || !matches ||
		 (request->password.length &&
		  memchr(request->password.at, 0, request->password.length)))
		error = AUTH_FAILED;
	else
		login_grant(call, user);
	if (error)
		auth_fail(call, error);
}

void auth_login_gone(struct call *call)
{
	struct login *login = *call_context(call);

	if (!login || login->hashed) {
		free(login);
		return;
	}
	login->call = NULL;
	worker_cancel(&login->hashing.job);
}
