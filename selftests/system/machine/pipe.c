// SPDX-License-Identifier: GPL-2.0
/* Pipes. They are never full. */

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "file.h"
#include "process.h"

/*
 * @other is NULL once that is closed. Only the end for reading has @bytes.
 * With O_ASYNC, the process group -@owner gets @signal when the other end is closed.
 */
struct pipe_end {
	struct open_file file;
	struct pipe_end *other;
	char *bytes;
	size_t size;
	int owner, signal;
};

static ssize_t pipe_read(struct open_file *file, void *bytes, size_t size)
{
	struct pipe_end *end = (void *)file;

	if (!end->size)
		return end->other ? -EAGAIN : 0;
	size = MIN(size, end->size);
	memcpy(bytes, end->bytes, size);
	end->size -= size;
	memmove(end->bytes, end->bytes + size, end->size);
	return size;
}

static short pipe_poll(struct open_file *file, bool watch)
{
	const struct pipe_end *end = (void *)file;

	return (end->size ? POLLIN : 0) | (end->other ? 0 : POLLHUP);
}

static ssize_t pipe_write(struct open_file *file, const void *bytes, size_t size)
{
	struct pipe_end *reader = ((struct pipe_end *)file)->other;

	if (!reader) {
		process_signal(this_process, SIGPIPE);
		process_call();
		return -EPIPE;
	}
	reader->bytes = realloc(reader->bytes, reader->size + size + 1);
	memcpy(reader->bytes + reader->size, bytes, size);
	reader->size += size;
	waiters_wake(&reader->file.waiters);
	return size;
}

/* For fcntl(). */
static long pipe_control(struct open_file *file, unsigned long command, void *value)
{
	struct pipe_end *end = (void *)file;

	if (command != F_SETOWN && command != F_SETSIG)
		return -ENOTTY;
	*(command == F_SETOWN ? &end->owner : &end->signal) = *(int *)value;
	return 0;
}

static void pipe_close(struct open_file *file)
{
	struct pipe_end *end = (void *)file;

	free(end->bytes);
	if (!end->other)
		return;
	for (struct process *process = this_host->processes; process; process = process->next)
		if (end->other->file.flags & O_ASYNC && process->group == -end->other->owner)
			process_signal(process, end->other->signal);
	end->other->other = NULL;
	waiters_wake(&end->other->file.waiters);
}

LIBC(int, pipe2, int *fds, int flags)
{
	static const struct file_ops ops[] = {
		{ .read = pipe_read, .poll = pipe_poll, .ioctl = pipe_control, .close = pipe_close },
		{ .write = pipe_write, .ioctl = pipe_control, .close = pipe_close },
	};
	struct pipe_end *reader = file_new(&ops[0], sizeof(*reader));

	reader->other = file_new(&ops[1], sizeof(*reader));
	reader->other->other = reader;
	fds[0] = file_install(&reader->file, flags);
	fds[1] = file_install(&reader->other->file, flags);
	return 0;
}
