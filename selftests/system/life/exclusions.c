// SPDX-License-Identifier: GPL-2.0
/* exclusions.h has the list. */

#include <string.h>
#include "exclusions.h"

bool excluded_second_lost_end(const struct node *node)
{
	const struct node *other;

	for_each_member(other)
		if (other != node && other->lost_end)
			return true;
	return false;
}

bool excluded_repair_without_room(const struct node *node)
{
	return strstr(node->repair_error, "has no room for a copy of the log") ||
	       strstr(node->repair_error, "No space left on device");
}
