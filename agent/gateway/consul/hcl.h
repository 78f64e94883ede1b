/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_HCL_H
#define _PAXOS_CONSUL_HCL_H

/* Reads HCL 1, the language of Consul's files and policies, in linear time and in any thread. */

#include "body.h"

#define HCL_BYTES_MOST	(1024 * 1024)
#define HCL_DEPTH_MOST	32	/* of blocks, their labels, and lists */
#define HCL_VALUES_MOST	100000	/* bounds the memory: a label counts, too */

/*
 * Returns a new object, or NULL with @fault, which names line and column but quotes no text.
 *
 *	a = 1				{"a": 1}
 *	a { b = 1 }, a = { b = 1 }	{"a": [{"b": 1}]}
 *	a "x" { b = 1 }			{"a": [{"x": [{"b": 1}]}]}
 *	a = [{ b = 1 }, 2]		{"a": [{"b": 1}, 2]}
 *
 * If a name is repeated, its blocks and lists are joined, and other values must be equal.
 * Strings are UTF-8 without NUL. JSON is not HCL here.
 */
json_t *hcl_parse(const char *text, size_t length, struct fault *fault);

/* The same, but each outermost block also has the number of its first line, as HCL_LINE. */
json_t *hcl_parse_numbered(const char *text, size_t length, struct fault *fault);
#define HCL_LINE "\nline"

#endif
