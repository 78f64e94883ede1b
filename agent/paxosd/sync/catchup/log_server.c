// SPDX-License-Identifier: GPL-2.0
/*
 * Sends other members the log or a snapshot, no faster than TransferRate. It reads
 * what the disk thread has finished, and takes only the index's lock.
 */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>
#include "base/say.h"
#include "peer/server.h"
#include "storage/snapshot/raw.h"
#include "storage/snapshot/store.h"
#include "storage/wal/chosen.h"
#include "sync/catchup/hold.h"
#include "sync/catchup/rate.h"
#include "sync/repair/serve.h"
#include "sync/replica.h"

#define READS_MAX	64	/* batches in a row for one frame */
#define SIGN_NS		2000000000ULL	/* the asker gives up after ten */

/**
 * struct request - what a guest has asked for
 * @open: the rest is set
 * @asks_state: it asked for a snapshot, not for values
 * @state: the file of that snapshot, or -1
 * @state_slot, @state_at, @state_size: its slot, how much of it was sent, its size
 * @sifts: the log is damaged, so values come from @sifted, if that could be opened
 */
struct request {
	bool open;
	bool asks_state;
	int state;
	uint64_t state_slot;
	uint64_t state_at;
	uint64_t state_size;
	struct wal_chosen chosen;
	bool sifts;
	struct serve_values *sifted;
};

static struct {
	struct transfer_budget budget;
	struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1];
	struct request requests[GUESTS_MAX];
} sender;

static void request_close(struct guest *guest)
{
	struct request *request = &sender.requests[guest->index];

	if (!request->open)
		return;
	if (request->state >= 0)
		close(request->state);
	wal_chosen_close(&request->chosen);
	serve_close(request->sifted);
	request->open = false;
}

/* False: there is no memory. */
static bool request_open(struct guest *guest)
{
	struct request *request = &sender.requests[guest->index];

	if (request->open)
		return true;
	*request = (struct request){ .open = true, .state = -1 };
	if (wal_chosen_open(&request->chosen, &storage.index, storage.wal.path,
			    storage.state.directory))
		request_close(guest);
	return request->open;
}

static void send_trimmed(struct guest *guest)
{
	const uint64_t first = wal_index_first(&storage.index);

	guest_send(guest, FRAME_TRIMMED,
		   frame_put_slot(frame_payload(guest->out), first));
	guest->pending = false;
}

/* Send the checkpoint of the slots before this log, if it was trimmed. */
static void send_snapshot(struct guest *guest)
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
	hold_begin(&sender.holds[guest->id], slot);
	hold_linger(&sender.holds[guest->id], 0);
}

/* Open the newest snapshot, if it is at slot @least or later. */
static void open_state(struct guest *guest, uint64_t least)
{
	struct request *request = &sender.requests[guest->index];
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];

	if (atomic_load(&replica.snapshots.digests.withheld))
		return;
	if (!snapshot_list(directory, slots) || slots[0] < least) {
		/* Have one ready when the member asks again. */
		atomic_store(&replica.snapshots.sought, least);
		return;
	}
	request->state = snapshot_open_raw(directory, slots[0], &request->state_size);
	if (request->state < 0)
		return;
	request->state_slot = slots[0];
	request->state_at = 0;
	hold_begin(&sender.holds[guest->id], request->state_slot);
}

/*
 * Send the next part of the snapshot, or END if there is none. The file has its
 * own checksums. 0 or -1.
 */
static int send_part(struct guest *guest)
{
	struct request *request = &sender.requests[guest->index];
	uint8_t *payload = frame_payload(guest->out);
	ssize_t n = 0;

	if (request->state >= 0)
		n = snapshot_read_raw(request->state, payload + sizeof(struct frame_part),
				      FRAME_PART_MAX, request->state_at);
	if (n < 0 || (!n && request->state >= 0)) {
		if (server_may_warn())
			say_about(LOG_ERR,
				  SAY(.peer = guest->id, .slot = request->state_slot),
				  "cannot send member %u the snapshot at slot %" PRIu64 ": %s",
				  guest->id, request->state_slot,
				  n ? strerror(errno) : "the file has become shorter");
		return -1;
	}
	if (!n) {
		guest_send(guest, FRAME_END, frame_put_slot(payload, 0));
		guest->pending = false;
		return 0;
	}
	guest_send(guest, FRAME_PART,
		   frame_put_part(payload, request->state_slot, request->state_at,
				  request->state_size, n));
	sender.budget.left -= guest->out_size;
	request->state_at += n;
	if (request->state_at < request->state_size)
		return 0;
	snapshot_uncache(request->state, 0, 0);
	close(request->state);
	request->state = -1;
	guest->pending = false;
	hold_linger(&sender.holds[guest->id], request->state_size);
	return 0;
}

static enum frame_fault take_how_far(struct guest *guest)
{
	uint8_t *payload = frame_payload(guest->out);
	struct frame_reach reach;

	if (serve_reach(guest->claims, &reach))
		guest_send(guest, FRAME_END, frame_put_slot(payload, 0));
	else
		guest_send(guest, FRAME_REACH, frame_put_reach(payload, &reach));
	return FRAME_FINE;
}

static enum frame_fault take_ask(struct guest *guest, const struct frame *frame)
{
	struct request *request = &sender.requests[guest->index];
	enum frame_fault fault;
	uint64_t slot;

	fault = frame_get_slot(frame, &slot);
	if (fault || !slot)
		return fault ?: FRAME_MALFORMED;
	if (!guest->id) {
		/* Only now is it certain that its HELLO was not a recording. */
		guest_identify(guest);
		say_about(LOG_NOTICE, SAY(.peer = guest->id, .slot = slot),
			  "member %u asks for the log from slot %" PRIu64
			  " on", guest->id, slot);
	}
	if (frame->type == FRAME_BEGIN) {
		send_snapshot(guest);
		return FRAME_FINE;
	}
	guest->pending = true;
	request->asks_state = frame->type == FRAME_STATE;
	if (request->asks_state) {
		open_state(guest, slot);
		return FRAME_FINE;
	}
	wal_chosen_seek(&request->chosen, slot);
	serve_close(request->sifted);
	request->sifted = NULL;
	request->sifts = process.standby;
	if (!wal_chosen_trimmed(&request->chosen))
		hold_begin(&sender.holds[guest->id], slot - 1);
	return FRAME_FINE;
}

static enum frame_fault request_take(struct guest *guest, const struct frame *frame)
{
	if (process.standby && !atomic_load(&replica.repair.serves))
		return guest_decline(guest);
	if (frame->type == FRAME_HOW_FAR)
		return take_how_far(guest);
	if (process.config.durability == PAXOS_NL_DURABILITY_MEMORY)
		return FRAME_TYPE;
	return request_open(guest) ? take_ask(guest, frame) : guest_decline(guest);
}

/* Put as many values into a frame as fit, if there are any. 0 or -1. */
static int fill_values(struct guest *guest, uint64_t goal)
{
	struct wal_chosen *chosen = &sender.requests[guest->index].chosen;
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
static void sift_values(struct guest *guest, uint64_t goal)
{
	const struct scan_source source = {
		.log = &storage.wal,
		.index = process.standby ? NULL : &storage.index,
	};
	struct request *request = &sender.requests[guest->index];
	uint8_t *payload = frame_payload(guest->out);
	const uint64_t next = request->chosen.next;
	struct frame_batch batch;

	frame_batch_begin(&batch, payload, next);
	request->sifted = request->sifted ?: serve_open(&source, &storage.index, next);
	if (request->sifted) {
		serve_fill(request->sifted, &batch, goal);
		sender.budget.left -= request->sifted->sieve.scan.read;
		request->sifted->sieve.scan.read = 0;
	}
	if (batch.count)
		guest_send(guest, FRAME_VALUES, frame_batch_end(&batch, goal));
	else
		guest_send(guest, FRAME_END, frame_put_slot(payload, next - 1));
	sender.budget.left -= guest->out_size;
	wal_chosen_seek(&request->chosen, next + batch.count);
	guest->pending = batch.count;
}

/*
 * To find one value, the thread may have to read more than the rate allows for
 * several seconds. Later transfers are slower to make up for that. But the
 * guest must not take this member for dead meanwhile, so it gets a frame in
 * time.
 */
static bool may_have_more(const struct guest *guest)
{
	return sender.budget.left > 0 || agent_now() - guest->moved >= SIGN_NS;
}

static int request_continue(struct guest *guest)
{
	struct request *request = &sender.requests[guest->index];
	const uint64_t goal = wal_index_chosen(&storage.index);
	const uint64_t before = request->chosen.read, next = request->chosen.next;

	if (!may_have_more(guest))
		return 0;
	if (request->asks_state)
		return send_part(guest);
	if (wal_chosen_done(&request->chosen)) {
		guest_send(guest, FRAME_END,
			   frame_put_slot(frame_payload(guest->out), goal));
		guest->pending = false;
		return 0;
	}
	if (wal_chosen_trimmed(&request->chosen)) {
		send_trimmed(guest);
		return 0;
	}
	if (request->sifts) {
		sift_values(guest, goal);
		return 0;
	}
	if (fill_values(guest, goal)) {
		if (server_may_warn())
			say_about(LOG_ERR,
				  SAY(.event = SAY_LOG_DAMAGED, .peer = guest->id),
				  "cannot send all of the log to member %u: %s",
				  guest->id, request->chosen.error);
		repair_suspect();
		wal_chosen_seek(&request->chosen, next);
		request->sifts = true;
	}
	sender.budget.left -= guest->out_size + (request->chosen.read - before);
	return 0;
}

static int prepare(const struct guest guests[GUESTS_MAX])
{
	bool ready = false, holding;
	uint64_t connected = 0;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++) {
		if (guests[i].id)
			connected |= 1ULL << (guests[i].id - 1);
		ready |= guests[i].pending && !guests[i].out_size;
	}
	holding = holds_update(sender.holds, connected);
	budget_refill(&sender.budget, atomic_load(&process.transfer_rate), agent_now(),
		      wal_index_bytes(&storage.index));
	if (ready)
		return sender.budget.left > 0 ? 0 : 10;
	return holding ? 1000 : -1;
}

const struct peer_handler *log_server_begin(void)
{
	static const struct peer_handler handler = {
		.types = 1 << FRAME_ASK | 1 << FRAME_BEGIN | 1 << FRAME_STATE | 1 << FRAME_HOW_FAR,
		.take = request_take,
		.resume = request_continue,
		.close = request_close,
		.prepare = prepare,
	};

	memset(&sender, 0, sizeof(sender));
	sender.budget.refilled = agent_now();
	sender.budget.logged = wal_index_bytes(&storage.index);
	return &handler;
}
