// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include "agent.h"
#include "base/config_lines.h"
#include "base/wrong.h"
#include "kernel/grants.h"
#include "kernel/members.h"
#include "reload.h"
#include "runtime/systemd.h"
#include "runtime/warnings.h"

static int read_again(char *error, size_t size)
{
	static struct config group;	/* too large for a stack */
	struct netlink netlink = { 0 };
	struct group_state state;
	unsigned int i;
	int result;

	result = netlink_open(&netlink) ?: group_get(&netlink, process.config.group, &state);
	if (result)
		wrong(error, size, "cannot read the members: %s", netlink.error);
	netlink_close(&netlink);
	if (result)
		return -1;
	group.n_members = state.n_members;
	for (i = 0; i < state.n_members; i++) {
		struct config_member *member = &group.members[i];

		member->id = state.members[i].id;
		member->role = state.voters >> (member->id - 1) & 1 ? PAXOS_NL_ROLE_VOTER :
								      PAXOS_NL_ROLE_LEARNER;
		member->address = state.members[i].address;
		members_agent(&process.config, member->id, &member->address, &member->heartbeat);
	}
	return config_read_again(&agent.fresh, &process.filed, &group, agent.path, error, size);
}

/* The heart thread uses the settings, so it takes them, between two beats. */
static int apply(uint64_t ignored, char *error, size_t size)
{
	struct pollfd events[] = {
		{ .fd = agent.reloaded, .events = POLLIN },
		{ .fd = process.failed, .events = POLLIN },
	};
	eventfd_t count;

	agent.ignored = ignored;
	if (eventfd_write(agent.reload, 1))
		abort();
	while (poll(events, 2, -1) < 0)
		;
	if (!events[0].revents || eventfd_read(agent.reloaded, &count))
		return wrong(error, size, "the agent is exiting");
	return transport.refusal[0] ? wrong(error, size, "%s: %s", agent.path, transport.refusal) : 0;
}

/* A member that is new in the file and has a SecondAddress, or 0. */
static uint8_t unapplied_link(void)
{
	const struct config_member *member = agent.fresh.members;

	for (; member < agent.fresh.members + agent.fresh.n_members; member++)
		if (member->second.any.sa_family && member->id != agent.fresh.self &&
		    !config_member(&process.config, member->id))
			return member->id;
	return 0;
}

/* If anything has changed that cannot change, nothing is taken. */
static int reload_file(char *text, size_t size)
{
	char error[WAL_ERROR_SIZE];
	int result;

	if (read_again(error, sizeof(error)) || apply(0, error, sizeof(error)))
		return wrong(text, size, "%s. Nothing was changed", error);
	process.filed = agent.fresh;
	agent.held = (struct held){ 0 };
	applied_save();
	if (agent.fresh.warning[0])
		say_warning("%s", agent.fresh.warning);
	grants_resolve(&agent.fresh, agent.path);
	result = grants_apply();
	if (result)
		return wrong(text, size, "%s is applied, except for its grants: %s", agent.path,
			     strerror(-result));
	text[0] = '\0';
	if (unapplied_link()) {
		snprintf(text, size, "the SecondAddress of the new member %u is used only after the agent restarts",
			 unapplied_link());
		say_warning("%s", text);
	}
	return 0;
}

static void reload(struct control_reload *verdict)
{
	systemd_reloading();
	verdict->failed = !!reload_file(verdict->text, sizeof(verdict->text));
	if (verdict->failed) {
		/* The file that the start has read may be outdated now. */
		agent.held.pending = false;
		/* Anybody can read a warning, so it quotes nothing from the file. */
		warning_caution(WARNING_RELOAD,
				"%s is not in force, because the last reload failed: see the journal. Correct the file, and reload",
				agent.path);
		say_about(LOG_ERR, SAY(.event = SAY_NOT_RELOADED), "%s", verdict->text);
	} else {
		warning_clear(WARNING_RELOAD);
		say_about(LOG_NOTICE, SAY(.event = SAY_RELOADED),
			  "%s was read again, and its changes are applied", agent.path);
	}
	systemd_ready(&process.config);
}

void reload_warn_fixed(void)
{
	if (agent.held.fixed)
		warning_caution(WARNING_RELOAD,
				"%s in %s is not in force, because it is set when the group is added. Revert it and reload, or reboot this host",
				agent.held.fixed, agent.path);
}

void reload_resume(void)
{
	static char said[WAL_ERROR_SIZE];
	char error[WAL_ERROR_SIZE];

	if (!agent.held.pending)
		return;
	agent.fresh = process.filed;
	if (!apply(agent.held.down, error, sizeof(error))) {
		agent.held.pending = false;
		applied_save();
		say_about(LOG_NOTICE, SAY(.event = SAY_RELOADED),
			  "the changes in %s cut no member off, and are applied", agent.path);
		warning_clear(WARNING_RELOAD);
		reload_warn_fixed();
	} else if (strcmp(error, said) && !atomic_load(&process.has_failed)) {
		strcpy(said, error);
		warning_caution(WARNING_RELOAD,
				"%s is not in force, because it could cut a member off: see the journal. Correct the file, and reload",
				agent.path);
		say_about(LOG_ERR, SAY(.event = SAY_NOT_RELOADED),
			  "%s. The former keys, Encryption and SecondAddress stay in force until then, or until paxosd force and a restart",
			  error);
	}
}

void reload_open(void)
{
	agent.reload_socket = control_listen(getpid(), CONTROL_RELOAD);
	if (agent.reload_socket < 0)
		say_warning("paxosd reload cannot reach this agent: %s", strerror(errno));
}

void reload_signalled(void)
{
	struct control_reload verdict;

	reload(&verdict);
}

void reload_serve(void)
{
	const int client = accept4(agent.reload_socket, NULL, NULL, SOCK_CLOEXEC);
	struct control_reload verdict = {
		.version = CONTROL_VERSION,
		.failed = true,
		.text = "a reload needs root or the agent's user",
	};

	if (client < 0)
		return;
	if (control_trusts(client))
		reload(&verdict);
	send(client, &verdict, sizeof(verdict), MSG_DONTWAIT | MSG_NOSIGNAL);
	close(client);
}

/* The agent's socket cannot be reached from another network namespace. */
static int request_by_signal(const char *path, pid_t pid, char *error, size_t size)
{
	static struct config config;
	char name[32];
	FILE *file;

	/* SIGHUP ends most other programs. */
	snprintf(name, sizeof(name), "/proc/%d/comm", pid);
	file = fopen(name, "re");
	if (file && !fgets(name, sizeof(name), file))
		name[0] = '\0';
	if (!file || fclose(file) || strcmp(name, "paxosd\n"))
		return wrong(error, size, "process %d is not a paxosd", pid);
	if (config_read(&config, path, error, size))
		return -1;
	if (kill(pid, SIGHUP))
		return wrong(error, size, "cannot signal process %d: %s", pid, strerror(errno));
	say_warning("the agent is in another network namespace, and got SIGHUP instead: only its journal shows whether it accepts %s",
		    path);
	return 0;
}

int reload_request(const char *path, const char *pid_text)
{
	struct control_reload verdict = { 0 };
	char error[WAL_ERROR_SIZE];
	uint64_t pid;
	int result;

	if (!config_number(pid_text, INT32_MAX, &pid) || !pid)
		return say_failed("'%s' is not a process id", pid_text);
	result = control_ask_reload(pid, &verdict, error, sizeof(error));
	if (result == -ECONNREFUSED)
		result = request_by_signal(path, pid, error, sizeof(error));
	if (result || verdict.failed)
		return say_failed("%s", result ? error : verdict.text);
	if (verdict.text[0])
		say_warning("%s", verdict.text);
	return 0;
}
