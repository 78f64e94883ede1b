// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD: counts a program's lookups in JSON objects, in the first eight bytes of the file
 * $PAXOS_LOOKUPS. That measures a gateway's work on records, and does not slow it down.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static typeof(json_object_get) *real;
static atomic_ullong *count;

__attribute__((constructor)) static void lookups_start(void)
{
	const int fd = open(getenv("PAXOS_LOOKUPS") ?: "", O_RDWR);

	real = dlsym(RTLD_NEXT, "json_object_get");
	count = mmap(NULL, sizeof(*count), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	close(fd);
}

json_t *json_object_get(const json_t *object, const char *key)
{
	if (count != MAP_FAILED)
		++*count;
	return real(object, key);
}
