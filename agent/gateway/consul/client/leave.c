// SPDX-License-Identifier: GPL-2.0
/* What a client does before it exits. */
#include <signal.h>
#include "base/say.h"
#include "gateway/consul/stats.h"
#include "gateway/dialect.h"
#include "own.h"

#define PATIENCE (5 * SECOND)
#define NOT_TOLD "no member has confirmed that this client leaves; its services fail when its lease ends"

static struct request *leaver;

void leave_request(struct request *request)
{
	if (consul->stops)
		return reply_text(request, 500, "%s", dialect.stopped);
	leaver = request;
	consul->stops = true;
}

static bool is_behind(const struct progress *progress)
{
	return progress->done < progress->wanted;
}

void leave_members(void)
{
	/* Without a state, the catalog has the only copy of the services. */
	const bool departs = leaver || (consul->signal == SIGTERM && state_exists());
	const bool alive = stats.alive;
	const uint64_t end = timer_now() + PATIENCE;
	bool told;

	if (departs)
		sync_depart(leaver ? LEAVES : STOPS);
	else if (!state_exists())
		sync_changed(false);
	while ((is_behind(&state_progress) || (alive && is_behind(&sync_progress))) &&
	       timer_now() < end && sd_event_run(consul->event, SECOND / 10) >= 0)
		;
	told = alive && !is_behind(&sync_progress) && !sync_failed();
	if (departs && alive && !told)
		say_warning(NOT_TOLD);
	if (leaver)
		reply_text(leaver, told ? 200 : 500, "%s", told ? "" : NOT_TOLD);
}
