// SPDX-License-Identifier: GPL-2.0
#include <linux/bottom_half.h>
#include <linux/mm.h>
#include <linux/slab.h>
#include <linux/timex.h>
#include <linux/wait_bit.h>
#include "core/fold.h"
#include "kv/replica/replica.h"

/*
 * Entries that this host proposes. Whoever asked is answered when the entry was
 * applied, or when this host cannot find out any more what became of it.
 *
 * Writers can outrun automatic compaction, which goes through the log as they
 * do. An entry that was refused only because history fills the store has
 * changed nothing, so its call is parked, and proposed again once there is room.
 *
 * An entry that uses an inherited lease must stay out of the log (core/inherited.h). A host
 * that has not caught up cannot tell, and neither can a softirq. So a probe goes in place of
 * a suspect entry: a keep of a lease that never exists. Once that is applied, the store can
 * tell. Then either the probe's refusal is the answer, or the entry is proposed.
 *
 * A batch is one call, with a message for each transaction. Between two of them it is in the
 * list again, like a call that is yet to be applied. It is never parked and never suspect.
 */

void kv_call_put(struct kv_call *call)
{
	if (!refcount_dec_and_test(&call->refs))
		return;
	kv_answer_free(&call->answer);
	if (call->len > KV_ENTRY_MAX)
		atomic_sub(call->len, &call->replica->upload.held);
	kv_replica_put(call->replica);
	kvfree(call);
}

/* A request has ended; @user may be gone when this returns. */
static void user_done(struct paxos_kv *user)
{
	if (user && atomic_dec_and_test(&user->pending))
		wake_up_var(&user->pending);
}

static void answer_user(struct paxos_kv *user, struct paxos_kv_request *request,
			u8 outcome, u64 revision, const struct kv_result *result)
{
	request->outcome = outcome;
	request->status = result ? result->status : 0;
	request->succeeded = result && result->succeeded;
	request->failed = result ? result->failed : 0;
	request->deleted = result ? result->deleted : 0;
	request->lease = result ? result->lease : 0;
	request->revision = revision;
	local_bh_disable();
	request->done(request);
	local_bh_enable();
	user_done(user);
}

/* @result: of the entry, which made @revision; or NULL: all that is left of a batch has @outcome */
void kv_call_answer(struct kv_call *call, u8 outcome, u64 revision,
		    const struct kv_result *result)
{
	struct kv_answer *answer = &call->answer;

	if (answer->user)
		answer_user(answer->user, answer->request, outcome, revision, result);
	if (!answer->skb)
		return;
	if (answer->pass->tenancy)
		answer->pass->unknown = outcome == PAXOS_RESULT_UNKNOWN;
	if (kv_socket_closed(answer->pass->socket))
		return;
	kv_answer_put(answer, outcome, revision, result);
	while (answer->rest) {
		kv_answer_next(answer);
		kv_answer_put(answer, outcome, 0, NULL);
	}
	kv_answer_send(answer);
}

/**
 * kv_seq_next() - the number by which this host will recognise an entry
 * @replica: with its spinlock held
 * @hash: of the entry's bytes
 *
 * A host that is reverted to a snapshot of its memory counts again from there, and may draw the
 * same random numbers. So only the low bits count. The others depend on the bytes and the exact
 * time of this entry and of all before it. The top one is clear, for renew.c.
 */
u64 kv_seq_next(struct kv_replica *replica, u64 hash)
{
	const u64 counter = BIT_ULL(16) - 1;

	lockdep_assert_held(&replica->lock);
	hash = paxos_fold(replica->seq, hash, random_get_entropy());
	replica->seq = (hash >> 1 & ~counter) | ((replica->seq + 1) & counter);
	return replica->seq;
}

static void call_list(struct kv_replica *replica, struct kv_call *call, u64 hash)
{
	lockdep_assert_held(&replica->lock);
	if (call->answer.user)
		atomic_inc(&call->answer.user->pending);
	refcount_inc(&call->refs);
	call->seq = kv_seq_next(replica, hash);
	list_add_tail(&call->node, &replica->calls);
	replica->n_calls += 1 + call->answer.rest;
}

/* The caller takes over the reference of the list, and must answer. */
void kv_call_unlist(struct kv_replica *replica, struct kv_call *call)
{
	lockdep_assert_held(&replica->lock);
	list_del_init(&call->node);
	replica->n_calls -= 1 + call->answer.rest;
}

/* False: somebody else answers. The caller has another reference. */
static bool call_take(struct kv_replica *replica, struct kv_call *call)
{
	bool mine;

	spin_lock_bh(&replica->lock);
	mine = !list_empty(&call->node);
	if (mine)
		kv_call_unlist(replica, call);
	spin_unlock_bh(&replica->lock);
	return mine;
}

/*
 * The proposal of @call's entry has ended with this enum paxos_result.
 *
 * An entry that was chosen is also applied here, and answered then. But if it
 * came in a snapshot, this host does not know what it did.
 */
void kv_call_done(struct kv_call *call, u8 result, u64 slot)
{
	bool chosen = result == PAXOS_RESULT_CHOSEN, mine;
	struct kv_replica *replica = call->replica;

	spin_lock_bh(&replica->lock);
	if (chosen)
		call->slot = slot;
	mine = !list_empty(&call->node) &&
	       (!chosen || call->slot <= replica->loaded);
	if (mine)
		kv_call_unlist(replica, call);
	spin_unlock_bh(&replica->lock);
	if (mine) {
		kv_call_answer(call, chosen ? PAXOS_RESULT_UNKNOWN : result, 0, NULL);
		kv_call_put(call);
	}
	kv_call_put(call);
}

static void call_done(struct paxos_request *request)
{
	kv_call_done(container_of(request, struct kv_call, request),
		     request->result, request->slot);
}

/* A call with one reference, and with room for an entry of @len bytes. */
static struct kv_call *call_alloc(struct kv_replica *replica, u32 len,
				  gfp_t gfp)
{
	struct kv_call *call = kv_memory(struct_size(call, entry, len), gfp);

	if (!call)
		return NULL;
	memset(call, 0, sizeof(*call));
	if (len > KV_ENTRY_MAX)
		atomic_add(len, &replica->upload.held);
	call->request.done = call_done;
	call->replica = replica;
	kref_get(&replica->refs);
	refcount_set(&call->refs, 1);
	call->len = len;
	return call;
}

static int call_probe(struct kv_call *call, u32 timeout)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };
	struct kv_header header;

	memcpy(&header, call->entry, sizeof(header));
	kv_entry_numbers(&writer, KV_KEEP, KV_LEASE_NEVER, 0);
	kv_entry_sign(&writer, le64_to_cpu(header.instance), le64_to_cpu(header.seq));
	return paxos_propose_reserved(call->replica->handle, &call->request, bytes, writer.len,
				      timeout, call->places);
}

static int keep_propose(struct kv_call *call, const void *bytes, u32 len, u32 timeout)
{
	struct kv_replica *replica = call->replica;
	LIST_HEAD(alone);
	int err = 0;

	if (kv_batch_join(call, timeout))
		return 0;
	list_add_tail(&call->line, &alone);
	if (!kv_keeps_ask(replica, &alone))
		err = paxos_propose_reserved(replica->handle, &call->request, bytes, len, timeout,
					     call->places);
	kv_batch_passed(replica);
	return err;
}

static int call_propose(struct kv_call *call, const void *bytes, u32 len,
			u32 timeout)
{
	if (call->len) {
		if (bytes != call->entry)
			memcpy(call->entry, bytes, len);
		if (call->probes)
			return call_probe(call, timeout);
	}
	if (len > KV_ENTRY_MAX) {
		kv_upload(call);
		return 0;
	}
	if (call->lease)
		return keep_propose(call, bytes, len, timeout);
	return paxos_propose_reserved(call->replica->handle, &call->request, bytes, len, timeout,
				      call->places);
}

/**
 * kv_call() - propose an entry
 * @replica: the store
 * @answer: sent when the entry was applied or is lost; taken over in any case
 * @writer: the entry, which is signed here
 * @rank: what it may use of the reserves
 * @gfp: for the call, and for a copy of a large entry
 * @timeout: in ms
 *
 * Return: 0: @answer will be sent, once. An error of paxos_propose(): @answer is freed.
 */
int kv_call(struct kv_replica *replica, struct kv_answer *answer,
	    struct kv_writer *writer, struct kv_rank rank, gfp_t gfp,
	    u32 timeout)
{
	u32 large = writer->len > KV_ENTRY_MAX ? writer->len : 0;
	struct kv_call *call = call_alloc(replica, rank.suspect ? writer->len : large, gfp);
	u64 hash = paxos_fold_bytes(writer->len, writer->bytes, writer->len);
	int err = 0;

	if (!call) {
		kv_answer_free(answer);
		return -ENOMEM;
	}
	call->places = rank.places;
	call->lease = rank.kept;
	call->probes = rank.suspect;
	call->until = kv_now_ms() + timeout;
	call->answer = *answer;
	call->batch = writer->bytes[offsetof(struct kv_header, type)] == KV_TXNS;
	spin_lock_bh(&replica->lock);
	if (replica->n_calls + answer->rest >= KV_CALLS_MAX + rank.places ||
	    (large && atomic_read(&replica->upload.held) > KV_UPLOAD_MAX))
		err = -EAGAIN;
	else if (answer->user && answer->user->closing)
		err = -ESHUTDOWN;
	else
		call_list(replica, call, hash);
	spin_unlock_bh(&replica->lock);
	if (err) {
		kv_call_put(call);
		return err;
	}

	kv_entry_sign(writer, replica->instance, call->seq);
	kv_entry_reserves(writer, rank.reserves);
	err = kv_replica_enter(replica);
	if (!err) {
		err = call_propose(call, writer->bytes, writer->len, timeout);
		kv_replica_leave(replica);
	}
	if (err) {
		/* whoever took it out of the list has answered */
		if (call_take(replica, call)) {
			user_done(answer->user);
			kv_call_put(call);
		} else {
			err = 0;
		}
		kv_call_put(call);
	}
	return err;
}

/* Take the call that waits for this entry out of the list; NULL: none does. */
static struct kv_call *call_of(struct kv_replica *replica, const void *bytes,
			       u32 len)
{
	struct kv_call *call;
	struct kv_header header;

	if (len < sizeof(header) || !kv_entry_ours(bytes, len))
		return NULL;
	memcpy(&header, bytes, sizeof(header));
	if (le64_to_cpu(header.instance) != replica->instance ||
	    header.type == KV_KEEPS || kv_entry_partial(bytes, len))
		return NULL;
	spin_lock_bh(&replica->lock);
	list_for_each_entry(call, &replica->calls, node) {
		if (call->seq != le64_to_cpu(header.seq))
			continue;
		kv_call_unlist(replica, call);
		spin_unlock_bh(&replica->lock);
		return call;
	}
	spin_unlock_bh(&replica->lock);
	return NULL;
}

static void call_relist(struct kv_replica *replica, struct kv_call *call)
{
	spin_lock_bh(&replica->lock);
	/* the rest of a batch is the next to be looked for */
	list_add(&call->node, call->batch ? &replica->calls : replica->calls.prev);
	replica->n_calls += 1 + call->answer.rest;
	spin_unlock_bh(&replica->lock);
}

/*
 * Hand the answer of @call to a new one, because paxos.ko may still own the request of the
 * old one. NULL: @call keeps it.
 */
static struct kv_call *call_again(struct kv_call *call, const void *bytes, u32 len)
{
	struct kv_replica *replica = call->replica;
	struct kv_call *again;

	lockdep_assert_held(&replica->mutex);
	if (call->ended)
		return NULL;
	if (call->len) {
		bytes = call->entry;
		len = call->len;
	}
	again = call_alloc(replica, len, GFP_NOIO | __GFP_ACCOUNT |
			   __GFP_NOWARN | __GFP_RETRY_MAYFAIL);
	if (!again)
		return NULL;
	swap(again->answer, call->answer);
	again->seq = call->seq;
	again->places = call->places;
	again->until = call->until;
	memcpy(again->entry, bytes, len);
	call_relist(replica, again);
	return again;
}

/* @call was just refused. False: that stands. */
static bool call_park(struct kv_call *call, const void *bytes, u32 len, u64 need)
{
	struct kv_replica *replica = call->replica;
	struct kv_call *again;

	again = kv_can_fit(replica->store, need) ? call_again(call, bytes, len) : NULL;
	if (!again)
		return false;
	again->parked = true;
	again->refused = replica->store->applied;
	again->need = need;
	replica->parked = true;
	return true;
}

/*
 * The parked call whose time is over first, or NULL. @ahead: the bytes needed
 * by the calls that were resumed and are still under way.
 */
static struct kv_call *parked_call(struct kv_replica *replica, u64 *ahead)
{
	struct kv_call *call, *first = NULL;

	lockdep_assert_held(&replica->mutex);
	*ahead = 0;
	spin_lock_bh(&replica->lock);
	list_for_each_entry(call, &replica->calls, node) {
		if (!call->parked)
			*ahead += call->need;
		else if (!first || call->until < first->until)
			first = call;
	}
	spin_unlock_bh(&replica->lock);
	replica->parked = first;
	return first;
}

/* After an error @call is still parked; otherwise it may be gone. */
static int call_resume(struct kv_call *call, u32 timeout)
{
	int err;

	call->parked = false;
	refcount_inc(&call->refs);
	err = call_propose(call, call->entry, call->len, timeout);
	if (err) {
		refcount_dec(&call->refs);
		call->parked = true;
	}
	return err;
}

/* The probe of @call has shown that its entry may be proposed. */
static void call_clear(struct kv_call *call)
{
	const u64 now = kv_now_ms();
	struct kv_call *again = now < call->until ? call_again(call, NULL, 0) : NULL;

	if (!again) {
		kv_call_answer(call, PAXOS_RESULT_NOT_CHOSEN, 0, NULL);
	} else if (call_resume(again, call->until - now)) {
		call_take(call->replica, again);
		kv_call_answer(again, PAXOS_RESULT_NOT_CHOSEN, 0, NULL);
		kv_call_put(again);
	}
}

/**
 * kv_calls_resume() - propose parked calls again, as far as there is room
 * @replica: locked, and not stopped
 *
 * If a call can no longer fit, its refusal stands. One that runs out of time has
 * had no effect, and the store is not full: it ends as not chosen. Resumed
 * calls take about 1/8 of the limit at a time, to leave room for other hosts.
 *
 * Return: the bytes that the next parked call needs; 0: there is none.
 */
u64 kv_calls_resume(struct kv_replica *replica)
{
	static const struct kv_result refusal = { .status = KV_NO_SPACE };
	const struct kv_store *store = replica->store;
	struct kv_call *call;
	u64 ahead, now;

	while (replica->parked && (call = parked_call(replica, &ahead))) {
		now = kv_now_ms();
		if (!kv_can_fit(store, call->need)) {
			call_take(replica, call);
			kv_call_answer(call, PAXOS_RESULT_CHOSEN, call->refused, &refusal);
			kv_call_put(call);
		} else if (now >= call->until) {
			call_take(replica, call);
			kv_call_answer(call, PAXOS_RESULT_NOT_CHOSEN, 0, NULL);
			kv_call_put(call);
		} else if (ahead > store->limit / 8 ||
			   store->used + ahead + call->need > store->limit ||
			   call_resume(call, call->until - now)) {
			return call->need;
		}
		cond_resched();
	}
	return 0;
}

/* @refused: a get has found a large value or a long key, which the caller does not take. */
struct finding {
	struct kv_call *call;
	struct kv_result *result;
	bool refused;
};

/* kv_found: add what a get of the transaction found to the answer. */
static bool call_found(void *context, const struct kv_pair *pair)
{
	struct finding *finding = context;
	struct kv_answer *answer = &finding->call->answer;
	struct kv_pair shown = *pair;

	if (kv_pair_refused(pair, answer->user ? answer->user->large : answer->large,
			    answer->long_keys))
		finding->refused = true;
	if (answer->user) {
		struct kv_filling filling = { answer->user, answer->request->page };

		return kv_filling_add(&filling, pair, finding->result->operation);
	}
	if (kv_pair_large(pair) ||
	    (answer->large && !kv_answer_grow(answer, kv_pair_size(pair) + nla_total_size(4))))
		kv_pair_shorten(&shown);
	if (answer->more || finding->refused ||
	    !kv_answer_grow(answer, kv_pair_size(&shown) + nla_total_size(4)) ||
	    kv_pair_put(answer->skb, &shown, NULL, &finding->result->operation)) {
		answer->more = true;
		return false;
	}
	return true;
}

/*
 * A transaction of the batch @call was just applied, and has this @outcome. Takes over the
 * reference of the list.
 */
static void batch_answer(struct kv_call *call, u8 outcome, const struct kv_result *result)
{
	const struct kv_store *store = call->replica->store;
	struct kv_answer *answer = &call->answer;

	/* its sender repeats it alone, and then it can be parked */
	if (result->status == KV_NO_SPACE && kv_can_fit(store, result->need))
		outcome = PAXOS_RESULT_NOT_CHOSEN;
	if (outcome != PAXOS_RESULT_CHOSEN)
		result = NULL;
	if (answer->rest) {
		kv_answer_put(answer, outcome, store->applied, result);
		kv_answer_next(answer);
		if (store->next_txn && !call->ended) {
			kv_answer_part(answer);
			call_relist(call->replica, call);
			return;
		}
		outcome = PAXOS_RESULT_UNKNOWN;
		result = NULL;
	}
	kv_call_answer(call, outcome, store->applied, result);
	kv_call_put(call);
}

/**
 * kv_call_apply() - kv_apply(), and answer if this host has proposed the value
 * @replica: locked; it may rest
 * @slot: of the value
 * @bytes: the value
 * @len: of @bytes
 * @result: filled
 *
 * Return: as kv_apply(). After -ENOMEM the same value must be applied again.
 */
int kv_call_apply(struct kv_replica *replica, u64 slot, const void *bytes,
		  u32 len, struct kv_result *result)
{
	struct kv_call *call = call_of(replica, bytes, len);
	struct finding finding = { call, result };
	struct sk_buff *skb = call ? call->answer.skb : NULL;
	struct paxos_kv_page *page = NULL;
	unsigned int before = skb ? skb->len : 0;
	bool stands = true, cleared = false, unknown;
	int err;

	if (call && call->answer.user)
		page = call->answer.request->page;
	kv_page_clear(page);
	result->found = skb || page ? call_found : NULL;
	result->context = &finding;
	replica->applying = call;
	err = kv_apply(replica->store, slot, bytes, len, result);
	if (call && !err && (call->probes || replica->start == KV_START_UNKNOWN)) {
		kv_start_learn(replica);
		cleared = call->probes && !kv_entry_inherits(replica->store, replica->start,
							     call->entry, call->len);
	}
	replica->applying = NULL;
	if (!err && result->type == KV_KEEPS && result->instance == replica->instance)
		kv_calls_kept(replica, result->seq, 0);
	if (!call)
		return err;
	skb = call->answer.skb;	/* see kv_answer_grow() */
	if (skb && (err || result->status || finding.refused)) {
		skb_trim(skb, before);
		call->answer.more = false;
	}
	if (err == -ENOMEM && !call->ended) {
		call_relist(replica, call);
		return err;
	}
	if (!err && !cleared && skb && call->answer.pass->rules && !call->answer.rest)
		stands = kv_pass_applied(call->answer.pass, replica->store, result);
	/* it would take a missing pair for a missing key, and an error for no change */
	unknown = err || (finding.refused && !result->status);
	if (call->batch && !err) {
		batch_answer(call, unknown ? PAXOS_RESULT_UNKNOWN : PAXOS_RESULT_CHOSEN, result);
		return 0;
	}
	if (unknown)
		kv_call_answer(call, PAXOS_RESULT_UNKNOWN, slot + replica->store->lead, NULL);
	else if (cleared)
		call_clear(call);
	else if (result->status == KV_INCOMPLETE || !stands)
		kv_call_answer(call, PAXOS_RESULT_NOT_CHOSEN, 0, NULL);
	else if (result->status != KV_NO_SPACE || !call_park(call, bytes, len, result->need))
		kv_call_answer(call, PAXOS_RESULT_CHOSEN, replica->store->applied, result);
	kv_call_put(call);
	return err;
}

static bool call_is(const struct kv_call *call, const struct paxos_kv *user,
		    const struct paxos_kv_request *request)
{
	return (!user || call->answer.user == user) &&
	       (!request || call->answer.request == request);
}

static struct kv_call *first_call(struct kv_replica *replica,
				  const struct paxos_kv *user,
				  const struct paxos_kv_request *request)
{
	struct kv_call *call;

	lockdep_assert_held(&replica->lock);
	list_for_each_entry(call, &replica->calls, node) {
		if (call_is(call, user, request))
			return call;
	}
	return NULL;
}

/**
 * kv_calls_end() - end calls early: their outcome is unknown
 * @replica: the store, locked, because kv_call_apply() may put a call back
 * @user: end only calls of this user; NULL: of all
 * @request: end only this request; NULL: all
 *
 * A call that kv_call_done() or kv_call_apply() has taken out of the list is
 * answered there.
 */
void kv_calls_end(struct kv_replica *replica, const struct paxos_kv *user,
		  const struct paxos_kv_request *request)
{
	struct kv_call *call;

	lockdep_assert_held(&replica->mutex);
	if (replica->applying && call_is(replica->applying, user, request))
		replica->applying->ended = true;
	for (;;) {
		spin_lock_bh(&replica->lock);
		call = first_call(replica, user, request);
		if (call)
			kv_call_unlist(replica, call);
		spin_unlock_bh(&replica->lock);
		if (!call)
			return;
		kv_call_answer(call, PAXOS_RESULT_UNKNOWN, 0, NULL);
		kv_call_put(call);
	}
}

/* The same, of an open store. Process context. */
void kv_user_calls_end(const struct paxos_kv *kv,
		       const struct paxos_kv_request *request)
{
	struct kv_replica *replica = kv->replica;

	mutex_lock(&replica->mutex);
	kv_calls_end(replica, kv, request);
	mutex_unlock(&replica->mutex);
}

static struct kv_call *passed_call(struct kv_replica *replica)
{
	struct kv_call *call;

	lockdep_assert_held(&replica->lock);
	list_for_each_entry(call, &replica->calls, node) {
		if (call->slot && call->slot <= replica->loaded)
			return call;
	}
	return NULL;
}

/* Entries up to @slot came in a snapshot: nobody knows what each one did. */
void kv_calls_loaded(struct kv_replica *replica, u64 slot)
{
	struct kv_call *call;

	do {
		spin_lock_bh(&replica->lock);
		replica->loaded = slot;
		call = passed_call(replica);
		if (call)
			kv_call_unlist(replica, call);
		spin_unlock_bh(&replica->lock);
		if (call) {
			kv_call_answer(call, PAXOS_RESULT_UNKNOWN, 0, NULL);
			kv_call_put(call);
		}
	} while (call);
}
