/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _REPLAY_H
#define _REPLAY_H

#include <stdbool.h>
#include <stdio.h>
#include "../../../../net/family.h"
#include "../../../../net/genl.h"

#define REPLAY_GROUP	1

/* draw.c: the next request of the script, for a store at @revision. */
struct nlmsghdr *draw_request(void *buffer, uint64_t revision, uint32_t timeout_ms);

/* show.c: one line, which leaves out what may differ between two correct answers. */
void show_message(FILE *out, const struct nlmsghdr *message);

#endif
