/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_RESOLVE_H
#define _PAXOS_GATEWAY_RESOLVE_H

#include <sys/types.h>

/*
 * As open(@path, O_PATH) for an absolute @path, but a symbolic link that @user owns fails with
 * EACCES. If the server can write to a configured directory, it could otherwise point the broker
 * at any file.
 */
int resolve_path(const char *path, uid_t user);

#endif
