// SPDX-License-Identifier: GPL-2.0
#include <sys/sysmacros.h>
#include "machine/device.h"
#include "machine/process.h"

#define MISC_MAJOR 10

static struct inode character_device = { .i_mode = S_IFCHR | 0600 };

static ssize_t misc_write(struct open_file *open, const void *bytes, size_t size)
{
	struct file *file = (void *)open;

	return file->f_op->write ? file->f_op->write(file, bytes, size, NULL) : -EINVAL;
}

static long misc_ioctl(struct open_file *open, unsigned long request, void *argument)
{
	struct file *file = (void *)open;

	return file->f_op->unlocked_ioctl(file, request, (unsigned long)argument);
}

static short misc_poll(struct open_file *open, bool watch)
{
	struct file *file = (void *)open;

	return file->f_op->poll ? file->f_op->poll(file, watch ? (void *)file : NULL) : POLLIN | POLLOUT;
}

static void misc_close(struct open_file *open)
{
	struct file *file = (void *)open;

	if (file->f_op->release)
		file->f_op->release(file->f_inode, file);
}

static const struct file_ops misc_ops = {
	.write = misc_write,
	.ioctl = misc_ioctl,
	.poll = misc_poll,
	.close = misc_close,
};

static int misc_open(void *context, int flags, struct open_file **open)
{
	const struct miscdevice *misc = context;
	struct file *file = file_new(&misc_ops, sizeof(*file));
	int error;

	file->f_cred = &init_cred;
	file->f_inode = &character_device;
	file->f_op = misc->fops;
	error = file->f_op->open ? file->f_op->open(file->f_inode, file) : 0;
	if (error)
		free(file);
	else
		*open = &file->open;
	return error;
}

int misc_register(struct miscdevice *misc)
{
	char path[64];

	snprintf(path, sizeof(path), "/dev/%s", misc->name);
	device_add(this_host, path, S_IFCHR, makedev(MISC_MAJOR, misc->minor), misc_open, misc);
	return 0;
}

struct file *get_file(struct file *file)
{
	file->open.opens++;
	return file;
}

struct file *fget(int fd)
{
	struct file *file = file_of(fd, &misc_ops);

	return file ? get_file(file) : NULL;
}

/* A file that can do nothing keeps the place. */
int get_unused_fd_flags(int flags)
{
	static const struct file_ops none;

	return file_install(file_new(&none, sizeof(struct open_file)), flags);
}

void fd_install(int fd, struct file *file)
{
	file_put(xchg(&this_process->files[fd].file, &file->open));
}
