// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "log.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "propose.h"
#include "store_entry.h"

#define OPTION_RAW { "raw", 0, NULL, \
	"print the bytes of the values, nothing else" }
#define OPTION_VALUES { "values", 0, NULL, \
	"leave out no-ops and changes to the store" }

const struct option_spec log_options[] = {
	OPTION_GROUP,
	{ "from", 0, "SLOT", "the first slot (default: the lowest held)" },
	{ "to", 0, "SLOT", "the last slot (default: the last chosen)" },
	{ "follow", 'f', NULL, "then print what is chosen from now on" },
	OPTION_VALUES,
	OPTION_RAW,
	OPTION_END
};

const struct option_spec read_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "last", 'l', NULL, "print the last value only" },
	OPTION_VALUES,
	OPTION_RAW,
	OPTION_END
};

/**
 * struct reading - a walk along the log
 * @next: slots below it have been printed
 * @last: the last to be printed
 * @values: leave out everything that is not a value
 * @exact: print only the bytes of one slot, without a newline
 * @printed: how many entries were printed
 */
struct reading {
	uint32_t group;
	uint64_t next;
	uint64_t last;
	bool raw;
	bool values;
	bool exact;
	uint64_t printed;
};

int entry_parse(struct nlmsghdr *message, struct entry *entry)
{
	struct nlattr *attrs[PAXOS_A_MAX + 1], *value;

	memset(entry, 0, sizeof(*entry));
	if (kernel_parse(message, attrs) || !attrs[PAXOS_A_GROUP] ||
	    !attrs[PAXOS_A_SLOT])
		return -1;
	entry->group = kernel_number(attrs[PAXOS_A_GROUP]).value;
	entry->slot = kernel_number(attrs[PAXOS_A_SLOT]).value;
	entry->ballot = kernel_number(attrs[PAXOS_A_BALLOT]).value;
	entry->kind = kernel_number(attrs[PAXOS_A_KIND]).value;
	entry->origin = kernel_number(attrs[PAXOS_A_ORIGIN]).value;
	entry->incarnation = kernel_number(attrs[PAXOS_A_INCARNATION]).value;
	entry->seq = kernel_number(attrs[PAXOS_A_SEQ]).value;
	value = attrs[PAXOS_A_VALUE];
	entry->value = value ? nla_data(value) : "";
	entry->length = value ? nla_len(value) : 0;
	return 0;
}

/* The epoch comes after 8 bytes, little-endian: see kmod/core/wire.h. */
static unsigned int config_epoch(const struct entry *entry)
{
	uint32_t epoch = 0;

	if (entry->length >= 12)
		memcpy(&epoch, (const char *)entry->value + 8, sizeof(epoch));
	return le32toh(epoch);
}

/* There, too: 16 bytes, then 28 for each member, beginning with id and role. */
uint8_t entry_role(const struct entry *entry, uint8_t id)
{
	const uint8_t *bytes = entry->value;
	size_t at;

	for (at = 16; at + 28 <= entry->length; at += 28)
		if (bytes[at] == id)
			return bytes[at + 1];
	return PAXOS_NL_ROLE_NONE;
}

int log_each(struct kernel *kernel, uint32_t group, uint64_t first, uint64_t last,
	     answer_fn take, void *arg)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_LOG_GET, group);

	if (first)
		nla_put_u64(request, PAXOS_A_FIRST, first);
	if (last != UINT64_MAX)
		nla_put_u64(request, PAXOS_A_LAST, last);
	return kernel_call(kernel, request, REPLY_DUMP, take, arg);
}

/* What the entry does to the store, or NULL. The caller frees it. */
static char *store_text(const struct entry *entry)
{
	return entry->kind == PAXOS_NL_KIND_DATA ?
	       store_entry_text(entry->value, entry->length) : NULL;
}

void entry_print(const struct entry *entry)
{
	char *text = store_text(entry);

	print("%" PRIu64 "  ", entry->slot);
	if (entry->kind == PAXOS_NL_KIND_NOOP)
		print("(no-op)");
	else if (entry->kind == PAXOS_NL_KIND_CONFIG)
		print("(configuration, epoch %u)", config_epoch(entry));
	else if (text)
		print("(kv: %s)", text);
	else
		print_escaped(entry->value, entry->length);
	print("\n");
	free(text);
}

void entry_print_json(const struct entry *entry)
{
	char *text = store_text(entry);
	char ballot[BALLOT_SIZE];

	json_put_group(entry->group);
	json_number("slot", entry->slot);
	json_put_string("ballot", print_ballot(ballot, entry->ballot));
	json_put_string("kind", name_kind(entry->kind));
	json_number("origin", entry->origin);
	json_number("incarnation", entry->incarnation);
	json_number("seq", entry->seq);
	json_bytes("value", entry->value, entry->length);
	json_maybe_string("kv", text);
	json_end();
	free(text);
}

static bool is_value(const struct entry *entry)
{
	char *text = store_text(entry);

	free(text);
	return entry->kind == PAXOS_NL_KIND_DATA && !text;
}

static int take_entry(struct nlmsghdr *message, void *arg)
{
	struct reading *reading = arg;
	struct genlmsghdr *header = nlmsg_data(message);
	struct entry entry;

	if (header->cmd != PAXOS_CMD_LOG_GET && header->cmd != PAXOS_CMD_CHOSEN)
		return 0;
	if (entry_parse(message, &entry))
		return -1;
	if (entry.group != reading->group || entry.slot < reading->next ||
	    entry.slot > reading->last)
		return 0;
	reading->next = entry.slot + 1;
	if (reading->values && !is_value(&entry))
		return 0;
	reading->printed++;
	if (print_json) {
		entry_print_json(&entry);
	} else if (!reading->raw) {
		entry_print(&entry);
	} else if (entry.kind == PAXOS_NL_KIND_DATA) {
		print_raw(entry.value, entry.length);
		if (!reading->exact)
			print("\n");
	}
	return 0;
}

/* Print what is chosen and held, from reading->next to reading->last. */
static int dump(struct kernel *kernel, struct reading *reading)
{
	/* If a dump is interrupted, continue after what it printed. */
	while (log_each(kernel, reading->group, reading->next, reading->last, take_entry, reading))
		if (kernel_failure(kernel)->error != EINTR)
			return -1;
	return 0;
}

/* Print until --to is reached, or for ever. */
static int follow(const struct arguments *arguments, struct kernel *kernel,
		  struct reading *reading)
{
	/* Join before the dump, so that nothing is missed in between. */
	struct kernel *listener = view_listen(arguments, PAXOS_MCGRP_LOG);
	bool lost = true;
	int result = 0;

	if (!listener)
		return EXIT_ERROR;
	for (;;) {
		if (lost && dump(kernel, reading)) {
			result = view_complain(arguments, kernel,
					       reading->group);
			break;
		}
		lost = false;
		if (print_flush() || reading->next > reading->last)
			break;
		if (!kernel_listen(listener, -1, take_entry, reading))
			continue;
		if (kernel_failure(listener)->error != ENOBUFS) {
			result = view_complain(arguments, listener, 0);
			break;
		}
		lost = true;
	}
	kernel_close(listener);
	return result;
}

int run_log(const struct arguments *arguments)
{
	struct reading reading = {
		.last = UINT64_MAX,
		.raw = argument(arguments, "raw"),
		.values = argument(arguments, "values"),
	};
	int result = EXIT_FINE;
	struct kernel *kernel;

	if (argument_number(arguments, "from", 1, UINT64_MAX - 1,
			    &reading.next) ||
	    argument_number(arguments, "to", 1, UINT64_MAX - 1, &reading.last))
		return EXIT_ERROR;
	kernel = view_open(arguments, &reading.group);
	if (!kernel)
		return EXIT_ERROR;
	if (argument(arguments, "follow"))
		result = follow(arguments, kernel, &reading);
	else if (dump(kernel, &reading))
		result = view_complain(arguments, kernel, reading.group);
	kernel_close(kernel);
	return result;
}

/*
 * Finds the last slot that holds a value and not a no-op; with @values, not an
 * entry of the store, either.
 */
struct last {
	bool values;
	uint64_t slot;
};

static int take_last(struct nlmsghdr *message, void *arg)
{
	struct last *last = arg;
	struct entry entry;

	if (entry_parse(message, &entry))
		return -1;
	if (last->values ? is_value(&entry) : entry.kind == PAXOS_NL_KIND_DATA)
		last->slot = entry.slot;
	return 0;
}

static int find_last(struct kernel *kernel, uint32_t group, bool values,
		     uint64_t *slot)
{
	struct last last = { .values = values };

	while (log_each(kernel, group, 0, *slot, take_last, &last))
		if (kernel_failure(kernel)->error != EINTR)
			return -1;
	*slot = last.slot;
	return 0;
}

static int print_read(const struct arguments *arguments, struct kernel *kernel,
		      struct reading *reading, uint64_t slot, uint64_t upto)
{
	int result;

	if (slot > upto)
		return wrong(arguments, "slot %" PRIu64 " is not chosen yet; %" PRIu64
			     " is the last chosen slot", slot, upto);
	reading->next = slot;
	reading->last = slot ? slot : upto;
	if (argument(arguments, "last")) {
		reading->last = upto;
		if (find_last(kernel, reading->group, reading->values,
			      &reading->last))
			return view_complain(arguments, kernel,
					     reading->group);
		if (!reading->last)
			return wrong(arguments, "no value is chosen yet");
		reading->next = reading->last;
	}
	if (!upto)
		return EXIT_FINE;
	reading->exact = reading->next;
	result = dump(kernel, reading);
	if (result)
		return view_complain(arguments, kernel, reading->group);
	if (slot && !reading->printed)
		return wrong(arguments, reading->values ?
			     "slot %" PRIu64 " holds no value, or is no longer held here" :
			     "slot %" PRIu64 " is no longer held here", slot);
	return EXIT_FINE;
}

static int read_failed(const struct arguments *arguments,
		       const struct outcome *outcome)
{
	wrong(arguments, "%s", outcome->reason);
	return outcome->no_quorum ? EXIT_NO_QUORUM : EXIT_ERROR;
}

int run_read(const struct arguments *arguments)
{
	struct reading reading = {
		.raw = argument(arguments, "raw"),
		.values = argument(arguments, "values"),
	};
	int result = EXIT_ERROR;
	struct outcome outcome;
	struct nl_msg *request;
	struct kernel *kernel;
	uint64_t slot = 0;
	uint32_t timeout;

	if (arguments->n_operands &&
	    !parse_number(arguments->operands[0], 1, UINT64_MAX - 1, &slot))
		return wrong(arguments, "a slot is a positive number, not '%s'",
			     arguments->operands[0]);
	if (slot && argument(arguments, "last"))
		return wrong(arguments, "give a slot or --last, not both");
	if (argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	kernel = view_open(arguments, &reading.group);
	if (!kernel)
		return EXIT_ERROR;
	request = kernel_request(kernel, PAXOS_CMD_READ, reading.group);
	nla_put_u32(request, PAXOS_A_TIMEOUT, timeout);
	if (outcome_get(kernel, request, reading.group, &outcome))
		result = view_complain(arguments, kernel, reading.group);
	else if (outcome.outcome != PAXOS_NL_OUTCOME_CHOSEN)
		result = read_failed(arguments, &outcome);
	else
		result = print_read(arguments, kernel, &reading, slot,
				    outcome.slot.value);
	kernel_close(kernel);
	return result;
}
