// SPDX-License-Identifier: GPL-2.0
/*
 * Threads named "heart" that send a datagram stay in the kernel, runnable, until this
 * module is removed. So does a thread in direct reclaim while nothing can be freed.
 */
#include <linux/delay.h>
#include <linux/kprobes.h>
#include <linux/module.h>
#include <linux/ptrace.h>
#include <linux/sched.h>

static atomic_t spinners;
static bool ending;

/* It runs in place of udp_sendmsg(). */
static int spin(void)
{
	while (!READ_ONCE(ending))
		cond_resched();
	atomic_dec(&spinners);
	return -ENOBUFS;
}

static int spin_entry(struct kprobe *probe, struct pt_regs *regs)
{
	if (strcmp(current->comm, "heart"))
		return 0;
	atomic_inc(&spinners);
	instruction_pointer_set(regs, (unsigned long)spin);
	return 1;
}

/* Without this, the probe may be optimised into a jump, which ignores the redirection. */
static void spin_after(struct kprobe *probe, struct pt_regs *regs, unsigned long flags)
{
}

static struct kprobe spin_probe = {
	.symbol_name = "udp_sendmsg",
	.pre_handler = spin_entry,
	.post_handler = spin_after,
};

static int __init spin_init(void)
{
	return register_kprobe(&spin_probe);
}

static void __exit spin_exit(void)
{
	unregister_kprobe(&spin_probe);
	WRITE_ONCE(ending, true);
	while (atomic_read(&spinners))
		msleep(20);
	synchronize_rcu_tasks();
}

module_init(spin_init);
module_exit(spin_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Keeps the agent's heart thread busy in the kernel");
