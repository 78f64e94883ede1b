/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_MEMBERS_GENKEY_H
#define _PAXOSCTL_MEMBERS_GENKEY_H

#include "paxosctl/cli/command.h"
#include <linux/paxos.h>

/* Read the key from a file. 0, or -1 after a complaint. */
int key_read(const struct arguments *arguments, const char *path,
	     uint8_t key[PAXOS_KEY_SIZE]);

#endif
