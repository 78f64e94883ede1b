// SPDX-License-Identifier: GPL-2.0
/* /dev/watchdog, as Linux' watchdog core serves it. */

#include <linux/watchdog.h>
#include "machine/watchdog.h"
#include "drivers.h"

static struct {
	bool open, running, may_stop;
	unsigned int timeout;
	struct alarm timer;
} watchdog = { .timeout = 60 };

static void watchdog_ends(struct alarm *alarm)
{
	host_reset(WATCHDOG_RESET);
}

static void watchdog_ping(void)
{
	const u64 duration = watchdog.running ? watchdog_model.passes * watchdog.timeout * SECOND : 0;

	if (watchdog_model.independent)
		watchdog_timer_set(duration);
	else if (duration)
		alarm_set(&watchdog.timer, host_raw_timeout(duration));
	else
		alarm_cancel(&watchdog.timer);
}

static int watchdog_halt(void)
{
	if (watchdog_model.nowayout)
		return -EBUSY;
	watchdog.running = false;
	watchdog_ping();
	return 0;
}

static int watchdog_open(struct inode *inode, struct file *file)
{
	if (xchg(&watchdog.open, true))
		return -EBUSY;
	watchdog.running = true;
	watchdog_ping();
	return 0;
}

static ssize_t watchdog_write(struct file *file, const char *bytes, size_t size, loff_t *position)
{
	watchdog.may_stop = memchr(bytes, 'V', size);
	watchdog_ping();
	return size;
}

static int watchdog_release(struct inode *inode, struct file *file)
{
	if (watchdog.running && (!xchg(&watchdog.may_stop, false) || watchdog_halt())) {
		printk("watchdog did not stop!");
		watchdog_ping();
	}
	watchdog.may_stop = false;
	watchdog.open = false;
	return 0;
}

static long watchdog_ioctl(struct file *file, unsigned int command, unsigned long argument)
{
	struct watchdog_info *about = (void *)argument;
	int *value = (void *)argument;

	might_sleep();
	switch (command) {
	case WDIOC_GETSUPPORT:
		*about = (struct watchdog_info){ WDIOF_SETTIMEOUT | WDIOF_KEEPALIVEPING | WDIOF_MAGICCLOSE };
		strscpy(about->identity, watchdog_model.identity, sizeof(about->identity));
		return 0;
	case WDIOC_SETTIMEOUT:
		/* Two passes are Intel's, whose driver has this minimum. */
		if (*value < (watchdog_model.passes > 1 ? 3 : 1))
			return -EINVAL;
		watchdog.timeout = *value;
		fallthrough;
	case WDIOC_KEEPALIVE:
		watchdog_ping();
		return 0;
	case WDIOC_GETTIMEOUT:
		*value = watchdog.timeout;
		return 0;
	case WDIOC_SETOPTIONS:
		return *value == WDIOS_DISABLECARD ? watchdog_halt() : -EINVAL;
	}
	return -EOPNOTSUPP;
}

void watchdog_probe(void)
{
	static const struct file_operations operations = {
		.open = watchdog_open,
		.release = watchdog_release,
		.write = watchdog_write,
		.unlocked_ioctl = watchdog_ioctl,
	};
	static struct miscdevice misc = { 130, "watchdog", &operations };

	watchdog.timer = (struct alarm){ .ring = watchdog_ends, .host = this_host };
	if (watchdog_model.identity)
		misc_register(&misc);
}
