/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_CONTROL_H
#define _PAXOS_ZOOKEEPER_CONTROL_H

/* The requests that neither read nor write nodes. All are for struct verb. */

struct request;

void control_ping(struct request *request);
void control_sync(struct request *request);
void control_auth(struct request *request);
void control_who_am_i(struct request *request);
void control_close(struct request *request);
/* checkWatches and removeWatches take effect when all earlier events are sent. */
void control_now(struct request *request);
void control_watches(struct request *request);
/* These are refused. */
void control_reconfig(struct request *request);
void control_unknown(struct request *request);

#endif
