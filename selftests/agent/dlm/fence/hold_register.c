// SPDX-License-Identifier: GPL-2.0
/*
 * Linked into a copy of "fencing" with --wrap=ioctl. While the file $HOLD exists, a
 * thread stands still just before it registers a key, and creates $HOLD.held.
 */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <linux/pr.h>

int __real_ioctl(int fd, unsigned long request, void *argument);
int __wrap_ioctl(int fd, unsigned long request, void *argument);

int __wrap_ioctl(int fd, unsigned long request, void *argument)
{
	const struct pr_registration *registration = argument;
	const char *hold = getenv("HOLD");
	char held[PATH_MAX];

	while (hold && request == IOC_PR_REGISTER &&
	       (registration->flags & PR_FL_IGNORE_KEY) && !access(hold, F_OK)) {
		snprintf(held, sizeof(held), "%s.held", hold);
		close(creat(held, 0600));
		usleep(50000);
	}
	return __real_ioctl(fd, request, argument);
}
