// SPDX-License-Identifier: GPL-2.0
/* A service that writes to the volume wherever it is open, and the judge of what reaches the disk. */

#include <fcntl.h>
#include "machine/device.h"
#include "machine/lun.h"
#include "machine/storage.h"
#include "volume.h"

#define TENURES_MAX 1000

struct last_write last_write;

/* In the order of their first writes. */
static struct tenure tenures[TENURES_MAX];
static unsigned int n_tenures;

__attribute__((noreturn)) static void write_for_ever(void)
{
	static const char sector[512];
	int fd;

	for (;;) {
		fd = __wrap_open("/dev/mapper/" VOLUME, O_WRONLY | O_DIRECT);
		if (fd < 0) {
			task_watch(&device_added);
			process_block(FOREVER);
			continue;
		}
		while (__wrap_write(fd, sector, sizeof(sector)) > 0)
			process_block(host_timeout(draw(200 * MILLISECOND)));
		journal("writer: %m");
		__wrap_close(fd);
		process_block(host_timeout(SECOND));
	}
}

PROGRAM(writer, "writer")
{
	write_for_ever();
}

static void disk_written(struct tenure tenure)
{
	unsigned int i = n_tenures;

	while (i && (tenures[i - 1].host != tenure.host || tenures[i - 1].mapping != tenure.mapping))
		i--;
	if (i && i < n_tenures)
		fail("a write of the former holder host%u reaches the disk after the first of host%u",
		     tenure.host, tenures[i].host);
	if (!i) {
		if (n_tenures == TENURES_MAX)
			fail("the volume has had %d holders", TENURES_MAX);
		tenures[n_tenures++] = tenure;
		narrate("host%u writes to the volume", tenure.host);
	}
	if (last_write.node && NUMBER(last_write.node) != tenure.host)
		reached("the volume passes to another host");
	last_write = (struct last_write){ &nodes[tenure.host - 1], world_now };
}

static void disk_refused(struct host *host)
{
	resets_check_fenced(host, "the disk refuses its write");
	reached("the disk refuses a former holder's write");
}

void writes_judge(void)
{
	lun.written = disk_written;
	lun.refused = disk_refused;
}
