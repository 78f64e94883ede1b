/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_EXPORT_H
#define _PAXOS_MIGRATE_ZOOKEEPER_EXPORT_H

#include <stdbool.h>

/* Write the spool to the empty ZooKeeper of the link, and compare them. Errors end the program. */
void export_run(bool dry_run, bool reset_counters, bool has_sasl);

#endif
