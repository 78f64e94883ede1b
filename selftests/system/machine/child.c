// SPDX-License-Identifier: GPL-2.0
/*
 * fork() and what follows it. The child has its own stack and static variables, but shares the
 * heap with its parent: it may allocate, but must not change or free what the parent has.
 */

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include "fiber.h"
#include "file.h"
#include "image.h"
#include "process.h"

/* The frames of the caller in @parent begin at @frames. The child's own take their place. */
struct vfork {
	struct task *parent;
	const void *frames;
};

/* Returns NULL in the child. */
static struct process *process_fork(void)
{
	struct process *parent = this_process, *child = process_new(this_host);
	long *variables = NULL;
	size_t n = 0;

	child->group = parent->group;
	child->parent = parent;
	child->sibling = parent->children;
	parent->children = child;
	child->argv = parent->argv;
	memcpy(child->environment, parent->environment, sizeof(child->environment));
	memcpy(child->streams, parent->streams, sizeof(child->streams));
	child->blocked = parent->blocked;
	child->ignored = parent->ignored;
	child->owner = parent->owner;
	child->cgroup = parent->cgroup;
	child->image = parent->image;
	child->forked = true;
	files_inherit(child);
	if (child->image)
		variables = image_share(child->image, &n);
	if (!fiber_fork(process_add_thread(child, this_task->run, NULL)->fiber, variables, n))
		return child;
	process_call();
	return NULL;
}

LIBC(pid_t, fork, void)
{
	const struct process *child;

	process_call();
	child = process_fork();
	return child ? child->pid : 0;
}

/* Of the memory that the two would share, this passes on only the stack. */
LIBC(pid_t, vfork, void)
{
	struct process *child;

	process_call();
	child = process_fork();
	if (!child)
		return 0;
	child->vfork = malloc(sizeof(*child->vfork));
	*child->vfork = (struct vfork){ this_task, __builtin_dwarf_cfa() };
	while (child->vfork)
		task_block(FOREVER);
	process_call();
	return child->pid;
}

void vfork_end(struct process *process)
{
	struct vfork *wait = process->vfork;

	if (!wait)
		return;
	process->vfork = NULL;
	fiber_share(wait->parent->fiber, wait->frames);
	task_wake(wait->parent);
	free(wait);
}

/* Returns 0 if it would have to wait. */
static pid_t child_reap(pid_t pid, int *status)
{
	struct process **link, *child;
	pid_t result = -ECHILD;

	for (link = &this_process->children; (child = *link); link = &child->sibling) {
		if (pid != -1 && pid != child->pid)
			continue;
		result = 0;
		if (!child->ended)
			continue;
		*link = child->sibling;
		if (status)
			*status = child->killed ? child->status - 128 : W_EXITCODE(child->status & 255, 0);
		return child->pid;
	}
	return result;
}

/* WUNTRACED reports no stops. */
LIBC(pid_t, waitpid, pid_t pid, int *status, int options)
{
	pid_t result;

	if (!pid || pid < -1 || options & ~(WNOHANG | WUNTRACED))
		fail("this use of waitpid is not simulated");
	process_call();
	while (!(result = child_reap(pid, status)) && !(options & WNOHANG)) {
		task_watch(&this_process->changed);
		process_block(FOREVER);
	}
	return libc_result(result);
}

/* This process if @pid is 0, or a child. */
static struct process *relative_find(pid_t pid)
{
	struct process *child = this_process->children;

	if (!pid || pid == this_process->pid)
		return this_process;
	while (child && child->pid != pid)
		child = child->sibling;
	return child;
}

struct pid_file {
	struct open_file file;
	struct process *process;
};

static short pidfd_poll(struct open_file *file, bool watch)
{
	struct process *process = ((struct pid_file *)file)->process;

	if (watch)
		task_watch(&process->changed);
	return process->ended ? POLLIN : 0;
}

int pidfd_install(int pid)
{
	static const struct file_ops ops = { .poll = pidfd_poll };
	struct process *process = relative_find(pid);
	struct pid_file *open;

	if (!process)
		return libc_result(-ESRCH);
	open = file_new(&ops, sizeof(*open));
	open->process = process;
	return file_install(&open->file, O_CLOEXEC);
}

LIBC(pid_t, getppid, void)
{
	return this_process->parent ? this_process->parent->pid : 1;
}

LIBC(pid_t, getpgid, pid_t pid)
{
	const struct process *process = relative_find(pid);

	return libc_result(process ? process->group : -ESRCH);
}

LIBC(pid_t, getpgrp, void)
{
	return this_process->group;
}

LIBC(int, setpgid, pid_t pid, pid_t group)
{
	struct process *process = relative_find(pid);

	if (process)
		process->group = group ?: process->pid;
	return libc_result(process ? 0 : -ESRCH);
}

LIBC(pid_t, setsid, void)
{
	this_process->group = this_process->pid;
	return this_process->pid;
}
