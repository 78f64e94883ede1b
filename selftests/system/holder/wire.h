/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_WIRE_H
#define _SYSTEM_WIRE_H

/* Floating addresses, as the network sees them. */

#include "machine/host.h"

/* From now on, judge the senders of @address, whose lock has a lease of @lease on some host. */
void wire_watch(const char *address, uint64_t lease);
/* The host that is answering the client's pings, or NULL. It takes one ping to find out. */
struct host *wire_answerer(const char *address);
/* The host that can send from @address now, or NULL. */
struct host *wire_sender(const char *address);

/* A machine outside the cluster gets @address, which must be watched, or loses it. */
void wire_set_stranger(const char *address, bool has);

#endif
