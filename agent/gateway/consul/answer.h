/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ANSWER_H
#define _PAXOS_CONSUL_ANSWER_H

/*
 * Answers that may be long. Each is built once for all requests with the same question and rights,
 * and is built and sent over many turns of the loop.
 *
 * These take over the request. Its @ended is called once its entries are no longer needed.
 */

#include "draft.h"

/* From the mirror, as it is now or later. @topic gives the index, and may be NULL. */
void answer_list(struct request *request, draft_step step, const char *topic);
/* From @n @entries, whose index is the request's. Only the answer to a GET is shared. */
void answer_entries(struct request *request, draft_step step, const struct entry *entries,
		    size_t n);
/* Share an answer with an index of at least @index. False: there is none; nothing has changed. */
bool answer_share(struct request *request, draft_step step, uint64_t index);

#endif
