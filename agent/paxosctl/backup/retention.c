// SPDX-License-Identifier: GPL-2.0
/*
 * Rules count the periods that have a backup, and never look at its age. So neither a long
 * outage nor a clock that jumps empties the directory. They keep the first backup of a
 * period, so a burst of runs replaces only its own files.
 */
#include "retention.h"

#define HOUR	3600
#define DAY	(24 * HOUR)
#define BREAKS	3

/* Keep the first file that @matches in each of the last @count periods that have one. */
struct rule {
	unsigned int count;
	time_t period;
	bool (*matches)(const struct archived *file);
};

static bool precedes_restore(const struct archived *file)
{
	return file[1].cluster != file->cluster;
}

static bool precedes_loss(const struct archived *file)
{
	return file[1].size < file->size / 2;
}

static void rule_apply(const struct rule *rule, struct archived *files, size_t n)
{
	struct archived *first = NULL;
	unsigned int left = rule->count;

	for (size_t i = n; i-- && left;) {
		if (rule->matches && (i + 1 == n || !rule->matches(&files[i])))
			continue;
		if (first && first->time / rule->period != files[i].time / rule->period) {
			first->keep = true;
			left--;
		}
		first = &files[i];
	}
	if (first && left)
		first->keep = true;
}

bool retention_choose(const struct retention *retention, struct archived *files, size_t n,
		      size_t latest, uint64_t room)
{
	struct rule rules[] = {
		{ retention->hours, HOUR, NULL },
		{ retention->days, DAY, NULL },
		{ retention->weeks, 7 * DAY, NULL },
		{ BREAKS, DAY, precedes_loss },
		{ BREAKS, DAY, precedes_restore },
	};

	for (bool fits = true;; fits = false) {
		struct rule *longest = rules;
		uint64_t used = 0;

		/* The last two always stay, whichever of two clocks was right. */
		for (size_t i = 0; i < n; i++)
			files[i].keep = i == latest || i + 1 == latest || i + 1 == n;
		for (size_t i = 0; i < sizeof(rules) / sizeof(*rules); i++) {
			/* Files from the future must not use up the counts. */
			rule_apply(&rules[i], files, latest + 1);
			rule_apply(&rules[i], files + latest + 1, n - latest - 1);
			if (rules[i].count > longest->count)
				longest = &rules[i];
		}
		for (size_t i = 0; i < n; i++)
			used += files[i].keep ? files[i].size : 0;
		if (used <= room / 100 * retention->share || !longest->count)
			return fits;
		longest->count--;
	}
}
