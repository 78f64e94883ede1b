// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "base/say.h"
#include "base/wrong.h"
#include "fence/lease.h"
#include "fence/takeover.h"
#include "fence/thread.h"
#include "fence/watchdog.h"

/* This host's own lease, and what the rest of paxos-dlm asks. */

/* Commits may be slow, but whoever stops paxos-dlm waits for calls, too. */
#define CALL_MS_MAX 4000

void fence_tell(int fd)
{
	const uint64_t one = 1;

	if (write(fd, &one, sizeof(one)) < 0)
		errno = 0;	/* it has been told often enough */
}

uint64_t fence_lease(struct fence *fence)
{
	return fence->lease;
}

uint64_t fence_life(const struct fence *fence)
{
	return fence->settings.life;
}

int fence_fd(const struct fence *fence)
{
	return fence->news;
}

int fence_renew(struct fence *fence, struct store *store)
{
	struct lease_state state;
	int result;

	fence->lease = 0;
	result = lease_state(store, &state);
	if (!result && !state.remaining)
		result = lease_grant(store, fence->self.lease_ms,
				     &state.lease) ?:
			 lease_keep(store, state.lease);
	if (result)
		return result;
	fence->lease = state.lease;
	fence->recorded = false;
	fence->retimed = 0;
	result = settle_keys(fence, store);
	if (result)
		fence->lease = 0;
	else
		fence_tell(fence->news);
	return result;
}

/* --- Starting --------------------------------------------------------------- */

struct former {
	const struct fence *fence;
	uint64_t lease;
	struct fence_host host;
};

/* Who has this host's id? */
static int find_former(void *context, const struct store_pair *pair)
{
	struct former *former = context;
	struct fence_host host;

	if (fence_host_parse(&host, pair->value, pair->length) &&
	    host.id == former->fence->self.id) {
		former->lease = pair->lease;
		former->host = host;
	}
	return 0;
}

static int check_former(struct fence *fence, struct former *former, char *error, size_t size)
{
	struct store *store = &fence->calls;
	const int result = store_list(store, FENCE_HOST_KEYS, true, find_former, former);

	if (result)
		return wrong_with(result, error, size, "cannot use the store: %s", store->error);
	if (!former->lease || former->host.life == fence->self.life ||
	    !strcmp(former->host.name, fence->self.name))
		return 0;
	snprintf(error, size, "host %u is already registered, under the name %s: is this disk or configuration a copy of another host's?",
		 fence->self.id, former->host.name);
	return -EEXIST;
}

static int end_lease(struct store *store, uint64_t lease)
{
	const int result = lease_revoke(store, lease);

	return result == -EKEYEXPIRED ? 0 : result;
}

/* The host is not armed. A record that outlasted @lease would get it switched off. */
static int end_own_lease(struct store *store, uint64_t lease)
{
	char key[FENCE_KEY_MAX];
	int result;

	snprintf(key, sizeof(key), PAXOS_KEYS_FENCE "%" PRIu64, lease);
	result = store_txn(store, NULL, 0, &(struct store_change){ .key = key }, 1);
	return result < 0 ? result : end_lease(store, lease);
}

/*
 * The group has one member with this id, and this is it. So if it had another life before, that
 * one has ended, and others need not wait for its lease. They must first see the new one, or
 * they would switch this host off.
 */
static int replace_former(struct fence *fence, const struct former *former)
{
	struct store *store = &fence->calls;
	int result;

	if (former->lease && former->host.life == fence->self.life)
		return end_own_lease(store, former->lease) ?: fence_renew(fence, store);
	result = fence_renew(fence, store);
	if (result || !former->lease || former->lease == fence->lease)
		return result;
	return end_lease(store, former->lease);
}

/* Nothing here waits for the group: once it is open, the watchdog may be impossible to stop. */
static void start_watchdog(struct fence *fence, const char *device)
{
	struct store *store = &fence->calls;
	struct lease_state state;
	const int fd = watchdog_open(device, fence->absent, sizeof(fence->absent));

	if (fd < 0)
		return;
	if (!lease_state(store, &state) && !proof_give(fence, store, &state, fd)) {
		close(fd);
		return;
	}
	snprintf(fence->absent, sizeof(fence->absent), "the kernel rejects %.64s: %.128s", device,
		 store->error);
	watchdog_stop(fd);
}

static int check_settings(struct fence *fence, char *error, size_t size)
{
	const char *named = fence->settings.watchdog;
	struct lease_state state;

	/* the new lease must suit a watchdog that was left; settle() changes both */
	if (!lease_state(&fence->calls, &state) && state.watchdog) {
		fence->self.lease_ms = state.ttl;
	} else if (!watchdog_exists(named ?: WATCHDOG_DEVICE, fence->absent,
				    sizeof(fence->absent)) && named) {
		return wrong_with(-EINVAL, error, size, "%s", fence->absent);
	}
	return proof_is_missing(fence, error, size) ? -EINVAL : 0;
}

/* No daemon was here, or it left nothing but a watchdog that cannot be stopped. */
static int begin(struct fence *fence, char *error, size_t size)
{
	const char *device = fence->settings.watchdog ?: WATCHDOG_DEVICE;
	struct store *store = &fence->calls;
	struct former former = { .fence = fence };
	struct lease_state state;
	int result;

	lease_state(store, &state);
	result = check_settings(fence, error, size) ?: check_former(fence, &former, error, size);
	if (result)
		return result;
	result = replace_former(fence, &former);
	if (!result && !state.watchdog)
		start_watchdog(fence, device);
	/* nothing relies on the lease yet, so a new one is quicker than changing its time */
	if (!result && proof_lease(fence) > fence->self.lease_ms) {
		fence->self.lease_ms = proof_lease(fence);
		result = lease_revoke(store, fence->lease) ?: fence_renew(fence, store);
	}
	if (result)
		snprintf(error, size, "no lease for this host: %s", store->error);
	return result;
}

/* After the group was deleted, only the watchdog may be left. Returns as clear(). */
static int clear_parked(struct fence *fence)
{
	int fd = lease_borrow_watchdog(&fence->calls, fence->settings.lease_ms / 4);
	bool paused;

	if (fd < 0)
		return 0;
	paused = watchdog_pause(fd);
	close(fd);
	if (!paused)
		return -EBUSY;
	fd = lease_take_watchdog(&fence->calls);
	if (fd >= 0)
		watchdog_stop(fd);
	return 0;
}

/*
 * The kernel shall keep nothing for this host. -EBUSY: its watchdog cannot be
 * stopped, so the kernel goes on feeding it.
 */
static int clear(struct fence *fence)
{
	struct store *store = &fence->calls;
	struct lease_state state;
	int watchdog, result;

	result = lease_state(store, &state);
	if (result == -ENOENT)
		return clear_parked(fence);
	if (result || !state.ttl)
		return result;
	watchdog = state.watchdog ? lease_take_watchdog(store) : -ENOENT;
	if (watchdog >= 0 && !watchdog_pause(watchdog)) {
		lease_give_watchdog(store, watchdog, state.watchdog);
		close(watchdog);
		return -EBUSY;
	}
	if (watchdog >= 0)
		watchdog_stop(watchdog);
	return lease_keep(store, 0) ?: end_own_lease(store, state.lease);
}

/*
 * A host that is not armed touches nothing while the cluster is inert: the keys under its id may
 * be another host's. An armed one keeps the life that it has, which an older daemon did not mark.
 */
static int choose_life(struct fence *fence, char *error, size_t size)
{
	struct store *store = &fence->calls;
	struct former former = { .fence = fence };
	struct lease_state state;
	struct inert inert;
	int result = lease_state(store, &state);

	if (result)
		return wrong_with(result, error, size, "cannot see this host's lease: %s",
				  store->error);
	result = roster_read_inert(&inert, store, !state.armed) ?:
		 store_list(store, PAXOS_KEYS_FENCE, false, find_former, &former);
	if (result)
		snprintf(error, size, "cannot use the store: %s", store->error);
	if (!state.armed && (result || inert.mod)) {
		if (check_settings(fence, error, size))
			return -EINVAL;
		if (!result)
			snprintf(error, size, "%s", inert.why);
		return result ?: -EHOSTDOWN;
	}
	if (!result && (!state.armed || former.host.life != fence->self.life))
		fence->self.life = takeover_life(fence->self.life, inert.mark);
	fence->settings.life = fence->self.life;
	return result;
}

static int hold(struct fence *fence, char *error, size_t size)
{
	struct store *store = &fence->calls;
	struct lease_state state;
	int result = lease_state(store, &state);

	if (result)
		return wrong_with(result, error, size, "cannot see this host's lease: %s",
				  store->error);
	if (state.armed) {
		/* locks depend on it: go on with what the last daemon has left */
		fence->lease = state.lease;
		fence->recorded = true;
		fence->wanted = true;
	} else {
		/* if this fails, it is for begin() to say so */
		clear(fence);
		result = begin(fence, error, size);
		if (result)
			return result;
	}
	result = settle(fence, store);
	if (result == -EKEYEXPIRED && state.armed) {
		say_warning("%s: the other hosts consider this one dead. Restart it",
			    store->error);
		return 0;
	}
	if (result)
		return wrong_with(result, error, size, "cannot use the store: %s", store->error);
	if (!state.armed && proof_is_missing(fence, error, size)) {
		clear(fence);
		return -EINVAL;
	}
	proof_say_spare(fence);
	return 0;
}

static char **copy_list(const char *const *list, unsigned int n)
{
	char **copy = calloc(n + 1, sizeof(*copy));
	unsigned int i;

	for (i = 0; copy && i < n; i++)
		copy[i] = strdup(list[i]);
	return copy;
}

static char *copy_text(const char *text)
{
	return text ? strdup(text) : NULL;
}

static void copy_settings(struct fence *fence,
			  const struct fence_settings *settings)
{
	struct fence_settings *copy = &fence->settings;
	char *name = fence->self.name;

	*copy = *settings;
	copy->watchdog = copy_text(settings->watchdog);
	copy->command = copy_text(settings->command);
	copy->options = (const char *const *)copy_list(settings->options,
						       settings->n_options);
	copy->disks = (const char *const *)copy_list(settings->disks,
						     settings->n_disks);
	fence->self = (struct fence_host){
		.id = settings->self,
		.life = settings->life,
		.lease_ms = settings->lease_ms,
		.program = settings->command,
	};
	gethostname(name, FENCE_NAME_MAX);
	for (; *name; name++)
		if (*name <= ' ' || *name > '~')
			*name = '?';
}

static void free_list(const char *const *list, unsigned int n)
{
	unsigned int i;

	for (i = 0; list && i < n; i++) {
		/* options hold passwords */
		explicit_bzero((char *)list[i], strlen(list[i]));
		free((char *)list[i]);
	}
	free((void *)list);
}

/* @leave: this host will not write to its disks any more */
static void fence_free(struct fence *fence, bool leave)
{
	disks_end(fence->disks, leave);
	store_close(&fence->calls);
	store_close(&fence->store);
	free((char *)fence->settings.watchdog);
	free((char *)fence->settings.command);
	free_list(fence->settings.options, fence->settings.n_options);
	free_list(fence->settings.disks, fence->settings.n_disks);
	if (fence->news >= 0)
		close(fence->news);
	if (fence->wake >= 0)
		close(fence->wake);
	free(fence);
}

static int open_all(struct fence *fence, char *error, size_t size)
{
	const uint32_t group = fence->settings.group;
	uint32_t timeout = fence->settings.lease_ms / 2;
	int result;

	fence->news = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	fence->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	result = store_open(&fence->calls, group) ?:
		 store_open(&fence->store, group) ?:
		 store_watch(&fence->store, PAXOS_KEYS_FENCE) ?:
		 store_watch(&fence->store, FENCE_CLAIM_KEYS) ?:
		 store_watch(&fence->store, FENCE_HOST_KEYS) ?:
		 store_watch(&fence->store, PAXOS_KEYS_ARM) ?:
		 store_watch(&fence->store, INERT_KEYS) ?:
		 store_watch(&fence->store, PAXOS_KEYS_MAINTENANCE);
	if (result)
		return wrong_with(result, error, size,
				  "cannot use the store of group %" PRIu32 ": %s", group,
				  *fence->calls.error ? fence->calls.error : fence->store.error);
	if (timeout > CALL_MS_MAX)
		timeout = CALL_MS_MAX;
	paxos_client_set_timeout(fence->calls.client, timeout);
	paxos_client_set_timeout(fence->store.client, timeout);
	return 0;
}

int fence_start(struct fence **to, const struct fence_settings *settings,
		char *error, size_t size)
{
	struct fence *fence;
	int result;

	*error = '\0';
	if (settings->lease_ms < FENCE_LEASE_MIN)
		return wrong_with(-EINVAL, error, size,
				  "Lease = %gs is too short: it must outlast the election of a new leader: set %ds at least",
				  settings->lease_ms / 1000.0, FENCE_LEASE_MIN / 1000);
	fence = calloc(1, sizeof(*fence));
	if (!fence)
		return -ENOMEM;
	pthread_mutex_init(&fence->arming, NULL);
	pthread_mutex_init(&fence->asking, NULL);
	pthread_mutex_init(&fence->said, NULL);
	copy_settings(fence, settings);
	fence->unsure = true;
	result = open_all(fence, error, size) ?: choose_life(fence, error, size) ?:
		 disks_start(&fence->disks, &fence->settings, fence->wake, error,
			     size) ?:
		 hold(fence, error, size);
	if (!result)
		result = -pthread_create(&fence->thread, NULL, fence_run, fence);
	/* A host whose store is stuck must be disarmed to start over. The kernel refuses that for a volume. */
	if (result && settings->no_lockspaces && fence->calls.client)
		lease_arm(&fence->calls, false);
	if (result)
		fence_free(fence, false);
	else
		*to = fence;
	return result;
}

/* --- Arming ----------------------------------------------------------------- */

/* The host's first keep, or the next one, may be under way. */
static int arm(struct fence *fence)
{
	const struct timespec pause = { .tv_nsec = 50000000 };
	uint32_t left = fence->self.lease_ms / 2;
	int result;

	while ((result = lease_arm(&fence->calls, true)) == -EAGAIN &&
	       left > 50) {
		nanosleep(&pause, NULL);
		left -= 50;
	}
	return result;
}

static int set_record(struct fence *fence, bool recorded)
{
	const bool before = fence->recorded;
	int result;

	fence->recorded = recorded;
	result = settle(fence, &fence->calls);
	if (result)
		fence->recorded = before;
	return result;
}

static int check_protection(struct fence *fence)
{
	char why[FENCE_WHY];
	bool may;

	strcpy(why, fence->doubt);
	may = fence->recorded ||
	      (!*why && disks_may_arm(fence->disks, &fence->calls, why, sizeof(why)));
	pthread_mutex_lock(&fence->said);
	snprintf(fence->refusal, sizeof(fence->refusal), "%s", may ? "" : why);
	pthread_mutex_unlock(&fence->said);
	return may ? 0 : -EAGAIN;
}

/* If the record cannot be deleted now, the thread does that later. */
static int disarm(struct fence *fence)
{
	const int result = lease_arm(&fence->calls, false);

	if (result)
		return result == -EUSERS ? 0 : result;
	fence->recorded = false;
	/* The kernel may be deleting the record, so the next one needs a new revision. */
	fence->unsure = true;
	return settle(fence, &fence->calls);
}

/*
 * The record is there before the host is armed, and until it is disarmed: the kernel
 * takes fenced locks whenever it finds the host armed.
 */
static int change_armed(struct fence *fence, bool armed)
{
	const bool before = fence->recorded;
	int result;

	if (!armed)
		return disarm(fence);
	result = check_protection(fence) ?: set_record(fence, true);
	if (result)
		return result;
	result = arm(fence);
	if (result)
		set_record(fence, before);
	return result;
}

void fence_trouble(struct fence *fence, char *text, size_t size)
{
	pthread_mutex_lock(&fence->said);
	snprintf(text, size, "%s", fence->refusal);
	pthread_mutex_unlock(&fence->said);
	if (!*text)
		disks_trouble(fence->disks, text, size);
}

int fence_change(struct fence *fence, bool armed)
{
	const bool before = fence->recorded;
	int result = -ENOLINK;

	pthread_mutex_lock(&fence->asking);
	if (fence->lease)
		result = change_armed(fence, armed);
	pthread_mutex_unlock(&fence->asking);
	if (fence->recorded != before)
		fence_tell(fence->news);
	return result;
}

int fence_arm(struct fence *fence, bool armed)
{
	int result;

	pthread_mutex_lock(&fence->arming);
	result = fence_change(fence, armed);
	if (!result || !armed)
		fence->wanted = armed;
	pthread_mutex_unlock(&fence->arming);
	return result;
}

bool fence_armed(const struct fence *fence)
{
	return fence->recorded;
}

/* --- Asking ----------------------------------------------------------------- */

struct question {
	uint8_t host;
	uint64_t life;
	uint64_t lease;
};

static int find_record(void *context, const struct store_pair *pair)
{
	struct question *question = context;
	struct fence_host host;

	if (!fence_host_parse(&host, pair->value, pair->length) ||
	    host.id != question->host || host.life != question->life)
		return 0;
	question->lease = strtoull(pair->key + strlen(PAXOS_KEYS_FENCE), NULL,
				   10);
	return 1;
}

static void say_why(struct fence *fence, const struct question *question,
		    char *why, size_t size)
{
	unsigned int i;

	snprintf(why, size, "until host %u is fenced", question->host);
	pthread_mutex_lock(&fence->said);
	for (i = 0; i < FENCE_HOSTS; i++)
		if (fence->dead[i].lease == question->lease &&
		    *fence->dead[i].why)
			snprintf(why, size, "%s", fence->dead[i].why);
	pthread_mutex_unlock(&fence->said);
}

/*
 * What this host has applied is enough: the caller has seen there that the lease
 * has ended, and the record is older than anything that the host held.
 */
int fence_done(struct fence *fence, uint8_t host, uint64_t life, char *why,
	       size_t size)
{
	struct question question = { .host = host, .life = life };
	int result;

	pthread_mutex_lock(&fence->asking);
	result = store_list(&fence->calls, PAXOS_KEYS_FENCE, false, find_record,
			    &question);
	if (result < 0)
		snprintf(why, size, "for the store: %s", fence->calls.error);
	pthread_mutex_unlock(&fence->asking);
	if (!result)
		return 1;
	if (result > 0)
		say_why(fence, &question, why, size);
	return 0;
}

/* --- Ending ----------------------------------------------------------------- */

void fence_end(struct fence *fence)
{
	struct lease_state state;
	bool leave;
	int result;

	fence->ends = true;
	fence_tell(fence->wake);
	pthread_join(fence->thread, NULL);
	dead_end(fence);
	/* a volume may have been closed a moment ago */
	if (fence->recorded && !fence->wanted)
		fence_change(fence, false);
	/* an armed host goes on, and the next daemon takes it over */
	result = lease_state(&fence->calls, &state);
	leave = result == -ENOENT || (!result && !state.armed);
	if (leave && clear(fence) == -EBUSY)
		say_notice("the watchdog cannot be stopped: the kernel keeps feeding it");
	fence_free(fence, leave);
}
