/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_LUN_H
#define _SYSTEM_LUN_H

/*
 * A disk that all hosts share, with one path from each. Its driver is kernel/sd.c. It judges a
 * command when that arrives, and then finishes it, whatever becomes of the host or its key.
 */

#include "host.h"

#define LUN_DEVICE	"/dev/sda"
#define LUN_SECTORS	8
/* Less than a fifth of the lease by a fast clock, which fencing.md allows for a write. */
#define LUN_SLOW	(1600 * MILLISECOND)

/* Whose write it is: a @host, and the serial number of its @mapping of the disk. */
struct tenure {
	unsigned int host, mapping;
};

/**
 * struct lun - the disk
 * @exists: the hosts find it when they boot
 * @reserves: it has persistent reservations, of the type "write exclusive, all registrants"
 * @latency: the longest that a command takes
 * @slow: by host: while a fault counts here, that is LUN_SLOW
 * @reserved: only hosts that have a key may write
 * @keys: by host; 0: it is not registered
 * @attention: by host: the next command about reservations only says that they have changed
 * @mappings: how many there have been
 * @written: is told of each write when it reaches the medium
 * @refused: is told of each write that meets a reservation conflict
 */
extern struct lun {
	bool exists, reserves;
	uint64_t latency;
	unsigned int slow[HOSTS_MAX + 1];
	bool reserved;
	uint64_t keys[HOSTS_MAX + 1];
	bool attention[HOSTS_MAX + 1];
	unsigned int mappings;
	void (*written)(struct tenure tenure);
	void (*refused)(struct host *host);
} lun;

/* The rest is about this_host. A new session begins after the commands of the last one. */
void lun_log_in(void);
/* Begins a write. Returns when that ends, as world_now; or 0 after a reservation conflict. */
uint64_t lun_write(unsigned int mapping);
/* When a command that begins now and changes nothing ends. */
uint64_t lun_answer(void);
/* IOC_PR_* and SG_IO, with Linux' results. */
long lun_ioctl(unsigned long request, void *argument);

#endif
