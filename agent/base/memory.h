/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_MEMORY_H
#define _PAXOS_BASE_MEMORY_H

/*
 * Keep this program in memory, and let it start no I/O to get more: that I/O may need
 * this program. Its system calls can still wait for memory. Warns if it lacks the right.
 */
void memory_stay(void);

#endif
