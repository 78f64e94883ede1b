// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <stdlib.h>
#include "users.h"

void users_check(struct remote *source, bool accepted)
{
	if (source->auth && !accepted)
		errx(EXIT_FAILURE,
		     "%s has authentication enabled, but passwords cannot be copied. The copy would be open to everyone who can connect, until you run the commands on standard output. To accept that, use --allow-no-auth",
		     source->name);
}

void users_remind(const struct remote *source)
{
	if (source->auth)
		warnx("warning: users and roles were not copied. Run the commands on standard output before you let clients in");
}
