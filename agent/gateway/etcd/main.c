// SPDX-License-Identifier: GPL-2.0
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <systemd/sd-daemon.h>
#include "common/metrics.h"
#include "common/say.h"
#include "gateway/gateway.h"
#include "gateway/leader.h"
#include "gateway/listen.h"
#include "metrics.h"
#include "gateway/store.h"
#include "gateway/wire.h"

#define LEAVE_US 2000000	/* for calls that are under way */
#define AGAIN_US 1000000
#define ERROR_SIZE 1024

static const char usage[] =
	"usage: paxos-etcd [FILE]       run, in the foreground; FILE: " SETTINGS_FILE "\n"
	"       paxos-etcd --check [FILE]\n"
	"                               only read the configuration\n"
	"       paxos-etcd --version\n";

static struct metrics_file metrics = { .fill = metrics_fill };

static int take_signal(sd_event_source *source,
		       const struct signalfd_siginfo *signal, void *context)
{
	struct gateway *gateway = context;

	(void)source;
	(void)signal;
	gateway->stops = true;
	return 0;
}

/* The group may come at any time. Until then there is one line in the journal. */
static int wait_for_store(struct gateway *gateway, char *error, size_t size)
{
	char said[ERROR_SIZE] = "";
	int result;

	while ((result = store_start(gateway, error, size)) == EXIT_FAILURE) {
		store_stop(gateway);
		if (strcmp(error, said))
			say_notice("waits to start: %s", error);
		snprintf(said, sizeof(said), "%s", error);
		sd_notifyf(0, "STATUS=waits to start: %s", error);
		if (sd_event_run(gateway->event, AGAIN_US) < 0 ||
		    gateway->stops)
			break;
	}
	return result;
}

static int start(struct gateway *gateway, char *error, size_t size)
{
	int result;

	if (sd_event_add_signal(gateway->event, NULL, SIGTERM, take_signal,
				gateway) < 0 ||
	    sd_event_add_signal(gateway->event, NULL, SIGINT, take_signal,
				gateway) < 0) {
		snprintf(error, size, "cannot wait for signals");
		return EXIT_FAILURE;
	}
	if (wire_start(gateway, error, size))
		return EXIT_FAILURE;
	result = wait_for_store(gateway, error, size);
	if (!result && leader_start(gateway)) {
		snprintf(error, size, "cannot start a timer");
		result = EXIT_FAILURE;
	}
	if (!result)
		result = listen_start(gateway, error, size);
	metrics.path = gateway->settings.metrics;
	metrics.context = &gateway->wire->counters;
	if (!result)
		result = metrics_start(&metrics, error, size);
	return result < 0 ? EXIT_FAILURE : result;
}

/* Let clients have the answers that are on their way. */
static void leave(struct gateway *gateway)
{
	uint64_t now, end;

	sd_notify(0, "STOPPING=1");
	listen_stop(gateway);
	wire_leave(gateway->wire);
	sd_event_now(gateway->event, CLOCK_MONOTONIC, &end);
	end += LEAVE_US;
	do {
		if (sd_event_run(gateway->event, LEAVE_US / 20) < 0)
			break;
		sd_event_now(gateway->event, CLOCK_MONOTONIC, &now);
	} while (wire_busy(gateway->wire) && now < end);
}

static int run(struct gateway *gateway)
{
	char error[ERROR_SIZE] = "";
	int result;

	result = start(gateway, error, sizeof(error));
	if (gateway->stops) {
		result = EXIT_SUCCESS;
	} else if (result) {
		say_error("%s", error);
	} else {
		sd_event_set_watchdog(gateway->event, true);
		sd_notify(0, "READY=1\nSTATUS=");
		say_notice("serving etcd's clients at %s%s",
			   gateway->wire->given ? "the sockets of systemd" :
						  gateway->settings.listen[0],
			   !gateway->wire->given &&
					   gateway->settings.n_listen > 1 ?
				   " and elsewhere" :
				   "");
		while (!gateway->stops && result >= 0)
			result = sd_event_run(gateway->event, UINT64_MAX);
		if (result < 0)
			say_error("cannot wait for clients: %s",
				  strerror(-result));
		if (gateway->lost)
			say_error("the module paxos_kv was removed: this must be started anew");
		result = result < 0 || gateway->lost ? EXIT_FAILURE :
						       EXIT_SUCCESS;
		leave(gateway);
	}
	metrics_stop(&metrics);
	listen_stop(gateway);
	wire_stop(gateway);
	leader_stop(gateway);
	store_stop(gateway);
	free(gateway->wire);
	return result;
}

int main(int argc, char **argv)
{
	static struct gateway gateway;
	const bool check = argc > 1 && !strcmp(argv[1], "--check");
	const char *path = argc > 1 + check ? argv[1 + check] : SETTINGS_FILE;
	char error[ERROR_SIZE];
	sigset_t signals;
	int result;

	if (argc == 2 && !strcmp(path, "--help")) {
		fputs(usage, stdout);
		return EXIT_SUCCESS;
	}
	if (argc == 2 && !strcmp(path, "--version")) {
		puts("paxos-etcd " PAXOS_VERSION);
		return EXIT_SUCCESS;
	}
	if (argc > 2 + check || path[0] == '-') {
		fputs(usage, stderr);
		return EXIT_FAILURE;
	}
	say_as("paxos-etcd");
	if (settings_read(&gateway.settings, path, error, sizeof(error))) {
		say_error("%s", error);
		return check ? EXIT_FAILURE : EXIT_REFUSES;
	}
	if (check) {
		printf("%s: fine: clients connect to %s\n", path,
		       gateway.settings.listen[0]);
		settings_free(&gateway.settings);
		return EXIT_SUCCESS;
	}
	say_with_times();
	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGINT);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	if (say_apart())
		say_warning(
			"cannot start the thread that writes messages: clients may wait for whoever reads them");
	if (sd_event_default(&gateway.event) < 0) {
		say_error("cannot make an event loop");
		return EXIT_FAILURE;
	}
	result = run(&gateway);
	sd_event_unref(gateway.event);
	settings_free(&gateway.settings);
	say_end();
	return result;
}
