// SPDX-License-Identifier: GPL-2.0
/*
 * Copies snapshots from other members: for consumers here that lack what is not
 * on this disk, and for this member if nobody's log holds what it lacks. A copy
 * gets its name once it is complete and verified. If it was interrupted, it
 * begins anew.
 */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include "base/say.h"
#include "peer/log_client.h"
#include "runtime/progress.h"
#include "snapshot/flush.h"
#include "storage/snapshot/raw.h"
#include "storage/snapshot/store.h"
#include "storage/snapshot/verified.h"
#include "sync/replica.h"

#define URGENT_NS	2000000000ULL	/* until a member is asked again */
#define LEISURE_NS	60000000000ULL

/* The part of the copy that has arrived. */
struct copy {
	int fd;
	uint64_t slot;
	uint64_t size;
	uint64_t at;
};

static enum end put(struct log_client *client, struct copy *copy,
		    const struct frame *frame)
{
	uint64_t slot, offset, size;
	const uint8_t *bytes;
	uint32_t length;

	if (frame_get_part(frame, &slot, &offset, &size, &bytes, &length) ||
	    offset != copy->at ||
	    (copy->at && (slot != copy->slot || size != copy->size)))
		return connection_fails(client, "it sent something %s",
					frame_fault_name(FRAME_MALFORMED));
	if (!offset && size >= SNAPSHOT_LARGE && !flush_has_room(copy->fd, size))
		return connection_fails(client, "its snapshot of %" PRIu64
					" MiB would leave no room for the log in %s",
					size >> 20,
					process.config.state_directory);
	if (snapshot_copy_append(copy->fd, bytes, length, offset))
		return connection_fails(client, "cannot write the snapshot: %s",
					strerror(errno));
	copy->slot = slot;
	copy->size = size;
	copy->at += length;
	progress_step(WORK_COPY_SNAPSHOT, copy->at, size);
	return END_DONE;
}

/* A copy replaces the snapshots here, so it must have all that they have. */
static enum end check_sections(struct log_client *client,
			       const struct snapshot_content *content)
{
	struct snapshots *snapshots = &replica.snapshots;
	const char *name;
	struct names saved;

	pthread_mutex_lock(&snapshots->lock);
	saved = snapshots->saved;
	pthread_mutex_unlock(&snapshots->lock);
	name = names_unsaved(&saved, content);
	return name ? connection_fails(client, "its snapshot lacks '%s'", name) :
		      END_DONE;
}

/* The copy is complete: is it right? */
static enum end take(struct log_client *client, const struct copy *copy)
{
	static struct snapshot_content content;	/* too large for a stack */
	const struct config *config = &process.config;
	char error[WAL_ERROR_SIZE];

	if (snapshot_verify(storage.state.directory, SNAPSHOT_FETCHED, &content,
			    error, sizeof(error)))
		return connection_fails(client, "%s", error);
	if (content.about.slot != copy->slot ||
	    content.about.group != config->group ||
	    memcmp(content.about.cluster, config->cluster,
		   sizeof(config->cluster)))
		return connection_fails(client, "its snapshot belongs to another slot, group or cluster");
	if (check_sections(client, &content))
		return END_SOURCE;
	if (snapshot_name_durably(storage.state.directory, SNAPSHOT_FETCHED,
				  copy->fd, copy->slot))
		return connection_fails(
			client, "cannot sync the snapshot to the disk: %s",
			strerror(errno));
	verified_note(storage.state.directory, &content);
	say_about(LOG_NOTICE,
		  SAY(.peer = client->learn.from, .slot = copy->slot),
		  "member %u sent its snapshot at slot %" PRIu64 ", %" PRIu64
		  " bytes",
		  client->learn.from, copy->slot, copy->size);
	atomic_store(&replica.snapshots.digests.source, client->learn.from);
	atomic_store(&replica.snapshots.fetched, true);
	return END_DONE;
}

static enum end get(struct log_client *client, struct copy *copy)
{
	struct frame frame;
	enum end end;

	do {
		end = connection_receive(client, &frame);
		if (!end && frame.type == FRAME_END && !copy->at)
			return END_DONE;
		if (!end)
			end = frame.type == FRAME_PART ?
				      put(client, copy, &frame) :
				      connection_fails(
					      client, "it sent something %s",
					      frame_fault_name(FRAME_TYPE));
	} while (!end && copy->at < copy->size);
	progress_end(WORK_COPY_SNAPSHOT);
	return end ?: take(client, copy);
}

enum end snapshot_fetch(struct log_client *client, uint64_t least,
			uint64_t *slot)
{
	struct copy copy = { 0 };
	enum end end;

	*slot = 0;
	copy.fd = snapshot_copy_create(storage.state.directory);
	if (copy.fd < 0)
		return connection_fails(client, "cannot create %s: %s",
					SNAPSHOT_FETCHED, strerror(errno));
	atomic_store(&replica.snapshots.fetching, true);
	end = connection_send(client, FRAME_STATE,
			      frame_put_slot(frame_payload(client->buffer),
					     least));
	if (!end)
		end = get(client, &copy);
	atomic_store(&replica.snapshots.fetching, false);
	snapshot_copy_close(storage.state.directory, copy.fd);
	if (!end)
		*slot = copy.slot;
	return end;
}

/* The members not to ask, while one is heard that has outvoted this member's state. */
static uint64_t shunned(const struct kernel_learn_state *state)
{
	const uint64_t sources = atomic_load(&replica.snapshots.digests.sources);
	unsigned int i;

	for (i = 0; i < state->n; i++)
		if (state->sources[i].heard && sources >> (state->sources[i].id - 1) & 1)
			return ~sources;
	return 0;
}

/* A member whose agent is heard, and was not asked in this round; or 0. */
static uint8_t next_source(const struct log_client *client,
			   const struct kernel_learn_state *state)
{
	const uint64_t passed = client->state_round | shunned(state);
	unsigned int i;
	uint8_t id;

	for (i = 0; i < state->n; i++) {
		id = state->sources[i].id;
		if (id != client->party.self && state->sources[i].heard &&
		    !(passed >> (id - 1) & 1))
			return id;
	}
	return 0;
}

/*
 * Ask all members in turn, with a pause between two rounds that doubles. If
 * nothing is known to need a snapshot, one answer from each is enough.
 */
enum end snapshot_look(struct log_client *client,
		       const struct kernel_learn_state *state)
{
	struct snapshots *snapshots = &replica.snapshots;
	const bool fetched = atomic_load(&snapshots->fetched);
	const uint64_t least = atomic_load(&snapshots->lacks);
	uint64_t slot;
	enum end end;

	if (fetched)
		return END_DONE;
	if (!least || least != client->state_least) {
		client->state_least = least;
		client->state_pause = URGENT_NS;
	}
	if (!least) {
		client->state_round = 0;
		return END_DONE;
	}
	if (!next_source(client, state) && client->state_round &&
	    (atomic_load(&snapshots->stands) || client->state_failed) &&
	    agent_now() - client->state_asked >= client->state_pause) {
		client->state_round = 0;
		client->state_failed = false;
		client->state_pause = MIN(2 * client->state_pause, LEISURE_NS);
	}
	client->learn.from = next_source(client, state);
	if (!client->learn.from)
		return END_DONE;
	end = connection_open(client) ?: connection_greet(client) ?:
	      snapshot_fetch(client, least, &slot);
	connection_close(client);
	client->state_round |= 1ULL << (client->learn.from - 1);
	client->state_failed |= end != END_DONE;
	client->state_asked = agent_now();
	return end;
}

/* Under load a transfer may last for ever, and the log cannot be trimmed without the copy. */
bool snapshot_interrupts(struct log_client *client)
{
	const struct snapshots *snapshots = &replica.snapshots;

	if (!atomic_load(&snapshots->wanted) || !atomic_load(&snapshots->lacks) ||
	    atomic_load(&snapshots->fetched) ||
	    agent_now() - client->state_yielded < client->state_pause)
		return false;
	client->state_yielded = agent_now();
	return true;
}

/* Is the newest snapshot here of this cluster, and at slot @least or later? */
static bool is_here(uint64_t least, struct snapshot_content *content)
{
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];
	char error[WAL_ERROR_SIZE];

	return snapshot_list(directory, slots) && slots[0] >= least &&
	       !verified_get(directory, slots[0], content, error, sizeof(error)) &&
	       content->about.slot == slots[0] &&
	       content->about.group == process.config.group &&
	       !memcmp(content->about.cluster, process.config.cluster, PAXOS_CLUSTER_SIZE);
}

enum end snapshot_leap(struct log_client *client,
		       const struct kernel_learn_state *state, uint64_t first)
{
	static struct snapshot_content content;	/* too large for a stack */
	const uint64_t now = agent_now();
	char error[WAL_ERROR_SIZE];
	uint64_t slot;
	enum end end;
	int refused;

	client->leap_due = now + URGENT_NS;
	/* It may have been copied for a consumer, or for an earlier attempt. */
	if (!is_here(MAX(first - 1, state->commit + 1), &content)) {
		end = connection_open(client) ?: connection_greet(client) ?:
		      snapshot_fetch(client, first - 1, &slot);
		connection_close(client);
		if (end || slot <= state->commit)
			return end;
		if (verified_get(storage.state.directory, slot, &content, error,
				 sizeof(error)))
			return connection_fails(client, "%s", error);
	}
	slot = content.about.slot;
	client->learn.agent = state->agent;
	refused = kernel_learn_snapshot(&client->learn, slot, true,
					content.checkpoint,
					content.checkpoint_length);
	/* -EAGAIN: the last one is not on this disk yet, so try again later. */
	if (refused && refused != -EAGAIN) {
		say_warning(
			"cannot continue after the snapshot at slot %" PRIu64
			": %s",
			slot, netlinks.learn.error);
		client->leap_due = now + LEISURE_NS;
		return END_KERNEL;
	}
	if (!refused) {
		say_warning("no reachable log holds slot %" PRIu64
			    ": member %u continues after the snapshot at slot %" PRIu64,
			    state->commit + 1, process.config.self, slot);
		client->leap_due = 0;
	}
	memset(client->first, 0, sizeof(client->first));
	return END_DONE;
}
