// SPDX-License-Identifier: GPL-2.0
#include <linux/delay.h>
#include <linux/export.h>
#include <linux/mm.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include "kv/api/api.h"

/* linux/paxos_kv.h: watches of kernel subsystems. */

#define START_MS	1000	/* to find out which revision is current */
#define PAGE	ALIGN(PAXOS_KV_PAGE_MIN + sizeof(struct paxos_kv_pair), 4096)

/**
 * struct kv_listener - a kernel subsystem's watch
 * @watch: provided by the subsystem
 * @kv: the subsystem's store
 * @node: in &kv_replica.listeners until the watch has ended. kv_replica.mutex
 *        protects the fields from here to @sleeper
 * @mine: in &paxos_kv.listeners
 * @sleeper: its keys, and the next event to look at
 * @work: tells what happened; on the queue of @kv
 * @page: used by @work; it has no memory until there is an event
 * @key: the key or prefix
 */
struct kv_listener {
	struct paxos_kv_watch *watch;
	struct paxos_kv *kv;
	struct list_head node;
	struct list_head mine;
	struct kv_sleeper sleeper;
	struct work_struct work;
	struct paxos_kv_page page;
	u8 key[];
};

static void listener_drop(struct kv_listener *listener)
{
	struct kv_replica *replica = listener->kv->replica;

	lockdep_assert_held(&replica->mutex);
	if (list_empty(&listener->node))
		return;
	kv_rouse(replica, &listener->sleeper);
	list_del_init(&listener->node);
	replica->n_watches--;
}

/* 1: there may be events; 0: there are none now; an error: the watch ends. */
static int listener_collect(struct kv_listener *listener,
			    struct kv_filling *filling)
{
	struct kv_replica *replica = listener->kv->replica;
	struct kv_sleeper *sleeper = &listener->sleeper;
	int err = kv_user_error(replica);
	int count;

	lockdep_assert_held(&replica->mutex);
	kv_page_clear(&listener->page);
	if (err)
		return err;
	kv_rouse(replica, sleeper);
	if (sleeper->position.revision > replica->store->applied) {
		kv_sleep(replica, sleeper);
		return 0;
	}
	count = kv_watch(replica->store, &sleeper->position, &sleeper->span,
			 kv_filling_found, filling);
	if (!count && filling->refused)
		return -EMSGSIZE;
	return count < 0 ? count : 1;
}

/* False: there is no memory, and the page has none. */
static bool listener_resize(struct kv_listener *listener, size_t size)
{
	struct paxos_kv_page *page = &listener->page;

	kvfree(page->bytes);
	page->bytes = size ? kvmalloc(size, GFP_KERNEL | __GFP_NOWARN) : NULL;
	page->size = page->bytes ? size : 0;
	return page->bytes;
}

/* Tell a part of the history. False: there is nothing more to tell for now. */
static bool listener_tell(struct kv_listener *listener)
{
	struct kv_replica *replica = listener->kv->replica;
	struct kv_filling filling = { listener->kv, &listener->page };
	struct paxos_kv_watch *watch = listener->watch;
	int there = 0;
	u64 next;

	mutex_lock(&replica->mutex);
	if (!list_empty(&listener->node))
		there = listener_collect(listener, &filling);
	if (there < 0)
		listener_drop(listener);
	next = listener->sleeper.position.revision;
	mutex_unlock(&replica->mutex);
	if (there > 0 && listener->page.count)
		watch->events(watch, &listener->page, next);
	else if (there < 0)
		watch->end(watch, there);
	else if (filling.need && !listener_resize(listener, max(filling.need, PAGE)))
		msleep(KV_AGAIN_MS);
	return there > 0;
}

static void listener_work(struct work_struct *work)
{
	struct kv_listener *listener =
		container_of(work, struct kv_listener, work);
	unsigned int noio = memalloc_noio_save();

	while (listener_tell(listener))
		cond_resched();
	if (listener->page.size > PAGE)
		listener_resize(listener, 0);
	memalloc_noio_restore(noio);
}

static void listener_wake(struct kv_replica *replica, struct kv_sleeper *sleeper)
{
	struct kv_listener *listener =
		container_of(sleeper, struct kv_listener, sleeper);

	queue_work(listener->kv->queue, &listener->work);
}

/* Wake all listeners: the store has ended, or was replaced. */
void kv_listeners_wake(struct kv_replica *replica)
{
	struct kv_listener *listener;

	lockdep_assert_held(&replica->mutex);
	list_for_each_entry(listener, &replica->listeners, node) {
		kv_rouse(replica, &listener->sleeper);
		listener_wake(replica, &listener->sleeper);
	}
}

static void listener_free(struct kv_listener *listener)
{
	kvfree(listener->page.bytes);
	kfree(listener);
}

/**
 * paxos_kv_watch() - begin to watch a key or a prefix
 * @kv: the store
 * @watch: provided by the caller, with its callbacks set
 * @key: the key, or what the keys begin with; copied
 * @key_len: of @key
 * @prefix: watch all keys that begin with @key, which may be empty; otherwise
 *          @key alone
 * @revision: tell what happened from this revision on. 0: from now on, as a
 *            quorum says; if none answers in a second, as far as this host
 *            knows. After a read of revision R, use R + 1: then no event is
 *            left out or repeated
 *
 * If @revision was compacted, end() says so. The callbacks may come before this
 * returns.
 *
 * Context: Process context, sleeps. Not from done().
 * Return: 0; -EINVAL: @key is not a valid key; or -EAGAIN, -ENOMEM, -ESHUTDOWN,
 * -ENOTRECOVERABLE, -EPROTO, -EBADMSG as in linux/paxos_kv.h.
 */
int paxos_kv_watch(struct paxos_kv *kv, struct paxos_kv_watch *watch,
		   const void *key, u16 key_len, bool prefix, u64 revision)
{
	struct kv_replica *replica = kv->replica;
	struct kv_listener *listener;
	int err;

	if (key_len > KV_KEY_MAX || (!prefix && !key_len))
		return -EINVAL;
	listener = kzalloc(struct_size(listener, key, key_len), GFP_NOIO);
	if (!listener)
		return -ENOMEM;
	listener->watch = watch;
	listener->kv = kv;
	INIT_WORK(&listener->work, listener_work);
	listener->sleeper.wake = listener_wake;
	listener->sleeper.span = (struct kv_span){
		.key = listener->key,
		.key_len = key_len,
		.reach = prefix ? KV_REACH_PREFIX : KV_REACH_EXACT,
	};
	if (key_len)
		memcpy(listener->key, key, key_len);
	/* this host may have to apply entries that are already past */
	if (!revision)
		kv_barrier(replica, START_MS);

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica);
	if (!err && replica->n_watches >= KV_WATCHES_MAX)
		err = -EAGAIN;
	if (!err) {
		listener->sleeper.position.revision =
			revision ?: replica->store->applied + 1;
		watch->listener = listener;
		list_add_tail(&listener->node, &replica->listeners);
		list_add_tail(&listener->mine, &kv->listeners);
		replica->n_watches++;
		kv_wake_eager(replica);
		queue_work(kv->queue, &listener->work);
	}
	mutex_unlock(&replica->mutex);
	if (err)
		listener_free(listener);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_kv_watch);

/**
 * paxos_kv_unwatch() - stop watching
 * @watch: from paxos_kv_watch(), whether it has ended or not
 *
 * When this returns, no callback of @watch runs or will run.
 *
 * Context: Process context, sleeps for as long as a callback runs. Not from a
 * callback of @watch.
 */
void paxos_kv_unwatch(struct paxos_kv_watch *watch)
{
	struct kv_listener *listener = watch->listener;
	struct kv_replica *replica = listener->kv->replica;

	mutex_lock(&replica->mutex);
	listener_drop(listener);
	list_del(&listener->mine);
	mutex_unlock(&replica->mutex);
	cancel_work_sync(&listener->work);
	listener_free(listener);
}
EXPORT_SYMBOL_GPL(paxos_kv_unwatch);

void kv_listeners_close(struct paxos_kv *kv)
{
	struct kv_listener *listener;

	while ((listener = list_first_entry_or_null(&kv->listeners,
						    struct kv_listener, mine)))
		paxos_kv_unwatch(listener->watch);
}
