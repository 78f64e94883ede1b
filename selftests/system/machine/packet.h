/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_PACKET_H
#define _SYSTEM_PACKET_H

/* Packet sockets, for ARP only. What they send goes to network.tap. */

#include "network.h"

struct socket_file *packet_socket(void);
/* Give an ARP @frame to the sockets of @to. A MAC is 02:00:00:00:00:@sender; a host's ends in its number. */
void packet_deliver(struct host *to, const struct frame *frame, uint8_t sender);

#endif
