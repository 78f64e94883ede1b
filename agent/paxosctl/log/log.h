/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_LOG_H
#define _PAXOSCTL_LOG_H

#include "paxosctl/cli/view.h"

/**
 * struct entry - a chosen slot
 * @value: of the message that it was parsed from
 */
struct entry {
	uint32_t group;
	uint64_t slot;
	uint64_t ballot;
	uint8_t kind;		/* enum paxos_nl_kind */
	uint8_t origin;
	uint64_t incarnation;
	uint64_t seq;
	const void *value;
	size_t length;
};

int entry_parse(struct nlmsghdr *message, struct entry *entry);
/* If it is a configuration: the role of @id, enum paxos_nl_role. */
uint8_t entry_role(const struct entry *entry, uint8_t id);
/* Visit what this host still holds of the slots @first to @last. Like kernel_call(). */
int log_each(struct kernel *kernel, uint32_t group, uint64_t first, uint64_t last,
	     answer_fn take, void *arg);
/* "7  Hello World" */
void entry_print(const struct entry *entry);
void entry_print_json(const struct entry *entry);

#endif
