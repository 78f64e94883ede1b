// SPDX-License-Identifier: GPL-2.0
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/daemon.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "guard.h"
#include "part.h"
#include "resource/reset.h"
#include "service.h"
#include "session.h"
#include "shared.h"

#define LOOK_MS		2000
#define EAGER_MS	500	/* while the service is down until something passes */
#define CONDITION_MS	1000	/* between looks, if there are conditions */
#define DOUBT_MS	1100	/* for the standbys to notice that theirs fail, too */
#define RECHECK_MS	400	/* meanwhile */
#define PAUSE_MS	10000	/* after the first failure; it doubles with each further one */
#define PAUSE_MAX_MS	60000
#define RESET_PAUSE_MAX_MS 1800000	/* if each try may reset this host */
#define FAILURES_LASTING 3	/* from so many on, a new process begins with a pause, too */
#define FAILURES_MAX	9999
#define QUICK_MS	15000	/* for a start, in is_overdue() */
#define SETTLE_MS	30000	/* before a preferred host takes the service back */
#define FORGIVE_MS	3600000	/* of running, after which failures are forgotten */
#define RECOVERY	20	/* healthy seconds that make up for one of trouble */

struct service service;

static struct settings *const settings = &service.settings;
static struct settings reloaded;	/* waits to be adopted, if it has a text */
static uint64_t paused_until, started_at;
static const char *rivalry;	/* another definition on this host has one of the parts */

static const struct placement_host *this_host(void)
{
	return &session.view.hosts[session.presence.self];
}

static uint32_t look_timeout(void)
{
	return settings->policy.tolerance / 5 * 2;
}

static uint32_t look_interval(void)
{
	return settings->n_conditions ? CONDITION_MS : LOOK_MS;
}

static uint32_t pause_after(unsigned int failures)
{
	return MIN(PAUSE_MS << MIN(failures - 1, 8), settings->policy.reset ? RESET_PAUSE_MAX_MS : PAUSE_MAX_MS);
}

/* The count is in the store, where retry ends the pause. */
static bool is_pausing(void)
{
	const unsigned int failures = this_host()->failures;

	if (failures >= FAILURES_LASTING && !paused_until)
		return session_now() < started_at + pause_after(failures);
	return failures && session_now() < paused_until;
}

/* Its paxos-failover --shared is about to stop this process. */
static bool is_removed(void)
{
	return settings->shared && *session.view.name && !session.view.shared;
}

static void pause_until(uint64_t deadline, bool (*over)(void))
{
	do
		session_wait(deadline);
	while (session_now() < deadline && !over());
}

static void reload(void)
{
	static struct settings fresh;
	char error[DAEMON_ERROR];

	if (!session.reload)
		return;
	session.reload = false;
	if (shared_read(&fresh, service.path, false, error, sizeof(error))) {
		say_error("not reloaded: %s", error);
		return;
	}
	free(reloaded.text);
	reloaded = fresh;
	settings->policy = fresh.policy;
	say_notice("reloaded%s%s", session.presence.report.role == ROLE_STANDBY ? "" :
		   "; the parts, Lease and KillAfter change once the service has stopped here",
		   fresh.group && fresh.group != session.group ? "; Group needs a restart" : "");
}

static void adopt_settings(void)
{
	char copy[PATH_MAX];

	if (reloaded.text) {
		free(settings->text);
		*settings = reloaded;
		reloaded.text = NULL;
	}
	session_set_times(settings->lease, settings_stop_time(settings));
	session.shared = settings->shared;
	rivalry = shared_find_rival(settings, session.presence.service);
	session.presence.report.digest = settings_digest(settings);
	parts_define(settings, false);
	/* paxosd-generator reads this while the original has a mistake. */
	snprintf(copy, sizeof(copy), "%s/%s.failover", session.runtime, session.presence.service);
	whole_file_write(copy, settings->text, strlen(settings->text));
}

/* --- Standby ---------------------------------------------------------------- */

static bool is_terminated(void)
{
	return session.terminated;
}

static bool is_our_turn(void)
{
	return !session.inert.cause && session_is_vacant() &&
	       session_now() < presence_deadline(&session.presence) &&
	       placement_successor(&session.view) == session.presence.self;
}

static bool standby_has_work(void)
{
	return session.terminated || session.reload || session_owns() || is_our_turn();
}

/* A look takes time. What it finds counts only if the owner was the same throughout. */
static enum verdict report_fitness(void)
{
	const uint8_t owner = session.view.owner;
	static uint64_t fit_since;
	const char *why;
	const enum verdict verdict = parts_look(look_timeout(), is_terminated, &why);
	const bool steady = owner == session.view.owner;
	const char *unmet = parts_qualify(look_timeout(), is_terminated);

	if (session.terminated)
		return VERDICT_TROUBLE;
	if ((verdict == VERDICT_ELSEWHERE && (owner || !steady)) ||
	    (verdict == VERDICT_HERE && !owner))
		why = "";
	if (rivalry)
		rivalry = shared_find_rival(settings, session.presence.service);
	if (rivalry)
		why = rivalry;
	if (session.inert.cause)
		why = session.inert.why;
	if (is_removed())
		why = "its definition was removed";
	if (!*why && unmet)
		why = unmet;
	if (!*why && is_pausing())
		why = this_host()->failure;
	if (*why || this_host()->report.role != ROLE_STANDBY ||
	    session_now() >= presence_deadline(&session.presence))
		fit_since = session_now();
	session.presence.report.settled = session_now() - fit_since >= SETTLE_MS;
	session_report(ROLE_STANDBY, why);
	/* The store may still have an earlier report. */
	return (unmet || rivalry) && verdict <= VERDICT_HERE ? VERDICT_UNCHECKED : verdict;
}

/* Returns once this host owns the service, or is terminated. */
static void stand_by(void)
{
	bool fencing = false;

	while (!session.terminated && !session_owns()) {
		enum verdict verdict;

		reload();
		if (reloaded.text)
			adopt_settings();
		verdict = report_fitness();
		if (placement_hold(&session.view) || is_removed())
			session_note_vacancy();
		/* Until its next look, the preferred host waits for the fencing, too. */
		if (fencing && !verdict && session.view.prefer)
			pause_until(session_now() + 2 * EAGER_MS, is_terminated);
		fencing = verdict == VERDICT_ELSEWHERE && !session.view.owner;
		if (verdict <= VERDICT_HERE && is_our_turn()) {
			session_claim();
			if (!session_owns())
				pause_until(session_now() + EAGER_MS, session_owns);
		} else {
			pause_until(session_now() + (fencing ? EAGER_MS : look_interval()),
				    standby_has_work);
		}
	}
}

/* --- Owner ------------------------------------------------------------------ */

/*
 * Volumes outrank the claim: they last through a restart of paxosd, maintenance mode
 * and a freeze, and no standby claims the service while this host holds them.
 */
static bool has_lost_claim(void)
{
	const uint8_t owner = session.view.owner;

	/* That may also be this host's former id. */
	if (owner && owner != session.presence.self)
		return true;
	return !parts_hold_volumes() && (!session_owns() || guard_has_fired());
}

/* Latched, so that a command that was cancelled is never taken for a failure. */
static const char *stop_reason;
static bool patient;	/* this start gets all of StartTimeout */

static bool must_stop(void)
{
	if (stop_reason)
		return true;
	if (session.terminated)
		stop_reason = "paxos-failover was told to stop";
	else if (session.inert.cause)
		stop_reason = "another cluster has taken over";
	else if (has_lost_claim())
		stop_reason = "this host has lost its lease";
	else if (is_removed())
		stop_reason = "its definition was removed";
	else if (session_owns())
		stop_reason = placement_handover(&session.view);
	return stop_reason;
}

static void tend_keys(uint64_t began)
{
	const struct placement *view = &session.view;

	session_claim();
	/* Otherwise it would be carried out whenever its target becomes fit. */
	if (view->move && placement_successor(view) != view->move)
		session_set("move", 0, NULL);
	if (this_host()->failures && session_now() - began > FORGIVE_MS)
		session_set("failed", session.presence.self, NULL);
}

/* How much of its Tolerance the service has used, after @elapsed ms with @verdict. */
static uint64_t add_strain(uint64_t strain, enum verdict verdict, uint64_t elapsed)
{
	const uint32_t tolerance = settings->policy.tolerance;

	if (!verdict)
		return strain > elapsed / RECOVERY ? strain - elapsed / RECOVERY : 0;
	strain += elapsed + (verdict == VERDICT_RESTARTED ? tolerance / 4 : 0);
	return strain < tolerance ? strain : tolerance;
}

/*
 * Recovery from a volume looks like a hang, and would begin anew on the next host. Other
 * services get little time, but the last host to try gives them all of it.
 */
static bool is_overdue(uint64_t began)
{
	const uint8_t next = placement_successor(&session.view);
	const bool quick = !settings->policy.start_given && !settings->n_volumes && next &&
			   !session.view.hosts[next].failures && !this_host()->failures;

	/* A standby that appears later must not cut a start short. */
	patient |= !quick;
	return session_now() - began >= (patient ? settings->policy.start : QUICK_MS);
}

/*
 * Returns why a condition fails, or NULL; *@since is when that began. It is no failure of the
 * service, which stays unless a standby was fit both before and after the condition ran.
 */
static const char *heed_conditions(uint64_t *since)
{
	const bool sure = *since && session_now() >= *since + DOUBT_MS &&
			  placement_successor(&session.view);
	const char *unmet = parts_qualify(look_timeout(), must_stop);

	*since = unmet ? *since ?: session_now() : 0;
	if (!must_stop() && unmet && sure && session_owns() && placement_successor(&session.view))
		stop_reason = unmet;
	return unmet;
}

/* Returns why the service has failed, or NULL if it must stop for another reason. */
static const char *supervise(void)
{
	const uint64_t began = session_now();
	uint64_t looked = began, alone = 0, strain = 0, unmet_since = 0, rest = 0;
	bool starting = true;

	for (; !must_stop(); pause_until(looked + rest, must_stop)) {
		/* However long this host was paused, that counts as two looks. */
		const uint64_t since = MAX(looked + 2 * LOOK_MS, session_now()) - 2 * LOOK_MS;
		const char *why;
		enum verdict verdict = parts_look(look_timeout(), must_stop, &why);
		const char *unmet = heed_conditions(&unmet_since);

		if (must_stop())
			break;
		looked = session_now();
		/* A database that is recovering fails its check. */
		starting = starting && verdict && !is_overdue(began);
		session_report(starting ? ROLE_STARTING : ROLE_RUNNING, *why ? why : unmet ?: "");
		rest = unmet && placement_successor(&session.view) ? RECHECK_MS :
		       starting ? EAGER_MS : look_interval();
		if ((starting && verdict == VERDICT_UNCHECKED) || !session_owns())
			verdict = VERDICT_GOOD;
		strain = add_strain(strain, verdict, looked - since);
		/*
		 * A service that limps beats one that is stopped. And a standby that has just
		 * recovered may have shared this host's outage.
		 */
		if (!placement_successor(&session.view))
			alone = looked;
		if (verdict == VERDICT_FAILED ||
		    (verdict && strain >= settings->policy.tolerance && looked - alone > 2 * LOOK_MS)) {
			if (verdict != VERDICT_ELSEWHERE)
				return why;
			stop_reason = why;
			break;
		}
		tend_keys(began);
		reload();
	}
	return NULL;
}

/* In the store, so that it counts even if the stop ends with a reset. Returns the pause after it. */
static uint32_t record_failure(const char *why)
{
	const unsigned int failures = MIN(this_host()->failures + 1, FAILURES_MAX);
	const uint32_t pause = pause_after(failures);
	char value[PLACEMENT_LINE];

	say_error("failure %u on this host: %s. It takes the service again in %u s at the earliest",
		  failures, why, pause / 1000);
	snprintf(value, sizeof(value), "%u %s", failures, why);
	session_set("failed", session.presence.self, value);
	return pause;
}

/* The claim is kept meanwhile, so that no other host starts what still runs here. */
static bool stop(const struct settings *used, uint32_t timeout, bool persist)
{
	const char *why;

	session_report(ROLE_STOPPING, "");
	while (parts_stop(timeout, &why)) {
		/* In an inert cluster, no other host would take over. */
		const bool reset = used->policy.reset && !session.inert.cause;

		session_set_stuck(!reset && !parts_keep_a_volume());
		session_report(ROLE_STOPPING, why);
		if (reset) {
			say_error("resetting this host, so that another can take over");
			reset_host();
			say_error("cannot reset this host: %m");
			session_set_stuck(!parts_keep_a_volume());
		}
		if (!persist || session.terminated)
			return false;
		session_claim();
		pause_until(session_now() + PAUSE_MS, is_terminated);
		reload();
	}
	guard_end();
	unlink(service.marker);
	session_release();
	return true;
}

/* While a unit takes its time, the parts before it must stay healthy. */
static enum verdict start(const char **why)
{
	uint64_t began = session_now(), troubled = 0;

	for (;;) {
		const uint64_t expected = session_now() + PENDING_MS + EAGER_MS;
		const enum verdict verdict = parts_start(settings->policy.start, must_stop, why);
		const uint64_t now = session_now();
		enum verdict health;
		const char *trouble;

		/* A wait for a volume or an address has its own limit, and is not the units' time. */
		began += MAX(now, expected) - expected;
		if (verdict != VERDICT_UNCHECKED || must_stop() || is_overdue(began))
			return verdict;
		health = parts_look(look_timeout(), must_stop, &trouble);
		if (health >= VERDICT_TROUBLE || health == VERDICT_ELSEWHERE)
			*why = trouble;
		session_report(ROLE_STARTING, *why);
		if (*why != trouble || !session_owns() || !placement_successor(&session.view))
			troubled = 0;
		else if (!troubled)
			troubled = now;
		else if (session_now() - troubled >= settings->policy.tolerance)
			return health;
	}
}

/* Returns as supervise(). */
static const char *start_and_supervise(void)
{
	enum verdict verdict;
	const char *why;

	stop_reason = NULL;
	patient = false;
	session_report(ROLE_STARTING, "");
	if (whole_file_write(service.marker, settings->text, strlen(settings->text)))
		return "cannot write to the runtime directory";
	if (guard_start(settings))
		return "cannot start the process that guards the units";
	verdict = start(&why);
	if (!verdict)
		return supervise();
	if (!stop_reason && verdict == VERDICT_ELSEWHERE)
		stop_reason = why;
	return stop_reason ? NULL : why;
}

/* systemd then cancels starts and stops units, perhaps before it sends us SIGTERM. */
static bool is_shutting_down(void)
{
	struct job job = { .timeout = EAGER_MS };

	JOB(&job, "systemctl", "is-system-running");
	return strstr(job.output, "stopping");
}

static bool serve(void)
{
	const char *failure = start_and_supervise();
	uint32_t timeout = settings->policy.stop, pause = 0;

	/* paxos-dlm may have closed a volume before this process has read why. */
	if (failure)
		session_sync();
	if (session.inert.cause && must_stop())
		failure = NULL;
	if (failure && is_shutting_down()) {
		stop_reason = "this host is shutting down";
		failure = NULL;
	}
	if (failure)
		pause = record_failure(failure);
	else
		say_notice("must stop: %s", stop_reason);
	if ((failure || session.inert.cause || (has_lost_claim() && !guard_is_on())) &&
	    settings->policy.tolerance < timeout)
		timeout = settings->policy.tolerance;
	if (!stop(settings, timeout, true))
		return false;
	paused_until = session_now() + pause;
	return true;
}

bool service_clean_up(bool persist)
{
	static struct settings left;
	char error[DAEMON_ERROR];

	if (access(service.marker, F_OK))
		return true;
	if (settings_read(&left, service.marker, true, error, sizeof(error)))
		return say_failed_with(false, "%s", error);
	say_warning("an earlier process has left the service running");
	service.left = &left;
	parts_define(&left, true);
	session_set_times(left.lease, settings_stop_time(&left));
	guard_resume(&left);
	return stop(&left, guard_is_on() ? left.policy.stop : left.policy.tolerance, persist);
}

void service_turn(void)
{
	guard_turn();
	parts_turn();
}

bool service_run(void)
{
	started_at = session_now();
	if (!service_clean_up(true))
		return false;
	adopt_settings();
	for (stand_by(); !session.terminated; stand_by())
		if (!serve())
			return false;
	session_release();
	return true;
}
