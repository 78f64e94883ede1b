/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_NATIVE_H
#define _SYSTEM_NATIVE_H

/*
 * One host's kernel as a process, in real time. Real programs and the real network take the
 * place of the simulated ones. The linker diverts the calls that differ: see ../rules.mk.
 */

#include <sys/epoll.h>
#include <sys/socket.h>
#include "machine/host.h"

#define HOST (&hosts[1])

/* Begins the function that gets other files' calls of @name. The original is __real_@name. */
#define DIVERT(type, name, ...)					\
	typeof(name) __real_##name, __wrap_##name;		\
	type __wrap_##name(__VA_ARGS__)

/* Diverted, too. The kernel's headers that declare them do not mix with libc's. */
struct sock_fprog_kern;
struct work_struct;
int bpf_prog_create(struct sock_fprog_kern **to, struct sock_fprog_kern *program);
void cond_resched(void);
void paxos_apply_work(struct work_struct *work);

/* loop.c. Also updates world_now. */
uint64_t loop_now(void);
void loop_open(void);
/* Wake @waiters whenever @fd gets one of these @events of epoll, until it is closed. */
void loop_watch(int fd, uint32_t events, struct waiters *waiters);
void loop_wait(struct waiters *waiters);
/* In a task: let the others run, if it has had its share. */
void loop_share(void);

/* Unless the process is root, a sysctl limits the buffer. */
static inline void buffer_grow(int fd, int forced, int plain, int size)
{
	if (setsockopt(fd, SOL_SOCKET, forced, &size, sizeof(size)))
		setsockopt(fd, SOL_SOCKET, plain, &size, sizeof(size));
}

/* bridge.c. @name is that of an abstract Unix socket. */
void bridge_open(const char *name);

/*
 * account.c. What the processor's time goes to. bench/native/meter.py has the same list.
 * All but the first is the modules' code, with the kernel APIs that it calls.
 */
enum account {
	ACCOUNT_MACHINE,	/* system calls, the bridge and the event loop */
	ACCOUNT_COMMANDS,	/* netlink commands, and reading their answers */
	ACCOUNT_DATAGRAMS,	/* those received */
	ACCOUNT_APPLYING,	/* the worker that hands the log to the store */
	ACCOUNT_STORE,		/* within that, the store's state machine */
	ACCOUNT_OTHER,		/* timers, and the other workers */
	ACCOUNTS,
};

/* The file @path has the nanoseconds of each account so far, in 64 bits. */
void accounts_open(const char *path);
/* Returns the account that was charged until now. */
enum account account_switch(enum account account);

#define CHARGED(which, statement) do {				\
	const enum account before_ = account_switch(which);	\
								\
	statement;						\
	account_switch(before_);				\
} while (0)

#endif
