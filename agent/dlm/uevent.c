// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "uevent.h"

#define KERNEL_GROUP 1	/* udev's own messages have another one */
#define BUFFER	     (1 << 20)

int uevent_open(char *error, size_t size)
{
	const struct sockaddr_nl address = {
		.nl_family = AF_NETLINK,
		.nl_groups = KERNEL_GROUP,
	};
	const int buffer = BUFFER;
	int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK,
			NETLINK_KOBJECT_UEVENT);

	if (fd >= 0 &&
	    !bind(fd, (const struct sockaddr *)&address, sizeof(address))) {
		setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &buffer,
			   sizeof(buffer));
		return fd;
	}
	snprintf(error, size, "cannot receive the kernel's uevents: %s",
		 strerror(errno));
	if (fd >= 0)
		close(fd);
	return -1;
}

/* "ACTION=online", 0, "SUBSYSTEM=dlm", 0, ... */
static const char *value_of(const char *text, size_t length, const char *key)
{
	const size_t n = strlen(key);
	const char *end = text + length;

	for (; text < end; text += strlen(text) + 1)
		if (!strncmp(text, key, n) && text[n] == '=')
			return text + n + 1;
	return "";
}

static void take(struct uevent *event, const char *text, size_t length)
{
	const char *subsystem = value_of(text, length, "SUBSYSTEM");
	const char *action = value_of(text, length, "ACTION");
	const char *name = strrchr(value_of(text, length, "DEVPATH"), '/');
	const bool offline = !strcmp(action, "offline");

	event->what = UEVENT_NONE;
	if (!name || strlen(name + 1) >= sizeof(event->name))
		return;
	strcpy(event->name, name + 1);
	event->recover = !strcmp(value_of(text, length, "RELEASE_RECOVER"), "1");
	if (!strcmp(subsystem, "dlm") && !strcmp(action, "online"))
		event->what = UEVENT_ONLINE;
	else if (!strcmp(subsystem, "dlm") && offline)
		event->what = UEVENT_OFFLINE;
	else if (!strcmp(subsystem, "gfs2") && offline)
		event->what = UEVENT_WITHDRAWN;
}

int uevent_take(int fd, struct uevent *event)
{
	struct sockaddr_nl from;
	socklen_t size = sizeof(from);
	char text[8192];
	ssize_t n;

	n = recvfrom(fd, text, sizeof(text) - 1, 0, (struct sockaddr *)&from,
		     &size);
	if (n < 0)
		return errno == ENOBUFS ? -ENOBUFS : 0;
	text[n] = '\0';
	event->what = UEVENT_NONE;
	/* Other processes can send to this socket, too. */
	if (size == sizeof(from) && !from.nl_pid)
		take(event, text, n);
	return 1;
}

enum uevent_what uevent_pending(const char *name)
{
	const int fd = open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	enum uevent_what what = UEVENT_NONE;
	char start[KERNEL_NAME_MAX + 16], record[4096];
	const char *text;
	ssize_t n;

	snprintf(start, sizeof(start), ";dlm: %s: ", name);
	/* EPIPE: records were overwritten in the meantime. */
	while (fd >= 0 && ((n = read(fd, record, sizeof(record) - 1)) > 0 ||
			   (n < 0 && errno == EPIPE))) {
		record[n > 0 ? n : 0] = '\0';
		text = strstr(record, start);
		if (!text)
			continue;
		text += strlen(start);
		if (!strncmp(text, "joining the lockspace", 21))
			what = UEVENT_ONLINE;
		else if (!strncmp(text, "leaving the lockspace", 21))
			what = UEVENT_OFFLINE;
		else if (!strncmp(text, "group event done", 16))
			what = UEVENT_NONE;
	}
	if (fd >= 0)
		close(fd);
	return what;
}
