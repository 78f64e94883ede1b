// SPDX-License-Identifier: GPL-2.0
/*
 * The process's own clock costs a system call, so stretches are timed by the wall clock. Only after
 * a long one does it ask how much of that time the process was off its processor.
 */

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>
#include "kv/core/store.h"
#include "machine/file.h"
#include "native.h"

#define LONG_STRETCH (8 * MICROSECOND)

static uint64_t *spent, since;
static enum account charged;

/* For how long the process has not run since the last call. */
static uint64_t time_away(void)
{
	static int64_t known;
	const int64_t before = known;
	struct timespec ran;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &ran);
	known = loop_now() - nanoseconds(&ran);
	return MAX(known - before, 0);
}

void accounts_open(const char *path)
{
	const size_t size = ACCOUNTS * sizeof(*spent);
	const int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);

	if (fd < 0 || ftruncate(fd, size))
		fail("%s: %m", path);
	spent = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (spent == MAP_FAILED)
		fail("%s: %m", path);
	close(fd);
	time_away();
	since = world_now;
}

enum account account_switch(enum account account)
{
	const enum account before = charged;
	const uint64_t stretch = loop_now() - since;
	const uint64_t away = stretch > LONG_STRETCH ? time_away() : 0;

	spent[before] += stretch - MIN(away, stretch);
	since = world_now;
	charged = account;
	return before;
}

/* A task goes on with the account that it had. */
DIVERT(void, task_block, uint64_t deadline)
{
	CHARGED(ACCOUNT_MACHINE, __real_task_block(deadline));
}

DIVERT(void, paxos_apply_work, struct work_struct *work)
{
	CHARGED(ACCOUNT_APPLYING, __real_paxos_apply_work(work));
}

DIVERT(int, kv_apply, struct kv_store *store, u64 slot, const void *bytes, u32 len,
	struct kv_result *result)
{
	int error;

	CHARGED(ACCOUNT_STORE, error = __real_kv_apply(store, slot, bytes, len, result));
	return error;
}
