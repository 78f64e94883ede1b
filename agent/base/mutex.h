/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_MUTEX_H
#define _PAXOS_BASE_MUTEX_H

#include <pthread.h>

/*
 * For a mutex that a real-time thread takes: the holder inherits the priority of a waiter,
 * so other programs cannot keep it from unlocking. A kernel without CONFIG_FUTEX_PI gets a
 * plain mutex.
 */
static inline void mutex_init_inheriting(pthread_mutex_t *mutex)
{
	pthread_mutexattr_t attributes;

	pthread_mutexattr_init(&attributes);
	pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT);
	if (pthread_mutex_init(mutex, &attributes))
		pthread_mutex_init(mutex, NULL);
	pthread_mutexattr_destroy(&attributes);
}

#endif
