// SPDX-License-Identifier: GPL-2.0
/*
 * A consumer that follows kmod/api.md, and has no code for starting over. It hands out
 * numbered tickets, which expire. Each network namespace has one in /proc/net/paxos_tickets.
 * Reading takes a barrier, and shows: member id, last ticket taken here, tickets issued,
 * tickets that are valid. Write
 *	open	take	expire NUMBER (all up to it)	starve COUNT (of allocations)
 */
#include <linux/delay.h>
#include <linux/module.h>
#include <linux/paxos.h>
#include <linux/proc_fs.h>
#include <linux/random.h>
#include <linux/seq_file.h>
#include <linux/seq_file_net.h>
#include <linux/slab.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>

#define MAGIC		0x4b545850	/* "PXTK" */
#define TIMEOUT_MS	5000

struct value {
	__le32 magic;
	__le32 expire;	/* 0: take a ticket */
	__le64 id;
};

struct ticket {
	struct list_head node;
	u32 number;
};

struct waiter {
	struct list_head node;
	u64 id;
	u32 number;
};

struct tickets {
	struct paxos_handle *handle;
	atomic_t starved;
	bool closing;
	struct mutex mutex;	/* protects the rest */
	struct list_head waiters;
	u32 taken;
	/* The replicated state. */
	struct list_head valid;
	u32 issued;
};

static unsigned int net_id;

static void tickets_expire(struct tickets *tickets, u32 last)
{
	struct ticket *ticket, *next;

	list_for_each_entry_safe(ticket, next, &tickets->valid, node) {
		if (ticket->number > last)
			break;
		list_del(&ticket->node);
		kfree(ticket);
	}
}

/* Returns once the ticket is issued, or the handle is shut. */
static void tickets_issue(struct tickets *tickets, u64 id)
{
	struct ticket *ticket;
	struct waiter *waiter;

	for (;;) {
		ticket = atomic_dec_if_positive(&tickets->starved) >= 0 ? NULL :
			 kmalloc(sizeof(*ticket), GFP_KERNEL | __GFP_NOWARN);
		if (ticket)
			break;
		if (READ_ONCE(tickets->closing))
			return;
		msleep(100);
	}
	mutex_lock(&tickets->mutex);
	ticket->number = ++tickets->issued;
	list_add_tail(&ticket->node, &tickets->valid);
	list_for_each_entry(waiter, &tickets->waiters, node)
		if (waiter->id == id)
			waiter->number = ticket->number;
	mutex_unlock(&tickets->mutex);
}

static void tickets_apply(void *context, u64 slot, const void *bytes, u32 len)
{
	const struct value *value = bytes;
	struct tickets *tickets = context;

	if (len != sizeof(*value) || value->magic != cpu_to_le32(MAGIC))
		return;
	if (!value->expire) {
		tickets_issue(tickets, le64_to_cpu(value->id));
		return;
	}
	mutex_lock(&tickets->mutex);
	tickets_expire(tickets, le32_to_cpu(value->expire));
	mutex_unlock(&tickets->mutex);
}

static u32 tickets_valid(struct tickets *tickets)
{
	struct ticket *oldest = list_first_entry_or_null(&tickets->valid, struct ticket, node);

	return oldest ? tickets->issued - oldest->number + 1 : 0;
}

/* A snapshot has two numbers: how many were issued, and how many are valid. */
static int tickets_begin(void *context, u64 slot, void **view)
{
	__le32 *numbers = kcalloc(2, sizeof(*numbers), GFP_KERNEL);
	struct tickets *tickets = context;

	if (!numbers)
		return -ENOMEM;
	numbers[0] = cpu_to_le32(tickets->issued);
	numbers[1] = cpu_to_le32(tickets_valid(tickets));
	*view = numbers;
	return 0;
}

static int tickets_save(void *context, void *view, struct paxos_snapshot *snapshot)
{
	return paxos_snapshot_write(snapshot, view, 2 * sizeof(__le32));
}

static void tickets_end(void *context, void *view)
{
	kfree(view);
}

static int tickets_load(void *context, u64 slot, struct paxos_snapshot *snapshot)
{
	struct tickets *tickets = context;
	__le32 numbers[2];
	ssize_t len;
	u32 valid;

	len = paxos_snapshot_read(snapshot, numbers, sizeof(numbers));
	if (len != sizeof(numbers))
		return len < 0 ? len : -EBADMSG;
	valid = le32_to_cpu(numbers[1]);
	mutex_lock(&tickets->mutex);
	tickets_expire(tickets, U32_MAX);
	tickets->issued = le32_to_cpu(numbers[0]) - valid;
	mutex_unlock(&tickets->mutex);
	while (valid--)
		tickets_issue(tickets, 0);
	return 0;
}

static const struct paxos_handle_ops tickets_ops = {
	.name = "tickets",
	.apply = tickets_apply,
	.snapshot_begin = tickets_begin,
	.snapshot_save = tickets_save,
	.snapshot_end = tickets_end,
	.snapshot_load = tickets_load,
};

static int tickets_propose(struct tickets *tickets, u32 expire, u64 id)
{
	const struct value value = { cpu_to_le32(MAGIC), cpu_to_le32(expire), cpu_to_le64(id) };
	u64 slot;
	int ret;

	ret = paxos_propose_wait(tickets->handle, &value, sizeof(value), TIMEOUT_MS, &slot);
	if (ret != PAXOS_RESULT_CHOSEN)
		return ret < 0 ? ret : -ETIME;
	return paxos_await(tickets->handle, slot, TIMEOUT_MS);
}

static int tickets_take(struct tickets *tickets)
{
	struct waiter waiter = { .id = get_random_u64() };
	int err;

	mutex_lock(&tickets->mutex);
	list_add(&waiter.node, &tickets->waiters);
	mutex_unlock(&tickets->mutex);
	err = tickets_propose(tickets, 0, waiter.id);
	mutex_lock(&tickets->mutex);
	list_del(&waiter.node);
	tickets->taken = waiter.number;
	mutex_unlock(&tickets->mutex);
	return err ?: waiter.number ? 0 : -ENODATA;
}

static int tickets_write(struct file *file, char *text, size_t len)
{
	struct net *net = seq_file_single_net(file->private_data);
	struct tickets *tickets = net_generic(net, net_id);
	struct paxos_handle *handle;
	u32 number;

	if (!tickets->handle) {
		if (!sysfs_streq(text, "open"))
			return -EBADF;
		handle = paxos_open(net, 1, 1, &tickets_ops, tickets, TIMEOUT_MS);
		if (!IS_ERR(handle))
			tickets->handle = handle;
		return PTR_ERR_OR_ZERO(handle);
	}
	if (sysfs_streq(text, "take"))
		return tickets_take(tickets);
	if (sscanf(text, "expire %u", &number) == 1 && number)
		return tickets_propose(tickets, number, 0);
	if (sscanf(text, "starve %u", &number) != 1)
		return -EINVAL;
	atomic_set(&tickets->starved, number);
	return 0;
}

static int tickets_show(struct seq_file *file, void *unused)
{
	struct tickets *tickets = net_generic(seq_file_single_net(file), net_id);
	int err = tickets->handle ? paxos_read_barrier(tickets->handle, TIMEOUT_MS) : -EBADF;

	if (err)
		return err;
	mutex_lock(&tickets->mutex);
	seq_printf(file, "%u %u %u %u\n", paxos_self(tickets->handle), tickets->taken,
		   tickets->issued, tickets_valid(tickets));
	mutex_unlock(&tickets->mutex);
	return 0;
}

static int __net_init tickets_net_init(struct net *net)
{
	struct tickets *tickets = net_generic(net, net_id);

	mutex_init(&tickets->mutex);
	INIT_LIST_HEAD(&tickets->waiters);
	INIT_LIST_HEAD(&tickets->valid);
	return proc_create_net_single_write("paxos_tickets", 0600, net->proc_net, tickets_show,
					    tickets_write, NULL) ? 0 : -ENOMEM;
}

static void __net_exit tickets_net_exit(struct net *net)
{
	struct tickets *tickets = net_generic(net, net_id);

	remove_proc_entry("paxos_tickets", net->proc_net);
	if (!tickets->handle)
		return;
	paxos_shut(tickets->handle);
	WRITE_ONCE(tickets->closing, true);
	paxos_close(tickets->handle);
	tickets_expire(tickets, U32_MAX);
}

static struct pernet_operations tickets_net = {
	.init = tickets_net_init,
	.exit = tickets_net_exit,
	.id = &net_id,
	.size = sizeof(struct tickets),
};

static int __init tickets_init(void)
{
	return register_pernet_subsys(&tickets_net);
}

static void __exit tickets_exit(void)
{
	unregister_pernet_subsys(&tickets_net);
}

module_init(tickets_init);
module_exit(tickets_exit);
MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("A consumer of paxos that follows api.md, for tests");
