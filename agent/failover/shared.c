// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/child.h"
#include "base/config_lines.h"
#include "base/daemon.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "member/group_state.h"
#include "resource/placement.h"
#include "shared.h"

#define AGAIN_MS	1000
#define WATCH_MS	30000

/**
 * struct round - one comparison of the copies with the store
 * @list: all keys of all services
 * @seen: the revision of the round before
 * @all: also start the units whose copies are current, because they may not run yet
 * @failed: something must be tried again
 */
struct round {
	const struct paxos_result *list;
	uint64_t seen;
	uint8_t self;
	bool all, failed;
};

static char error[DAEMON_ERROR];

static const char *file_of(char path[PATH_MAX], const char *directory, const char *name)
{
	snprintf(path, PATH_MAX, "%s%s.failover", directory, name);
	return path;
}

int shared_read(struct settings *settings, const char *path, bool lenient, char *error, size_t size)
{
	char copy[PATH_MAX];
	int fd = -1;

	snprintf(copy, sizeof(copy), SHARED_COPIES "%s", basename(path));
	if (strstr(path, SHARED_LOCAL) && access(path, F_OK) && errno == ENOENT)
		fd = open(copy, O_RDONLY | O_CLOEXEC);
	return fd < 0 ? settings_read(settings, path, lenient, error, size) :
			settings_read_shared(settings, copy, fd, error, size);
}

static const char *name_of_file(char name[PLACEMENT_NAME], const char *path)
{
	const char *file = basename(path);

	snprintf(name, PLACEMENT_NAME, "%.*s", (int)(strrchr(file, '.') - file), file);
	return name;
}

const char *shared_find_rival(const struct settings *settings, const char *name)
{
	static const char *const patterns[] = { SHARED_LOCAL "*.failover", SHARED_COPIES "*.failover" };
	char other[PLACEMENT_NAME], path[PATH_MAX];
	static char why[PLACEMENT_TEXT];
	static struct settings rival;
	const char *part = NULL;

	for (size_t k = 0; k < 2 && !part; k++) {
		glob_t files = { 0 };

		glob(patterns[k], 0, NULL, &files);
		for (size_t i = 0; i < files.gl_pathc && !part; i++) {
			if (!strcmp(name_of_file(other, files.gl_pathv[i]), name) ||
			    shared_read(&rival, file_of(path, SHARED_LOCAL, other), true, error, sizeof(error)))
				continue;
			part = settings_common_part(settings, &rival, true);
			free(rival.text);
		}
		globfree(&files);
	}
	if (!part)
		return NULL;
	snprintf(why, sizeof(why), "%.128s is also part of %s", part, other);
	return why;
}

/* @name: of the service that @verb is for, or NULL. */
static bool systemctl(struct round *round, const char *verb, const char *name)
{
	char unit[PLACEMENT_KEY];
	int status;

	snprintf(unit, sizeof(unit), "paxos-failover@%s.service", name ?: "");
	status = child_wait(child_spawn(&(struct child_setup){ .fds = { 0, 1, 2 } },
					(const char *const[]){ "systemctl", verb, name ? "--no-block" : NULL,
							       unit, NULL }));
	if (status)
		say_error("systemctl %s %s has failed", verb, name ? unit : "");
	round->failed |= status;
	return !status;
}

int shared_parse(struct settings *settings, const char *name, struct paxos_bytes text)
{
	const int fd = memfd_create(name, MFD_CLOEXEC);

	if (fd < 0 || pwrite(fd, text.at, text.length, 0) != (ssize_t)text.length)
		exit(say_failed_with(EXIT_FAILURE, "cannot read the definition of %s: %m", name));
	return settings_read_shared(settings, name, fd, error, sizeof(error));
}

static bool is_current(const char *path, const char *text)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	char bytes[PLACEMENT_DEFINITION + 1];
	size_t length = sizeof(bytes);
	mode_t mode;

	return fd >= 0 && !config_drain(fd, bytes, &length, &mode) && length == strlen(text) &&
	       !memcmp(bytes, text, length);
}

static void install(struct round *round, const char *name, const char *text)
{
	char path[PATH_MAX];

	if (!is_current(file_of(path, SHARED_COPIES, name), text)) {
		say_notice("%s has a new definition", name);
		if (whole_file_write(path, text, strlen(text))) {
			say_error("cannot write %s: %m", path);
			round->failed = true;
			return;
		}
		/* paxosd-generator ties the service's units to their owner. */
		if (!systemctl(round, "daemon-reload", NULL))
			return;
	} else if (!round->all) {
		return;
	}
	systemctl(round, "try-reload-or-restart", name);
	systemctl(round, "start", name);
}

static bool has_local_file(const char *name)
{
	char path[PATH_MAX];

	return !access(file_of(path, SHARED_LOCAL, name), F_OK);
}

/* The copy goes last, so that an interrupted round is repeated. */
static void uninstall(struct round *round, const char *name)
{
	char path[PATH_MAX];

	if (access(file_of(path, SHARED_COPIES, name), F_OK))
		return;
	say_notice("%s no longer has a shared definition for this host", name);
	if (systemctl(round, has_local_file(name) ? "try-reload-or-restart" : "stop", name) && !unlink(path))
		systemctl(round, "daemon-reload", NULL);
}

static void take_definition(struct round *round, const char *name, const struct paxos_pair *pair)
{
	static struct settings settings;
	char host[HOST_NAME_MAX + 1] = "";

	gethostname(host, sizeof(host));
	if (pair->value.length > PLACEMENT_DEFINITION || shared_parse(&settings, name, pair->value)) {
		if (pair->mod > round->seen)
			say_error("the definition of %s is ignored: %s", name,
				  pair->value.length > PLACEMENT_DEFINITION ? "it is too long" : error);
		return;
	}
	if (!has_local_file(name) && settings_name_host(&settings, host, round->self))
		install(round, name, settings.text);
	else
		uninstall(round, name);
	free(settings.text);
}

static bool is_defined(const struct round *round, const char *name)
{
	char other[PLACEMENT_NAME];

	for (size_t i = 0; i < round->list->n_pairs; i++)
		if (placement_is_definition(&round->list->pairs[i], other) && !strcmp(name, other))
			return true;
	return false;
}

/* What is removed stops first: another service may have got its parts. */
static void compare(struct round *round)
{
	char name[PLACEMENT_NAME];
	glob_t copies = { 0 };

	glob(SHARED_COPIES "*.failover", 0, NULL, &copies);
	/* At boot, the generator may have run before their filesystem was mounted. */
	if (round->all && copies.gl_pathc && !systemctl(round, "daemon-reload", NULL))
		goto out;
	for (size_t i = 0; i < copies.gl_pathc; i++)
		if (!is_defined(round, name_of_file(name, copies.gl_pathv[i])))
			uninstall(round, name);
	for (size_t i = 0; i < round->list->n_pairs; i++)
		if (placement_is_definition(&round->list->pairs[i], name))
			take_definition(round, name, &round->list->pairs[i]);
out:
	globfree(&copies);
}

/* Only a quorum's answer counts: a replica that is catching up may lack definitions. */
int shared_run(struct netlink *kernel, uint32_t group)
{
	struct paxos_client *store = paxos_client_open(group);
	struct round round = { .all = true };
	static struct group_state state;
	int pause = 0;

	if (!store)
		return say_failed_with(EXIT_FAILURE, "cannot open the store: %m");
	for (;;) {
		round.list = placement_list(store, NULL, 0);
		if (round.list->error || group_get(kernel, group, &state)) {
			daemon_waits(round.list->error ? round.list->text : kernel->error);
			poll(NULL, 0, AGAIN_MS);
			continue;
		}
		round.self = state.self;
		round.failed = false;
		compare(&round);
		round.all = round.failed;
		round.seen = round.list->revision;
		pause = round.failed ? MIN(2 * pause + AGAIN_MS, WATCH_MS) : 0;
		if (pause || paxos_call(store, &(struct paxos_request){
			.op = PAXOS_OP_WATCH,
			.flags = PAXOS_F_PREFIX,
			.key = paxos_string(PLACEMENT_KEYS),
			.revision = round.seen + 1,
			.timeout = WATCH_MS,
		})->error)
			poll(NULL, 0, pause ?: AGAIN_MS);
	}
}
