// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "print.h"
#include "warnings.h"

void warnings_get(uint32_t group, unsigned int ms, struct warnings *warnings)
{
	const int error = control_ask_warnings(group, ms, &warnings->list);

	warnings->known = !error;
	warnings->silent = error == -ETIMEDOUT;
	if (error)
		warnings->list.n = 0;
}

const char *warnings_critical(const struct warnings *warnings)
{
	unsigned int i;

	for (i = 0; i < warnings->list.n; i++)
		if (warnings->list.warnings[i].critical)
			return warnings->list.warnings[i].text;
	return NULL;
}

void warnings_print(const struct warnings *warnings)
{
	const struct control_warning *warning;
	unsigned int i;

	if (warnings->silent)
		print("  warnings: unknown, the agent did not answer in time\n");
	for (i = 0; i < warnings->list.n; i++) {
		warning = &warnings->list.warnings[i];
		print("  %s: %s\n", warning->critical ? "critical" : "warning",
		      warning->text);
	}
}

void warnings_json(const struct warnings *warnings)
{
	const struct control_warning *warning;
	unsigned int i;

	if (!warnings->known) {
		json_null("warnings");
		return;
	}
	json_array("warnings");
	for (i = 0; i < warnings->list.n; i++) {
		warning = &warnings->list.warnings[i];
		json_object(NULL);
		json_string("kind", warning->kind);
		json_bool("critical", warning->critical);
		json_string("text", warning->text);
		json_end();
	}
	json_end();
}
