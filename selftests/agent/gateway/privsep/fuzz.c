// SPDX-License-Identifier: GPL-2.0
/*
 * What a gateway's server sends to its broker. A model says what each packet must get: one
 * answer, or none if it is malformed, and then the end of its socket. The broker may pass, change
 * or ask for only what its configuration names, and must keep no descriptor.
 *
 * It runs in this thread. The input decides when each of its tasks runs, or is cancelled.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <pthread.h>
#include "member/control_snapshot.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "gateway/etcd/privileged.h"
#include "gateway/privsep/group.h"
#include "gateway/privsep/paths.h"
#include "gateway/store/group.h"
#include "gateway/store/scope.h"
#include "../../../kmod/fuzz/text.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

static void *started;

static int hold_task(void *task)
{
	started = task;
	return 0;
}

/* This fails when there is nothing to do, which ends the broker's loop. */
static int poll_once(struct pollfd *all, nfds_t n)
{
	const int ready = poll(all, n, 0);

	errno = EAGAIN;
	return ready ?: -1;
}

/* The linker's --wrap would change libFuzzer's own threads, too. */
#define pthread_create(thread, attributes, run, task) hold_task(task)
#define pthread_join(thread, result) ((void)0)
#define poll(all, n, ms) poll_once(all, n)
#include "gateway/privsep/broker.c"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define GROUP	     7
#define ASKS	     8
#define NAMES	     "a.json\0directory.json\0fifo.json\0link.json"

enum { CERTIFICATE, SERVICES, METRICS, SOCKET, MISSING, LINKED, PATHS };

/* @socket: the server's end; -1 if it has cancelled. @task: set while it is under way. */
struct ask {
	struct broker_header header;
	struct buffer bytes;
	struct task *task;
	int socket;
};

/* The first PATHS are configured. Nothing may change those without a @use that writes. */
static struct file {
	const char *name;
	mode_t type;
	enum path_use use;
	char path[64];
	struct stat status;
} files[] = {
	[CERTIFICATE] = { .name = "certificate", .type = S_IFREG, .use = PATH_READ },
	[SERVICES] = { .name = "services", .type = S_IFDIR, .use = PATH_DIRECTORY },
	[METRICS] = { .name = "metrics", .use = PATH_WRITE },
	[SOCKET] = { .name = "socket", .use = PATH_SOCKET },
	[MISSING] = { .name = "missing", .use = PATH_READ },
	[LINKED] = { .name = "linked", .type = S_IFLNK, .use = PATH_READ },
	{ .name = "secret.json", .type = S_IFREG },
	{ .name = "services/a.json", .type = S_IFREG },
	{ .name = "services/notes", .type = S_IFREG },
	{ .name = "services/directory.json", .type = S_IFDIR },
	{ .name = "services/fifo.json", .type = S_IFIFO },
	{ .name = "services/link.json", .type = S_IFLNK },
};

unsigned int fuzz_runs = 200;
static char work[] = "/dev/shm/paxos-fuzz.XXXXXX";
static struct ask asks[ASKS];
static int channel[2];
static bool snapshots, exists[PATHS];
/* The ask whose task runs, and the calls that it has made to the kernel or the agent. */
static const struct ask *running;
static unsigned int calls;

uint32_t broker_group(void)
{
	return GROUP;
}

static void called(enum broker_op op, uint32_t group)
{
	must(running->header.op == op && group == GROUP, "a call that was not asked for");
	calls++;
}

int group_transfer(uint32_t group, uint8_t to, uint32_t ms)
{
	called(BROKER_MOVE_LEADER, group);
	must(to == running->header.number, "the lead goes to another member");
	return 0;
}

int control_ask_leases(uint32_t group, const struct control_leases *request, unsigned int n,
		       __le64 answers[])
{
	const size_t size = sizeof(*request->questions);

	called(BROKER_LEASE_TIMES, group);
	must(request->leader == running->header.number && n == running->bytes.length / size &&
	     !memcmp(request->questions, buffer_at(&running->bytes), n * size),
	     "the agent gets other questions");
	memset(answers, 1, n * sizeof(*answers));
	return 0;
}

int control_take_snapshot(uint32_t group, const struct control_wait *wait,
			  struct control_snapshot *snapshot, char *error, size_t size)
{
	called(BROKER_SNAPSHOT, group);
	*snapshot = (struct control_snapshot){ .slot = 1 };
	return 0;
}

int control_open_snapshot(const struct control_snapshot *snapshot, char *error, size_t size)
{
	return open(files[PATHS].path, O_RDONLY);
}

void scope_add(struct scope *scope, const char *key, enum scope_access access)
{
}

void say_about(int level, struct say_about about, const char *format, ...)
{
}

static bool is_json(const char *name)
{
	return strstr(name, ".json");
}

static unsigned int entries(const char *path)
{
	DIR *directory = opendir(path);
	unsigned int n = 0;

	while (readdir(directory))
		n++;
	closedir(directory);
	return n;
}

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
	return remove(path);
}

static void remove_files(void)
{
	nftw(work, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

static void make_files(void)
{
	struct file *file;
	char secret[64];

	must(mkdtemp(work), "no directory");
	atexit(remove_files);
	snprintf(secret, sizeof(secret), "%s/secret.json", work);
	for (file = files; file < files + COUNT(files); file++) {
		snprintf(file->path, sizeof(file->path), "%s/%s", work, file->name);
		if (file < files + PATHS)
			paths_allow(file->path, file->use, is_json);
		if (file->type == S_IFLNK)
			must(!symlink(secret, file->path), "no link");
		else if (file->type == S_IFDIR)
			must(!mkdir(file->path, 0700), "no directory");
		else if (file->type)
			must(!mknod(file->path, file->type | 0600, 0), "no file");
	}
	for (file = files; file < files + COUNT(files); file++)
		lstat(file->path, &file->status);
}

static void check_files(void)
{
	const struct file *file;
	struct stat now;

	for (file = files; file < files + COUNT(files); file++)
		if (file->type)
			must(!lstat(file->path, &now) && now.st_ino == file->status.st_ino &&
			     now.st_size == file->status.st_size &&
			     now.st_mode == file->status.st_mode, "a file was changed");
		else
			must(!lstat(file->path, &now) == exists[file - files],
			     "a file was created or removed");
}

static void check_content(int fd, const void *expected, size_t length)
{
	static char found[BROKER_BYTES + 1];

	must(pread(fd, found, sizeof(found), 0) == (ssize_t)length &&
	     !memcmp(found, expected, length), "a file has the wrong content");
}

/* These three return the errno that @ask must get. *@passed: the file that comes with it. */
static int model_entry(const char *name, const struct file **passed)
{
	const struct file *file;

	if (strlen(name) > NAME_MAX || strchr(name, '/') || !is_json(name))
		return EPERM;
	for (file = files + PATHS + 1; file < files + COUNT(files); file++) {
		if (strcmp(strchr(file->name, '/') + 1, name))
			continue;
		if (file->type != S_IFREG)
			return file->type == S_IFLNK ? EACCES : PATHS_IRREGULAR;
		*passed = file;
		return 0;
	}
	return ENOENT;
}

static int model_read(uint64_t number)
{
	return number == CERTIFICATE ? 0 : number == MISSING ? ENOENT :
	       number == LINKED ? EACCES : EPERM;
}

static int model(struct ask *ask, const struct file **passed)
{
	const size_t questions = ask->bytes.length / sizeof(struct lease_question);
	const uint64_t number = ask->header.number;
	const bool member = number >= 1 && number <= PAXOS_NL_MEMBERS_MAX;
	const char *name = string_of(&ask->bytes);

	switch (ask->header.op) {
	case BROKER_OPEN:
		if (*name)
			return number == SERVICES ? model_entry(name, passed) : EPERM;
		*passed = number == CERTIFICATE ? &files[CERTIFICATE] : NULL;
		return model_read(number);
	case BROKER_STAT:
		return model_read(number);
	case BROKER_LIST:
		return number == SERVICES ? 0 : EPERM;
	case BROKER_WRITE:
		return number == METRICS ? 0 : EPERM;
	case BROKER_REMOVE:
		return number != METRICS && number != SOCKET ? EPERM : exists[number] ? 0 : ENOENT;
	case BROKER_SNAPSHOT:
		*passed = &files[PATHS];
		return 0;
	case BROKER_MOVE_LEADER:
		return member ? 0 : EINVAL;
	default:
		return member && questions && questions <= LEASE_TIMES_MAX ? 0 : EINVAL;
	}
}

/* Nothing more comes, and the broker has closed its end. */
static void expect_end(int socket)
{
	char byte;

	must(!recv(socket, &byte, 1, MSG_DONTWAIT), "a socket has not ended");
	close(socket);
}

static void expect_answer(struct ask *ask, int error, const struct file *passed)
{
	const bool lists = !error && ask->header.op == BROKER_LIST;
	static const struct broker_answer blank;
	struct broker_answer answer;
	struct stat status;
	int fd;

	must(packet_take(ask->socket, &answer, sizeof(answer), &fd) == sizeof(answer), "no answer");
	must(answer.error == error, "the wrong answer");
	must((fd >= 0) == (passed || lists), "a descriptor is missing, or must not be passed");
	if (error)
		must(!answer.number && !memcmp(answer.text, blank.text, sizeof(blank.text)),
		     "a refusal reveals something");
	else if (ask->header.op == BROKER_STAT)
		must(answer.status.st_ino == files[CERTIFICATE].status.st_ino, "the wrong status");
	if (lists)
		check_content(fd, NAMES, sizeof(NAMES));
	if (passed)
		must(!fstat(fd, &status) && status.st_ino == passed->status.st_ino &&
		     (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY, "the wrong file is passed");
	if (fd >= 0)
		close(fd);
	expect_end(ask->socket);
}

static void finish(struct ask *ask)
{
	const uint64_t op = ask->header.op;
	const struct file *passed = NULL;
	const int error = model(ask, &passed);

	must(ask->task->cancelled == (ask->socket < 0), "the wrong task is cancelled");
	running = ask;
	calls = 0;
	task_run(ask->task);
	ask->task = NULL;
	broker_serve(channel[1]);
	must(calls == (!error && op >= BROKER_SNAPSHOT), "the wrong number of calls");
	if (ask->socket >= 0)
		expect_answer(ask, error, passed);
	if (!error && (op == BROKER_WRITE || op == BROKER_REMOVE))
		exists[ask->header.number] = op == BROKER_WRITE;
	if (!error && op == BROKER_WRITE) {
		const int fd = open(files[METRICS].path, O_RDONLY);

		check_content(fd, buffer_at(&ask->bytes), ask->bytes.length);
		close(fd);
	}
	check_files();
}

/* At times with high bits, which a narrower type would lose. */
static uint64_t make_number(struct input *input, unsigned int below)
{
	const uint64_t low = choose(input, below);

	return rarely(input, 8) ? low + (1ULL << choose(input, 64)) : low;
}

static void make_bytes(struct buffer *out, struct input *input)
{
	static const char *const parts[] = {
		"a.json", "notes", "directory.json", "fifo.json", "link.json", "../secret.json",
		"directory.json/../notes", ".json", ".", "/",
	};
	static const size_t lengths[] = {
		sizeof(struct lease_question), NAME_MAX, PATH_MAX, BROKER_BYTES,
		LEASE_TIMES_MAX * sizeof(struct lease_question),
		(LEASE_TIMES_MAX + 1) * sizeof(struct lease_question),
	};
	const struct bytes raw = verbatim(input, rarely(input, 4) ? 64 : 1);
	unsigned int n = choose(input, 3);
	size_t length;

	while (n--)
		buffer_text(out, PICK(input, parts));
	buffer_add(out, raw.at, raw.length);
	if (!rarely(input, 4))
		return;
	length = PICK(input, lengths) - 1;
	length += choose(input, 3);
	if (length > out->length) {
		length -= out->length;
		memset(buffer_room(out, length), choose(input, 256), length);
		buffer_added(out, length);
	}
}

/* Send the first @length bytes of @ask, with @n descriptors. */
static void send_packet(const struct ask *ask, size_t length, int fd, unsigned int n)
{
	const size_t head = length < sizeof(ask->header) ? length : sizeof(ask->header);
	struct iovec parts[] = {
		{ (void *)&ask->header, head }, { (void *)buffer_at(&ask->bytes), length - head },
	};
	const int fds[] = { fd, fd };
	union {
		struct cmsghdr header;
		char room[CMSG_SPACE(sizeof(fds))];
	} rights = { .room = { 0 } };
	const struct msghdr message = {
		.msg_iov = parts, .msg_iovlen = COUNT(parts),
		.msg_control = &rights, .msg_controllen = n ? sizeof(rights) : 0,
	};

	rights.header.cmsg_len = CMSG_LEN(n * sizeof(fd));
	rights.header.cmsg_level = SOL_SOCKET;
	rights.header.cmsg_type = SCM_RIGHTS;
	memcpy(CMSG_DATA(&rights.header), fds, sizeof(fds));
	must(sendmsg(channel[0], &message, MSG_DONTWAIT) == (ssize_t)length, "cannot send");
}

static int model_refusal(uint64_t op)
{
	unsigned int i, n = 0;

	if (op < BROKER_OPEN || op > BROKER_LEASE_TIMES || (op == BROKER_SNAPSHOT && !snapshots))
		return EPERM;
	for (i = 0; i < ASKS; i++)
		n += asks[i].task && asks[i].header.op == op;
	return n < AT_A_TIME ? 0 : EAGAIN;
}

static void begin(struct ask *ask, struct input *input)
{
	const unsigned int descriptors = rarely(input, 16) ? choose(input, 3) : 1;
	const int type = rarely(input, 16) ? SOCK_STREAM : SOCK_SEQPACKET;
	int ends[2], refusal;
	size_t length;

	ask->header.op = make_number(input, BROKER_OPS + 1);
	ask->header.number = make_number(input, PATHS + 1);
	buffer_empty(&ask->bytes);
	make_bytes(&ask->bytes, input);
	length = rarely(input, 16) ? choose(input, sizeof(ask->header)) :
				     sizeof(ask->header) + ask->bytes.length;
	refusal = model_refusal(ask->header.op);
	must(!socketpair(AF_UNIX, type, 0, ends), "no sockets");
	send_packet(ask, length, ends[1], descriptors);
	close(ends[1]);
	started = NULL;
	broker_serve(channel[1]);
	ask->socket = ends[0];
	if (descriptors != 1 || type != SOCK_SEQPACKET || length < sizeof(ask->header) ||
	    ask->bytes.length > BROKER_BYTES)
		expect_end(ask->socket);
	else if (refusal)
		expect_answer(ask, refusal, NULL);
	else
		must((ask->task = started), "a valid request is not served");
	must(ask->task == started, "an invalid request is served");
}

static void cancel(struct ask *ask)
{
	close(ask->socket);
	ask->socket = -1;
	broker_serve(channel[1]);
}

static void configure(struct input *input)
{
	if (!*files->path) {
		make_files();
		broker.wake = eventfd(0, EFD_NONBLOCK);
		must(!socketpair(AF_UNIX, SOCK_SEQPACKET, 0, channel), "no sockets");
	}
	snapshots = choose(input, 2);
	memset(broker.handlers, 0, sizeof(broker.handlers));
	paths_serve(geteuid());
	privileged_allow(&(struct settings){ .snapshot = snapshots ? SETTING_YES : SETTING_NO });
	must(!whole_file_write(files[METRICS].path, "", 0) &&
	     !whole_file_write(files[SOCKET].path, "", 0), "no files");
	exists[METRICS] = true;
	exists[SOCKET] = true;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	struct input input = { bytes, bytes + size };
	unsigned int descriptors, others, steps;
	struct ask *ask;

	configure(&input);
	descriptors = entries("/proc/self/fd");
	others = entries(work) - 2;
	for (steps = 0; steps < 32 && input.at < input.end; steps++) {
		ask = &PICK(&input, asks);
		if (!ask->task)
			begin(ask, &input);
		else if (ask->socket >= 0 && rarely(&input, 4))
			cancel(ask);
		else
			finish(ask);
	}
	for (ask = asks; ask < asks + ASKS; ask++) {
		if (ask->task)
			finish(ask);
		buffer_free(&ask->bytes);
	}
	must(entries("/proc/self/fd") == descriptors, "a descriptor is left open");
	must(entries(work) == others + exists[METRICS] + exists[SOCKET], "a file is left behind");
	return 0;
}
