// SPDX-License-Identifier: GPL-2.0
/* A proposer in the kernel that keeps many proposals under way. */
#include <linux/kernel_stat.h>
#include <linux/llist.h>
#include <linux/mm.h>
#include <linux/paxos.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/tick.h>
#include <linux/wait.h>
#include "bench.h"

#define TIMEOUT_MS	60000

/**
 * struct load - one run
 * @wait: for @ended; its lock is held while a proposal is added to that
 * @ended: proposals that may be made again
 * @left: how many are still to be made
 * @under_way: how many were made, and not yet taken from @ended
 * @error: the first one
 */
struct load {
	wait_queue_head_t wait;
	struct llist_head ended;
	struct paxos_handle *handle;
	void *value;
	u32 size;
	u32 left;
	u32 under_way;
	int error;
};

struct proposal {
	struct paxos_request request;
	struct llist_node node;
	struct load *load;
};

static void load_done(struct paxos_request *request)
{
	struct proposal *proposal = container_of(request, struct proposal, request);
	struct load *load = proposal->load;
	unsigned long flags;

	spin_lock_irqsave(&load->wait.lock, flags);
	if (llist_add(&proposal->node, &load->ended))
		wake_up_locked(&load->wait);
	spin_unlock_irqrestore(&load->wait.lock, flags);
}

static void load_propose(struct load *load, struct proposal *proposal)
{
	if (load->error || !load->left)
		return;
	load->error = paxos_propose(load->handle, &proposal->request,
				    load->value, load->size, TIMEOUT_MS);
	if (load->error)
		return;
	load->left--;
	load->under_way++;
}

/*
 * Softirqs are off while it proposes. Otherwise veth would run the followers
 * inside each call, which no real network does.
 */
static void load_refill(struct load *load)
{
	struct proposal *proposal, *next;
	struct llist_node *ended;

	/* Each proposal ends by its time-out at the latest. */
	wait_event(load->wait, !llist_empty(&load->ended));
	spin_lock_irq(&load->wait.lock);
	ended = llist_del_all(&load->ended);
	spin_unlock_irq(&load->wait.lock);
	if (fatal_signal_pending(current))
		load->error = -EINTR;

	local_bh_disable();
	llist_for_each_entry_safe(proposal, next, ended, node) {
		load->under_way--;
		if (proposal->request.result != PAXOS_RESULT_CHOSEN)
			load->error = load->error ?: -EIO;
		load_propose(load, proposal);
	}
	local_bh_enable();
	cond_resched();
}

int bench_load_run(struct bench *bench, const struct bench_load *request)
{
	struct load load = { .size = request->size, .left = request->rounds };
	struct proposal *proposals;
	u32 i;

	if (request->outstanding > BENCH_OUTSTANDING_MAX ||
	    request->size > PAGE_SIZE)
		return -EINVAL;
	init_waitqueue_head(&load.wait);
	load.value = page_address(ZERO_PAGE(0));
	proposals = kvcalloc(request->outstanding, sizeof(*proposals), GFP_KERNEL);
	if (!proposals)
		return -ENOMEM;
	load.handle = paxos_open(bench->net, request->group, 0, NULL, NULL, 0);
	if (IS_ERR(load.handle)) {
		load.error = PTR_ERR(load.handle);
		goto out;
	}
	local_bh_disable();
	for (i = 0; i < request->outstanding; i++) {
		proposals[i].request.done = load_done;
		proposals[i].load = &load;
		load_propose(&load, &proposals[i]);
	}
	local_bh_enable();
	while (load.under_way)
		load_refill(&load);
	paxos_close(load.handle);
out:
	kvfree(proposals);
	return load.error;
}

/* The clock without the time that the only processor has slept, in ns. */
u64 bench_busy(void)
{
	u64 slept = get_cpu_idle_time_us(0, NULL) + get_cpu_iowait_time_us(0, NULL);

	return ktime_get_ns() - slept * NSEC_PER_USEC;
}
