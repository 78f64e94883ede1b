// SPDX-License-Identifier: GPL-2.0
/* Simulates fragmented memory: the page allocator has no block above 16 KiB, for anybody. */
#include <linux/gfp.h>
#include <linux/kprobes.h>
#include <linux/module.h>
#include <linux/ptrace.h>
#include <linux/sizes.h>
#include <linux/thread_info.h>

#define IMPOSSIBLE_ORDER	30

static bool refused;
module_param(refused, bool, 0644);
MODULE_PARM_DESC(refused, "set whenever an allocation is made to fail");

/* The allocator's entry point, newest kernel first. Each begins with (gfp, order). */
static const char *const symbols[] = {
	"__alloc_frozen_pages_noprof",
	"__alloc_pages_noprof",
	"__alloc_pages",
	"__alloc_pages_nodemask",
};

/* With KASAN a task's stack takes 32 KiB, in one block unless stacks are virtually mapped. */
static bool is_stack(gfp_t gfp, unsigned int order)
{
	return !IS_ENABLED(CONFIG_VMAP_STACK) && gfp == THREADINFO_GFP &&
	       order == get_order(THREAD_SIZE);
}

/* This changes only arguments, so the probe can be optimised. It runs for every page. */
static int fragmented_entry(struct kprobe *probe, struct pt_regs *regs)
{
	gfp_t gfp = (__force gfp_t)regs_get_kernel_argument(regs, 0);
	unsigned int order = regs_get_kernel_argument(regs, 1);

	if (order <= get_order(SZ_16K) || is_stack(gfp, order))
		return 0;
	WRITE_ONCE(refused, true);
#ifdef CONFIG_ARM64
	regs->regs[0] |= (__force unsigned int)__GFP_NOWARN;
	regs->regs[1] = IMPOSSIBLE_ORDER;
#else
	regs->di |= (__force unsigned int)__GFP_NOWARN;
	regs->si = IMPOSSIBLE_ORDER;
#endif
	return 0;
}

static struct kprobe fragmented_probe;

static int __init fragmented_init(void)
{
	int err = -ENOENT;
	unsigned int i;

	for (i = 0; err && i < ARRAY_SIZE(symbols); i++) {
		fragmented_probe = (struct kprobe){
			.symbol_name = symbols[i],
			.pre_handler = fragmented_entry,
		};
		err = register_kprobe(&fragmented_probe);
	}
	return err;
}

static void __exit fragmented_exit(void)
{
	unregister_kprobe(&fragmented_probe);
}

module_init(fragmented_init);
module_exit(fragmented_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Makes all page allocations above 16 KiB fail");
