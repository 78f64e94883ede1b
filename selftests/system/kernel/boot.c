// SPDX-License-Identifier: GPL-2.0
/* paxos.ko is loaded at boot, and paxos_kv.ko when its family is first asked for. */

int paxos_module_init(void);
int paxos_kv_module_init(void);

bool kernel_lacks_cipher;

static void module_load(const char *name, int (*init)(void))
{
	if (init())
		fail("%s.ko does not load", name);
	host_module_loaded(name);
}

void request_family(const char *name)
{
	static DEFINE_MUTEX(loading);
	static bool loaded;

	if (strcmp(name, "paxos_kv"))
		return;
	mutex_lock(&loading);
	if (!xchg(&loaded, true))
		module_load(name, paxos_kv_module_init);
	mutex_unlock(&loading);
}

static void kernel_boot(void)
{
	kernel_lacks_cipher = this_host->lacks_cipher;
	system_dfl_wq = workqueue_new(0);
	module_load("paxos", paxos_module_init);
}

const struct kernel kernel = {
	.boot = kernel_boot,
	.netlink_socket = netlink_socket,
	.routes_flush = routes_flush,
};
