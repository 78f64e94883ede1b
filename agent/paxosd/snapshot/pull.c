// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include "agent.h"
#include "common/wrong.h"
#include "snapshot/pull.h"

#define PULL_MS	2	/* until a consumer may have written more */
#define STUCK_S	10	/* how long that may take */

static int pull_section(const struct snapshot_pull *pull,
			const struct consumer *consumer,
			struct snapshot_writer *writer)
{
	static uint8_t bytes[SNAPSHOT_BYTES_MAX];	/* too large for a stack */
	struct pollfd stop = { .fd = pull->stop, .events = POLLIN };
	uint64_t since = agent_now();
	uint32_t length;
	int error;

	for (;;) {
		error = consumer_pull(pull->netlink, pull->group, pull->agent,
				      consumer->id, bytes, &length);
		if (error == -EAGAIN &&
		    agent_now() - since >= STUCK_S * 1000000000ULL)
			return wrong(writer->error, sizeof(writer->error),
				     "%s has given nothing for %d s: is its apply() stuck?",
				     consumer->name, STUCK_S);
		if (error == -EAGAIN && poll(&stop, 1, PULL_MS) <= 0)
			continue;
		since = agent_now();
		if (error)
			return wrong(writer->error, sizeof(writer->error),
				     "%s: %s", consumer->name,
				     pull->netlink->error);
		if (!length)
			return 0;
		if (snapshot_bytes(writer, bytes, length))
			return -1;
		if (pull->size && writer->at > atomic_load(pull->size))
			atomic_store(pull->size, writer->at);
	}
}

int snapshot_pull(const struct snapshot_pull *pull,
		  const struct consumers *consumers,
		  struct snapshot_writer *writer)
{
	unsigned int i;

	for (i = 0; i < consumers->n; i++)
		if (snapshot_section_begin(writer, consumers->list[i].name) ||
		    pull_section(pull, &consumers->list[i], writer) ||
		    snapshot_section_end(writer))
			return -1;
	return 0;
}
