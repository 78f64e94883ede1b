/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_HOST_H
#define _SYSTEM_HOST_H

#include "clock.h"

#define HOSTS_MAX	7
#define HOST_RAM	(4ULL << 30)

struct frame;

/* What kernel.so exports, as "kernel". */
struct kernel {
	void (*boot)(void);
	/* @name has _ for -. Returns 0, or -ENOENT. It may sleep. */
	int (*modprobe)(const char *name);
	struct socket_file *(*netlink_socket)(int protocol);
	void (*address_changed)(uint32_t address);
	/* The VM generation id has changed. */
	void (*forked)(void);
	/* Returns false if the interface lacks the frame's source, or a filter drops it. */
	bool (*frame_send)(const struct frame *frame);
	void (*frame_receive)(const struct frame *frame);
};

/**
 * struct host - a machine with one processor, one network interface and one disk
 * @number: from 1
 * @address: IPv4, in network order
 * @product: the firmware's id of this machine
 * @boots: how often it has started
 * @clock_offset: of its wall clock
 * @jitter: the longest usual delay before a task runs
 * @stall_one_in: how often that takes up to 20 ms instead; 0: never
 * @allocation_one_in: how often a kernel allocation fails that may fail; 0: never
 * @fragmented: the kernel has no contiguous memory above 16 KiB
 * @last_attribute: if not 0, its netlink families know none after this
 * @paused_until: nothing runs on it before then
 * @lacks_cipher: the next kernel that it boots cannot encrypt
 * @resets: is told why the host is about to reset itself; NULL: that fails the life
 * @revertible: its blocks of the heap are recorded, so that it can have snapshots
 * @random: the state of its kernel's generator
 * @kernel: NULL while the power is off
 * @sockets: those that are bound, of all families
 */
struct host {
	unsigned int number;
	uint32_t address;
	uint64_t product;
	unsigned int boots;
	struct clock clock;
	int64_t clock_offset;
	uint64_t jitter;
	unsigned int stall_one_in, allocation_one_in;
	bool fragmented, lacks_cipher;
	unsigned int last_attribute;
	uint64_t paused_until;
	struct disk *disk;
	void (*resets)(struct host *host, const char *why);
	bool revertible;
	uint64_t random;
	const struct kernel *kernel;
	struct image *image;
	struct task *tasks;
	struct process *processes;
	struct socket_file *sockets;
	struct stdio_stream *streams;
	struct mapping *mappings;
	int last_pid;
	struct alarm power;
	struct waiters power_fails;
};

extern struct host hosts[HOSTS_MAX + 1];

/* False in a guest, where guest/ implements these headers with a real kernel. */
extern const bool machine_is_simulated;

/* Once, before any life. @directory has this program. */
void machine_open(const char *directory);
/* Like world_now, but also in a guest's clients, where time passes while they run. */
uint64_t machine_now(void);
/* Advance world_now to @when. Returns false if something may have happened before then. */
bool machine_await(uint64_t when);

/* Put the directories of a fresh system onto its disk. */
void host_install(struct host *host);
void host_boot(struct host *host);
/* Not from one of its own tasks. */
void host_cut_power(struct host *host);
/* From one of its own tasks. */
__attribute__((noreturn)) void host_die(void);
/* this_host resets itself. In an interrupt, this returns, and nothing runs after that one. */
void host_reset(const char *why);
void host_set_address(struct host *host, uint32_t address);
/* The hypervisor gives it a new VM generation id. */
void host_fork(struct host *host);
void host_module_loaded(const char *name);
/* How long a task that is woken takes to run. */
uint64_t host_latency(const struct host *host);

#endif
