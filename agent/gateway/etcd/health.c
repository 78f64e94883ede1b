// SPDX-License-Identifier: GPL-2.0
/*
 * grpc.health.v1.Health. The server is serving while it can do a linearizable read. A
 * full store does not count: clients must be able to delete and compact.
 */
#include "answer.h"
#include "probe.h"
#include "services.h"

#define WATCH_US 1000000

static int32_t status_of(const struct probe *probe)
{
	return probe->quorum.error || probe->state.error || probe->deaf ? API_NOT_SERVING :
									  API_SERVING;
}

static void reply_status(struct call *call, int32_t status)
{
	call_reply(call, &(struct api_health_response){ .status = status });
}

struct check {
	struct probe probe;
	struct call *call;
};

static void answer_check(struct probe *probe)
{
	reply_status(((struct check *)probe)->call, status_of(probe));
}

void health_check(struct call *call, const void *message)
{
	const struct api_health_request *request = message;
	struct check *check;

	/* Like etcd, we report only on the server as a whole. */
	if (request->service.length) {
		call_fail(call, GRPC_NOT_FOUND, "unknown service");
		return;
	}
	check = answer_take(call, sizeof(*check));
	if (!check)
		return;
	check->call = call;
	probe_start(&check->probe, call_gateway(call), PROBE_QUORUM, answer_check);
}

/* A Watch call. @told: the last status that it was sent. */
struct follower {
	struct call *call;
	int32_t told;
	struct follower *next, **at;
};

/* One probe serves all Watch calls. @timer starts the next one, while there are any. */
static struct {
	struct probe probe;
	sd_event_source *timer;
	struct follower *followers;
	int32_t status;
} monitor;

static void tell(struct follower *follower)
{
	if (follower->told == monitor.status || call_full(follower->call))
		return;
	follower->told = monitor.status;
	reply_status(follower->call, monitor.status);
}

static void tell_all(struct probe *probe)
{
	struct follower *follower;

	monitor.status = status_of(probe);
	for (follower = monitor.followers; follower; follower = follower->next)
		tell(follower);
	sd_event_source_set_time_relative(monitor.timer, WATCH_US);
	sd_event_source_set_enabled(monitor.timer, SD_EVENT_ONESHOT);
}

static int probe_again(sd_event_source *source, uint64_t usec, void *gateway)
{
	(void)source, (void)usec;
	probe_start(&monitor.probe, gateway, PROBE_QUORUM, tell_all);
	return 0;
}

void health_watch(struct call *call, const void *message)
{
	const struct api_health_request *request = message;
	struct gateway *gateway = call_gateway(call);
	struct follower *follower;

	if (request->service.length) {
		reply_status(call, API_SERVICE_UNKNOWN);
		return;
	}
	follower = answer_take(call, sizeof(*follower));
	if (!follower)
		return;
	if (!monitor.timer &&
	    sd_event_add_time_relative(gateway->event, &monitor.timer, CLOCK_MONOTONIC,
				       0, 1000, probe_again, gateway) < 0) {
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, SAYS_TOO_MANY);
		return;
	}
	*call_context(call) = follower;
	follower->call = call;
	follower->next = monitor.followers;
	follower->at = &monitor.followers;
	if (follower->next)
		follower->next->at = &follower->next;
	monitor.followers = follower;
	tell(follower);
}

void health_watch_gone(struct call *call)
{
	struct follower *follower = *call_context(call);

	if (!follower)
		return;
	*follower->at = follower->next;
	if (follower->next)
		follower->next->at = follower->at;
	if (monitor.followers)
		return;
	probe_stop(&monitor.probe);
	monitor.timer = sd_event_source_disable_unref(monitor.timer);
	monitor.status = API_HEALTH_UNKNOWN;
}
