// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <sasl/sasl.h>
#include <stdlib.h>
#include "base/config_lines.h"
#include "base/daemon.h"
#include "link.h"
#include "logins.h"
#include "migrate/show.h"

struct reading {
	struct config_lines file;
	struct buffer *list;
};

/* Blanks and # can be part of a password, so the line is taken as it is. */
static int logins_take(void *context, char *line)
{
	struct reading *reading = context;

	line[strcspn(line, "\r")] = '\0';
	if (!line[strspn(line, " \t")] || line[0] == '#')
		return 0;
	if (!strchr(line, ':'))
		return config_stray(&reading->file, "this is not 'user:password'");
	buffer_add(reading->list, line, strlen(line) + 1);
	return 0;
}

void logins_read(struct buffer *list, const char *path)
{
	char error[DAEMON_ERROR];
	struct reading reading = { { .path = path, .error = error, .size = sizeof(error) }, list };

	if (config_load(&reading.file, logins_take, &reading))
		errx(EXIT_FAILURE, "%s", error);
	config_unload(&reading.file);
}

void logins_digest(const char *login)
{
	struct buffer *out = link_ask(ZK_AUTH, NULL);
	struct jute body;

	jute_put_int(out, 0);
	jute_put_bytes(out, BYTES("digest"));
	jute_put_bytes(out, bytes_text(login));
	link_check(link_take(&body), "use the scheme", "digest");
}

static void logins_answer(sasl_interact_t *question, const char *user, const char *password)
{
	for (; question && question->id != SASL_CB_LIST_END; question++) {
		question->result = question->id == SASL_CB_AUTHNAME ? user :
				   question->id == SASL_CB_PASS ? password : "";
		question->len = strlen(question->result);
	}
}

static void logins_sasl(const char *mechanism, const char *service, const char *host,
			const char *login)
{
	static const sasl_security_properties_t no_layer = { .max_ssf = 0 };
	/* Without functions, the library returns these as questions. */
	static const sasl_callback_t prompts[] = {
		{ .id = SASL_CB_AUTHNAME }, { .id = SASL_CB_PASS }, { .id = SASL_CB_LIST_END },
	};
	char *password = needed(strdup(login)), *user = strsep(&password, ":");
	sasl_interact_t *questions = NULL;
	struct bytes token = { NULL, 0 };
	unsigned int length = 0;
	const char *out = NULL;
	sasl_conn_t *sasl;
	struct jute body;
	int result;

	if (sasl_client_init(NULL) || sasl_client_new(service, host, NULL, NULL, prompts, 0, &sasl) ||
	    sasl_setprop(sasl, SASL_SEC_PROPS, &no_layer))
		errx(EXIT_FAILURE, "cannot start Cyrus SASL");
	do {
		logins_answer(questions, user, password);
		result = token.at ? sasl_client_step(sasl, (const char *)token.at, token.length,
						     &questions, &out, &length) :
				    sasl_client_start(sasl, mechanism, &questions, &out, &length, NULL);
		if (result < 0)
			errx(EXIT_FAILURE, "cannot log in with %s: %s", mechanism, sasl_errdetail(sasl));
		if (result == SASL_INTERACT || (result == SASL_OK && !length))
			continue;
		jute_put_bytes(link_ask(ZK_SASL, NULL),
			       (struct bytes){ (const uint8_t *)(out ?: ""), length });
		if (link_take(&body))
			errx(EXIT_FAILURE, "ZooKeeper has refused the login with %s", mechanism);
		token = jute_string(&body);
		token = token.at ? token : BYTES("");
	} while (result != SASL_OK);
	sasl_dispose(&sasl);
	free(user);
}

void logins_open(const struct logins *logins)
{
	const char *host = link_open(logins->servers);
	const char *digests = (const char *)buffer_at(&logins->digests), *at;

	if (logins->kerberos)
		logins_sasl("GSSAPI", logins->kerberos, host, ":");
	else if (logins->passwords.length)
		logins_sasl("DIGEST-MD5", "zookeeper", "zk-sasl-md5",
			    (const char *)buffer_at(&logins->passwords));
	for (at = digests; at < digests + logins->digests.length; at += strlen(at) + 1)
		logins_digest(at);
}
