// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <libgen.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "agent/commands.h"
#include "base/say.h"
#include "gateway/backup/backup.h"
#include "gateway/privsep/broker.h"
#include "gateway/privsep/paths.h"
#include "gateway/store/scope.h"
#include "options.h"
#include "privileged.h"
#include "probe/protocol.h"

static int spawn_probe(char *path, size_t size, int socket, int commands)
{
	char *const arguments[3] = { path, commands >= 0 ? (char *)PROBE_SCRIPTS : NULL };
	char *const environment[1] = { NULL };
	posix_spawn_file_actions_t actions;
	char self[PATH_MAX] = "";
	int error;

	if (readlink("/proc/self/exe", self, sizeof(self) - 1) < 0)
		return errno;
	snprintf(path, size, "%s/" PROBE_PROGRAM, dirname(self));
	error = posix_spawn_file_actions_init(&actions);
	if (error)
		return error;
	/* The kernel reaps the probe; its socket tells the server when it ends. */
	signal(SIGCHLD, SIG_IGN);
	error = posix_spawn_file_actions_adddup2(&actions, socket, STDIN_FILENO);
	if (!error && commands >= 0)
		error = posix_spawn_file_actions_adddup2(&actions, commands, PROBE_COMMANDS_FD);
	error = error ?: posix_spawn(NULL, path, &actions, NULL, arguments, environment);
	posix_spawn_file_actions_destroy(&actions);
	return error;
}

static int serve_probe(const struct broker_request *request, struct broker_answer *answer)
{
	char path[PATH_MAX + sizeof(PROBE_PROGRAM)] = PROBE_PROGRAM;
	static atomic_bool failing;
	int commands = -1, error;

	if (request->number == COMMANDS_RELOAD)
		return commands_serve(request, answer);
	error = commands_open(&commands) ?:
		spawn_probe(path, sizeof(path), request->socket, commands);
	if (commands >= 0)
		close(commands);
	if (!atomic_exchange(&failing, error) && error)
		say_error("all but TTL checks fail: cannot start %s: %s", path, strerror(error));
	return BROKER_NO_ANSWER;
}

/* The catalog has copies of paxosctl's services, under their leases: catalog/native.c. */
void privileged_scope(struct scope *scope, const struct settings *settings)
{
	(void)settings;
	scope_add(scope, PAXOS_KEYS_SERVICE, SCOPE_READ);
	scope_add(scope, PAXOS_KEYS_START, SCOPE_READ);
	scope->rights |= PAXOS_KV_RIGHT_ATTACH;
}

void privileged_allow(const struct settings *settings)
{
	if (settings->snapshot == SETTING_YES)
		broker_allow(BROKER_SNAPSHOT, backup_serve);
	paths_allow(options.services, PATH_DIRECTORY, files_is_definition);
	broker_allow(BROKER_PROBE, serve_probe);
}
