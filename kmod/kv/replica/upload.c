// SPDX-License-Identifier: GPL-2.0
#include <linux/mm.h>
#include <linux/slab.h>
#include "kv/replica/replica.h"

/*
 * Transactions that are longer than an entry go into the log as fragments. They
 * take turns, and a host has only as many fragments under way as its path needs, so
 * that small entries get in between.
 *
 * A transaction takes effect with its last fragment, which is sent only after all
 * others were chosen. So whatever goes wrong before that, it was not chosen.
 */
#define WINDOW_MIN	4

static void fragment_done(struct paxos_request *request)
{
	struct kv_flight *flight = container_of(request, struct kv_flight, request);
	struct kv_replica *replica = flight->call->replica;

	/* pairs with flights_land() */
	smp_store_release(&flight->landed, true);
	queue_work(replica->queue, &replica->upload.work);
	kv_replica_leave(replica);
}

static void flights_land(struct kv_upload *upload)
{
	struct kv_flight *flight;

	for (flight = upload->flights;
	     flight < upload->flights + KV_UPLOAD_WINDOW; flight++) {
		/* pairs with fragment_done() */
		if (!flight->call || !smp_load_acquire(&flight->landed))
			continue;
		flight->call->flying--;
		if (flight->request.result != PAXOS_RESULT_CHOSEN)
			flight->call->failed = true;
		flight->call = NULL;
	}
}

static u32 upload_window(struct kv_replica *replica)
{
	u32 us, bytes = 0;

	if (!kv_replica_enter(replica)) {
		paxos_distance(replica->handle, &us, &bytes);
		kv_replica_leave(replica);
	}
	return clamp_t(u32, 2 * bytes / KV_ENTRY_MAX + 2, WINDOW_MIN, KV_UPLOAD_WINDOW);
}

static struct kv_flight *flight_free(struct kv_upload *upload, u32 window)
{
	u32 i;

	for (i = 0; i < window; i++)
		if (!upload->flights[i].call)
			return &upload->flights[i];
	return NULL;
}

/*
 * Propose the next fragment of @call. True: @request is under way, and the replica
 * is entered. If a later try may succeed, the next tick brings one.
 */
static bool fragment_send(struct kv_call *call, struct paxos_request *request)
{
	struct kv_replica *replica = call->replica;
	struct kv_upload *upload = &replica->upload;
	struct kv_writer writer;
	u64 now = kv_now_ms();
	int err;

	if (!upload->bytes)
		upload->bytes = kv_memory(KV_ENTRY_MAX, GFP_NOIO | __GFP_NOWARN);
	if (!upload->bytes)
		return false;
	writer = (struct kv_writer){ .bytes = upload->bytes };
	kv_entry_fragment(&writer, call->entry, call->len, call->sent);
	kv_entry_sign(&writer, replica->instance, call->seq);
	err = kv_replica_enter(replica);
	if (!err) {
		err = paxos_propose_reserved(replica->handle, request, writer.bytes,
					     writer.len,
					     max(call->until, now + 1) - now,
					     call->places);
		if (!err)
			return true;
		kv_replica_leave(replica);
	}
	call->failed = err != -EAGAIN && err != -ENOMEM && err != -ENOLINK &&
		       err != -EUNATCH;
	return false;
}

/* Go on with @call, which may be gone afterwards. */
static void upload_call(struct kv_replica *replica, struct kv_call *call, u32 window)
{
	struct kv_upload *upload = &replica->upload;
	u32 last = kv_fragment_last(call->len);
	struct list_head *place = call->line.prev;
	struct kv_flight *flight;

	if (kv_now_ms() >= call->until || list_empty_careful(&call->node))
		call->failed = true;
	while (!call->failed && call->sent < last && (flight = flight_free(upload, window))) {
		*flight = (struct kv_flight){
			.request.done = fragment_done,
			.call = call,
		};
		if (!fragment_send(call, &flight->request)) {
			flight->call = NULL;
			break;
		}
		call->sent++;
		call->flying++;
	}
	if (call->flying || (!call->failed && call->sent < last))
		return;
	list_del(&call->line);
	if (!call->failed && fragment_send(call, &call->request))
		kv_replica_leave(replica);
	else if (call->failed)
		kv_call_done(call, PAXOS_RESULT_NOT_CHOSEN, 0);
	else
		list_add(&call->line, place);
}

static void upload_work(struct work_struct *work)
{
	struct kv_replica *replica =
		container_of(work, struct kv_replica, upload.work);
	struct kv_upload *upload = &replica->upload;
	u32 window = upload_window(replica);
	struct kv_call *call, *next;

	spin_lock_bh(&replica->lock);
	list_splice_tail_init(&upload->arrived, &upload->calls);
	spin_unlock_bh(&replica->lock);
	flights_land(upload);
	list_for_each_entry_safe(call, next, &upload->calls, line)
		upload_call(replica, call, window);
}

void kv_upload_init(struct kv_upload *upload)
{
	INIT_LIST_HEAD(&upload->arrived);
	INIT_LIST_HEAD(&upload->calls);
	INIT_WORK(&upload->work, upload_work);
}

/*
 * Propose the entry of @call, whose replica is entered or has not been stopped.
 * kv_call_done() will be called. Any context but hard interrupt.
 */
void kv_upload(struct kv_call *call)
{
	struct kv_replica *replica = call->replica;

	spin_lock_bh(&replica->lock);
	list_add_tail(&call->line, &replica->upload.arrived);
	spin_unlock_bh(&replica->lock);
	queue_work(replica->queue, &replica->upload.work);
}

/* Try again what has failed, and end what is late or what nobody waits for. */
void kv_upload_kick(struct kv_replica *replica)
{
	if (atomic_read(&replica->upload.held))
		queue_work(replica->queue, &replica->upload.work);
}
