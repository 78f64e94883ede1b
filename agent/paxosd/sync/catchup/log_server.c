// SPDX-License-Identifier: GPL-2.0
/*
 * Answers the requests that other members send to the serve thread: for the log
 * or a snapshot, about a key or leases, and commands for the leader. It reads
 * what the disk thread has finished, and takes only the index's lock.
 */

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "common/say.h"
#include "kernel/kv_leases.h"
#include "membership/admission/founding.h"
#include "membership/execute.h"
#include "storage/snapshot/file.h"
#include "storage/snapshot/store.h"
#include "peer/server.h"
#include "sync/repair/serve.h"
#include "sync/replica.h"

#define READS_MAX	64	/* batches in a row for one frame */

int request_open(struct request *request)
{
	*request = (struct request){ .state = -1 };
	if (!wal_chosen_open(&request->chosen, &storage.index, storage.wal.path,
			     storage.state.directory))
		return 0;
	wal_chosen_close(&request->chosen);
	return -1;
}

void request_close(struct request *request)
{
	if (request->state >= 0)
		close(request->state);
	wal_chosen_close(&request->chosen);
	serve_close(request->sifted);
	netlink_close(&request->command);
}

static void send_trimmed(struct guest *guest)
{
	const uint64_t first = wal_index_first(&storage.index);

	guest_send(guest, FRAME_TRIMMED,
		   frame_put_slot(frame_payload(guest->out), first));
	guest->request.wants = false;
}

/* Send the checkpoint of the slots before this log, if it was trimmed. */
static void send_snapshot(struct server *server, struct guest *guest)
{
	uint8_t *payload = frame_payload(guest->out);
	uint32_t length = 0;
	uint64_t slot;

	slot = wal_index_begins(&storage.index,
				payload + sizeof(struct frame_slot), &length);
	if (!slot) {
		send_trimmed(guest);
		return;
	}
	guest_send(guest, FRAME_SNAPSHOT,
		   frame_put_snapshot(payload, slot, length));
	hold_begin(&server->holds[guest->id], slot);
	hold_linger(&server->holds[guest->id], 0);
}

/* Open the newest snapshot, if it is at slot @least or later. */
static void open_state(struct server *server, struct guest *guest,
		       uint64_t least)
{
	struct request *request = &guest->request;
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];
	char name[SNAPSHOT_FILE_SIZE];
	struct stat status;

	if (atomic_load(&replica.snapshots.digests.withheld))
		return;
	if (!snapshot_list(directory, slots) || slots[0] < least) {
		/* Have one ready when the member asks again. */
		atomic_store(&replica.snapshots.sought, least);
		return;
	}
	request->state = openat(directory, snapshot_file_name(name, slots[0]),
				O_RDONLY | O_CLOEXEC);
	if (request->state < 0 || fstat(request->state, &status)) {
		if (request->state >= 0)
			close(request->state);
		request->state = -1;
		return;
	}
	request->state_slot = slots[0];
	request->state_at = 0;
	request->state_size = status.st_size;
	hold_begin(&server->holds[guest->id], request->state_slot);
}

/*
 * Send the next part of the snapshot, or END if there is none. The file has its
 * own checksums. 0 or -1.
 */
static int send_part(struct server *server, struct guest *guest)
{
	struct request *request = &guest->request;
	uint8_t *payload = frame_payload(guest->out);
	ssize_t n = 0;

	if (request->state >= 0)
		n = pread(request->state, payload + sizeof(struct frame_part),
			  FRAME_PART_MAX, request->state_at);
	if (n < 0 || (!n && request->state >= 0)) {
		if (server_may_warn(server))
			say_about(LOG_ERR,
				  SAY(.peer = guest->id, .slot = request->state_slot),
				  "cannot send member %u the snapshot at slot %" PRIu64 ": %s",
				  guest->id, request->state_slot,
				  n ? strerror(errno) : "the file has become shorter");
		return -1;
	}
	if (!n) {
		guest_send(guest, FRAME_END, frame_put_slot(payload, 0));
		request->wants = false;
		return 0;
	}
	guest_send(guest, FRAME_PART,
		   frame_put_part(payload, request->state_slot, request->state_at,
				  request->state_size, n));
	server->budget.left -= guest->out_size;
	request->state_at += n;
	if (request->state_at < request->state_size)
		return 0;
	posix_fadvise(request->state, 0, 0, POSIX_FADV_DONTNEED);
	close(request->state);
	request->state = -1;
	request->wants = false;
	hold_linger(&server->holds[guest->id], request->state_size);
	return 0;
}

/*
 * Answer what this host's store holds under a key. Other connections of that
 * member stay open.
 */
static enum frame_fault take_key(struct server *server, struct guest *guest,
				 const struct frame *frame)
{
	static struct kv_held held;	/* too large for a stack */
	enum frame_fault fault;
	const uint8_t *key;
	uint32_t length;

	if (guest->request.wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame_get_key(frame, &key, &length);
	if (fault)
		return fault;
	kv_lookup(server->party.group, key, length, &held);
	guest_send(guest, FRAME_HELD,
		   frame_put_held(frame_payload(guest->out), &held));
	return FRAME_FINE;
}

static enum frame_fault take_leases(struct server *server, struct guest *guest,
				    const struct frame *frame)
{
	struct lease_question questions[LEASE_TIMES_MAX];
	__le64 answers[LEASE_TIMES_MAX];
	enum frame_fault fault;
	unsigned int n;

	if (guest->request.wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame_get_leases(frame, questions, &n);
	if (fault)
		return fault;
	guest->request.asks_leases = true;
	kv_leases_answer(server->party.group, questions, n, answers);
	memcpy(frame_payload(guest->out), answers, n * sizeof(answers[0]));
	guest_send(guest, FRAME_TIMES, n * sizeof(answers[0]));
	return FRAME_FINE;
}

static void send_relayed(struct guest *guest, const struct relay_answer *answer)
{
	netlink_close(&guest->request.command);
	memcpy(frame_payload(guest->out), answer, sizeof(*answer));
	guest_send(guest, FRAME_RELAYED, sizeof(*answer));
}

static enum frame_fault take_relay(struct server *server, struct guest *guest,
				   const struct frame *frame)
{
	struct relay_answer answer = { .status = RELAY_READY };
	struct relay_request request = { 0 };
	enum frame_fault fault;

	if (guest->request.wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame->length ? frame_get_relay(frame, &request) : FRAME_FINE;
	if (fault)
		return fault;
	if (request.command == RELAY_STATE)
		founding_answer(&answer);
	/* To hang up would be the sign of a build without generations. */
	else if (process.standby)
		answer = (struct relay_answer){ .status = RELAY_UNREACHED,
						.text = "it is repairing its log, or waiting to be admitted" };
	else if (request.command && relay_execute(&guest->request.command, server->party.group,
						  guest->fd, &request, &answer))
		return FRAME_FINE;
	send_relayed(guest, &answer);
	return FRAME_FINE;
}

void request_finish_relay(struct guest *guest)
{
	struct relay_answer answer;

	relay_finish(&guest->request.command, &answer);
	if (!answer.error)
		say_about(LOG_NOTICE, SAY(.peer = guest->claims),
			  "member %u forwards a paxosctl command",
			  guest->claims);
	send_relayed(guest, &answer);
}

static enum frame_fault take_how_far(struct guest *guest)
{
	uint8_t *payload = frame_payload(guest->out);
	struct frame_reach reach;

	if (guest->request.wants || guest->out_size)
		return FRAME_TYPE;
	if (serve_reach(guest->claims, &reach))
		guest_send(guest, FRAME_END, frame_put_slot(payload, 0));
	else
		guest_send(guest, FRAME_REACH, frame_put_reach(payload, &reach));
	return FRAME_FINE;
}

static enum frame_fault take_ask(struct server *server, struct guest *guest,
				 const struct frame *frame)
{
	struct request *request = &guest->request;
	enum frame_fault fault;
	uint64_t slot;

	/* It must not ask again before it has been answered. */
	if ((frame->type != FRAME_ASK && frame->type != FRAME_BEGIN &&
	     frame->type != FRAME_STATE) || request->wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame_get_slot(frame, &slot);
	if (fault || !slot)
		return fault ?: FRAME_MALFORMED;
	if (!guest->id) {
		/* Only now is it certain that its HELLO was not a recording. */
		guest_identify(server, guest);
		say_about(LOG_NOTICE, SAY(.peer = guest->id, .slot = slot),
			  "member %u asks for the log from slot %" PRIu64
			  " on", guest->id, slot);
	}
	if (frame->type == FRAME_BEGIN) {
		send_snapshot(server, guest);
		return FRAME_FINE;
	}
	request->wants = true;
	request->asks_state = frame->type == FRAME_STATE;
	if (request->asks_state) {
		open_state(server, guest, slot);
		return FRAME_FINE;
	}
	wal_chosen_seek(&request->chosen, slot);
	serve_close(request->sifted);
	request->sifted = NULL;
	request->sifts = process.standby;
	if (!wal_chosen_trimmed(&request->chosen))
		hold_begin(&server->holds[guest->id], slot - 1);
	return FRAME_FINE;
}

static bool asks_to_join(const struct guest *guest, const struct frame *frame)
{
	struct relay_request request;

	if (frame->type != FRAME_RELAY || frame_get_relay(frame, &request))
		return false;
	if (request.command == RELAY_LEADER || request.command == RELAY_STATE)
		return true;
	return request.member == guest->claims &&
	       (request.command == RELAY_RENEW ||
		(request.command == RELAY_MEMBER && request.exclusive &&
		 request.role == PAXOS_NL_ROLE_LEARNER));
}

enum frame_fault request_take(struct server *server, struct guest *guest,
			      const struct frame *frame)
{
	if (guest->stranger && !asks_to_join(guest, frame))
		return FRAME_MEMBER;
	if (frame->type == FRAME_RELAY)
		return take_relay(server, guest, frame);
	/* There is no log to serve, which is no fault of the peer. */
	if (process.standby && !atomic_load(&replica.repair.serves)) {
		shutdown(guest->fd, SHUT_RDWR);
		return FRAME_FINE;
	}
	if (frame->type == FRAME_HOW_FAR)
		return take_how_far(guest);
	if (process.standby)
		return take_ask(server, guest, frame);
	if (frame->type == FRAME_LEASES)
		return take_leases(server, guest, frame);
	if (process.config.durability == PAXOS_NL_DURABILITY_MEMORY)
		return FRAME_TYPE;
	return frame->type == FRAME_KEY ? take_key(server, guest, frame) :
					  take_ask(server, guest, frame);
}

/* Put as many values into a frame as fit, if there are any. 0 or -1. */
static int fill_values(struct guest *guest, uint64_t goal)
{
	struct wal_chosen *chosen = &guest->request.chosen;
	const struct record *record;
	struct frame_batch batch;
	unsigned int reads = 0;
	int result = 0;

	frame_batch_begin(&batch, frame_payload(guest->out), chosen->next);
	while (chosen->next <= goal && reads < READS_MAX) {
		result = wal_chosen_peek(chosen, &record);
		if (result < 0)
			return -1;
		reads += !result;
		if (!result)
			continue;
		if (!frame_batch_add(&batch, record))
			break;
		wal_chosen_take(chosen);
	}
	if (batch.count)
		guest_send(guest, FRAME_VALUES, frame_batch_end(&batch, goal));
	return 0;
}

/* The same for a damaged log. The answer ends at the first slot that is lost. */
static void sift_values(struct server *server, struct guest *guest, uint64_t goal)
{
	const struct scan_source source = {
		.log = &storage.wal,
		.index = process.standby ? NULL : &storage.index,
	};
	struct request *request = &guest->request;
	uint8_t *payload = frame_payload(guest->out);
	const uint64_t next = request->chosen.next;
	struct frame_batch batch;

	frame_batch_begin(&batch, payload, next);
	request->sifted = request->sifted ?: serve_open(&source, &storage.index, next);
	if (request->sifted) {
		serve_fill(request->sifted, &batch, goal);
		server->budget.left -= request->sifted->sieve.scan.read;
		request->sifted->sieve.scan.read = 0;
	}
	if (batch.count)
		guest_send(guest, FRAME_VALUES, frame_batch_end(&batch, goal));
	else
		guest_send(guest, FRAME_END, frame_put_slot(payload, next - 1));
	server->budget.left -= guest->out_size;
	wal_chosen_seek(&request->chosen, next + batch.count);
	request->wants = batch.count;
}

int request_continue(struct server *server, struct guest *guest)
{
	struct request *request = &guest->request;
	const uint64_t goal = wal_index_chosen(&storage.index);
	const uint64_t before = request->chosen.read, next = request->chosen.next;

	if (request->asks_state)
		return send_part(server, guest);
	if (wal_chosen_done(&request->chosen)) {
		guest_send(guest, FRAME_END,
			   frame_put_slot(frame_payload(guest->out), goal));
		request->wants = false;
		return 0;
	}
	if (wal_chosen_trimmed(&request->chosen)) {
		send_trimmed(guest);
		return 0;
	}
	if (request->sifts) {
		sift_values(server, guest, goal);
		return 0;
	}
	if (fill_values(guest, goal)) {
		if (server_may_warn(server))
			say_about(LOG_ERR,
				  SAY(.event = SAY_LOG_DAMAGED, .peer = guest->id),
				  "cannot send all of the log to member %u: %s",
				  guest->id, request->chosen.error);
		repair_suspect();
		wal_chosen_seek(&request->chosen, next);
		request->sifts = true;
	}
	server->budget.left -= guest->out_size + (request->chosen.read - before);
	return 0;
}
