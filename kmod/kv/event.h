/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_EVENT_H
#define _PAXOS_KV_EVENT_H

extern const struct kv_events kv_event_table;

#endif
