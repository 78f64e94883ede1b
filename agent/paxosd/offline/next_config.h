/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_NEXT_CONFIG_H
#define _PAXOSD_OFFLINE_NEXT_CONFIG_H

/*
 * Rewrites the configuration file for a new cluster, so that nobody has to edit it. The draft
 * lies beside the file until it replaces that. Functions return 0, or -1 after saying why.
 */

#include "member/config.h"

struct request;

/* The file as it was. This host may have none of its addresses. */
extern struct config former_config;

/* Read @path into former_config and process.config. */
int next_config_open(const char *path);
/*
 * Write the draft, and read it into process.config. It has @cluster, the addresses of --hosts,
 * and for --copy a key from which the former one cannot be found.
 */
int next_config_draft(const struct request *request, const uint8_t cluster[PAXOS_CLUSTER_SIZE]);
int next_config_commit(void);
/* Remove the draft, if there still is one. */
void next_config_close(void);

#endif
