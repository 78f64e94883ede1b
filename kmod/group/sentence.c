// SPDX-License-Identifier: GPL-2.0
#include <linux/hashtable.h>
#include <linux/pid.h>
#include <linux/slab.h>
#include "group.h"

#ifdef PAXOS_SENTENCES

/*
 * Formatted refusals for kernels whose extack only points to its message. Netlink reads
 * that after the command has returned, and does not say when it is done. But an extack is
 * on a task's stack: no other one has its address meanwhile, and it ends with that task.
 * So each address has its own buffer, which lasts as long as the task that last used it.
 */
struct sentence {
	struct hlist_node node;
	const struct netlink_ext_ack *extack;
	struct pid *owner;
	char text[80];
};

static DEFINE_HASHTABLE(sentences, 10);
static DEFINE_SPINLOCK(sentences_lock);	/* the table, and each owner */

static void sentence_free(struct sentence *sentence)
{
	hash_del(&sentence->node);
	put_pid(sentence->owner);
	kfree(sentence);
}

/* The buffer of @extack, which @owner now keeps alive; or NULL. Frees abandoned ones. */
static char *sentence_claim(const struct netlink_ext_ack *extack, struct task_struct *owner)
{
	struct sentence *sentence, *found = NULL;
	struct hlist_node *next;

	spin_lock_bh(&sentences_lock);
	hash_for_each_possible_safe(sentences, sentence, next, node, (unsigned long)extack) {
		if (sentence->extack == extack)
			found = sentence;
		else if (!pid_has_task(sentence->owner, PIDTYPE_PID))
			sentence_free(sentence);
	}
	if (!found) {
		/* the caller may have locked a group */
		found = kzalloc(sizeof(*found), GFP_NOWAIT | __GFP_NOWARN);
		if (found)
			hash_add(sentences, &found->node, (unsigned long)extack);
	}
	if (found) {
		found->extack = extack;
		put_pid(found->owner);
		found->owner = get_task_pid(owner, PIDTYPE_PID);
	}
	spin_unlock_bh(&sentences_lock);
	return found ? found->text : NULL;
}

/* As NL_SET_ERR_MSG_FMT(), in process context. */
void paxos_sentence_set(struct netlink_ext_ack *extack, const char *format, ...)
{
	char *text = extack ? sentence_claim(extack, current) : NULL;
	va_list args;

	if (!text) {
		NL_SET_ERR_MSG(extack, "refused, and there is no memory to say why");
		return;
	}
	va_start(args, format);
	vsnprintf(text, sizeof_field(struct sentence, text), format, args);
	va_end(args);
	extack->_msg = text;
}
EXPORT_SYMBOL_GPL(paxos_sentence_set);

/* A worker calls this after it has run a command of @owner, which may outlive it. */
void paxos_sentence_give(const struct netlink_ext_ack *extack, struct task_struct *owner)
{
	if (extack && extack->_msg)
		sentence_claim(extack, owner);
}
EXPORT_SYMBOL_GPL(paxos_sentence_give);

/* No command runs any more. */
void paxos_sentences_exit(void)
{
	struct sentence *sentence;
	struct hlist_node *next;
	int bucket;

	hash_for_each_safe(sentences, bucket, next, sentence, node)
		sentence_free(sentence);
}

#endif
