// SPDX-License-Identifier: GPL-2.0
/* What the main thread calls. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/eventfd.h>
#include "base/wrong.h"
#include "dlm/plock/server.h"

#define DEVICE	"/dev/" DLM_PLOCK_MISC_NAME
#define JOURNAL	"/run/paxos-dlm/plock"

/* Everything that may be there. */
static void discard(struct plocks *plocks)
{
	struct server_news *news;
	struct space *space;

	while ((news = plocks->news)) {
		plocks->news = news->next;
		free(news);
	}
	while ((space = plocks->spaces)) {
		plocks->spaces = space->next;
		free(space);
	}
	if (plocks->journal)
		journal_close(plocks->journal);
	store_close(&plocks->store);
	store_close(&plocks->asks);
	if (plocks->wake >= 0)
		close(plocks->wake);
	close(plocks->device);
	free(plocks);
}

static int begin(struct plocks *plocks, const char *journal, char *error,
		 size_t size)
{
	int result;

	plocks->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (plocks->wake < 0)
		return wrong_with(-errno, error, size, "cannot wait for events: %s",
				  strerror(errno));
	result = store_open(&plocks->asks, plocks->group);
	if (result)
		return wrong_with(result, error, size, "%s", plocks->asks.error);
	result = store_open(&plocks->store, plocks->group);
	if (result)
		return wrong_with(result, error, size, "%s", plocks->store.error);
	result = journal_open(&plocks->journal, journal, plocks->life, error,
			      size);
	if (result)
		return result;
	result = pthread_create(&plocks->thread, NULL, server_run, plocks);
	if (result)
		snprintf(error, size, "cannot start a thread: %s",
			 strerror(result));
	return -result;
}

int plocks_start_at(struct plocks **plocks, const struct plocks_place *place,
		    uint32_t group, uint8_t self, uint64_t life, char *error,
		    size_t size)
{
	struct plocks *new = calloc(1, sizeof(*new));
	int result;

	if (!new) {
		close(place->device);
		return wrong_with(-ENOMEM, error, size, "out of memory");
	}
	new->device = place->device;
	new->group = group;
	new->self = self;
	new->life = life;
	new->last = &new->news;
	new->wake = -1;
	pthread_mutex_init(&new->lock, NULL);
	result = begin(new, place->journal, error, size);
	if (result)
		discard(new);
	else
		*plocks = new;
	return result;
}

int plocks_start(struct plocks **plocks, uint32_t group, uint8_t self,
		 uint64_t life, char *error, size_t size)
{
	struct plocks_place place = { .journal = JOURNAL };

	place.device = open(DEVICE, O_RDWR | O_CLOEXEC);
	if (place.device >= 0)
		return plocks_start_at(plocks, &place, group, self, life,
				       error, size);
	return wrong_with(-errno, error, size, "cannot open %s: %s (modprobe dlm)", DEVICE,
			  strerror(errno));
}

static void wake(const struct plocks *plocks)
{
	const uint64_t one = 1;

	/* if it is full, the thread is awake */
	if (write(plocks->wake, &one, sizeof(one)) < 0)
		return;
}

static int tell(struct plocks *plocks, const char *name, uint32_t id,
		bool sweeps)
{
	struct server_news *news = calloc(1, sizeof(*news));

	if (!news)
		return -ENOMEM;
	snprintf(news->name, sizeof(news->name), "%s", name);
	news->id = id;
	news->sweeps = sweeps;
	pthread_mutex_lock(&plocks->lock);
	*plocks->last = news;
	plocks->last = &news->next;
	pthread_mutex_unlock(&plocks->lock);
	wake(plocks);
	return 0;
}

int plocks_members(struct plocks *plocks, const char *name, uint32_t id,
		   const uint64_t lives[PLOCKS_HOSTS])
{
	unsigned int first = 1;
	int error;

	if (!*name || strlen(name) > SPACE_NAME_MAX || strchr(name, '/'))
		return -EINVAL;
	error = space_end_others(name, &plocks->asks, lives);
	if (error)
		return error;
	while (first < PLOCKS_HOSTS - 1 && !lives[first])
		first++;
	return tell(plocks, name, id, first == plocks->self);
}

void plocks_gone(struct plocks *plocks, uint32_t id)
{
	tell(plocks, "", id, false);
}

void plocks_end(struct plocks *plocks)
{
	atomic_store(&plocks->ends, true);
	wake(plocks);
	pthread_join(plocks->thread, NULL);
	discard(plocks);
}
