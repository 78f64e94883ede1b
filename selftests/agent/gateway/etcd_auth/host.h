/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_ETCD_AUTH_HOST_H
#define _SELFTESTS_ETCD_AUTH_HOST_H

/* A fake store and fake workers for fuzz.c. They make progress only when told to. */

#include "../../../kmod/fuzz/text.h"

#define HOST_PREFIX	"p/"
#define HOST_SPACE	"/etcd-auth/2/p/"

enum host_part { HOST_READ, HOST_WATCH, HOST_TXN, HOST_WORKER, HOST_PARTS };

/* Empty the store. @page: pairs in one answer. @committed: called for each transaction. */
void host_reset(unsigned int page, void (*committed)(void));
/*
 * Run that part's request, or deliver its answer. With an @error, fail it instead, whether or
 * not it has run. Return: false if there was nothing to do.
 */
bool host_step(enum host_part part, int error);
bool host_is_asked(enum host_part part);
/* The revision of the state key, or 0. */
uint64_t host_state(void);
/* Another host writes that key again, or deletes it. */
void host_touch_state(bool deletes);
/* A cheap stand-in for bcrypt. @hash gets 60 characters. */
char *host_hash(char *hash, const char *password, const char *setting);

#endif
