/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_FILE_H
#define _SYSTEM_FILE_H

/* What a descriptor refers to. Each kind embeds a struct open_file at its start. */

#include <poll.h>
#include <sys/types.h>
#include <time.h>
#include "schedule.h"

struct open_file;

/*
 * @read and @write return a negative errno, and -EAGAIN instead of waiting for data or room.
 * With @watch, @poll also has the task watch what it depends on besides file.waiters.
 * @abandon is called instead of @close when the power fails.
 */
struct file_ops {
	ssize_t (*read)(struct open_file *file, void *bytes, size_t size);
	ssize_t (*write)(struct open_file *file, const void *bytes, size_t size);
	long (*ioctl)(struct open_file *file, unsigned long request, void *argument);
	short (*poll)(struct open_file *file, bool watch);
	void (*close)(struct open_file *file);
	void (*abandon)(struct open_file *file);
};

/* It is closed when @opens falls to 0, and freed when @pins has, too. A device has @kind and @number. */
struct open_file {
	const struct file_ops *ops;
	unsigned int opens, pins;
	int flags;
	mode_t kind;
	dev_t number;
	struct waiters waiters;
};

void *file_new(const struct file_ops *ops, size_t size);
void file_put(struct open_file *file);
void file_unpin(struct open_file *file);
/* Takes over @file. @flags: O_CLOEXEC and O_NONBLOCK. Returns the descriptor, as libc does. */
int file_install(struct open_file *file, int flags);
/* NULL unless @fd is open and, if there are @ops, of that kind. */
void *file_of(int fd, const struct file_ops *ops);
short file_poll(struct open_file *file, bool watch);
/* After -EAGAIN: wait for a change. Returns false if the caller must not wait any more. */
bool file_await(struct open_file *file, uint64_t deadline);

void files_open_standard(struct process *process);
/* The child of a fork gets the descriptors of this process. */
void files_inherit(struct process *child);
int null_install(int flags);
void files_close(struct process *process, bool on_exec);
void files_abandon(struct process *process);

int __wrap_close(int fd);
ssize_t __wrap_read(int fd, void *bytes, size_t size);
ssize_t __wrap_write(int fd, const void *bytes, size_t size);

static inline uint64_t nanoseconds(const struct timespec *time)
{
	return time->tv_sec * SECOND + time->tv_nsec;
}

#endif
