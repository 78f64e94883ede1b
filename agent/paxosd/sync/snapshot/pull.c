// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sys/param.h>
#include <time.h>
#include "base/wrong.h"
#include "runtime/progress.h"
#include "runtime/wait.h"
#include "sync/replica.h"
#include "sync/snapshot/pull.h"

#define NAP_MIN_NS	200000
#define NAP_MAX_NS	5000000
#define STUCK_S		10	/* how long a consumer may write nothing */

/* A stream holds 256 KiB, so a fixed nap of 5 ms would allow 50 MiB a second. */
bool snapshot_naps(uint64_t since)
{
	const uint64_t ns = NAP_MIN_NS + (agent_now() - since) / 2;
	const struct timespec nap = { .tv_nsec = MIN(ns, NAP_MAX_NS) };

	nanosleep(&nap, NULL);
	return agent_sleep(0);
}

static int pull_section(const struct snapshot_pull *pull,
			const struct consumer *consumer,
			struct snapshot_writer *writer)
{
	static uint8_t bytes[SNAPSHOT_BYTES_MAX];	/* too large for a stack */
	/* It is likely to be as large as the last one. */
	const uint64_t expected = pull->size ? atomic_load(pull->size) : 0;
	uint64_t since = agent_now();
	uint32_t length;
	int error;

	for (;;) {
		error = consumer_pull(pull->netlink, pull->group, pull->agent,
				      consumer->id, bytes, &length);
		if (error == -EAGAIN &&
		    agent_now() - since >= STUCK_S * 1000000000ULL)
			return wrong(writer->error, sizeof(writer->error),
				     "%s has produced no data for %d s: is its apply() stuck?",
				     consumer->name, STUCK_S);
		if (error == -EAGAIN && !snapshot_naps(since))
			continue;
		if (agent_sleep(0))
			return wrong(writer->error, sizeof(writer->error),
				     "the agent is exiting");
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
		progress_step(WORK_WRITE_SNAPSHOT, writer->at, expected);
		since = agent_now();
	}
}

int snapshot_pull(const struct snapshot_pull *pull,
		  const struct consumers *consumers,
		  struct snapshot_writer *writer)
{
	unsigned int i;
	int result = 0;

	for (i = 0; !result && i < consumers->n; i++)
		result = snapshot_section_begin(writer, consumers->list[i].name) ?:
			 pull_section(pull, &consumers->list[i], writer) ?:
			 snapshot_section_end(writer);
	progress_end(WORK_WRITE_SNAPSHOT);
	return result;
}
