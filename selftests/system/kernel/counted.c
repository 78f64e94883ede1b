// SPDX-License-Identifier: GPL-2.0
/* The test module paxos_counted.ko, and its file in /proc: see ../scenario/counted.h. */

#include "fs.h"

struct seq_file {
	char text[512];
	size_t length;
};

static int (*proc_show)(struct seq_file *seq, void *unused);
static int (*proc_write)(struct file *file, char *text, size_t size);

#undef MODULE_INIT
#define MODULE_INIT			counted_module_init
#define atomic64_inc(a)			atomic_inc((atomic64_t *)(a))
#define remove_proc_entry(name, parent)	((void)0)
#define seq_file_single_net(seq)	((void)(seq), &init_net)
#define seq_printf(seq, ...) \
	((seq)->length += scnprintf((seq)->text + (seq)->length, sizeof((seq)->text) - (seq)->length, __VA_ARGS__))
#define proc_create_net_single_write(name, mode, parent, show, write, data) \
	(proc_show = (show), proc_write = (write))
/* The module only compares its sums with each other, so any hash will do. */
#define crc32_le(seed, bytes, size)	((u32)siphash(bytes, size, &(siphash_key_t){ { seed } }))

#include "selftests/kmod/modules/counted.c"

int counted_proc_write(char *text);
const char *counted_proc_read(void);

int counted_proc_write(char *text)
{
	return proc_write(&(struct file){}, text, strlen(text));
}

const char *counted_proc_read(void)
{
	static struct seq_file seq;

	seq.length = 0;
	proc_show(&seq, NULL);
	return seq.text;
}
