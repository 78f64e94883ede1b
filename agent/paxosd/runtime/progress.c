// SPDX-License-Identifier: GPL-2.0
#include <pthread.h>
#include "base/mutex.h"
#include "base/say.h"
#include "runtime/process.h"
#include "runtime/progress.h"

#define TELL_NS	10000000000ULL
#define MIB	(1024.0 * 1024)

_Static_assert(WORKS <= CONTROL_WORKS_MAX, "all fit in a packet");

/* @name: in JSON and in the metrics; never change one. @slots: not bytes. */
static const struct kind {
	const char *name;
	const char *doing;
	bool slots;
} kinds[WORKS] = {
	[WORK_COPY_LOG] = { "copy_log", "copying the log", true },
	[WORK_COPY_SNAPSHOT] = { "copy_snapshot", "copying a snapshot", false },
	[WORK_VERIFY_SNAPSHOT] = { "verify_snapshot", "verifying a snapshot", false },
	[WORK_LOAD_SNAPSHOT] = { "load_snapshot", "loading a snapshot", false },
	[WORK_APPLY_LOG] = { "apply_log", "applying the log", true },
	[WORK_WRITE_SNAPSHOT] = { "write_snapshot", "writing a snapshot", false },
};

/* @told: when it began, or was last logged; 0: it is not under way. */
struct progress {
	uint64_t done;
	uint64_t total;
	uint64_t told;
};

/* The heart thread takes this lock: hold it only to copy. */
static pthread_mutex_t lock;
static struct progress states[WORKS];

__attribute__((constructor))
static void init_lock(void)
{
	mutex_init_inheriting(&lock);
}

static void progress_describe(struct control_work *to, enum work work,
			      const struct progress *state)
{
	const struct kind *kind = &kinds[work];
	const char *unit = kind->slots ? "slots" : "MiB";
	const double scale = kind->slots ? 1 : MIB;
	const int digits = !kind->slots;

	*to = (struct control_work){ .done = state->done, .total = state->total };
	snprintf(to->name, sizeof(to->name), "%s", kind->name);
	snprintf(to->unit, sizeof(to->unit), "%s", kind->slots ? "slots" : "bytes");
	if (state->total)
		snprintf(to->text, sizeof(to->text), "%s: %.*f of %.*f %s (%u %%)",
			 kind->doing, digits, state->done / scale, digits,
			 state->total / scale, unit,
			 (unsigned int)(100.0 * state->done / state->total));
	else
		snprintf(to->text, sizeof(to->text), "%s: %.*f %s so far",
			 kind->doing, digits, state->done / scale, unit);
}

void progress_step(enum work work, uint64_t done, uint64_t total)
{
	struct progress state = { done, total < done ? 0 : total, agent_now() };
	struct control_work described;
	uint64_t told;

	pthread_mutex_lock(&lock);
	told = states[work].told;
	if (told && state.told < told + TELL_NS)
		state.told = told;
	states[work] = state;
	pthread_mutex_unlock(&lock);
	if (!told || told == state.told)
		return;
	progress_describe(&described, work, &state);
	say_notice("%s", described.text);
}

void progress_end(enum work work)
{
	pthread_mutex_lock(&lock);
	states[work].told = 0;
	pthread_mutex_unlock(&lock);
}

void progress_list(struct control_progress *list)
{
	struct progress copy[WORKS];
	enum work work;

	pthread_mutex_lock(&lock);
	memcpy(copy, states, sizeof(copy));
	pthread_mutex_unlock(&lock);
	*list = (struct control_progress){ .version = CONTROL_VERSION };
	for (work = 0; work < WORKS; work++)
		if (copy[work].told)
			progress_describe(&list->works[list->n++], work, &copy[work]);
}
