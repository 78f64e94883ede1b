// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/daemon.h"
#include "base/say.h"
#include "gateway/privsep/paths.h"
#include "tls_files.h"
#include "tls_proof.h"
#include "tls_reload.h"
#include "wire.h"

/* Polling, unlike inotify, also sees swapped symlinks, new mounts and network file systems. */
#define POLL_MS	    500
#define RETRY_POLLS 20	/* after a failure: time alone can make a certificate valid */

/* Changes whenever one of the files does. */
struct stamp {
	struct {
		dev_t device;
		ino_t inode;
		off_t size;
		struct timespec changed;
	} files[5];
};

/**
 * struct reload - the thread
 * @wake: tells it to read the files, or that it @stops
 * @ready: tells the loop about @fresh, which both exchange atomically
 * @tried: the files as they were last read
 * @in_use: only the dates of the last set that the loop got
 * @outdated: the log says that those do not include today
 * @failure: why the last reading failed, or ""
 */
static struct reload {
	struct gateway *gateway;
	pthread_t thread;
	bool runs;
	bool stops;
	int wake;
	int ready;
	sd_event_source *source;
	struct tls_files *fresh;
	struct stamp tried;
	struct tls_files in_use;
	bool outdated;
	char failure[DAEMON_ERROR];
} reload;

static void take_stamp(struct stamp *stamp)
{
	const struct settings *settings = &reload.gateway->settings;
	const char *const paths[] = { settings->certificate, settings->private_key,
				      settings->client_ca, settings->revocation_list,
				      settings->server_ca };
	struct stat status;
	unsigned int i;

	memset(stamp, 0, sizeof(*stamp));
	for (i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
		if (!paths[i][0] || paths_stat(paths[i], &status))
			continue;
		stamp->files[i].device = status.st_dev;
		stamp->files[i].inode = status.st_ino;
		stamp->files[i].size = status.st_size;
		stamp->files[i].changed = status.st_ctim;
	}
}

static void note_dates(const struct tls_files *files)
{
	reload.in_use.valid_from = files->valid_from;
	reload.in_use.valid_until = files->valid_until;
}

static void check_dates(void)
{
	char error[DAEMON_ERROR];
	const bool outdated = !tls_files_current(&reload.in_use, &reload.gateway->settings,
						 error, sizeof(error));

	if (outdated && !reload.outdated)
		say_error("clients will reject this server: %s", error);
	reload.outdated = outdated;
}

static void read_again(bool asked)
{
	const struct settings *settings = &reload.gateway->settings;
	char error[DAEMON_ERROR];
	struct tls_files *files = tls_files_read(settings, error, sizeof(error));
	const bool fine = files && tls_prove(files, settings, error, sizeof(error)) &&
			  (reload.outdated ||
			   tls_files_current(files, settings, error, sizeof(error)));

	__atomic_store_n(&reload.gateway->wire->counters.tls_reload_failed, !fine,
			 __ATOMIC_RELAXED);
	if (fine) {
		reload.failure[0] = '\0';
		note_dates(files);
		tls_files_put(__atomic_exchange_n(&reload.fresh, files, __ATOMIC_ACQ_REL));
		eventfd_write(reload.ready, 1);
		return;
	}
	tls_files_put(files);
	if (asked || strcmp(error, reload.failure))
		say_about(LOG_WARNING, SAY(.event = SAY_NOT_RELOADED),
			  "keeping the previous TLS certificates: %s", error);
	strcpy(reload.failure, error);
}

static void *watch_files(void *unused)
{
	struct pollfd wake = { .fd = reload.wake, .events = POLLIN };
	struct stamp before, now = reload.tried;
	unsigned int polls = 0;
	eventfd_t count;
	bool asked, due;

	for (;;) {
		check_dates();
		asked = poll(&wake, 1, POLL_MS) > 0 && !eventfd_read(reload.wake, &count);
		if (__atomic_load_n(&reload.stops, __ATOMIC_ACQUIRE))
			return unused;
		before = now;
		take_stamp(&now);
		due = memcmp(&now, &reload.tried, sizeof(now)) ||
		      (reload.failure[0] && !(++polls % RETRY_POLLS));
		/* Files that are still changing may be half written. */
		if (asked || (due && !memcmp(&now, &before, sizeof(now)))) {
			reload.tried = now;
			read_again(asked);
		}
	}
}

static int take_fresh(sd_event_source *source, int fd, uint32_t revents, void *wire)
{
	struct tls_files *files;
	eventfd_t count;

	(void)source;
	(void)revents;
	eventfd_read(fd, &count);
	files = __atomic_exchange_n(&reload.fresh, NULL, __ATOMIC_ACQ_REL);
	if (files) {
		wire_use_tls(wire, files);
		say_about(LOG_NOTICE, SAY(.event = SAY_RELOADED), "reloaded the TLS certificates");
	}
	return 0;
}

static int cannot_watch(int why, char *error, size_t size)
{
	snprintf(error, size, "cannot watch the certificates: %s", strerror(why));
	return EXIT_FAILURE;
}

int tls_reload_start(struct gateway *gateway, char *error, size_t size)
{
	struct tls_files *files;
	int result;

	if (!settings_have_tls(&gateway->settings))
		return 0;
	reload = (struct reload){ .gateway = gateway, .wake = -1, .ready = -1 };
	take_stamp(&reload.tried);
	/* Outdated ones do not prevent the start: the clock or a renewal may yet fix them. */
	files = tls_files_read(&gateway->settings, error, size);
	if (!files)
		return EXIT_REFUSES;
	if (!tls_prove(files, &gateway->settings, error, size))
		say_error("clients cannot connect with TLS: %s", error);
	note_dates(files);
	wire_use_tls(gateway->wire, files);
	reload.wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	reload.ready = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	result = reload.wake < 0 || reload.ready < 0 ? -errno :
		 sd_event_add_io(gateway->event, &reload.source, reload.ready, EPOLLIN,
				 take_fresh, gateway->wire);
	return result < 0 ? cannot_watch(-result, error, size) : 0;
}

int tls_reload_watch(char *error, size_t size)
{
	int result;

	if (!reload.source)
		return 0;
	result = pthread_create(&reload.thread, NULL, watch_files, NULL);
	reload.runs = !result;
	return result ? cannot_watch(result, error, size) : 0;
}

void tls_reload_now(void)
{
	if (reload.source)
		eventfd_write(reload.wake, 1);
}

void tls_reload_stop(struct gateway *gateway)
{
	if (reload.gateway != gateway)
		return;
	__atomic_store_n(&reload.stops, true, __ATOMIC_RELEASE);
	if (reload.runs && !eventfd_write(reload.wake, 1))
		pthread_join(reload.thread, NULL);
	sd_event_source_disable_unref(reload.source);
	if (reload.wake >= 0)
		close(reload.wake);
	if (reload.ready >= 0)
		close(reload.ready);
	tls_files_put(reload.fresh);
	memset(&reload, 0, sizeof(reload));
}
