// SPDX-License-Identifier: GPL-2.0
/*
 * A member whose memory fails: flips one bit of a value that is chosen and not
 * delivered yet.
 *
 *	modprobe paxos_corrupt member=3
 *
 * does so once, in the next value of member 3 of any group; loading it again
 * does so once more.
 *
 *	modprobe paxos_corrupt stores=6 [key=NAME]
 *
 * leaves the log alone. The stores of members 2 and 3 each get another bit flipped in
 * the last byte of their next transaction (whose first key is NAME). Then that member's
 * bit in "stores" is cleared.
 */
#include <linux/kprobes.h>
#include <linux/module.h>
#include <linux/ptrace.h>
#include "group/group.h"
#include "kv/replica/replica.h"

static unsigned int member;
module_param(member, uint, 0444);
MODULE_PARM_DESC(member, "whose memory fails");

static unsigned long stores;
module_param(stores, ulong, 0444);
MODULE_PARM_DESC(stores, "set of the members whose stores go wrong");

static char *key = "";
module_param(key, charp, 0444);
MODULE_PARM_DESC(key, "in which transaction");

static atomic_t left = ATOMIC_INIT(1);

/* paxos_learner_chosen(core, slot); its caller holds the group's lock. */
static int chosen(struct kprobe *probe, struct pt_regs *regs)
{
	struct paxos_core *core = (void *)regs_get_kernel_argument(regs, 0);
	u64 slot = regs_get_kernel_argument(regs, 1);
	struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

	if (core->settings.self != member || core->state != PAXOS_RUNNING ||
	    entry->value->kind != PAXOS_DATA || !entry->value->len ||
	    atomic_dec_if_positive(&left) < 0)
		return 0;
	entry->value->bytes[entry->value->len / 2] ^= 1;
	pr_info("paxos_corrupt: member %u, slot %llu\n", member, slot);
	return 0;
}

/* kv_call_apply(replica, slot, bytes, len); the bytes are the handle's copy. */
static int applied(struct kprobe *probe, struct pt_regs *regs)
{
	const size_t at = sizeof(struct kv_header) + sizeof(struct kv_counts) +
			  sizeof(struct kv_wire_item);
	u8 *bytes = (void *)regs_get_kernel_argument(regs, 2);
	struct paxos_handle *handle = READ_ONCE(((struct kv_replica *)
						 regs_get_kernel_argument(regs, 0))->handle);
	u32 len = regs_get_kernel_argument(regs, 3);
	u8 self = handle ? handle->group->core.settings.self : 0;

	if (self && self <= BITS_PER_LONG && len > at + strlen(key) &&
	    ((struct kv_header *)bytes)->type == KV_TXN &&
	    !memcmp(bytes + at, key, strlen(key)) && test_and_clear_bit(self - 1, &stores))
		bytes[len - 1] ^= BIT(self % 8);
	return 0;
}

static struct kprobe probe = {
	.symbol_name = "paxos_learner_chosen",
	.pre_handler = chosen,
};

static int __init corrupt_init(void)
{
	if (!member == !stores || member > PAXOS_MEMBERS_MAX)
		return -EINVAL;
	if (stores) {
		probe.symbol_name = "kv_call_apply";
		probe.pre_handler = applied;
	}
	return register_kprobe(&probe);
}

static void __exit corrupt_exit(void)
{
	unregister_kprobe(&probe);
}

module_init(corrupt_init);
module_exit(corrupt_exit);
MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Breaks a member of a paxos group, for tests");
