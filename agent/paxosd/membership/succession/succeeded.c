// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include "base/mutex.h"
#include "membership/succession/succeeded.h"
#include "runtime/warnings.h"
#include "storage/storage.h"

#define RESUMES_MAX 8

struct successor {
	uint8_t stage;
	uint8_t id[PAXOS_CLUSTER_SIZE];
};

/* SUCCEEDED_FILE. @cluster: a recovery leaves the file behind. @resumed: the latest first. */
struct succeeded {
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	struct successor successor, resumed[RESUMES_MAX];
};

/* Protects the next four. The heart thread takes it: never wait with it. */
static pthread_mutex_t lock;
static struct succeeded known;
/* When known.successor was last heard of, and when from itself. */
static uint64_t heard, heard_directly;
static bool offered;
static struct succeeded recorded;

__attribute__((constructor))
static void init_lock(void)
{
	mutex_init_inheriting(&lock);
}

static struct succeeded succeeded_copy(void)
{
	struct succeeded copy;

	pthread_mutex_lock(&lock);
	if (known.successor.stage == SUCCEEDED_HEARD && !notice_is_recent(heard))
		known.successor.stage = SUCCEEDED_NO;
	copy = known;
	pthread_mutex_unlock(&lock);
	return copy;
}

enum succeeded_stage succeeded_stage(void)
{
	return succeeded_copy().successor.stage;
}

int succeeded_load(void)
{
	const ssize_t n = state_read(&storage.state, SUCCEEDED_FILE, &known, sizeof(known));

	if (n < 0 ? errno != ENOENT : n != sizeof(known) || known.successor.stage > SUCCEEDED_STOPPED)
		return say_failed("%s/" SUCCEEDED_FILE ": %s. Remove it if no other cluster has succeeded this one",
				  process.config.state_directory,
				  n < 0 ? strerror(errno) : "it is damaged");
	if (!cluster_same(known.cluster, process.config.cluster))
		memset(&known, 0, sizeof(known));
	memcpy(known.cluster, process.config.cluster, PAXOS_CLUSTER_SIZE);
	recorded = known;
	return 0;
}

static void succeeded_warn(const struct successor *successor)
{
	char id[WAL_CLUSTER_NAME_SIZE];

	wal_cluster_name(id, successor->id);
	if (successor->stage == SUCCEEDED_NO)
		warning_clear(WARNING_SUCCESSOR);
	else if (successor->stage == SUCCEEDED_HEARD && !process.standby)
		warning_caution(WARNING_SUCCESSOR,
				"cluster %s was restored or recovered from this one, which will stop once that is confirmed. If that is a mistake, stop its hosts",
				id);
	else
		warning_raise(WARNING_SUCCESSOR,
			      "cluster %s %s. Join it with paxosctl rejoin -c FILE %s, or revive this cluster: stop the hosts of that one, and run paxosctl resume -c FILE",
			      id, successor->stage == SUCCEEDED_HEARD ?
			      "was restored or recovered from this one, so this member does not start" :
			      successor->stage == SUCCEEDED_CLOSING ?
			      "has succeeded this one, so this member stops once no host is armed" :
			      "has succeeded this one, so this member has stopped, and keeps its data", id);
}

static int succeeded_write(const struct succeeded *now)
{
	if (memcmp(now, &recorded, sizeof(*now)) &&
	    state_write(&storage.state, SUCCEEDED_FILE, now, sizeof(*now)))
		return say_failed("%s/" SUCCEEDED_FILE ": cannot write: %s",
				  process.config.state_directory, strerror(errno));
	recorded = *now;
	return 0;
}

int succeeded_record(bool stop)
{
	struct succeeded now;

	pthread_mutex_lock(&lock);
	if (stop && known.successor.stage == SUCCEEDED_CLOSING)
		known.successor.stage = SUCCEEDED_STOPPED;
	pthread_mutex_unlock(&lock);
	now = succeeded_copy();
	succeeded_warn(&now.successor);
	/* An unconfirmed successor must not even make a full disk matter to a member that runs. */
	if (now.successor.stage <= SUCCEEDED_HEARD && !process.standby)
		now.successor = (struct successor){ 0 };
	return succeeded_write(&now);
}

static void succeeded_undo(void)
{
	if (!known.successor.stage)
		return;
	memmove(known.resumed + 1, known.resumed, sizeof(known.resumed) - sizeof(*known.resumed));
	known.resumed[0] = known.successor;
	known.successor.stage = SUCCEEDED_NO;
}

bool succeeded_explain(void)
{
	char id[WAL_CLUSTER_NAME_SIZE];

	if (succeeded_load() || !known.successor.stage)
		return false;
	printf("Member %u takes no part, because cluster %s was restored or recovered from its own.\n"
	       "Resuming revives the old cluster on every member that this one reaches. Switch the new one\n"
	       "off first, or both will use the same disks, addresses and power switches.\n",
	       process.config.self, wal_cluster_name(id, known.successor.id));
	return true;
}

int succeeded_resume(void)
{
	if (succeeded_load())
		return -1;
	succeeded_undo();
	return succeeded_write(&known);
}

/* A confirmation counts if it came after the resume. */
static bool succeeded_ignores(const struct notice *notice)
{
	const struct successor *resumed = known.resumed;

	for (; resumed < known.resumed + RESUMES_MAX; resumed++)
		if (resumed->stage > (notice->confirmed ? SUCCEEDED_HEARD : SUCCEEDED_NO) &&
		    cluster_same(resumed->id, notice->successor))
			return true;
	return false;
}

/* Of several successors, keep to one that is confirmed, and then to one that is alive. */
static void succeeded_believe(const struct notice *notice)
{
	struct successor *successor = &known.successor;
	const bool told = successor->stage > SUCCEEDED_HEARD;

	if (!cluster_same(successor->id, notice->successor)) {
		if (told == !!notice->confirmed ?
		    successor->stage && (notice->relayed || notice_is_recent(heard_directly)) : told)
			return;
		memcpy(successor->id, notice->successor, PAXOS_CLUSTER_SIZE);
	}
	if (!told)
		successor->stage = notice->confirmed ? SUCCEEDED_CLOSING : SUCCEEDED_HEARD;
	heard = agent_now();
	if (!notice->relayed)
		heard_directly = heard;
}

void succeeded_receive(struct notice *notice, const union address *from, bool runs)
{
	struct notice_keys keys = { 0 };
	bool ignored;

	notice_derive(&keys, notice);
	if (!notice_open(notice, &keys) || (notice->kind != NOTICE_OFFER && !notice_is_fresh(notice)))
		return;
	pthread_mutex_lock(&lock);
	ignored = succeeded_ignores(notice);
	if (notice->kind == NOTICE_OFFER) {
		offered |= !ignored;
		notice->state = ignored ? NOTICE_RESUMED : runs ? NOTICE_SERVES :
				known.successor.stage == SUCCEEDED_STOPPED ? NOTICE_STOPPED : NOTICE_WAITS;
		notice_send(notice, NOTICE_ANSWER, &keys, from);
	} else if (notice->kind == NOTICE_PROOF && !ignored) {
		succeeded_believe(notice);
	} else if (notice->kind == NOTICE_ANSWER && notice->relayed && !ignored) {
		if (notice->state != NOTICE_RESUMED)
			notice_send(notice, NOTICE_PROOF, &keys, from);
		else if (cluster_same(notice->successor, known.successor.id) &&
			 !!notice->confirmed == (known.successor.stage > SUCCEEDED_HEARD))
			succeeded_undo();
	}
	pthread_mutex_unlock(&lock);
}

bool succeeded_is_offered(void)
{
	return offered;
}

void succeeded_send(const struct members *members)
{
	const struct successor successor = succeeded_copy().successor;
	struct notice offer = { .confirmed = successor.stage > SUCCEEDED_HEARD, .relayed = true };
	struct notice_keys keys = { 0 };
	unsigned int i;

	/* Otherwise two members would keep each other waiting for a successor that is gone. */
	if (!successor.stage || (!offer.confirmed && !notice_is_recent(heard_directly)))
		return;
	memcpy(offer.former, process.config.cluster, PAXOS_CLUSTER_SIZE);
	memcpy(offer.successor, successor.id, PAXOS_CLUSTER_SIZE);
	notice_derive(&keys, &offer);
	for (i = 0; i < members->n; i++)
		if (members->list[i].id != process.config.self)
			notice_send(&offer, NOTICE_OFFER, &keys, &members->list[i].heartbeat);
}

/* A dead host's record stays, because nobody fences it now. */
static bool succeeded_is_needed(struct paxos_client *store)
{
	struct paxos_result *records = paxos_result_copy(paxos_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(PAXOS_KEYS_FENCE),
	}));
	bool needed = !records || records->error;
	size_t i;

	for (i = 0; !needed && i < records->n_pairs; i++) {
		const struct paxos_bytes key = records->pairs[i].key;

		needed = paxos_keys_owner(key.at, key.length, 0) &&
			 paxos_call(store, &(struct paxos_request){
				.op = PAXOS_OP_LEASE,
				.lease = strtoull((const char *)key.at + strlen(PAXOS_KEYS_FENCE), NULL, 10),
			 })->error != -EKEYEXPIRED;
	}
	free(records);
	return needed;
}

bool succeeded_follow(const struct history *history)
{
	const struct paxos_pair *inert = history_find(history, PAXOS_KEYS_INERT);
	const struct succeeded now = succeeded_copy();
	const bool closing = now.successor.stage == SUCCEEDED_CLOSING;
	const struct successor *successor = closing ? &now.successor : now.resumed;
	char mark[HISTORY_NAME_SIZE];
	struct paxos_item items[4];

	if (successor->stage < SUCCEEDED_CLOSING)
		return false;
	/* The mark keeps a member that was off during a resume from closing everything again. */
	if (history_find(history, history_name(mark, HISTORY_RESUMED, successor->id))->mod) {
		pthread_mutex_lock(&lock);
		if (cluster_same(known.successor.id, successor->id))
			succeeded_undo();
		pthread_mutex_unlock(&lock);
		return false;
	}
	items[0] = history_unchanged(history, mark);
	items[1] = history_unchanged(history, PAXOS_KEYS_INERT);
	items[2] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(closing ? PAXOS_KEYS_INERT : mark),
			     paxos_string(closing ? HISTORY_SUCCEEDED : ""), 0);
	items[3] = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE,
			    paxos_string(PAXOS_KEYS_INERT));
	if (!closing || !inert->mod)
		history_change(history, items, strcmp(inert->value.at, HISTORY_SUCCEEDED) ? 3 : 4);
	return closing && succeeded_is_needed(history->store);
}
