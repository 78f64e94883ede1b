// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "print.h"
#include "progress.h"

void progress_get(uint32_t group, const struct warnings *warnings,
		  struct progress *progress)
{
#define GLANCE(what, answer) (warnings->known && \
	!control_ask(group, what, WARNINGS_GLANCE, &(answer), sizeof(answer), NULL, 0))
	progress->known = GLANCE(CONTROL_PROGRESS, progress->list);
	progress->knows_damage = GLANCE(CONTROL_DAMAGE, progress->damage);
	progress->knows_encryption = GLANCE(CONTROL_ENCRYPTION, progress->encryption);
	progress->knows_lifecycle = GLANCE(CONTROL_LIFECYCLE, progress->lifecycle);
	if (!progress->known)
		progress->list.n = 0;
}

void progress_print_lifecycle(const struct progress *progress)
{
	const struct control_lifecycle *lifecycle = &progress->lifecycle;

	if (progress->knows_lifecycle && strcmp(lifecycle->state, "running"))
		print("  %s%s%s\n", lifecycle->state, *lifecycle->text ? ": " : "", lifecycle->text);
}

void progress_print(const struct progress *progress)
{
	unsigned int i;

	for (i = 0; i < progress->list.n; i++)
		print("  %s\n", progress->list.works[i].text);
	if (progress->knows_damage && progress->damage.found)
		print("  damaged places on this disk: %u found, %u repaired\n",
		      progress->damage.found, progress->damage.repaired);
}

static void damage_json(const struct progress *progress)
{
	if (!progress->knows_damage) {
		json_put_null("damage");
		return;
	}
	json_put_object("damage");
	json_number("found", progress->damage.found);
	json_number("repaired", progress->damage.repaired);
	json_end();
}

void progress_json(const struct progress *progress)
{
	const struct control_work *work;
	unsigned int i;

	json_maybe_string("lifecycle", progress->knows_lifecycle ? progress->lifecycle.state : NULL);
	damage_json(progress);
	if (!progress->known) {
		json_put_null("progress");
		return;
	}
	json_put_array("progress");
	for (i = 0; i < progress->list.n; i++) {
		work = &progress->list.works[i];
		json_put_object(NULL);
		json_put_string("work", work->name);
		json_put_string("unit", work->unit);
		json_number("done", work->done);
		json_maybe("total", unless_zero(work->total));
		json_end();
	}
	json_end();
}
