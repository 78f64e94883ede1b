// SPDX-License-Identifier: GPL-2.0
/*
 * After a barrier, this host has applied every acknowledged write.
 * A worker then has the broker fetch a snapshot, and reads a piece of the file whenever
 * the client has room for one.
 */
#include "gateway/gateway.h"
#include "gateway/refusal.h"
#include "gateway/store/consistency.h"
#include "gateway/worker.h"
#include "transfer.h"

#define TRANSFERS	2
/* A client that stops reading holds a transfer, and perhaps a deleted file. */
#define STALLED_US	60000000

/**
 * struct transfer - of one snapshot; it outlives its call until the file is closed
 * @call: NULL: it has ended
 * @worker: started when it is first needed
 * @stalled: a timer that exists while the client has no room
 * @least, @lead: the revision of the barrier, and its lead
 * @busy: this transfer is in use
 * @working: @job has been added, so the worker owns @failed and @backup
 */
struct transfer {
	struct store_call ask;
	struct job job;
	struct call *call;
	const struct transfer_ops *ops;
	struct worker *worker;
	sd_event_source *stalled;
	uint64_t least, lead;
	bool busy;
	bool working;
	bool failed;
	struct backup backup;
};

static struct transfer transfers[TRANSFERS];

static struct transfer *transfer_of(struct job *job)
{
	return (struct transfer *)((char *)job - offsetof(struct transfer, job));
}

static void set_busy(struct transfer *transfer, bool busy)
{
	static struct gauge gauge;
	static int count;

	count += busy - transfer->busy;
	transfer->busy = busy;
	refusal_gauge(&gauge, LIMIT_JOBS)->used = (double)count / TRANSFERS;
}

/* A worker has one job at a time, so it never refuses. */
static void start_job(struct transfer *transfer, void (*run)(struct job *job),
		      void (*done)(struct job *job))
{
	transfer->job.run = run;
	transfer->job.done = done;
	transfer->working = true;
	worker_add(transfer->worker, &transfer->job);
}

/* Closing the last reference to a large deleted file takes time. */
static void run_close(struct job *job)
{
	backup_close(&transfer_of(job)->backup);
}

static void closed(struct job *job)
{
	transfer_of(job)->working = false;
	set_busy(transfer_of(job), false);
}

/* The call has ended. */
static void release(struct transfer *transfer)
{
	transfer->call = NULL;
	transfer->stalled = sd_event_source_disable_unref(transfer->stalled);
	if (transfer->working)
		worker_cancel(&transfer->job);
	else if (transfer->backup.fd >= 0)
		start_job(transfer, run_close, closed);
	else
		set_busy(transfer, false);
}

static int give_up(sd_event_source *source, uint64_t usec, void *context)
{
	struct transfer *transfer = context;

	(void)source, (void)usec;
	transfer->ops->fail(transfer->call, GRPC_DEADLINE_EXCEEDED, "the client has stopped reading");
	release(transfer);
	return 0;
}

static void run_open(struct job *job)
{
	struct transfer *transfer = transfer_of(job);

	transfer->failed = backup_open(&transfer->backup, transfer->least, transfer->lead,
				       &job->cancelled) ||
			   backup_read(&transfer->backup);
}

static void run_read(struct job *job)
{
	struct transfer *transfer = transfer_of(job);

	transfer->failed = backup_read(&transfer->backup);
}

static void send_piece(struct job *job);

static void read_on(struct transfer *transfer)
{
	struct call *call = transfer->call;

	transfer->stalled = sd_event_source_disable_unref(transfer->stalled);
	if (!call_full(call))
		start_job(transfer, run_read, send_piece);
	else if (sd_event_add_time_relative(call_gateway(call)->event,
					    &transfer->stalled, CLOCK_MONOTONIC,
					    STALLED_US, 0, give_up, transfer) < 0)
		give_up(NULL, 0, transfer);
}

static void send_piece(struct job *job)
{
	struct transfer *transfer = transfer_of(job);
	const struct backup *backup = &transfer->backup;
	struct call *call = transfer->call;

	transfer->working = false;
	if (call && transfer->failed) {
		transfer->ops->fail(call, GRPC_FAILED_PRECONDITION, backup->error);
	} else if (call) {
		transfer->ops->send(call, backup);
		if (!backup->ended) {
			read_on(transfer);
			return;
		}
	}
	release(transfer);
}

static void take_barrier(struct store_call *ask, const struct paxos_result *answer)
{
	struct transfer *transfer = (struct transfer *)ask;

	if (answer->error) {
		transfer->ops->refused(transfer->call, answer);
		release(transfer);
		return;
	}
	transfer->least = answer->revision;
	transfer->lead = answer->lead;
	start_job(transfer, run_open, send_piece);
}

static struct transfer *find_transfer(sd_event *event)
{
	struct transfer *transfer;

	for (transfer = transfers; transfer < transfers + TRANSFERS; transfer++) {
		if (!transfer->worker)
			transfer->worker = worker_new(event, "snapshot", 1);
		if (transfer->worker && !transfer->busy)
			return transfer;
	}
	return NULL;
}

struct transfer *transfer_start(struct call *call, const struct transfer_ops *ops)
{
	struct gateway *gateway = call_gateway(call);
	struct transfer *transfer = find_transfer(gateway->event);

	if (!transfer) {
		refusal_note(LIMIT_JOBS);
		return NULL;
	}
	set_busy(transfer, true);
	transfer->call = call;
	transfer->ops = ops;
	transfer->backup.fd = -1;
	store_revision(gateway->store, &transfer->ask, READ_LATEST, take_barrier);
	return transfer;
}

void transfer_gone(struct transfer *transfer)
{
	store_forget(call_gateway(transfer->call)->store, &transfer->ask);
	release(transfer);
}

void transfer_room(struct transfer *transfer)
{
	if (transfer->stalled)
		read_on(transfer);
}
