// SPDX-License-Identifier: GPL-2.0
/*
 * The module around counter.c. In /sys/kernel/paxos_counter, read "sum", and
 * write a number to "add", which waits, or to "defer", which does not.
 */
#include <linux/kobject.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/sched.h>
#include <linux/sysfs.h>
#include <net/genetlink.h>
#include "counter.h"

#define TIMEOUT_MS	5000

static uint group = 1;
module_param(group, uint, 0444);
MODULE_PARM_DESC(group, "id of the group (default: 1)");

static uint first = 1;
module_param(first, uint, 0);
MODULE_PARM_DESC(first, "0: start a new counter in a group that has trimmed its log");

static struct counter counter;

static ssize_t sum_show(struct kobject *kobj, struct kobj_attribute *attr, char *text)
{
	u64 sum;

	return counter_read(&counter, &sum, TIMEOUT_MS) ?: sysfs_emit(text, "%llu\n", sum);
}

static ssize_t add_store(struct kobject *kobj, struct kobj_attribute *attr,
			 const char *text, size_t len)
{
	u64 add;

	return kstrtou64(text, 10, &add) ?: counter_add(&counter, add, TIMEOUT_MS) ?: len;
}

static ssize_t defer_store(struct kobject *kobj, struct kobj_attribute *attr,
			   const char *text, size_t len)
{
	u64 add;
	int err;

	err = kstrtou64(text, 10, &add);
	if (err)
		return err;
	counter_defer(&counter, add);
	return len;
}

static struct kobj_attribute sum_attr = __ATTR_RO_MODE(sum, 0400);
static struct kobj_attribute add_attr = __ATTR_WO(add);
static struct kobj_attribute defer_attr = __ATTR_WO(defer);
static struct attribute *attrs[] = { &sum_attr.attr, &add_attr.attr, &defer_attr.attr, NULL };
static const struct attribute_group files = { .name = "paxos_counter", .attrs = attrs };

static int __init counter_module_init(void)
{
	int err;

	counter_init(&counter);
	err = counter_open(&counter, current->nsproxy->net_ns, group, first);
	if (err)
		return err;
	err = sysfs_create_group(kernel_kobj, &files);
	if (err)
		counter_close(&counter);
	return err;
}

static void __exit counter_module_exit(void)
{
	sysfs_remove_group(kernel_kobj, &files);
	counter_close(&counter);
}

module_init(counter_module_init);
module_exit(counter_module_exit);

/* "paxos_" and the consumer's name: agents load the module by this. */
MODULE_ALIAS_GENL_FAMILY("paxos_counter");
MODULE_DESCRIPTION("A replicated counter: sample consumer of paxos");
MODULE_LICENSE("GPL");
