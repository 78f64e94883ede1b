// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that gives the disk and heart threads real-time priority, and takes it
 * away from one that uses too much CPU time. Such a thread would starve the kernel's
 * workers, which apply the log and feed the watchdog, and anybody who can send
 * datagrams can keep the heart thread busy.
 *
 * It runs one priority above them, so it also stops a thread that spins. Timers on
 * their CPU clocks wake it: that costs a commit nothing, and an idle agent next to nothing.
 * With POSIX_CPU_TIMERS_TASK_WORK, as on x86 and arm64, such a timer fires only when its
 * thread returns from the kernel, which one in direct reclaim may not do for minutes. So
 * this thread also looks once a second.
 */

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include "agent.h"
#include "runtime/ioprio.h"
#include "runtime/wait.h"

#define SLICE_NS	25000000	/* of CPU time, between two checks of a thread */
#define PERIOD_MS	1000		/* for which a demoted thread must keep to its share */
#define DISK_PERCENT	50
#define HEART_PERCENT	25

#ifndef sigev_notify_thread_id
#define sigev_notify_thread_id _sigev_un._tid
#endif

/* LimitRTPRIO in paxosd@.service is the highest of these. */
enum priority { NORMAL, URGENT, SUPERVISOR };

/**
 * struct urgent - a thread that should have real-time priority
 * @name: for messages
 * @thread: is joined only after this one
 * @percent: its share of one CPU
 * @clock: its CPU time
 * @timer: on @clock, if @timed
 * @since: when it was last checked
 * @used: @clock at that time
 * @demoted: it has normal priority for now
 * @reported: a demotion was logged
 */
struct urgent {
	const char *name;
	pthread_t thread;
	unsigned int percent;
	clockid_t clock;
	timer_t timer;
	uint64_t since, used;
	bool timed, demoted, reported;
};

/* Threads and processes that @thread starts do not inherit it. Returns an errno. */
static int set_priority(pthread_t thread, enum priority priority)
{
	const struct sched_param parameters = { .sched_priority = priority };
	const int policy = priority == NORMAL ? SCHED_OTHER : SCHED_RR;

	return pthread_setschedparam(thread, policy | SCHED_RESET_ON_FORK, &parameters);
}

static uint64_t cpu_time(const struct urgent *urgent)
{
	struct timespec used;

	/* The thread has failed, and the agent is about to end. */
	if (clock_gettime(urgent->clock, &used))
		return urgent->used;
	return used.tv_sec * 1000000000ULL + used.tv_nsec;
}

static void begin_period(struct urgent *urgent)
{
	const struct itimerspec slice = { .it_value.tv_nsec = SLICE_NS };

	urgent->since = agent_now();
	urgent->used = cpu_time(urgent);
	if (!urgent->demoted)
		timer_settime(urgent->timer, 0, &slice, NULL);
}

/* Returns an errno. */
static int promote(struct urgent *urgent)
{
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGRTMIN };
	const int error = pthread_getcpuclockid(urgent->thread, &urgent->clock);

	if (error)
		return error;
	event.sigev_notify_thread_id = gettid();
	if (timer_create(urgent->clock, &event, &urgent->timer))
		return errno;
	urgent->timed = true;
	begin_period(urgent);
	return set_priority(urgent->thread, URGENT);
}

static void release(struct urgent *urgent)
{
	if (!urgent->timed)
		return;
	set_priority(urgent->thread, NORMAL);
	timer_delete(urgent->timer);
}

/* Its timer expired before it was demoted. Until that fires, it has not left the kernel. */
static bool still_spins(const struct urgent *urgent)
{
	struct itimerspec left;

	return urgent->demoted && !timer_gettime(urgent->timer, &left) && left.it_value.tv_nsec;
}

static void check_share(struct urgent *urgent)
{
	const uint64_t elapsed = agent_now() - urgent->since;
	const uint64_t used = cpu_time(urgent) - urgent->used;
	const bool exceeds = used > elapsed / 100 * urgent->percent || still_spins(urgent);

	if (elapsed < PERIOD_MS * 1000000ULL && (urgent->demoted || used < SLICE_NS))
		return;
	if (exceeds != urgent->demoted &&
	    !set_priority(urgent->thread, exceeds ? NORMAL : URGENT))
		urgent->demoted = exceeds;
	begin_period(urgent);
}

/*
 * Logging allocates, so it may spin in reclaim, too. Nobody has priority meanwhile.
 * Returns an errno.
 */
static int report(struct urgent *urgent, const struct urgent *threads, size_t n)
{
	int error;
	size_t i;

	for (i = 0; i < n; i++)
		set_priority(threads[i].thread, NORMAL);
	set_priority(pthread_self(), NORMAL);
	urgent->reported = true;
	say_notice("the %s thread uses more than %u %% of a CPU: whenever it does, it runs without real-time priority",
		   urgent->name, urgent->percent);
	error = set_priority(pthread_self(), SUPERVISOR);
	for (i = 0; i < n && !error; i++)
		if (!threads[i].demoted)
			error = set_priority(threads[i].thread, URGENT);
	return error;
}

/* Until the agent ends. Returns an errno. */
static int supervise(int timers, struct urgent *threads, size_t n)
{
	struct pollfd event = { .fd = timers, .events = POLLIN };
	struct signalfd_siginfo expiry;
	int error = 0;
	size_t i;

	while (!error && !agent_wait(&event, 1, PERIOD_MS)) {
		if (read(timers, &expiry, sizeof(expiry)) < 0 && errno != EAGAIN)
			return errno;
		for (i = 0; i < n && !error; i++) {
			check_share(&threads[i]);
			if (threads[i].demoted && !threads[i].reported)
				error = report(&threads[i], threads, n);
		}
	}
	return error;
}

static int open_timers(void)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, SIGRTMIN);
	pthread_sigmask(SIG_BLOCK, &signals, NULL);
	return signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
}

/*
 * In the disk thread. Without an I/O class of its own, a real-time thread gets the
 * real-time one, and some I/O schedulers then serve other programs only in its pauses.
 */
void realtime_keep_io_class(void)
{
	const long own = syscall(SYS_ioprio_get, IOPRIO_WHO_PROCESS, 0);
	const int level = (getpriority(PRIO_PROCESS, 0) + 20) / 5;	/* ioprio_set(2) */

	if (own >= 0 && IOPRIO_PRIO_CLASS(own) == IOPRIO_CLASS_NONE &&
	    sched_getscheduler(getpid()) == SCHED_OTHER)
		syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, 0,
			IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, level));
}

void *realtime_run(void *unused __attribute__((unused)))
{
	struct urgent threads[] = {
		{ .name = "heart", .thread = agent.threads[THREAD_HEART], .percent = HEART_PERCENT },
		{ .name = "disk", .thread = agent.threads[THREAD_DISK], .percent = DISK_PERCENT },
	};
	const size_t n = process.config.durability == PAXOS_NL_DURABILITY_MEMORY ? 1 : 2;
	int timers, error;
	size_t i;

	/* The administrator has chosen a policy for the whole agent. */
	if (sched_getscheduler(0) != SCHED_OTHER)
		return NULL;
	pthread_setname_np(pthread_self(), "realtime");
	timers = open_timers();
	error = timers < 0 ? errno : set_priority(pthread_self(), SUPERVISOR);
	for (i = 0; i < n && !error; i++)
		error = promote(&threads[i]);
	if (!error)
		error = supervise(timers, threads, n);
	for (i = 0; i < n; i++)
		release(&threads[i]);
	if (error && !atomic_load(&process.has_failed))
		say_notice("running without real-time priority: %s. Busy CPUs will delay votes and heartbeats. See SCHEDULING in paxosd(8), or set Realtime = no",
			   strerror(error));
	if (timers >= 0)
		close(timers);
	return NULL;
}
