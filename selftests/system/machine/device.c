// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdarg.h>
#include <sys/stat.h>
#include "device.h"
#include "process.h"
#include "tree.h"

struct waiters device_added;

void device_add(struct host *host, const char *path, mode_t kind, dev_t number, device_open_t *open,
		void *context)
{
	struct inode *inode;

	tree_write(host, path, "");
	inode = tree_find(host, path);
	inode->mode = kind | 0600;
	inode->device = (struct device_node){ number, open, context };
	waiters_wake(&device_added);
}

void device_describe(const char *path, const char *format, ...)
{
	char text[200];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	tree_write(this_host, path, text);
}

void device_forget(const char *path)
{
	tree_remove(this_host, path);
}

struct block_file *block_file_of(int fd)
{
	struct open_file *file = file_of(fd, NULL);

	return file && file->kind == S_IFBLK ? (void *)file : NULL;
}

int device_open(const struct device_node *node, mode_t kind, int flags)
{
	struct open_file *file;
	int error;

	process_call();
	error = node->open(node->context, flags, &file);
	if (error)
		return libc_result(error);
	file->flags = flags & (O_ACCMODE | O_DIRECT);
	file->kind = kind & S_IFMT;
	file->number = node->number;
	return file_install(file, flags);
}

LIBC(int, ioctl, int fd, unsigned long request, ...)
{
	struct open_file *file = file_of(fd, NULL);
	void *argument;
	va_list args;
	long result;

	if (!file || !file->ops->ioctl)
		return libc_result(file ? -ENOTTY : -EBADF);
	va_start(args, request);
	argument = va_arg(args, void *);
	va_end(args);
	/* The driver may sleep, and another thread close the descriptor. */
	file->opens++;
	result = file->ops->ioctl(file, request, argument);
	file_put(file);
	return libc_result(result);
}
