/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SUCCESSION_HISTORY_H
#define _PAXOSD_SUCCESSION_HISTORY_H

/* The keys below dlm/history/ that the agents write. resource/inert.h has the others. */

#include "resource/inert.h"

/* Each is followed by the id of another cluster. */
#define HISTORY_NOTICE		INERT_KEYS "notice/"	/* the keys for notices to that former one */
#define HISTORY_RESUMED		INERT_KEYS "resumed/"	/* that successor is ignored */
/* The value of PAXOS_KEYS_INERT in a cluster that has a confirmed successor. */
#define HISTORY_SUCCEEDED	"succeeded"
#define HISTORY_NAME_SIZE	64

/* @keys: all below INERT_KEYS, from one revision of the local replica. */
struct history {
	struct paxos_client *store;
	struct paxos_result *keys;
};

/* @prefix, followed by the id @cluster. */
const char *history_name(char name[HISTORY_NAME_SIZE], const char *prefix, const uint8_t *cluster);
/* Never NULL: a missing key has only zeros, and the value "". */
const struct paxos_pair *history_find(const struct history *history, const char *name);
/* A compare: @name is still as in @history. */
struct paxos_item history_unchanged(const struct history *history, const char *name);
/* True: the transaction was chosen, and its compares held. */
bool history_change(const struct history *history, const struct paxos_item *items, size_t n);

#endif
