/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_FUZZ_MIGRATE_H
#define _PAXOS_GATEWAY_FUZZ_MIGRATE_H

#include <stddef.h>
#include <stdint.h>

/* Import from an etcd that is made of @bytes. */
void fuzz_migrate(const uint8_t *bytes, size_t size);

#endif
