// SPDX-License-Identifier: GPL-2.0
/*
 * usage: native ADDRESS NAME ACCOUNTS
 *
 * Runs the modules for the host with this IPv4 ADDRESS, and prints "ready". Programs of the same
 * network namespace reach them with PAXOS_FAKE=@NAME: see preload.c. native.h describes the
 * file ACCOUNTS.
 */

#include <arpa/inet.h>
#include <err.h>
#include <malloc.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include "machine/device.h"
#include "native.h"

extern const struct kernel kernel;

void fail(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	verrx(1, format, args);
}

void journal(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vwarnx(format, args);
	va_end(args);
}

/* Only lives count their rare paths. */
void reached(const char *path)
{
}

/* The programs see the real /dev and /sys, so there are no volumes, watchdogs or fences. */
DIVERT(void, device_add, struct host *host, const char *path, mode_t kind, dev_t number,
	device_open_t *open, void *context)
{
}

DIVERT(void, host_module_loaded, const char *name)
{
}

int main(int argc, char **argv)
{
	if (argc != 4 || inet_pton(AF_INET, argv[1], &HOST->address) != 1)
		errx(64, "usage: native ADDRESS NAME ACCOUNTS");
	/* This also chooses the fastest ciphers for the processor, as Linux does. */
	if (sodium_init() < 0)
		fail("libsodium does not start");
	/* A kernel's memory does not fault. */
	mallopt(M_TRIM_THRESHOLD, INT32_MAX);
	mallopt(M_MMAP_THRESHOLD, 32 << 20);
	this_host = HOST;
	HOST->number = 1;
	HOST->kernel = &kernel;
	randombytes_buf(&HOST->random, sizeof(HOST->random));
	loop_open();
	accounts_open(argv[3]);
	kernel.boot();
	bridge_open(argv[2]);
	puts("ready");
	fflush(stdout);
	alarms_run(&(bool){ false });
	return 0;
}
