/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_INVITE_H
#define _PAXOSD_RECOVERY_INVITE_H

#include "member/config.h"

/*
 * `paxosd invite`: add the host at @address as a learner, unless it is a member, and print
 * its configuration file. @config was read from @path. 0, or -1 after saying why.
 */
int invite(const struct config *config, const char *path, const char *address);

#endif
