/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_FILTER_H
#define _PAXOS_CONSUL_FILTER_H

/* ?filter: an expression in the language of go-bexpr, which selects the items of a list. */

#include "body.h"

struct filter;

/* For the route with this @path. It lives in @arena. NULL with @fault: it is not valid there. */
const struct filter *filter_parse(const char *text, const char *path, struct arena *arena,
				  struct fault *fault);
/* @item is as the API shows it. Sets @fault if that takes too long. */
bool filter_accepts(const struct filter *filter, const json_t *item, struct fault *fault);

#endif
