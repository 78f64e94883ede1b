/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_PEER_VRF_H
#define _PAXOSD_PEER_VRF_H

/* Sockets use the VRF that has this host's address, by the rule of kmod/net/vrf.c. */

#include "base/address.h"

/* The index of that VRF's device. 0: the default VRF has @address, or none does. */
int vrf_find(const union address *address);
/* What the socket @fd is bound to, or 0. */
int vrf_of(int fd);
/* Put @fd into @vrf, unless it is bound already. 0, or -1 with errno. */
int vrf_enter(int fd, int vrf);

#endif
