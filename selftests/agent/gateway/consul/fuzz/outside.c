// SPDX-License-Identifier: GPL-2.0
/* Stands in for all that would make a run depend on more than its input, or reach the network. */
#include <sodium.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>
#include "base/say.h"
#include "gateway/consul/dns/server.h"
#include "gateway/consul/options.h"
#include "gateway/consul/probe/protocol.h"
#include "gateway/net/timer.h"
#include "gateway/net/wire.h"
#include "gateway/privsep/broker.h"
#include "gateway/privsep/group.h"
#include "gateway/privsep/paths.h"
#include "gateway/worker.h"
#include "fuzz.h"

#define ALARMS 4

typeof(sd_event_now) __wrap_sd_event_now;
typeof(sd_event_add_time) __wrap_sd_event_add_time, __real_sd_event_add_time;
typeof(sd_event_add_time_relative) __wrap_sd_event_add_time_relative;
typeof(sd_event_source_set_time) __wrap_sd_event_source_set_time, __real_sd_event_source_set_time;
typeof(paths_list) __wrap_paths_list;
typeof(paths_open_in) __wrap_paths_open_in;
typeof(broker_send) __wrap_broker_send;
typeof(accept4) __wrap_accept4;
typeof(randombytes_buf) __wrap_randombytes_buf;
typeof(say_about) __wrap_say_about;

/* libsystemd knows only real time. So for it, a timer is due either at once or never. */
static struct alarm {
	sd_event_source *source;
	uint64_t due;
} alarms[ALARMS];

static struct job *jobs;
static int probe = -1;
struct buffer service_file;

int __wrap_sd_event_now(sd_event *event, clockid_t clock, uint64_t *now)
{
	*now = timer_now();
	return 0;
}

int __wrap_sd_event_source_set_time(sd_event_source *source, uint64_t due)
{
	struct alarm *alarm = alarms;

	while (alarm->source && alarm->source != source)
		must(++alarm < alarms + ALARMS, "too many timers");
	*alarm = (struct alarm){ source, due };
	return __real_sd_event_source_set_time(source, due <= timer_now() ? 0 : UINT64_MAX);
}

int __wrap_sd_event_add_time(sd_event *event, sd_event_source **source, clockid_t clock,
			     uint64_t due, uint64_t accuracy, sd_event_time_handler_t fire,
			     void *context)
{
	return __real_sd_event_add_time(event, source, clock, 0, accuracy, fire, context) ?:
	       __wrap_sd_event_source_set_time(*source, due);
}

int __wrap_sd_event_add_time_relative(sd_event *event, sd_event_source **source, clockid_t clock,
				      uint64_t us, uint64_t accuracy, sd_event_time_handler_t fire,
				      void *context)
{
	return __wrap_sd_event_add_time(event, source, clock, timer_now() + us, accuracy, fire,
					context);
}

void outside_tick(void)
{
	const struct alarm *alarm;

	for (alarm = alarms; alarm < alarms + ALARMS && alarm->source; alarm++)
		__wrap_sd_event_source_set_time(alarm->source, alarm->due);
}

struct worker *worker_new(sd_event *event, const char *name, unsigned int limit)
{
	return (struct worker *)&jobs;
}

int worker_add(struct worker *worker, struct job *job)
{
	struct job **end = &jobs;

	while (*end)
		end = &(*end)->next;
	job->next = NULL;
	*end = job;
	return 0;
}

uint32_t broker_group(void)
{
	abort();
}

void worker_cancel(struct job *job)
{
	job->cancelled = true;
}

void worker_free(struct worker *worker)
{
}

bool outside_work(void)
{
	struct job *job = jobs;

	if (!job)
		return false;
	jobs = job->next;
	job->run(job);
	job->done(job);
	return true;
}

char *__wrap_paths_list(const char *directory, bool (*filter)(const char *name))
{
	return strcpy(calloc(1, 16), service_file.length ? "a.json" : "");
}

int __wrap_paths_open_in(const char *directory, const char *name)
{
	const int fd = memfd_create(name, 0);

	must(pwrite(fd, buffer_at(&service_file), service_file.length, 0) >= 0, "no file");
	return fd;
}

static void end_probe(void)
{
	if (probe >= 0)
		close(probe);
	probe = -1;
}

int __wrap_broker_send(const struct broker_request *request)
{
	int pair[2];

	must(request->op == BROKER_PROBE, "the broker is asked for more than a probe");
	must(!socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, pair), "no socket");
	end_probe();
	probe = pair[0];
	return pair[1];
}

void outside_probe(struct input *input)
{
	static struct probe_order order;
	struct probe_result result = { .verdict = choose(input, 4) };
	const struct bytes output = verbatim(input, 16);

	if (rarely(input, 8))
		end_probe();
	if (probe < 0 || read(probe, &order, sizeof(order)) <= 0)
		return;
	result.ticket = order.ticket;
	memset(result.output, rarely(input, 8) ? 0xc3 : 0, sizeof(result.output));
	memcpy(result.output, output.at, output.length);
	send(probe, &result, sizeof(result), MSG_NOSIGNAL);
}

/* The "listener" of outside_dial_dns() is the connection itself. */
int __wrap_accept4(int fd, __SOCKADDR_ARG address, socklen_t *length, int flags)
{
	return fd;
}

int outside_dial_dns(void)
{
	int pair[2];

	must(!socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair), "no socket");
	dns_tcp_ready(consul->wire->source, pair[0], EPOLLIN, NULL);
	return pair[1];
}

void __wrap_randombytes_buf(void *const bytes, const size_t size)
{
	size_t i;

	for (i = 0; i < size; i++)
		((uint8_t *)bytes)[i] = random();
}

void __wrap_say_about(int level, struct say_about about, const char *format, ...)
{
	char text[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	trace("log", text, strlen(text));
}

void outside_reset(void)
{
	srandom(1);
	end_probe();
	buffer_free(&service_file);
}
