// SPDX-License-Identifier: GPL-2.0
/*
 * Answers the kernel's requests for locks, one after the other. Whoever has to wait
 * is left in journal->waits, and looked at again when somebody has changed a lock.
 *
 * What the kernel wants of an answer: fs/dlm/plock.c. Three things are not obvious:
 * - An answer to who waits is found by its content; if there is nobody any more, it is
 *   ignored. Other answers belong to the oldest request of the lockspace.
 * - Up to Linux 6.5, a process that is killed while it waits closes the file for its
 *   owner. A process that closes the file while another thread waits looks the same.
 *   So who waited is told to try again, and does so if it is alive.
 * - Later, a process that is interrupted asks whether its request still waits.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "base/clock.h"
#include "base/say.h"
#include "dlm/plock/server.h"

#define AGAIN_MS	200
#define UNNAMED_S	30	/* how long a request waits for its lockspace */
#define TRY_AGAIN	1	/* the kernel's FILE_LOCK_DEFERRED */

/* --- Answers ---------------------------------------------------------------- */

/* The process that asked for @ticket will not hear of it. */
static void forget(struct plocks *plocks, uint64_t ticket)
{
	unsigned int i;

	for (i = 0; i < plocks->waits; i++)
		if (plocks->journal->waits[i].ticket == ticket)
			journal_set(&plocks->journal->waits[i], JOURNAL_FREE);
}

/* Also done by the next program, if this one dies amid it. */
static void send_answer(struct plocks *plocks, struct journal_record *record)
{
	const struct dlm_plock_info *info = &record->info;

	if (info->optype == PLOCK_OP_CANCEL && !info->rv)
		forget(plocks, record->ticket);
	if (!(info->flags & DLM_PLOCK_FL_CLOSE) &&
	    write(plocks->device, info, sizeof(*info)) != sizeof(*info))
		say_error("the kernel rejects the reply to a lock request: %s",
			  strerror(errno));
	journal_set(record, JOURNAL_FREE);
}

static void answer(struct plocks *plocks, struct journal_record *record, int rv)
{
	record->info.rv = rv;
	journal_set(record, JOURNAL_ANSWERED);
	send_answer(plocks, record);
}

/* --- Requests --------------------------------------------------------------- */

/*
 * The store could not be asked. @record stays as it is, to be tried again, unless
 * there is no hope. Returns whether it was answered.
 */
static bool fail(struct plocks *plocks, struct journal_record *record, int error)
{
	if (error != plocks->said)
		say_warning("locks have to wait: %s", plocks->store.error);
	plocks->said = error;
	plocks->again = true;
	if (error != -EHOSTDOWN && error != -EBADMSG &&
	    (error != -ENOSPC || record->info.optype != DLM_PLOCK_OP_LOCK))
		return false;
	answer(plocks, record, -ENOLCK);
	return true;
}

static struct lock lock_of(const struct space *space,
			   const struct journal_record *record)
{
	return (struct lock){
		.session = space->session,
		.owner = record->info.owner,
		.ticket = record->ticket,
		.start = record->info.start,
		.end = record->info.end,
		.pid = record->info.pid,
		.host = space->self,
		.ex = record->info.ex,
	};
}

static int change(struct plocks *plocks, struct space *space,
		  space_request request, const struct journal_record *record,
		  int *result)
{
	struct lock want = lock_of(space, record);
	int error = space_change(space, &plocks->store, record->info.number,
				 request, &want, &plocks->locks, result);

	if (!error)
		plocks->said = 0;
	return error;
}

/* News of the locks of @space come from now on. */
static int watch(struct plocks *plocks, struct space *space)
{
	char prefix[SPACE_KEY_MAX];
	int error;

	space_prefix(space->name, prefix);
	error = store_watch(&plocks->store, prefix);
	space->watched = !error;
	return error;
}

/*
 * A request that waits, or is about to: answer it if it need not any more. Once the
 * watch has begun, look again: the lock may have been free before.
 */
static void serve_wait(struct plocks *plocks, struct space *space,
		       struct journal_record *record)
{
	struct lock want = lock_of(space, record);
	bool waits, again;
	int error, result;

	do {
		error = change(plocks, space, locks_wait, record, &result);
		waits = !error && result >= 0 &&
			locks_waits(&plocks->locks.locks, &want);
		again = waits && !space->watched;
		if (again)
			error = watch(plocks, space);
	} while (again && !error);
	if (error)
		fail(plocks, record, error);
	else if (!waits)
		answer(plocks, record, result < 0 ? result : 0);
}

static struct journal_record *free_wait(struct plocks *plocks)
{
	unsigned int i;

	for (i = 0; i < JOURNAL_WAITS; i++)
		if (plocks->journal->waits[i].stage == JOURNAL_FREE)
			break;
	if (i == JOURNAL_WAITS)
		return NULL;
	if (i >= plocks->waits)
		plocks->waits = i + 1;
	return &plocks->journal->waits[i];
}

/* Make room for the next request: this one may take long. */
static bool begin_wait(struct plocks *plocks, struct space *space,
		       struct journal_record *record)
{
	struct journal_record *wait = free_wait(plocks);

	if (!wait) {
		answer(plocks, record, -ENOLCK);
		return true;
	}
	wait->info = record->info;
	wait->ticket = record->ticket = ++plocks->journal->ticket;
	journal_set(wait, JOURNAL_OPEN);
	journal_set(record, JOURNAL_FREE);
	serve_wait(plocks, space, wait);
	return true;
}

static bool is_wait_of(const struct journal_record *wait,
		       const struct dlm_plock_info *info)
{
	return wait->stage == JOURNAL_OPEN && wait->info.fsid == info->fsid &&
	       wait->info.number == info->number &&
	       wait->info.owner == info->owner;
}

static bool lock(struct plocks *plocks, struct space *space,
		 struct journal_record *record)
{
	int error, result;

	if (record->info.wait)
		return begin_wait(plocks, space, record);
	error = change(plocks, space, locks_lock, record, &result);
	if (error)
		return fail(plocks, record, error);
	answer(plocks, record, result < 0 ? result : 0);
	return true;
}

static bool unlock(struct plocks *plocks, struct space *space,
		   struct journal_record *record)
{
	const struct dlm_plock_info *info = &record->info;
	bool closes = info->flags & DLM_PLOCK_FL_CLOSE && !info->start &&
		      info->end == LOCKS_END;
	int error, result;
	unsigned int i;

	error = change(plocks, space, closes ? locks_close : locks_unlock,
		       record, &result);
	if (error)
		return fail(plocks, record, error);
	for (i = 0; closes && i < plocks->waits; i++)
		if (is_wait_of(&plocks->journal->waits[i], info))
			answer(plocks, &plocks->journal->waits[i], TRY_AGAIN);
	answer(plocks, record, result < 0 ? result : 0);
	return true;
}

static bool get(struct plocks *plocks, struct space *space,
		struct journal_record *record)
{
	struct lock want = lock_of(space, record);
	struct dlm_plock_info *info = &record->info;
	const struct lock *held;
	int error;

	error = space_look(space, &plocks->store, info->number, true,
			   &plocks->locks);
	if (error)
		return fail(plocks, record, error);
	held = locks_conflict(&plocks->locks.locks, &want);
	if (held) {
		info->ex = held->ex;
		info->pid = held->pid;
		info->nodeid = held->host;
		info->start = held->start;
		info->end = held->end;
	}
	answer(plocks, record, held != NULL);
	return true;
}

static struct journal_record *find_wait(struct plocks *plocks,
					const struct dlm_plock_info *info)
{
	struct journal_record *wait;
	unsigned int i;

	for (i = 0; i < plocks->waits; i++) {
		wait = &plocks->journal->waits[i];
		if (is_wait_of(wait, info) && wait->info.pid == info->pid &&
		    wait->info.start == info->start &&
		    wait->info.end == info->end && wait->info.ex == info->ex)
			return wait;
	}
	return NULL;
}

/*
 * The answer 0 says that the request will not be answered; -ENOENT, that it was or is.
 * If the store does not know that it waits, it may have got the lock meanwhile.
 */
static bool cancel(struct plocks *plocks, struct space *space,
		   struct journal_record *record)
{
	struct journal_record *wait = find_wait(plocks, &record->info);
	int error, result;

	if (!wait) {
		answer(plocks, record, -ENOENT);
		return true;
	}
	record->ticket = wait->ticket;
	error = change(plocks, space, locks_cancel, wait, &result);
	if (!error && !result) {
		error = change(plocks, space, locks_lock, wait, &result);
		if (!error && result >= 0) {
			answer(plocks, wait, 0);
			answer(plocks, record, -ENOENT);
			return true;
		}
	}
	if (error)
		return fail(plocks, record, error);
	answer(plocks, record, 0);
	return true;
}

/* Returns whether the request is done with. */
static bool serve(struct plocks *plocks, struct space *space,
		  struct journal_record *record)
{
	const struct dlm_plock_info *info = &record->info;

	if (info->start > info->end || info->end > LOCKS_END) {
		answer(plocks, record, -EINVAL);
		return true;
	}
	switch (info->optype) {
	case DLM_PLOCK_OP_LOCK:
		return lock(plocks, space, record);
	case DLM_PLOCK_OP_UNLOCK:
		return unlock(plocks, space, record);
	case DLM_PLOCK_OP_GET:
		return get(plocks, space, record);
	case PLOCK_OP_CANCEL:
		return cancel(plocks, space, record);
	default:
		answer(plocks, record, -EINVAL);
		return true;
	}
}

/* --- Lockspaces ------------------------------------------------------------- */

static struct space *find_space(const struct plocks *plocks, uint32_t id)
{
	struct space *space;

	for (space = plocks->spaces; space; space = space->next)
		if (space->id == id)
			break;
	return space;
}

/* Look at all who wait. */
static void serve_waits(struct plocks *plocks)
{
	struct journal_record *wait;
	struct space *space;
	unsigned int i;

	for (i = 0; i < plocks->waits && !atomic_load(&plocks->ends); i++) {
		wait = &plocks->journal->waits[i];
		space = find_space(plocks, wait->info.fsid);
		if (wait->stage == JOURNAL_OPEN && space)
			serve_wait(plocks, space, wait);
	}
	while (plocks->waits &&
	       plocks->journal->waits[plocks->waits - 1].stage == JOURNAL_FREE)
		plocks->waits--;
}

static void unwatch(struct plocks *plocks, struct space *space)
{
	char prefix[SPACE_KEY_MAX];

	space_prefix(space->name, prefix);
	store_unwatch(&plocks->store, prefix);
	space->watched = false;
}

/* Where nobody waits any more, nothing is news. */
static void unwatch_quiet(struct plocks *plocks)
{
	struct space *space;
	unsigned int i;

	for (space = plocks->spaces; space; space = space->next) {
		for (i = 0; i < plocks->waits; i++)
			if (plocks->journal->waits[i].stage != JOURNAL_FREE &&
			    plocks->journal->waits[i].info.fsid == space->id)
				break;
		if (space->watched && i == plocks->waits)
			unwatch(plocks, space);
	}
}

/* --- The thread ------------------------------------------------------------- */

/* The kernel writes the next request into the journal. */
static bool read_request(struct plocks *plocks)
{
	struct journal_record *record = &plocks->journal->current;

	memset(&record->info, 0, sizeof(record->info));
	record->ticket = 0;
	journal_set(record, JOURNAL_OPEN);
	if (read(plocks->device, &record->info, sizeof(record->info)) ==
	    sizeof(record->info)) {
		plocks->since = clock_s(CLOCK_MONOTONIC);
		return true;
	}
	journal_set(record, JOURNAL_FREE);
	return false;
}

/* Serve the next request. False: there is none, or it has to wait. */
static bool step(struct plocks *plocks)
{
	struct journal_record *record = &plocks->journal->current;
	struct space *space;

	if (record->stage == JOURNAL_FREE && !read_request(plocks))
		return false;
	space = find_space(plocks, record->info.fsid);
	if (space)
		return serve(plocks, space, record);
	if (clock_s(CLOCK_MONOTONIC) < plocks->since + UNNAMED_S)
		return false;
	say_warning("lock request refused: this host is not in lockspace %u",
		    record->info.fsid);
	answer(plocks, record, -ENOLCK);
	return true;
}

static struct space *new_space(const struct plocks *plocks,
			       const struct server_news *news)
{
	struct space *space = calloc(1, sizeof(*space));

	if (!space)
		return NULL;
	memcpy(space->name, news->name, sizeof(space->name));
	space->id = news->id;
	space->self = plocks->self;
	space->life = plocks->life;
	return space;
}

/* Requests are served only when there is a session. Errors: to be tried again. */
static int enter(struct plocks *plocks, const struct server_news *news)
{
	struct space *known = find_space(plocks, news->id), *space = known;
	int error;

	if (!space)
		space = new_space(plocks, news);
	if (!space)
		return -ENOMEM;
	error = space_enter(space, &plocks->store);
	if (!known && error) {
		free(space);
		return error;
	}
	if (!known) {
		space->next = plocks->spaces;
		plocks->spaces = space;
	}
	if (!error && news->sweeps)
		error = space_sweep(space, &plocks->store, &plocks->locks);
	if (!error)
		serve_waits(plocks);
	return error;
}

/* All files there are closed, but the kernel may still have to say so. */
static int leave(struct plocks *plocks, uint32_t id)
{
	struct space *space = find_space(plocks, id), **at;
	struct journal_record *wait;
	unsigned int i;
	int error;

	if (!space)
		return 0;
	while (step(plocks))
		;
	error = space_leave(space, &plocks->store);
	if (error)
		return error;
	for (i = 0; i < plocks->waits; i++) {
		wait = &plocks->journal->waits[i];
		if (wait->stage == JOURNAL_OPEN && wait->info.fsid == id)
			answer(plocks, wait, -ENOLCK);
	}
	if (space->watched)
		unwatch(plocks, space);
	for (at = &plocks->spaces; *at != space; at = &(*at)->next)
		;
	*at = space->next;
	free(space);
	return 0;
}

/* What the main thread has said, in that order. */
static void hear(struct plocks *plocks)
{
	struct server_news *news;
	int error;

	for (;;) {
		pthread_mutex_lock(&plocks->lock);
		news = plocks->news;
		pthread_mutex_unlock(&plocks->lock);
		if (!news)
			return;
		error = *news->name ? enter(plocks, news) :
				      leave(plocks, news->id);
		if (error) {
			plocks->again = true;
			return;
		}
		pthread_mutex_lock(&plocks->lock);
		plocks->news = news->next;
		if (!plocks->news)
			plocks->last = &plocks->news;
		pthread_mutex_unlock(&plocks->lock);
		free(news);
	}
}

/* Go on where the last program was. */
static void recover(struct plocks *plocks)
{
	struct journal_record *current = &plocks->journal->current, *wait;
	unsigned int i;

	for (i = 0; i < JOURNAL_WAITS; i++) {
		wait = &plocks->journal->waits[i];
		if (wait->stage == JOURNAL_ANSWERED)
			send_answer(plocks, wait);
		if (wait->stage == JOURNAL_FREE)
			continue;
		plocks->waits = i + 1;
		/* it was about to be moved there */
		if (current->info.optype == DLM_PLOCK_OP_LOCK &&
		    current->ticket == wait->ticket)
			journal_set(current, JOURNAL_FREE);
	}
	if (current->stage == JOURNAL_ANSWERED)
		send_answer(plocks, current);
	/* it was to be read, and there was none */
	if (!current->info.optype)
		journal_set(current, JOURNAL_FREE);
	plocks->since = clock_s(CLOCK_MONOTONIC);
}

static void await(struct plocks *plocks)
{
	bool full = plocks->journal->current.stage != JOURNAL_FREE;
	struct pollfd fds[] = {
		{ .fd = plocks->wake, .events = POLLIN },
		{ .fd = store_fd(&plocks->store), .events = POLLIN },
		{ .fd = full ? -1 : plocks->device, .events = POLLIN },
	};
	uint64_t times;

	poll(fds, 3, full || plocks->again ? AGAIN_MS : -1);
	if (read(plocks->wake, &times, sizeof(times)) < 0)
		return;
}

void *server_run(void *context)
{
	struct plocks *plocks = context;

	recover(plocks);
	while (!atomic_load(&plocks->ends)) {
		bool again = plocks->again;

		plocks->again = false;
		hear(plocks);
		if (store_changed(&plocks->store) || again) {
			serve_waits(plocks);
			unwatch_quiet(plocks);
		}
		if (!step(plocks))
			await(plocks);
	}
	return NULL;
}
