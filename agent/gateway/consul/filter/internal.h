/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_FILTER_INTERNAL_H
#define _PAXOS_CONSUL_FILTER_INTERNAL_H

/* What the files of this folder share. */

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>
#include "gateway/consul/filter.h"

enum shape { SHAPE_TEXT, SHAPE_NUMBER, SHAPE_FLAG, SHAPE_TEXTS, SHAPE_MAP, SHAPE_LIST, SHAPE_STRUCT };

/*
 * What a selector may name. @members, which end with an empty one, are those of a struct, or of
 * the structs in a list or map. A map without them has texts.
 */
struct member {
	const char *name;
	enum shape shape;
	const struct member *members;
};

/* Those of the items that the route with @path lists. NULL: it takes no filter. */
const struct member *members_of_route(const char *path);

/* One name of a selector, and the shape of what it is looked up @in. */
struct selector {
	const char *name;
	enum shape in;
	const struct selector *next;
};

enum operator { OP_OR, OP_AND, OP_NOT, OP_EQUAL, OP_EMPTY, OP_IN, OP_MATCHES };

/*
 * The first three operators have operands. The others test what @selector names, which has a
 * @shape, against @text, or against the @number or @pattern that this stands for.
 * @negated, as in "!=", is not OP_NOT: below a list, a test holds if it does for any element.
 *
 * PCRE2 reports only the steps between the items of a pattern. An item, such as [a-z]{9}, has at
 * most @widest bytes, and may fail after looking at @reach characters. A step copies @frame bytes.
 */
struct filter {
	enum operator op;
	const struct filter *left, *right;
	const struct selector *selector;
	enum shape shape;
	bool negated;
	const char *text;
	int64_t number;
	const pcre2_code *pattern;
	size_t widest, reach, frame;
};

#endif
