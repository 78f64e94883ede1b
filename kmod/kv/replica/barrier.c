// SPDX-License-Identifier: GPL-2.0
#include <linux/delay.h>
#include "kv/replica/replica.h"

/*
 * Waiting until this host has everything that was chosen before, on any member.
 * This is for the command BARRIER, for a GET that waits, for watches that begin
 * there, for automatic compaction, and for kernel subsystems.
 *
 * Commands wait in a list (netlink/wait.c), and one question to a quorum serves
 * all that came before it. Without a quorum they may wait for long. And users who
 * may have groups can send any number of barriers; this way they take only one
 * thread for each store.
 */
#define ASK_MS	10000	/* for one question to a quorum */
#define ASK_US	128	/* of the round trip, for each further question under way */

static void question_done(struct paxos_request *request)
{
	struct kv_question *question = container_of(request, struct kv_question, request);
	struct kv_replica *replica = question->replica;

	/* pairs with question_ended() */
	smp_store_release(&question->ended, true);
	queue_work(replica->queue, &replica->catch_up);
	kv_replica_leave(replica);
}

/* Sharing the next question saves work. On a long path, it is not worth the wait. */
static bool question_due(struct kv_replica *replica)
{
	u32 open = replica->asked - replica->answered, us, bytes;

	if (!open)
		return replica->n_waiters || !list_empty(&replica->starting) ||
		       (!replica->caught_up && replica->compact_due);
	if (!replica->unasked || open == KV_QUESTIONS)
		return false;
	paxos_distance(replica->handle, &us, &bytes);
	return open <= us / ASK_US;
}

/*
 * If anybody waits, ask a quorum for all who came before the question. It ends
 * in kv_catch_up(), until which @replica is in use.
 */
void kv_barrier_ask(struct kv_replica *replica)
{
	struct kv_question *question = &replica->questions[replica->asked % KV_QUESTIONS];
	int err;

	lockdep_assert_held(&replica->mutex);
	if (replica->error || !question_due(replica) || kv_replica_enter(replica))
		return;
	atomic_inc(&replica->users);	/* for question_done() */
	WRITE_ONCE(replica->asked, replica->asked + 1);
	replica->unasked = false;
	question->replica = replica;
	question->asked_at = kv_now_ms();
	question->request.done = question_done;
	question->refused = 0;
	err = paxos_read(replica->handle, &question->request, ASK_MS);
	if (!err)
		return;
	question->refused = err;
	question_done(&question->request);
}

static void barrier_end(struct kv_replica *replica, u64 slot, int err)
{
	mutex_lock(&replica->mutex);
	if (!err)
		kv_start_learn(replica);
	kv_events->answered(replica, slot, err);
	mutex_unlock(&replica->mutex);
}

/* What became of @question? */
static int barrier_result(struct kv_replica *replica, const struct kv_question *question)
{
	u64 over = question->asked_at + ASK_MS, now = kv_now_ms();

	if (question->refused)
		return question->refused;
	if (question->request.result != PAXOS_RESULT_CHOSEN)
		return -ENOLINK;
	return paxos_await(replica->handle, question->request.slot,
			   over > now ? over - now : 0);
}

/* The oldest question, if it has ended. Only kv_catch_up() changes which one that is. */
static struct kv_question *question_ended(struct kv_replica *replica)
{
	struct kv_question *question = &replica->questions[replica->answered % KV_QUESTIONS];

	/* pairs with question_done() */
	return smp_load_acquire(&question->ended) ? question : NULL;
}

/* When the store ends, all waiters are told, and none is left. */
void kv_catch_up(struct work_struct *work)
{
	struct kv_replica *replica =
		container_of(work, struct kv_replica, catch_up);
	struct kv_question *question;
	int err;

	while ((question = question_ended(replica))) {
		err = barrier_result(replica, question);
		/* No answer came: they go on waiting. A refusal ends them. */
		if (!err || kv_now_ms() < question->asked_at + ASK_MS)
			barrier_end(replica, question->request.slot, err);
		if (err && !READ_ONCE(replica->error) &&
		    READ_ONCE(replica->asked) == replica->answered + 1)
			msleep(KV_AGAIN_MS);
		mutex_lock(&replica->mutex);
		question->ended = false;
		replica->answered++;
		kv_barrier_ask(replica);
		mutex_unlock(&replica->mutex);
		kv_replica_leave(replica);
		cond_resched();
	}
}

/* Wait until @replica has everything that was chosen before; killable. */
int kv_barrier(struct kv_replica *replica, u32 timeout)
{
	int err = kv_replica_enter(replica);

	if (err)
		return err;
	err = paxos_read_barrier(replica->handle, timeout);
	kv_replica_leave(replica);
	return err;
}
