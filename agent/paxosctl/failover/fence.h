/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_FENCE_H
#define _PAXOSCTL_FENCE_H

#include "paxosctl/cli/change.h"
#include "paxosctl/cli/view.h"
#include "paxosctl/store/kv.h"
#include "resource/fence_host.h"
#include "resource/inert.h"

#define FENCE_HOSTS 128

enum fencing {
	FENCING_IDLE,		/* it has a lease, and relies on nothing */
	FENCING_ARMED,		/* it uses a lockspace or volume, and has its lease */
	FENCING_DUE,		/* its lease has ended: it must be fenced */
};

/**
 * struct fence_view - what fence shows
 * @lease: of this host; 0: none
 * @ttl, @age, @remaining: of that lease, ms
 * @period: between two keeps, ms; 0: the module does not say
 * @took: how long the last keep took, ms
 * @waits: it waits for a quorum instead of restarting
 * @maintenance: the group is in maintenance mode
 * @watchdog: time-out of the watchdog that the kernel feeds, ms; 0: none
 * @hosts: all that are known, with the leases that they have or had
 */
struct fence_view {
	uint32_t group;
	uint64_t lease;
	uint32_t ttl;
	uint64_t age;
	uint64_t remaining;
	uint32_t period;
	uint64_t took;
	bool armed;
	bool waits;
	bool maintenance;
	struct inert inert;
	uint32_t watchdog;
	unsigned int n;
	struct fence_entry {
		uint64_t lease;
		enum fencing state;
		struct fence_host host;
	} hosts[FENCE_HOSTS];
};

void fence_print(const struct fence_view *view);
/* Ask a quorum for @view->hosts, @view->maintenance and @view->inert. Returns an exit status. */
int fence_find_hosts(struct store *store, struct fence_view *view);
/* Print a line if the cluster is inert, unless the output is JSON. */
void fence_print_inert(const struct inert *inert);
/* Check this first: any request would make this host hold the store. */
bool fence_holds_store(const struct group_state *state);
/* Is member @id armed, according to the local replica? If so, @host describes it. */
bool fence_is_armed(struct store *store, uint8_t id, struct fence_host *host);
/* EXIT_FINE, or EXIT_ERROR after a complaint that member @id is armed. */
int fence_check_removal(const struct asking *asking, uint8_t id);

#endif
