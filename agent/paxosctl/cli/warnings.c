// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "print.h"
#include "warnings.h"

void warnings_get(uint32_t group, unsigned int ms, struct warnings *warnings)
{
	const int error = control_ask(group, CONTROL_WARNINGS, ms, &warnings->list,
				      sizeof(warnings->list), NULL, 0);

	warnings->known = !error;
	warnings->silent = error == -ETIMEDOUT;
	if (error)
		warnings->list.n = 0;
	warnings->judged = !error && !control_ask(group, CONTROL_HEALTH, ms, &warnings->health,
						  sizeof(warnings->health), NULL, 0);
	if (!warnings->judged)
		memset(&warnings->health, 0, sizeof(warnings->health));
}

const char *warnings_critical(const struct warnings *warnings)
{
	unsigned int i;

	for (i = 0; i < warnings->list.n; i++)
		if (warnings->list.warnings[i].critical)
			return warnings->list.warnings[i].text;
	return NULL;
}

bool warning_is_note(const struct control_warning *warning)
{
	return !strcmp(warning->kind, "copy") || !strcmp(warning->kind, "revision_ahead");
}

static const char *find_kind(const char *kind, const struct control_warning *warning, unsigned int n)
{
	for (; n--; warning++)
		if (!strcmp(warning->kind, kind))
			return warning->text;
	return NULL;
}

const char *warnings_second_host(const struct warnings *warnings)
{
	return find_kind("second_host", warnings->list.warnings, warnings->list.n) ?:
	       find_kind("second_host", warnings->health.causes, warnings->health.n_causes);
}

const char *warnings_next_kernel(const struct warnings *warnings)
{
	return find_kind("next_kernel", warnings->list.warnings, warnings->list.n) ?:
	       find_kind("member_kernel", warnings->health.causes, warnings->health.n_causes);
}

bool warnings_degraded(const struct warnings *warnings)
{
	const struct control_health *health = &warnings->health;

	return health->n_faults || health->survives < health->should_survive ||
	       warnings_second_host(warnings);
}

static bool is_fault(const struct control_health *health, const struct control_warning *warning)
{
	for (unsigned int i = 0; i < health->n_faults; i++)
		if (!strcmp(health->causes[i].kind, warning->kind))
			return true;
	return false;
}

static void print_list(const struct warnings *warnings, bool faults)
{
	if (warnings->silent)
		print("  warnings: unknown, the agent did not answer in time\n");
	for (unsigned int i = 0; i < warnings->list.n; i++) {
		const struct control_warning *warning = &warnings->list.warnings[i];

		if (faults || !is_fault(&warnings->health, warning))
			print("  %s: %s\n", warning->critical ? "critical" :
			      warning_is_note(warning) ? "note" : "warning", warning->text);
	}
}

void warnings_print(const struct warnings *warnings)
{
	print_list(warnings, true);
}

void warnings_print_causes(const struct warnings *warnings)
{
	const struct control_health *health = &warnings->health;
	unsigned int i;

	for (i = 0; i < health->n_faults; i++)
		print("  cause: %s\n", health->causes[i].text);
	print_list(warnings, false);
	for (; i < health->n_causes; i++)
		print("  note: %s\n", health->causes[i].text);
}

static void json_judgement(const struct warnings *warnings)
{
	const struct control_health *health = &warnings->health;

	json_maybe("survives", (struct maybe){ warnings->judged && health->survives >= 0,
					       health->survives });
	json_maybe("should_survive", (struct maybe){ warnings->judged, health->should_survive });
	json_put_array("causes");
	for (unsigned int i = 0; i < health->n_causes; i++) {
		json_put_object(NULL);
		json_put_string("kind", health->causes[i].kind);
		json_bool("fault", i < health->n_faults);
		json_put_string("text", health->causes[i].text);
		json_end();
	}
	json_end();
}

static void json_list(const struct warnings *warnings)
{
	const struct control_warning *warning;
	unsigned int i;

	if (!warnings->known) {
		json_put_null("warnings");
		return;
	}
	json_put_array("warnings");
	for (i = 0; i < warnings->list.n; i++) {
		warning = &warnings->list.warnings[i];
		json_put_object(NULL);
		json_put_string("kind", warning->kind);
		json_bool("critical", warning->critical);
		json_put_string("text", warning->text);
		json_end();
	}
	json_end();
}

void warnings_json(const struct warnings *warnings)
{
	json_list(warnings);
	json_judgement(warnings);
}
