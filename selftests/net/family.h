/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_FAMILY_H
#define _PAXOS_NET_FAMILY_H

/*
 * What the netlink families have, by name. Each source file has tables of its
 * own, so sets and families are told apart by their numbers.
 */

#include <stdint.h>
#include <linux/paxos.h>
#include <linux/paxos_kv.h>

/* Beside the sizes of numbers: what an attribute holds. */
enum { BYTES = 100, NEST, PAD };

/**
 * struct attribute - what may be within a message or a nest
 * @name: none: there is no such attribute
 * @holds: BYTES, NEST, PAD, or a number of so many bytes
 * @min, @max: of the number, or of its length; 0: any
 * @nest: what a NEST holds
 */
struct attribute {
	const char *name;
	uint8_t holds;
	uint32_t min;
	uint32_t max;
	const struct attribute_set *nest;
};

struct attribute_set {
	unsigned int number;
	unsigned int max;
	const struct attribute *attributes;
};

/*
 * How a command may be asked, and whether it says more than an errno. What the
 * kernel alone says has none of these.
 */
enum { DO = 1, DUMP = 2, ANSWERS = 4 };

#define COMMAND_ATTRIBUTES 24

struct command {
	const char *name;
	uint8_t cmd;
	uint8_t ways;
	uint8_t attributes[COMMAND_ATTRIBUTES];	/* 0 is the end */
};

/* @first: how many commands the families before it have */
struct family {
	unsigned int number;
	const char *name;
	const struct attribute_set *set;
	const struct command *commands;
	unsigned int count;
	unsigned int first;
};

#include "families.h"

#endif
