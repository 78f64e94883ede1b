/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_CONTACTS_H
#define _PAXOSD_RECOVERY_CONTACTS_H

/*
 * A contact is a member that the configuration file does not list, or lists at an outdated
 * address. The first host of a cluster has no other way to reach the hosts that joined later,
 * once it needs a new generation.
 * Contacts are added to process.config, so use these only before agent_run().
 *
 * The file "contacts" keeps them until the log names the members. Each line has an id and
 * the address of its kernel. If an outdated address follows, the contact replaces it for as
 * long as the configuration file has it. The same holds for "#" and a former id.
 */

#include "base/address.h"

#define CONTACTS_FILE "contacts"

/*
 * Wait a moment for heartbeats to this member, and raise membership.epoch_heard.
 * If @senders is set, it gets their source addresses, by id. Then senders that the file lacks
 * become contacts, and the wait ends soon after the first.
 */
void contacts_listen(union address *senders);
/* One of @senders has answered, and nobody in the file: use their addresses instead. */
void contacts_adopt(const union address *senders);
/* Add the members in the log, if the configuration file lists none of the others. */
void contacts_from_log(void);
void contacts_load(void);
/* Returns 0, or -1 with errno. */
int contacts_save(void);

#endif
