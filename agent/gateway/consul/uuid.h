/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_UUID_H
#define _PAXOS_CONSUL_UUID_H

#include <stdio.h>
#include <systemd/sd-id128.h>
#include "session.h"

/* sd_id128_to_uuid_string() needs systemd 251. */
static inline char *uuid_text(sd_id128_t id, char text[UUID_SIZE])
{
	snprintf(text, UUID_SIZE, SD_ID128_UUID_FORMAT_STR, SD_ID128_FORMAT_VAL(id));
	return text;
}

#endif
