// SPDX-License-Identifier: GPL-2.0
/* A process's table of descriptors, and its standard three. */

#include <fcntl.h>
#include <malloc.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include "file.h"
#include "process.h"

void *file_new(const struct file_ops *ops, size_t size)
{
	struct open_file *file = calloc(1, size);

	*file = (struct open_file){ .ops = ops, .opens = 1, .pins = 1 };
	return file;
}

void file_unpin(struct open_file *file)
{
	if (--file->pins)
		return;
	waiters_wake(&file->waiters);
	free(file);
}

void file_put(struct open_file *file)
{
	if (--file->opens)
		return;
	if (file->ops->close)
		file->ops->close(file);
	file_unpin(file);
}

static int file_install_from(int fd, struct open_file *file, int flags)
{
	struct descriptor *files = this_process->files;

	while (fd < FILES_MAX && files[fd].file)
		fd++;
	if (fd == FILES_MAX)
		fail("%s leaks descriptors", this_process->argv[0]);
	files[fd] = (struct descriptor){ file, flags & O_CLOEXEC };
	return fd;
}

int file_install(struct open_file *file, int flags)
{
	file->flags |= flags & O_NONBLOCK;
	return file_install_from(0, file, flags);
}

void *file_of(int fd, const struct file_ops *ops)
{
	struct open_file *file = fd >= 0 && fd < FILES_MAX ? this_process->files[fd].file : NULL;

	return file && (!ops || file->ops == ops) ? file : NULL;
}

short file_poll(struct open_file *file, bool watch)
{
	if (watch)
		task_watch(&file->waiters);
	return file->ops->poll ? file->ops->poll(file, watch) : POLLIN | POLLOUT;
}

bool file_await(struct open_file *file, uint64_t deadline)
{
	if (file->flags & O_NONBLOCK || deadline_passed(deadline))
		return false;
	file_poll(file, true);
	process_block(deadline);
	return true;
}

static void descriptor_close(struct descriptor *descriptor)
{
	struct open_file *file = descriptor->file;

	descriptor->file = NULL;
	if (file)
		file_put(file);
}

void files_close(struct process *process, bool on_exec)
{
	int fd;

	for (fd = 0; fd < FILES_MAX; fd++)
		if (!on_exec || process->files[fd].close_on_exec)
			descriptor_close(&process->files[fd]);
}

void files_inherit(struct process *child)
{
	int fd;

	for (fd = 0; fd < FILES_MAX; fd++) {
		child->files[fd] = this_process->files[fd];
		if (child->files[fd].file)
			child->files[fd].file->opens++;
	}
}

void files_abandon(struct process *process)
{
	struct open_file *file;
	int fd;

	for (fd = 0; fd < FILES_MAX; fd++) {
		file = process->files[fd].file;
		if (file && !--file->opens && file->ops->abandon)
			file->ops->abandon(file);
	}
}

LIBC(int, close, int fd)
{
	if (!file_of(fd, NULL))
		return libc_result(-EBADF);
	descriptor_close(&this_process->files[fd]);
	return 0;
}

static int file_duplicate(int fd, int least, int flags)
{
	struct open_file *file = file_of(fd, NULL);

	if (!file)
		return libc_result(-EBADF);
	file->opens++;
	return file_install_from(least, file, flags);
}

LIBC(int, dup, int fd)
{
	return file_duplicate(fd, 0, 0);
}

LIBC(int, dup3, int fd, int to, int flags)
{
	struct open_file *file = file_of(fd, NULL), *old = file_of(to, NULL);

	if (!file)
		return libc_result(-EBADF);
	file->opens++;
	this_process->files[to] = (struct descriptor){ file, flags & O_CLOEXEC };
	if (old)
		file_put(old);
	return to;
}

LIBC(int, dup2, int fd, int to)
{
	return fd == to && file_of(fd, NULL) ? to : __wrap_dup3(fd, to, 0);
}

LIBC(int, fcntl, int fd, int command, ...)
{
	const int settable = O_NONBLOCK | O_DIRECT | O_APPEND | O_ASYNC;
	struct open_file *file = file_of(fd, NULL);
	va_list args;
	int value;

	if (!file)
		return libc_result(-EBADF);
	if (command == F_GETFL)
		return file->flags;
	va_start(args, command);
	value = va_arg(args, int);
	va_end(args);
	if (command == F_DUPFD_CLOEXEC)
		return file_duplicate(fd, value, O_CLOEXEC);
	if (command == F_SETFD)
		this_process->files[fd].close_on_exec = value & FD_CLOEXEC;
	else if (command == F_SETFL)
		file->flags = (file->flags & ~settable) | (value & settable);
	else if ((command != F_SETOWN && command != F_SETSIG) || !file->ops->ioctl ||
		 file->ops->ioctl(file, command, &value))
		fail("fcntl %d is not simulated", command);
	return 0;
}

LIBC(ssize_t, read, int fd, void *bytes, size_t size)
{
	struct open_file *file;
	ssize_t n;

	process_call();
	do {
		file = file_of(fd, NULL);
		n = file && file->ops->read ? file->ops->read(file, bytes, size) : -EBADF;
	} while (n == -EAGAIN && file_await(file, FOREVER));
	return libc_result(n);
}

LIBC(ssize_t, write, int fd, const void *bytes, size_t size)
{
	struct open_file *file;
	ssize_t n;

	process_call();
	do {
		file = file_of(fd, NULL);
		n = file && file->ops->write ? file->ops->write(file, bytes, size) : -EBADF;
	} while (n == -EAGAIN && file_await(file, FOREVER));
	return libc_result(n);
}

static ssize_t null_read(struct open_file *file, void *bytes, size_t size)
{
	return 0;
}

static ssize_t null_write(struct open_file *file, const void *bytes, size_t size)
{
	return size;
}

int null_install(int flags)
{
	static const struct file_ops ops = { .read = null_read, .write = null_write };

	return file_install(file_new(&ops, sizeof(struct open_file)), flags);
}

/* Input and output are kept in the process that the administrator has started. */
struct standard_file {
	struct open_file file;
	struct process *process;
	struct output *output;
};

static ssize_t standard_read(struct open_file *file, void *bytes, size_t size)
{
	struct process *process = this_process;

	if (!process->typed)
		return 0;
	while (!*process->typed) {
		task_watch(&process->changed);
		process_block(FOREVER);
	}
	size = strnlen(process->typed, size);
	memcpy(bytes, process->typed, size);
	process->typed += size;
	return size;
}

LIBC(int, isatty, int fd)
{
	return !fd && this_process->typed;
}

static ssize_t standard_write(struct open_file *file, const void *bytes, size_t size)
{
	struct output *output = ((struct standard_file *)file)->output;
	struct process *process = ((struct standard_file *)file)->process;
	char *end;

	/* Here realloc() always copies. */
	if (malloc_usable_size(output->text) <= output->length + size)
		output->text = realloc(output->text, 2 * output->length + size + 1);
	memcpy(output->text + output->length, bytes, size);
	output->length += size;
	output->text[output->length] = '\0';
	while (output == &process->err && process->heard &&
	       (end = strchr(output->text + output->shown, '\n'))) {
		*end = '\0';
		process->heard(process, output->text + output->shown);
		*end = '\n';
		output->shown = end + 1 - output->text;
	}
	return size;
}

void files_open_standard(struct process *process)
{
	static const struct file_ops ops = { .read = standard_read, .write = standard_write };
	struct standard_file *standard;
	int fd;

	process->out.text = strdup("");
	process->err.text = strdup("");
	for (fd = 0; fd < 3; fd++) {
		standard = file_new(&ops, sizeof(*standard));
		standard->process = process;
		standard->output = fd == 2 ? &process->err : &process->out;
		process->files[fd].file = &standard->file;
	}
}
