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
#include "common/module_missing.h"
#include "common/say.h"
#include "dlm/fence/disks.h"
#include "dlm/fence/lease.h"
#include "dlm/fence/thread.h"
#include "dlm/fence/watchdog.h"

/* This host's own lease, and what the rest of paxos-dlm asks. */

#define HOST_KEYS "dlm/host/"
#define KEY_MAX	  64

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

int fence_fd(const struct fence *fence)
{
	return fence->news;
}

static char *host_key(const struct fence *fence, char key[KEY_MAX])
{
	snprintf(key, KEY_MAX, HOST_KEYS "%u", fence->self.id);
	return key;
}

static char *record_key(uint64_t lease, char key[KEY_MAX])
{
	snprintf(key, KEY_MAX, PAXOS_KEYS_FENCE "%" PRIu64, lease);
	return key;
}

static int put_host(struct fence *fence, struct store *store, uint64_t lease)
{
	char key[KEY_MAX], value[FENCE_VALUE_MAX];
	const struct store_change put = {
		.key = host_key(fence, key),
		.value = value,
		.length = fence_host_write(&fence->self, value),
		.lease = lease,
	};
	int result = store_txn(store, NULL, 0, &put, 1);

	return result < 0 ? result : 0;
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
	if (!result)
		result = put_host(fence, store, state.lease);
	if (result)
		return result;
	fence->lease = state.lease;
	fence_tell(fence->news);
	return 0;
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

/*
 * The group has one member with this id, and this is it. So if it had another life
 * before, that one has ended, and others need not wait for its lease.
 */
static int end_former(struct fence *fence, char *error, size_t size)
{
	struct store *store = &fence->calls;
	struct former former = { .fence = fence };
	int result = store_list(store, HOST_KEYS, true, find_former, &former);

	if (result) {
		snprintf(error, size, "cannot use the store: %s", store->error);
		return result;
	}
	if (!former.lease)
		return 0;
	if (former.host.life != fence->self.life &&
	    strcmp(former.host.name, fence->self.name)) {
		snprintf(error, size, "host %u is already there, and is called %s: is this disk or configuration a copy of another host's?",
			 fence->self.id, former.host.name);
		return -EEXIST;
	}
	result = lease_revoke(store, former.lease);
	return result == -ENOKEY ? 0 : result;
}

/* The watchdog is given to the kernel as soon as there is a lease. */
static int give_watchdog(struct fence *fence, int fd, char *error, size_t size)
{
	int result = lease_give_watchdog(&fence->calls, fd,
					 fence->self.watchdog_ms);

	if (!result) {
		close(fd);
		return 0;
	}
	snprintf(error, size, "the kernel does not take the watchdog: %s",
		 fence->calls.netlink.error);
	watchdog_stop(fd);
	return result;
}

static int open_watchdog(struct fence *fence, char *error, size_t size)
{
	const struct fence_settings *settings = &fence->settings;
	int fd = watchdog_open(settings->watchdog, settings->lease_ms,
			       &fence->self.watchdog_ms, error, size);

	if (fd >= 0)
		return fd;
	fence->self.watchdog_ms = 0;
	/* without a watchdog, another protection will do, unless one is named */
	if (fd == -ENODEV && !settings->watchdog &&
	    (settings->command || settings->n_disks))
		return fd;
	if (fd == -ENODEV && !settings->watchdog)
		snprintf(error + strlen(error), size - strlen(error),
			 ", or set FenceCommand or Disk");
	return -EINVAL;
}

/* Everything anew: no daemon was here, or it left nothing that matters. */
static int begin(struct fence *fence, char *error, size_t size)
{
	struct store *store = &fence->calls;
	int watchdog, result;

	watchdog = open_watchdog(fence, error, size);
	if (watchdog < 0 && watchdog != -ENODEV)
		return watchdog;
	/* the group may take any time, and nothing feeds the watchdog yet */
	if (watchdog >= 0)
		watchdog_stop(watchdog);
	result = end_former(fence, error, size);
	if (result)
		return result;
	if (watchdog >= 0) {
		watchdog = open_watchdog(fence, error, size);
		if (watchdog < 0)
			return watchdog;
	}
	result = fence_renew(fence, store);
	if (result)
		snprintf(error, size, "no lease for this host: %s",
			 *store->netlink.error ? store->netlink.error :
						 store->error);
	if (watchdog < 0)
		return result;
	if (!result)
		return give_watchdog(fence, watchdog, error, size);
	watchdog_stop(watchdog);
	return result;
}

/*
 * The kernel shall keep nothing for this host. -EBUSY: its watchdog cannot be
 * stopped, so the kernel goes on feeding it.
 */
static int clear(struct fence *fence, bool ends)
{
	struct store *store = &fence->calls;
	struct lease_state state;
	int watchdog, result;

	result = lease_state(store, &state);
	if (result || !state.lease)
		return result;
	watchdog = state.watchdog ? lease_take_watchdog(store) : -ENOENT;
	if (watchdog >= 0 && ends && !watchdog_pause(watchdog)) {
		lease_give_watchdog(store, watchdog, state.watchdog);
		close(watchdog);
		return -EBUSY;
	}
	if (watchdog >= 0)
		watchdog_stop(watchdog);
	result = lease_keep(store, 0) ?: lease_revoke(store, state.lease);
	return result == -ENOKEY ? 0 : result;
}

/* Locks depend on it: everything stays as the last daemon has left it. */
static int take_over(struct fence *fence, const struct lease_state *state)
{
	if (state->ttl != fence->settings.lease_ms)
		say_warning("Lease = %gs will count when this host has left all lockspaces; until then it is %gs",
			    fence->settings.lease_ms / 1000.0,
			    state->ttl / 1000.0);
	fence->self.lease_ms = state->ttl;
	fence->self.watchdog_ms = state->watchdog;
	fence->lease = state->lease;
	return put_host(fence, &fence->calls, state->lease);
}

static int hold(struct fence *fence, char *error, size_t size)
{
	struct store *store = &fence->calls;
	struct lease_state state;
	int result = lease_state(store, &state);

	if (result) {
		snprintf(error, size, "cannot see this host's lease: %s",
			 result == -EOPNOTSUPP ? MODULE_TOO_OLD :
						 store->netlink.error);
		return result;
	}
	if (state.armed) {
		result = take_over(fence, &state);
		if (result)
			snprintf(error, size, "cannot use the store: %s",
				 store->error);
		return result;
	}
	/* if this fails, it is for begin() to say so */
	clear(fence, false);
	return begin(fence, error, size);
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

static void fence_free(struct fence *fence)
{
	disks_end(fence->disks, false);
	store_close(&fence->calls);
	store_close(&fence->store);
	netlink_close(&fence->status);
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
	int result;

	fence->news = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	fence->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	result = store_open(&fence->calls, group) ?:
		 store_open(&fence->store, group) ?:
		 netlink_open(&fence->status) ?:
		 store_watch(&fence->store, "dlm/fence") ?:
		 store_watch(&fence->store, HOST_KEYS);
	if (result)
		snprintf(error, size, "cannot use the store of group %" PRIu32 ": %s",
			 group, *fence->calls.error ? fence->calls.error :
						      fence->store.error);
	return result;
}

int fence_start(struct fence **to, const struct fence_settings *settings,
		char *error, size_t size)
{
	struct fence *fence;
	int result;

	*error = '\0';
	if (!fence_fits(settings->lease_ms, 0, NULL, error, size))
		return -EINVAL;
	fence = calloc(1, sizeof(*fence));
	if (!fence)
		return -ENOMEM;
	pthread_mutex_init(&fence->arming, NULL);
	pthread_mutex_init(&fence->asking, NULL);
	pthread_mutex_init(&fence->said, NULL);
	copy_settings(fence, settings);
	result = open_all(fence, error, size) ?:
		 disks_start(&fence->disks, settings, fence->wake, error, size);
	if (!result)
		result = hold(fence, error, size);
	if (!result)
		result = -pthread_create(&fence->thread, NULL, fence_run, fence);
	if (result)
		fence_free(fence);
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

static int take_mod(void *context, const struct store_pair *pair)
{
	struct store_if *is = context;

	if (!strcmp(pair->key, is->key))
		is->mod = pair->mod;
	return 0;
}

/* Only while the lease exists: a record without it would have the host fenced. */
static int put_record(struct fence *fence)
{
	char host[KEY_MAX], key[KEY_MAX], value[FENCE_VALUE_MAX];
	struct store_if there = { .key = host_key(fence, host) };
	const struct store_change put = {
		.key = record_key(fence->lease, key),
		.value = value,
		.length = fence_host_write(&fence->self, value),
	};
	int result = store_list(&fence->calls, host, false, take_mod, &there);

	if (!result)
		result = store_txn(&fence->calls, &there, 1, &put, 1);
	return result ? result < 0 ? result : 0 : -EAGAIN;
}

static int delete_record(struct fence *fence)
{
	char key[KEY_MAX];
	const struct store_change forget = {
		.key = record_key(fence->lease, key),
	};
	int result = store_txn(&fence->calls, NULL, 0, &forget, 1);

	return result < 0 ? result : 0;
}

/* A record that somebody has deleted stays deleted. */
void fence_publish_disks(struct fence *fence)
{
	char key[KEY_MAX], value[FENCE_VALUE_MAX];
	struct store_if there = { .key = key };
	struct store_change put = { .key = key, .value = value };
	struct store *store = &fence->store;
	const unsigned int n = disks_protecting(fence->disks);

	if (fence->published && n == fence->self.disks)
		return;
	pthread_mutex_lock(&fence->arming);
	fence->self.disks = n;
	put.length = fence_host_write(&fence->self, value);
	record_key(fence->lease, key);
	fence->published = fence->lease &&
			   !store_list(store, key, true, take_mod, &there) &&
			   (!there.mod || store_txn(store, &there, 1, &put, 1) == 1) &&
			   !put_host(fence, store, fence->lease);
	pthread_mutex_unlock(&fence->arming);
}

/* The record is there before the host is armed, and until it is disarmed. */
static int change_armed(struct fence *fence, bool armed)
{
	struct lease_state state;
	char why[FENCE_WHY];
	int result;

	if (!armed)
		return delete_record(fence) ?: lease_arm(&fence->calls, false);
	if ((lease_state(&fence->calls, &state) || !state.armed) &&
	    !disks_may_arm(fence->disks, &fence->calls, why, sizeof(why))) {
		say_warning("%s", why);
		return -EAGAIN;
	}
	result = put_record(fence);
	if (result)
		return result;
	result = arm(fence);
	if (result)
		delete_record(fence);
	return result;
}

int fence_arm(struct fence *fence, bool armed)
{
	int result = -ENOLINK;

	pthread_mutex_lock(&fence->arming);
	pthread_mutex_lock(&fence->asking);
	if (fence->lease)
		result = change_armed(fence, armed);
	pthread_mutex_unlock(&fence->asking);
	pthread_mutex_unlock(&fence->arming);
	return result;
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
	if (result > 0) {
		say_why(fence, &question, why, size);
		fence_tell(fence->wake);
	}
	return 0;
}

/* --- Ending ----------------------------------------------------------------- */

void fence_end(struct fence *fence)
{
	struct lease_state state;

	fence->ends = true;
	fence_tell(fence->wake);
	pthread_join(fence->thread, NULL);
	dead_end(fence);
	/* an armed host goes on, and the next daemon takes it over */
	if (!lease_state(&fence->calls, &state) && !state.armed) {
		if (clear(fence, true) == -EBUSY)
			say_notice("the watchdog cannot be stopped: the kernel goes on feeding it");
		disks_end(fence->disks, true);
		fence->disks = NULL;
	}
	fence_free(fence);
}
