// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps a JSON object on disk. The server may not create files, so it has two open from the start,
 * and writes them in turn. A write that is torn leaves invalid JSON, and the other file then counts.
 */
#include <fcntl.h>
#include <libgen.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/say.h"
#include "base/whole_file.h"
#include "gateway/worker.h"
#include "member/service_group.h"
#include "own.h"

/*
 * @serial: of the last good file, whose number is @serial % 2. @covers: what @job is saving.
 * @saved: what the last good file covers. @denied: why the files could not be opened for writing.
 */
static struct {
	char path[PATH_MAX];
	int fds[2];
	json_int_t serial;
	json_t *(*collect)(void);
	void (*tried)(void);
	struct worker *worker;
	struct timer timer;
	struct job job;
	json_t *json;
	uint64_t covers, saved;
	int error, denied;
	bool writing, failing;
} state;

struct progress state_progress;

/* A file that cannot be written is still read, or the catalog would lose its services. */
static int state_open_file(unsigned int number)
{
	char path[PATH_MAX + 16];
	int fd;

	snprintf(path, sizeof(path), "%s.%u", state.path, number);
	fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0 || whole_file_hide(fd))
		state.denied = state.denied ?: errno;
	return fd < 0 ? open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC) : fd;
}

/* Will the next start find it? */
static bool is_linked(int fd)
{
	struct stat file;

	return !fstat(fd, &file) && file.st_nlink;
}

void state_open(void)
{
	char directory[PATH_MAX];

	service_file(state.path, consul->settings.path, "services");
	errno = ENOENT;
	if (!*state.path || whole_file_directory(dirname(strcpy(directory, state.path)), 0755))
		state.denied = errno;
	for (unsigned int i = 0; i < 2; i++)
		state.fds[i] = *state.path ? state_open_file(i) : -1;
	if (!state.denied && whole_file_settle(state.path))
		state.denied = errno;
	state.failing = state.denied;
	if (state.denied)
		say_warning("cannot save this client's services in %s: %s; registrations may fail until you fix that or set STATE_DIRECTORY, and restart it",
			    *state.path ? state.path : "a file", strerror(state.denied));
}

json_t *state_read(void)
{
	json_t *newest = NULL;

	for (unsigned int i = 0; i < 2; i++) {
		FILE *file = fdopen(dup(state.fds[i]), "r");
		json_t *json = file ? json_loadf(file, 0, NULL) : NULL;
		const json_int_t serial = json_integer_value(json_object_get(json, "Serial"));

		if (!serial && lseek(state.fds[i], 0, SEEK_END) > 0)
			say_warning("%s.%u is incomplete or damaged, and is ignored", state.path, i);
		if (serial > state.serial) {
			state.serial = serial;
			json_decref(newest);
			newest = json_incref(json);
		}
		json_decref(json);
		if (file)
			fclose(file);
	}
	return newest;
}

static void state_write(struct job *job)
{
	const int fd = state.fds[(state.serial + 1) % 2];
	char *text = json_dumps(state.json, JSON_COMPACT);
	const ssize_t length = text ? strlen(text) : 0;

	(void)job;
	/* A short write sets none. */
	errno = text ? ENOSPC : ENOMEM;
	state.error = !text || ftruncate(fd, 0) || pwrite(fd, text, length, 0) != length ||
		      fdatasync(fd) ? errno : 0;
	if (!state.error && !is_linked(fd))
		state.error = ENOENT;
	free(text);
}

static void state_begin(struct timer *timer);

static void state_written(struct job *job)
{
	(void)job;
	json_decref(state.json);
	if (state.error && !state.failing)
		say_error("cannot save this client's services in %s.*: %s; registrations may fail",
			  state.path, strerror(state.error));
	else if (!state.error && state.failing)
		say_notice("this client's services are saved again");
	state.failing = state.error;
	state.serial += !state.error;
	state.saved = state.error ? state.saved : state.covers;
	state.writing = false;
	state_progress.done = state.covers;
	if (state.covers != state_progress.wanted)
		timer_set(&state.timer, 0, state_begin);
	else if (state.failing && !state.denied)
		timer_set(&state.timer, SECOND, state_begin);
	state.tried();
}

static void state_begin(struct timer *timer)
{
	(void)timer;
	state.covers = state_progress.wanted;
	state.json = state.collect();
	catalog_set(&state.json, "Serial", json_integer(state.serial + 1));
	state.job = (struct job){ .run = state_write, .done = state_written };
	state.worker = state.worker ?: worker_new(consul->event, "state", 1);
	state.writing = true;
	state.error = state.denied ?: ENOMEM;
	if (state.denied || !state.worker || worker_add(state.worker, &state.job))
		state_written(&state.job);
}

void state_start(json_t *(*collect)(void), void (*tried)(void))
{
	state.collect = collect;
	state.tried = tried;
}

void state_save(void)
{
	if (!state.collect)
		return;
	state_progress.wanted++;
	if (!state.writing)
		timer_set(&state.timer, 0, state_begin);
}

bool state_exists(void)
{
	return state.serial && (is_linked(state.fds[0]) || is_linked(state.fds[1]));
}

bool state_has(uint64_t progress)
{
	return state.saved >= progress;
}
