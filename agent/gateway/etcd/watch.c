// SPDX-License-Identifier: GPL-2.0
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include "gateway/store/hub.h"
#include "services.h"
#include "gateway/store/length.h"
#include "gateway/net/wire.h"
#include "watch_events.h"

/*
 * etcdserverpb.Watch: any number of watches on one stream. If the client does not read
 * what it was sent, each watch that has an event leaves the hub until it does. Idle watches
 * stay, so that a compaction does not cancel them.
 */

#define WATCH_WORK 2000	/* instructions, to drop one */

struct stream;

/**
 * struct watch - one of them
 * @info: asks up to which revision the store is compacted, when that ended the watch
 * @created: the client knows that it exists
 * @notify: the client wants to hear of it even if nothing happens; @heard: it has
 *	    heard lately
 * @due: it is to hear so as soon as the watch has seen this revision; 0: it is not
 */
struct watch {
	struct watcher watcher;
	struct store_call info;
	struct stream *stream;
	struct watch *next, **at;
	struct watch_wish wish;
	bool created;
	bool notify, heard;
	uint64_t due;
	uint8_t bytes[];
};

/**
 * struct stream - a client's call
 * @info: finds out how far this host is, after the client has asked for progress
 * @call: NULL once it has ended, while the watches are being dropped
 * @watches: the latest one first; @by_id: for tsearch()
 * @next_id: for watches whose id the client does not choose; @chosen: it has chosen some
 * @full: the client has to read first
 * @flood: events that are being encoded, for the watch @flooded unless that has ended. Until they
 *	   are sent, the stream counts as full
 * @told: the highest revision in any response so far
 * @asked: the client has asked for progress; @progress: it is to be told this revision
 * @slowest: all watches before this one have seen that revision
 * @task: drops the watches; or looks which are idle, from @unseen on
 */
struct stream {
	struct store_call info;
	struct call *call;
	struct gateway *gateway;
	struct watch *watches;
	void *by_id;
	int64_t next_id;
	bool chosen;
	bool full;
	struct flood *flood;
	bool asked;
	uint64_t told;
	uint64_t progress;
	struct watch *flooded, *slowest, *unseen;
	struct task task;
	sd_event_source *timer;
};

static void after_reply(struct stream *stream)
{
	stream->full |= call_full(stream->call);
}

static void note_told(struct stream *stream, uint64_t revision)
{
	if (stream->told < revision)
		stream->told = revision;
}

static void say(struct stream *stream, struct api_watch_response *response,
		uint64_t revision)
{
	response->header = answer_header(stream->gateway, revision);
	note_told(stream, revision);
	call_reply(stream->call, response);
	after_reply(stream);
}

/* Progress is reported when all watches have seen @revision. */
static void await_progress(struct stream *stream, uint64_t revision)
{
	struct watch *watch;

	stream->asked = true;
	stream->progress = revision;
	stream->slowest = stream->watches;
	for (watch = stream->watches; watch; watch = watch->next)
		watch->watcher.curious = true;
	hub_hurry(stream->gateway);
}

/* It neither overtakes an event, nor names a revision below one. */
static void report_progress(struct stream *stream)
{
	struct api_watch_response response = { .watch_id = -1 };
	uint64_t revision = stream->progress;
	struct watch *watch;

	if (!stream->asked || stream->flood)
		return;
	if (revision < stream->told) {
		revision = stream->told;
		await_progress(stream, revision);
	}
	watch = stream->slowest;
	while (watch && hub_next(&watch->watcher) > revision) {
		watch->watcher.curious = watch->due;
		watch = watch->next;
	}
	stream->slowest = watch;
	if (watch)
		return;
	stream->asked = false;
	say(stream, &response, revision);
}

/* Other hosts' entries that change no key reach this gateway in no other way. */
static void take_applied(struct store_call *ask, const struct paxos_result *answer)
{
	struct stream *stream = (struct stream *)ask;

	(void)answer;
	await_progress(stream, store_seen(stream->gateway->store));
	report_progress(stream);
}

static void take_progress_request(struct stream *stream)
{
	if (!stream->info.asked)
		store_ask_op(stream->gateway->store, &stream->info, PAXOS_OP_INFO,
			     take_applied);
}

/* Tell an idle watch how far it has come, if that is due. */
static void notify(struct watch *watch)
{
	struct api_watch_response response = { .watch_id = watch->wish.id };
	const uint64_t revision = hub_present(&watch->watcher);

	if (!watch->due || revision < watch->due || watch->stream->full || watch->stream->flood)
		return;
	watch->due = 0;
	watch->watcher.curious = watch->stream->asked;
	say(watch->stream, &response, revision);
}

static int compare_ids(const void *left, const void *right)
{
	const int64_t a = ((const struct watch *)left)->wish.id;
	const int64_t b = ((const struct watch *)right)->wish.id;

	return (a > b) - (a < b);
}

static struct watch *find(const struct stream *stream, int64_t id)
{
	const struct watch wanted = { .wish.id = id };
	struct watch **found = tfind(&wanted, &stream->by_id, compare_ids);

	return found ? *found : NULL;
}

/* False: there is no memory. */
static bool enlist(struct stream *stream, struct watch *watch)
{
	if (!tsearch(watch, &stream->by_id, compare_ids))
		return false;
	watch->stream = stream;
	watch->next = stream->watches;
	watch->at = &stream->watches;
	if (watch->next)
		watch->next->at = &watch->next;
	stream->watches = watch;
	stream->gateway->wire->counters.watches++;
	return true;
}

/* The worker serves all clients, so it must not encode events that nobody gets. */
static void flood_abandon(struct stream *stream)
{
	if (stream->flood)
		worker_cancel(&stream->flood->job);
	stream->flooded = NULL;
}

static void drop(struct watch *watch)
{
	struct stream *stream = watch->stream;

	tdelete(watch, &stream->by_id, compare_ids);
	stream->gateway->wire->counters.watches--;
	*watch->at = watch->next;
	if (watch->next)
		watch->next->at = watch->at;
	if (stream->slowest == watch)
		stream->slowest = watch->next;
	if (stream->unseen == watch)
		stream->unseen = watch->next;
	if (stream->flooded == watch)
		flood_abandon(stream);
	pace_spend(WATCH_WORK);
	hub_leave(&watch->watcher);
	store_forget(stream->gateway->store, &watch->info);
	free(watch);
}

static void began(struct watcher *watcher, uint64_t revision)
{
	struct watch *watch = (struct watch *)watcher;
	struct api_watch_response response = {
		.watch_id = watch->wish.id,
		.created = true,
	};

	if (!watch->stream->call)
		return;
	if (!watch->created) {
		watch->created = true;
		say(watch->stream, &response, revision);
	}
	report_progress(watch->stream);
}

/* The watch ends, whatever the client thinks. */
static void end(struct watch *watch, uint64_t compacted, const char *why)
{
	struct stream *stream = watch->stream;
	struct api_watch_response response = {
		.watch_id = watch->wish.id,
		.canceled = true,
		.compact_revision = compacted,
		.cancel_reason = {
			.at = (const uint8_t *)why,
			.length = strlen(why),
		},
	};

	drop(watch);
	if (!stream->call)
		return;
	say(stream, &response, store_seen(stream->gateway->store));
	report_progress(stream);
}

/* Events up to @revision were @sent, or none, or there was no memory: -1. */
static void after_events(struct watch *watch, int sent, uint64_t revision)
{
	struct stream *stream = watch->stream;

	if (sent < 0) {
		end(watch, 0, SAYS_NO_MEMORY);
		return;
	}
	if (sent) {
		watch->heard = true;
		watch->due = 0;
		note_told(stream, revision);
	}
	after_reply(stream);
	notify(watch);
	report_progress(stream);
}

static void rejoin(struct stream *stream)
{
	struct watch *watch;

	for (watch = stream->watches; watch && !stream->full && !stream->flood; watch = watch->next)
		if (watch->watcher.state == WATCHER_AWAY && !watch->info.asked)
			hub_join(stream->gateway, &watch->watcher);
}

static void flood_done(struct job *job)
{
	struct flood *flood = (struct flood *)job;
	struct stream *stream = flood->owner;

	if (stream) {
		stream->flood = NULL;
		if (stream->flooded)
			after_events(stream->flooded, flood_send(flood, stream->call),
				     flood->header.revision);
		rejoin(stream);
		report_progress(stream);
	}
	flood_free(flood);
}

static bool flood_begin(struct watch *watch, uint64_t first)
{
	struct stream *stream = watch->stream;

	stream->flood = flood_new(stream->call, &watch->wish, &watch->watcher, first);
	if (!stream->flood)
		return false;
	stream->flooded = watch;
	stream->flood->owner = stream;
	stream->flood->job.done = flood_done;
	aside_run(stream->gateway, &stream->flood->job);
	return true;
}

static void changed(struct watcher *watcher, const struct change *changes,
		    size_t n)
{
	struct watch *watch = (struct watch *)watcher;
	struct stream *stream = watch->stream;
	const uint64_t revision = watcher->pull.next - 1;
	struct call *call = stream->call;

	if (!call)
		hub_leave(watcher);
	else if (!n)
		after_events(watch, 0, revision);
	else if (stream->full || stream->flood)
		hub_decline(watcher, changes);
	else if (!watch_floods(call, &watch->wish, changes, n) ||
		 !flood_begin(watch, changes->kv.mod))
		after_events(watch, watch_send(call, &watch->wish, changes, n, revision), revision);
}

/* From here on there is history. Certainly not where the watch has just failed. */
static void take_compacted(struct store_call *ask,
			   const struct paxos_result *answer)
{
	struct watch *watch = owner_of(ask, struct watch, info);
	uint64_t first = answer->info.compacted;

	if (first <= watch->watcher.pull.next)
		first = watch->watcher.pull.next + 1;
	if (answer->error)
		end(watch, 0, SAYS_TIMEOUT);
	else
		end(watch, first, "");
}

static void lost(struct watcher *watcher)
{
	struct watch *watch = (struct watch *)watcher;

	store_ask_op(watch->stream->gateway->store, &watch->info, PAXOS_OP_INFO,
		     take_compacted);
}

static void refuse(struct stream *stream, const char *why)
{
	struct api_watch_response response = {
		.watch_id = -1,
		.created = true,
		.canceled = true,
		.cancel_reason = {
			.at = (const uint8_t *)why,
			.length = strlen(why),
		},
	};

	say(stream, &response, store_seen(stream->gateway->store));
}

static struct bytes put_bytes(uint8_t **at, const struct bytes *bytes)
{
	const struct bytes copy = { .at = *at, .length = bytes->length };

	if (bytes->length)
		memcpy(*at, bytes->at, bytes->length);
	*at += bytes->length;
	return copy;
}

static void notify_idle(struct task *task)
{
	struct stream *stream = owner_of(task, struct stream, task);
	struct gateway *gateway = stream->gateway;
	struct watch *watch;
	bool waits = false;

	while ((watch = stream->unseen)) {
		stream->unseen = watch->next;
		if (watch->notify && !watch->heard && hub_present(&watch->watcher)) {
			watch->due = store_seen(gateway->store);
			watch->watcher.curious = true;
			notify(watch);
			waits |= watch->due;
		}
		watch->heard = false;
		if (pace_overrun())
			break;
	}
	if (waits)
		hub_hurry(gateway);
	if (stream->unseen)
		pace_queue(task);
}

static int on_timer(sd_event_source *source, uint64_t usec, void *context)
{
	struct stream *stream = context;

	(void)usec;
	stream->unseen = stream->unseen ?: stream->watches;
	stream->task.run = notify_idle;
	notify_idle(&stream->task);
	sd_event_source_set_time_relative(source, stream->gateway->settings.progress * 1000ULL);
	sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
	return 0;
}

static void start_timer(struct stream *stream)
{
	const uint64_t interval = stream->gateway->settings.progress * 1000ULL;

	if (!stream->timer)
		sd_event_add_time_relative(stream->gateway->event, &stream->timer,
					   CLOCK_MONOTONIC, interval, interval / 10,
					   on_timer, stream);
}

static struct watch *new_watch(const struct gateway *gateway,
			       const struct api_watch_create_request *request)
{
	static const struct bytes zero = { .at = (const uint8_t *)"", .length = 1 };
	const struct bytes *key = request->key.length ? &request->key : &zero;
	const struct bytes *end = &request->range_end;
	struct watch *watch = calloc(1, sizeof(*watch) + key->length +
						end->length);
	uint8_t *at;

	if (!watch)
		return NULL;
	at = watch->bytes;
	watch->watcher.pull.key = put_bytes(&at, key);
	watch->watcher.pull.end = put_bytes(&at, end);
	length_clip(gateway, &watch->watcher.pull.key, &watch->watcher.pull.end);
	watch->watcher.pull.before = request->prev_kv;
	if (request->start_revision > 0)
		watch->watcher.pull.next = request->start_revision;
	watch->watcher.began = began;
	watch->watcher.changed = changed;
	watch->watcher.lost = lost;
	watch_wish_set(&watch->wish, request);
	watch->notify = request->progress_notify;
	return watch;
}

/* Why the watch cannot be, or NULL. */
static const char *mistake(const struct stream *stream,
			   const struct api_watch_create_request *request)
{
	const struct bytes *end = &request->range_end;

	if (end->length && !(end->length == 1 && !end->at[0]) &&
	    space_order(&request->key, end) >= 0)
		return "mvcc: watcher range is empty";
	if (request->watch_id && find(stream, request->watch_id))
		return "mvcc: duplicate watch ID provided on the WatchStream";
	return NULL;
}

static void take_create(struct stream *stream,
			const struct api_watch_create_request *request)
{
	const char *why = mistake(stream, request);
	struct watch *watch = why ? NULL : new_watch(stream->gateway, request);

	if (watch && watch->wish.id) {
		stream->chosen = true;
	} else if (watch) {
		while (stream->chosen && find(stream, stream->next_id))
			stream->next_id++;
		watch->wish.id = stream->next_id++;
	}
	if (!watch || !enlist(stream, watch)) {
		free(watch);
		refuse(stream, why ? why : SAYS_NO_MEMORY);
		return;
	}
	/* The client takes the answer to be about this one, too. */
	if (stream->asked) {
		watch->watcher.curious = true;
		stream->slowest = watch;
	}
	if (watch->notify)
		start_timer(stream);
	hub_join(stream->gateway, &watch->watcher);
}

static void take_cancel(struct stream *stream, int64_t id)
{
	struct api_watch_response response = {
		.watch_id = id,
		.canceled = true,
	};
	struct watch *watch = find(stream, id);

	if (!watch)
		return;
	drop(watch);
	say(stream, &response, store_seen(stream->gateway->store));
	report_progress(stream);
}

static struct stream *stream_of(struct call *call)
{
	void **context = call_context(call);
	struct stream *stream = *context;

	if (stream)
		return stream;
	stream = calloc(1, sizeof(*stream));
	if (!stream) {
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, SAYS_NO_MEMORY);
		return NULL;
	}
	stream->call = call;
	stream->gateway = call_gateway(call);
	*context = stream;
	return stream;
}

void watch_take(struct call *call, const void *message)
{
	const struct api_watch_request *request = message;
	struct stream *stream = stream_of(call);

	if (!stream)
		return;
	if (request->create_request)
		take_create(stream, request->create_request);
	else if (request->cancel_request)
		take_cancel(stream, request->cancel_request->watch_id);
	else if (request->progress_request)
		take_progress_request(stream);
}

/* Who asks for nothing more still wants to know what happens. */
void watch_closed(struct call *call)
{
	(void)call;
}

static void drop_all(struct task *task)
{
	struct stream *stream = owner_of(task, struct stream, task);

	while (stream->watches) {
		drop(stream->watches);
		if (pace_overrun()) {
			pace_queue(task);
			return;
		}
	}
	free(stream);
}

void watch_gone(struct call *call)
{
	struct stream *stream = *call_context(call);

	if (!stream)
		return;
	stream->call = NULL;
	flood_abandon(stream);
	if (stream->flood)
		stream->flood->owner = NULL;
	store_forget(stream->gateway->store, &stream->info);
	sd_event_source_disable_unref(stream->timer);
	pace_cancel(&stream->task);
	stream->task.run = drop_all;
	drop_all(&stream->task);
}

void watch_room(struct call *call)
{
	struct stream *stream = *call_context(call);

	if (!stream || !stream->full)
		return;
	stream->full = false;
	rejoin(stream);
}

void watch_refuse(struct call *call, const char *why)
{
	refuse(*call_context(call), why);
}

void watch_cancel_unless(struct call *call,
			 bool (*allowed)(const void *context, struct bytes key, struct bytes end),
			 const void *context, const char *why)
{
	struct stream *stream = *call_context(call);
	struct watch *watch, *next;

	for (watch = stream->watches; watch; watch = next) {
		next = watch->next;
		if (allowed(context, watch->watcher.pull.key, watch->watcher.pull.end))
			continue;
		if (watch->created) {
			end(watch, 0, why);
			continue;
		}
		drop(watch);
		refuse(stream, why);
		report_progress(stream);
	}
}
