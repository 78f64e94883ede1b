// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>
#include "base/metrics.h"
#include "base/say.h"
#include "gateway/consul/options.h"
#include "gateway/net/timer.h"
#include "gateway/privsep/broker.h"
#include "prober.h"

#define RESTART_US (SECOND / 2)

/* @quiet: a failure was logged, and no result has come since. */
static struct {
	void (*answered)(const struct probe_result *result);
	void (*lost)(void);
	sd_event_source *source;
	uint64_t next_start;
	atomic_ulong starts;
	bool quiet;
} prober;

void prober_abandon(const char *why)
{
	if (!prober.quiet && !consul->stops)
		say_warning(PROBE_PROGRAM " %s: the next check starts another", why);
	prober.quiet = true;
	prober.source = sd_event_source_disable_unref(prober.source);
	prober.lost();
}

static int take_result(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	struct probe_result result;
	ssize_t length = recv(fd, &result, sizeof(result), MSG_DONTWAIT);

	(void)source;
	(void)revents;
	(void)context;
	if (length == sizeof(result)) {
		result.ticket.id[sizeof(result.ticket.id) - 1] = '\0';
		result.output[sizeof(result.output) - 1] = '\0';
		prober.quiet = false;
		prober.answered(&result);
	} else if (length >= 0 || errno != EAGAIN) {
		prober_abandon("has ended");
	}
	return 0;
}

/* Orders wait in the socket until the broker has started the probe. */
static int start_process(void)
{
	int socket, error;

	if (consul->stops || timer_now() < prober.next_start)
		return -ESRCH;
	prober.next_start = timer_now() + RESTART_US;
	socket = broker_send(&(struct broker_request){ .op = BROKER_PROBE });
	if (socket < 0)
		return socket;
	error = sd_event_add_io(consul->event, &prober.source, socket, EPOLLIN, take_result, NULL);
	if (error < 0) {
		close(socket);
		return error;
	}
	sd_event_source_set_io_fd_own(prober.source, true);
	prober.starts++;
	return 0;
}

int prober_send(const struct probe_ticket *ticket, const json_t *definition)
{
	int error = prober.source ? 0 : start_process();
	static struct probe_order order;
	size_t length;

	if (error)
		return error;
	order.ticket = *ticket;
	length = json_dumpb(definition, order.definition, sizeof(order.definition), JSON_COMPACT);
	if (!length || length > sizeof(order.definition))
		return -ENOMEM;
	if (send(sd_event_source_get_io_fd(prober.source), &order,
		 offsetof(struct probe_order, definition) + length,
		 MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		return -errno;
	return 0;
}

void prober_start(void (*answered)(const struct probe_result *result), void (*lost)(void))
{
	prober.answered = answered;
	prober.lost = lost;
}

void prober_stop(void)
{
	prober.next_start = 0;
	prober.source = sd_event_source_disable_unref(prober.source);
}

void prober_metrics(struct metrics_page *page)
{
	metrics_single(page, "probe_starts_total", "counter",
		       "Attempts to start the process that runs checks.",
		       prober.starts);
}
