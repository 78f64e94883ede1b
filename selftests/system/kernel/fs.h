/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_FS_H
#define _KERNEL_FS_H

/* The files of character devices. Programs and the kernel share one address space. */

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include "machine/file.h"
#include "sched.h"

#define __user

typedef struct { uid_t val; } kuid_t;
typedef struct { gid_t val; } kgid_t;
typedef struct poll_table poll_table;

struct inode {
	mode_t i_mode;
	kuid_t i_uid;
};

struct file {
	struct open_file open;
	const struct cred *f_cred;
	struct inode *f_inode;
	const struct file_operations *f_op;
	void *private_data;
};

struct file_operations {
	void *owner, *compat_ioctl;
	int (*open)(struct inode *inode, struct file *file);
	int (*release)(struct inode *inode, struct file *file);
	ssize_t (*write)(struct file *file, const char *bytes, size_t size, loff_t *position);
	long (*unlocked_ioctl)(struct file *file, unsigned int command, unsigned long argument);
	__poll_t (*poll)(struct file *file, poll_table *table);
};

struct miscdevice {
	int minor;
	const char *name;
	const struct file_operations *fops;
};

int misc_register(struct miscdevice *misc);
/* NULL unless @fd is a file of a struct miscdevice. */
struct file *fget(int fd);
struct file *get_file(struct file *file);
int get_unused_fd_flags(int flags);
void fd_install(int fd, struct file *file);

#define MISC_DYNAMIC_MINOR		255
#define misc_deregister(misc)		((void)(misc))
#define compat_ptr_ioctl		NULL
#define nonseekable_open(inode, file)	0
#define file_inode(file)		((file)->f_inode)
#define fput(file)			file_put(&(file)->open)
#define put_unused_fd			__wrap_close
#define poll_wait(file, queue, table)	((table) ? task_watch(queue) : (void)0)
#define copy_from_user(to, from, size)	(memcpy(to, from, size), 0)
#define copy_to_user			copy_from_user

#endif
