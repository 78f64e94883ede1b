// SPDX-License-Identifier: GPL-2.0
/* paxos.ko is loaded at boot, paxos_kv.ko when its family is first asked for, and others by modprobe. */

#include "drivers.h"
#include "machine/modprobe.h"

int paxos_module_init(void);
int paxos_kv_module_init(void);
int address_module_init(void);
int dm_module_init(void);
int counted_module_init(void);

bool kernel_lacks_cipher;
struct new_utsname kernel_name;
static struct notifier_block *fork_notifiers;

static struct module {
	const char *name, *needs;
	int (*init)(void);
	bool loaded;
} modules[] = {
	{ "paxos", NULL, paxos_module_init },
	{ "paxos_kv", NULL, paxos_kv_module_init },
	{ "paxos_address", "paxos_kv", address_module_init },
	{ "dm_paxos", "paxos_kv", dm_module_init },
	{ "paxos_counted", NULL, counted_module_init },
};

static void module_load(struct module *module)
{
	if (xchg(&module->loaded, true))
		return;
	if (module->init())
		fail("%s.ko does not load", module->name);
	host_module_loaded(module->name);
}

static int kernel_modprobe(const char *name)
{
	static DEFINE_MUTEX(loading);
	struct module *module = modules;

	while (strcmp(module->name, name))
		if (++module == modules + COUNT(modules))
			return -ENOENT;
	if (module->needs)
		kernel_modprobe(module->needs);
	mutex_lock(&loading);
	module_load(module);
	mutex_unlock(&loading);
	return 0;
}

void request_family(const char *name)
{
	if (!strcmp(name, "paxos_kv") && !modprobe_fails)
		kernel_modprobe(name);
}

static void kernel_boot(void)
{
	kernel_lacks_cipher = this_host->lacks_cipher;
	snprintf(kernel_name.nodename, sizeof(kernel_name.nodename), "host%u", this_host->number);
	address_changed(this_host->address);
	system_dfl_wq = workqueue_new(0);
	watchdog_probe();
	sd_probe();
	module_load(modules);
}

int register_random_vmfork_notifier(struct notifier_block *block)
{
	block->next = fork_notifiers;
	fork_notifiers = block;
	return 0;
}

static void kernel_forked(void)
{
	struct notifier_block *block;

	for (block = fork_notifiers; block; block = block->next)
		block->notifier_call(block, 0, NULL);
}

const struct kernel kernel = {
	.boot = kernel_boot,
	.modprobe = kernel_modprobe,
	.netlink_socket = netlink_socket,
	.address_changed = address_changed,
	.forked = kernel_forked,
	.frame_send = frame_send,
	.frame_receive = frame_receive,
};
