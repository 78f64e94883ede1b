// SPDX-License-Identifier: GPL-2.0
/*
 * May the others take this host's watchdog as proof that it has stopped? The kernel feeds
 * every watchdog that was opened, since some cannot be stopped. But the host's keys name
 * it only if it is certain to reset the host before the lease can end.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "base/say.h"
#include "fence/lease.h"
#include "fence/thread.h"
#include "fence/trial.h"

#define STRETCH_MAX	4	/* times Lease; a longer lease is for a person to choose */
#define OTHERS		"set FenceCommand or Disk in dlm.conf"

static bool has_other_proof(const struct fence *fence)
{
	return fence->settings.command || fence->settings.n_disks;
}

static bool fits(const struct watchdog *watchdog, uint32_t lease)
{
	return watchdog->latest && fence_fits(lease, watchdog->earliest, watchdog->latest);
}

/* The shortest lease from Lease on that suits the watchdog. */
static uint32_t lease_needed(const struct fence *fence)
{
	uint32_t lease = fence->settings.lease_ms;

	while (lease <= FENCE_LEASE_MAX && !fits(&fence->watchdog, lease))
		lease = lease / 1000 * 1000 + 1000;
	return lease;
}

uint32_t proof_lease(const struct fence *fence)
{
	const uint32_t lease = fence->settings.lease_ms, needed = lease_needed(fence);

	if (has_other_proof(fence) || fence->settings.pausable || fence->watchdog.flaw ||
	    needed > FENCE_LEASE_MAX || needed > STRETCH_MAX * lease)
		return lease;
	return needed;
}

/* --- Giving it to the kernel ------------------------------------------------ */

/* The shortest time that the lease has, or is about to get. */
static uint32_t lease_least(const struct fence *fence, const struct lease_state *state)
{
	const uint32_t wanted = proof_lease(fence);

	return wanted < state->ttl ? wanted : state->ttl;
}

/* What the kernel is told. One that is no proof need only be fed often enough. */
static uint32_t timeout_told(const struct fence *fence, const struct lease_state *state)
{
	const struct watchdog *watchdog = &fence->watchdog;
	const uint32_t lease = lease_least(fence, state);

	if (fits(watchdog, lease))
		return watchdog->latest;
	return watchdog->earliest && watchdog->earliest < lease / 3 ? watchdog->earliest :
								      lease / 3;
}

static void recall_trial(struct fence *fence, bool first)
{
	struct watchdog *watchdog = &fence->watchdog;
	uint32_t lasted;
	const enum trial_result result = trial_result(watchdog, &lasted);

	if (result == TRIAL_FAILED)
		watchdog->flaw = "has failed paxos-dlm --test-watchdog";
	if (!first || watchdog->flaw)
		return;
	if (result == TRIAL_PASSED)
		say_notice("the watchdog %s has passed its test: it reset this host after %.1f s",
			   watchdog->driver, lasted / 1000.0);
	else if (!has_other_proof(fence))
		say_notice("the watchdog %s is this host's only protection, and is untested: see --test-watchdog in paxos-dlm(8)",
			   watchdog->driver);
}

int proof_give(struct fence *fence, struct store *store, const struct lease_state *state,
	       int fd)
{
	const uint32_t lease = fence->settings.lease_ms, before = proof_lease(fence);
	const bool first = !*fence->watchdog.driver;
	int result;

	watchdog_set(fd, lease < state->ttl ? lease : state->ttl, &fence->watchdog);
	recall_trial(fence, first);
	if (proof_lease(fence) > before)
		say_notice("the watchdog %s may take %g s to reset this host, so the lease is %g s instead of %g s",
			   fence->watchdog.driver, fence->watchdog.latest / 1000.0,
			   proof_lease(fence) / 1000.0, lease / 1000.0);
	result = lease_give_watchdog(store, fd, timeout_told(fence, state));
	fence->tuned = result ? 0 : state->ttl;
	return result;
}

/* Also if the kernel has the right time-out: the last daemon may have died here. */
void proof_tune(struct fence *fence, struct store *store, const struct lease_state *state)
{
	const uint32_t told = timeout_told(fence, state);
	const uint32_t asked = (lease_least(fence, state) / 3 + 999) / 1000 * 1000;
	int fd;

	if (!state->watchdog || fence->tuned == state->ttl)
		return;
	/* the kernel must allow for the new time-out before it is set */
	fd = lease_borrow_watchdog(store, told > asked ? told : asked);
	if (fd < 0)
		return;
	proof_give(fence, store, state, fd);
	close(fd);
}

/* --- Judging it ------------------------------------------------------------- */

/* Reasons that last until a person acts. */
static bool is_unfit(const struct fence *fence, char *why, size_t size)
{
	const struct watchdog *watchdog = &fence->watchdog;

	if (*fence->absent)
		snprintf(why, size, "%s%s", fence->absent,
			 has_other_proof(fence) ? "" : ", or " OTHERS);
	else if (watchdog->flaw)
		snprintf(why, size, "the watchdog %s %s: name another one with Watchdog =%s",
			 watchdog->driver, watchdog->flaw,
			 has_other_proof(fence) ? "" : ", or " OTHERS);
	else if (watchdog->latest && !fits(watchdog, proof_lease(fence)))
		snprintf(why, size, "the watchdog %s may take %g s to reset this host: set Lease = %us%s",
			 watchdog->driver, watchdog->latest / 1000.0, lease_needed(fence) / 1000,
			 has_other_proof(fence) ? " to rely on it" : ", or " OTHERS);
	else
		return false;
	return true;
}

static bool is_hopeless(const struct fence *fence, char *why, size_t size)
{
	if (!fence->settings.pausable)
		return is_unfit(fence, why, size);
	snprintf(why, size, "this is a virtual machine, and a pause stops its watchdog, too. Add to dlm.conf \"Disk = /dev/disk/by-id/SHARED-DISK\", \"FenceCommand = /usr/sbin/fence_AGENT\" or, if it is never paused, \"NeverPaused = yes\"");
	return true;
}

static bool is_in_doubt(const struct fence *fence, const struct lease_state *state, char *why,
			size_t size)
{
	const struct watchdog *watchdog = &fence->watchdog;

	if (is_hopeless(fence, why, size))
		return true;
	if (!state->watchdog)
		snprintf(why, size, "it has no watchdog: restart paxos-dlm with nothing mounted");
	else if (state->unfed)
		snprintf(why, size, "its watchdog cannot be fed: see the kernel's log");
	else if (!fits(watchdog, state->ttl) || state->watchdog < watchdog->latest)
		snprintf(why, size, "its watchdog and its lease are not yet set to suit each other");
	else
		return false;
	return true;
}

bool proof_judge(struct fence *fence, const struct lease_state *state)
{
	char why[FENCE_WHY] = "";
	const bool holds = !is_in_doubt(fence, state, why, sizeof(why));

	if (has_other_proof(fence))
		*why = '\0';
	if (*why && fence->recorded && strcmp(why, fence->doubt))
		say_warning("if this host fails, the others will wait for paxosctl fence --off: %s",
			    why);
	strcpy(fence->doubt, why);
	return holds;
}

bool proof_is_missing(const struct fence *fence, char *why, size_t size)
{
	return !has_other_proof(fence) && is_hopeless(fence, why, size);
}

void proof_say_spare(const struct fence *fence)
{
	char why[FENCE_WHY];

	if (has_other_proof(fence) && is_unfit(fence, why, sizeof(why)))
		say_notice("only FenceCommand or Disk protects this host, since %s", why);
}
