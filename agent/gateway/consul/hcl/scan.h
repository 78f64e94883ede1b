/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_HCL_SCAN_H
#define _PAXOS_CONSUL_HCL_SCAN_H

/* The words of HCL. */

#include "gateway/consul/hcl.h"

/* @text ends with its only NUL, and its lines with a bare \n. */
struct scanner {
	const char *text, *at;
	struct fault *fault;
};

/* Sets the fault, for the place @at. Returns NULL. */
json_t *scan_fail(struct scanner *scanner, const char *at, const char *why);
/* Skips blanks and comments. Returns the next byte; 0 at the end, and after a fault. */
char scan_peek(struct scanner *scanner);
/* Both come after scan_peek(), and return a new value, or NULL with the fault. */
json_t *scan_name(struct scanner *scanner, const char *otherwise);
json_t *scan_literal(struct scanner *scanner);

#endif
