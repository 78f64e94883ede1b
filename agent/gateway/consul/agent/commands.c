// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "commands.h"
#include "gateway/consul/options.h"
#include "gateway/privsep/broker.h"

/* Protects @commands, which is JSON, or NULL if there are none. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char *commands;

/* Returns whether they have changed, or -1 with @error. */
static int replace(const char *scripts, char error[FILES_ERROR])
{
	json_t *json = files_read_commands(scripts, error);
	char *text = json_object_size(json) ? json_dumps(json, JSON_COMPACT) : NULL;
	int changed = -1;

	if (json_object_size(json) && !text) {
		strcpy(error, "out of memory");
	} else if (json) {
		pthread_mutex_lock(&lock);
		changed = !!strcmp(commands ?: "", text ?: "");
		free(commands);
		commands = text;
		pthread_mutex_unlock(&lock);
	}
	json_decref(json);
	return changed;
}

bool commands_load(const char *scripts, char error[FILES_ERROR])
{
	return replace(scripts, error) >= 0;
}

bool commands_reload(const char *scripts, bool *changed, char error[FILES_ERROR])
{
	const struct broker_request request = {
		.op = BROKER_PROBE, .number = COMMANDS_RELOAD,
		.bytes = scripts, .length = strlen(scripts),
	};
	struct broker_answer answer = { 0 };
	const int result = options.script_checks ? broker_ask(&request, &answer) : 0;

	if (result == EBADMSG)
		snprintf(error, FILES_ERROR, "%.*s", (int)sizeof(answer.text) - 1, answer.text);
	else if (result)
		snprintf(error, FILES_ERROR, "the broker cannot read the scripts: %s",
			 strerror(result));
	*changed = answer.number;
	return !result;
}

int commands_serve(const struct broker_request *request, struct broker_answer *answer)
{
	char error[FILES_ERROR];
	int changed;

	if (!options.script_checks)
		return EPERM;
	changed = replace(request->bytes, error);
	answer->number = changed > 0;
	if (changed >= 0)
		return 0;
	snprintf(answer->text, sizeof(answer->text), "%.*s", (int)sizeof(answer->text) - 1, error);
	return EBADMSG;
}

int commands_open(int *fd)
{
	int error = 0;

	pthread_mutex_lock(&lock);
	if (commands) {
		const ssize_t length = strlen(commands);

		*fd = memfd_create("commands", MFD_CLOEXEC);
		error = *fd < 0 ? errno : pwrite(*fd, commands, length, 0) != length ? ENOMEM : 0;
	}
	pthread_mutex_unlock(&lock);
	return error;
}
