// SPDX-License-Identifier: GPL-2.0
/* The rare paths that a long run must reach. Every fault and runbook counts as one, too. */

#include <string.h>
#include "life.h"

static const struct path common[] = {
	{ "the power fails during a write" },
	{ "a power cut loses written data" },
	{ "a power cut loses a change to a directory" },
	{ "a failed sync loses written data" },
	{ "an allocation fails" },
	{ "contiguous memory is refused" },
	{ "a command is interrupted" },
	{ "a write has an unknown outcome" },
	{ "a batch has an unknown outcome" },
	{ "a lock passes to another host" },
	{ "an item is delivered again" },
	{ "an item is removed" },
	{ "a delay is ended early" },
	{ "a lock is lost" },
	{ "a paused host believes in a lock that has passed on" },
	{ "every host commits despite a lost link" },
	{ "the administrator follows the advice to rejoin" },
	{ "the administrator makes room for a repair" },
	{ "the power fails between the old log and the repaired one" },
	{ "a damaged log is salvaged" },
	{ "a reverted host returns by itself" },
	{ "an old member rejoins a new history" },
	{ "old members boot after the confirmation" },
	{ "agents found a cluster", "founds group" },
	{ "a host leaves" },
	{ "a member sets its state aside", " starts over. " },
	{ "that is interrupted, and resumed", "has given up its state" },
	{ "a repair trims the log to fit", "to fit its disk, the repaired log" },
	{ "a log is repaired", "is repaired: damaged places" },
	{ "a repair copies values", "copied from other members: " },
	{ "a repair begins while the member votes", "votes, but could not restart: the repair is under way" },
	{ "a repair waits for other members", "cannot repair its log yet" },
	{ "a repair meets new damage", "damaged during the repair" },
	{ "a repair skips trimmed slots", "the repaired log begins after slot" },
	{ "a segment is missing", ": the file is missing" },
	{ "a segment is truncated", ": the file ends here" },
	{ "a damaged snapshot is set aside", "It is now damaged" },
	{ "a snapshot is copied from another member", "sent its snapshot" },
	{ "a snapshot is loaded and the log replayed", "loading the snapshot" },
	{ "a member catches up over TCP", "asks for the log from slot" },
	{ "a new member begins after trimmed slots", "will never know earlier ones" },
	{ "an older disk is noticed", "went back in time" },
	{ "a moved directory is noticed", "was last used on another machine" },
	{ "a command is forwarded to the leader", "forwards a paxosctl command" },
	{ "a disk is full", "No space left on device" },
	{ "a write fails", "Input/output error" },
	{ 0 }
};

static struct path paths[PATHS_MAX];
static unsigned int n_paths;

static void path_add(struct path path)
{
	if (n_paths == PATHS_MAX)
		fail("there are more than %d paths", PATHS_MAX);
	paths[n_paths++] = path;
}

static void paths_add(const struct path *path, const struct action *action)
{
	for (; path && path->name; path++)
		path_add(*path);
	for (; action && action->name; action++)
		path_add((struct path){ action->name });
}

const char *path_name(unsigned int i)
{
	const struct holder *holder;

	if (!n_paths) {
		paths_add(common, faults);
		paths_add(NULL, runbooks);
		for_each_holder(holder)
			paths_add(holder->paths, holder->actions);
	}
	return i < n_paths ? paths[i].name : NULL;
}

void reached(const char *path)
{
	unsigned int i;

	for (i = 0; path_name(i); i++)
		if (!strcmp(path_name(i), path)) {
			report->paths[i]++;
			return;
		}
	fail("paths.c lacks '%s'", path);
}

void paths_hear(const char *line)
{
	unsigned int i;

	for (i = 0; path_name(i); i++)
		if (paths[i].words && strstr(line, paths[i].words))
			report->paths[i]++;
}
