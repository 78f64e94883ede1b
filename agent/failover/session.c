// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>
#include <unistd.h>
#include <systemd/sd-daemon.h>
#include "base/clock.h"
#include "base/say.h"
#include "member/group_state.h"
#include "session.h"

#define TURN_MS		1000
#define ABANDON_MS	1000
#define CALL_MS		4000	/* several fit into the unit's WatchdogSec */

struct session session;

static struct netlink *netlink;
static struct paxos_call *watch;
static int events, signals;
static uint64_t next_sync;
static bool cut_off;
/* The last exchange has renewed the leases and read the view, even if its report is still unsent. */
static bool in_touch;
static bool owned;	/* when the last wait began */
static bool stuck;
static uint64_t stopped_at;	/* when the units of a silent host are dead, or UINT64_MAX */

uint64_t session_now(void)
{
	return clock_ms(CLOCK_BOOTTIME);
}

static uint64_t least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

int session_heed(int fd)
{
	return epoll_ctl(events, EPOLL_CTL_ADD, fd, &(struct epoll_event){ .events = EPOLLIN });
}

int session_open(const char *service, bool shared)
{
	sigset_t set;

	session.presence.service = service;
	session.shared = shared;
	sigemptyset(&set);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGHUP);
	sigaddset(&set, SIGCHLD);
	signal(SIGCHLD, SIG_DFL);
	sigprocmask(SIG_BLOCK, &set, NULL);
	signals = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
	events = epoll_create1(EPOLL_CLOEXEC);
	return session_heed(signals);
}

int session_join(struct netlink *kernel, uint32_t group)
{
	netlink = kernel;
	session.group = group;
	session.store = paxos_client_open(group);
	if (!session.store)
		return -1;
	paxos_client_set_reserve(session.store, PAXOS_KV_RESERVE_ALL);
	return session_heed(paxos_client_fd(session.store));
}

void session_set_times(uint32_t lease, uint32_t stop_time)
{
	if (session.presence.ttl != lease || session.claim.ttl != lease + stop_time)
		session_release();
	session.presence.ttl = lease;
	session.claim.ttl = lease + stop_time;
}

static bool has_claim(void)
{
	return session.claim.lease && session.view.owner_lease == session.claim.lease;
}

/* The rest of the claim's lease is for stopping. */
static uint64_t owned_until(void)
{
	return session.claim.renewed + session.presence.ttl / 5 * 4;
}

bool session_owns(void)
{
	return has_claim() && session_now() < owned_until();
}

bool session_is_vacant(void)
{
	const uint8_t holder = placement_holder(&session.view);

	return !session.view.owner &&
	       (!holder || holder == session.presence.self || session_now() >= stopped_at);
}

/* A claim lasts as long as this by itself, unless it is revoked. */
static void time_silence(uint64_t earlier_mod)
{
	const struct placement *view = &session.view;
	const bool silent = !view->hosts[view->stop.host].report.role;

	if (!silent || view->stop.mod != earlier_mod)
		stopped_at = UINT64_MAX;
	if (silent && view->stop.ms != PLACEMENT_NEVER)
		stopped_at = least(stopped_at, session_now() + view->stop.ms);
}

/* No call may keep an owner from noticing that its lease has run out, or from stopping then. */
static struct paxos_client *store_in_time(void)
{
	const uint64_t left = owned_until() - session_now();
	const bool stopping = session.presence.report.role == ROLE_STOPPING;

	paxos_client_set_timeout(session.store, session_owns() ? least(left, CALL_MS) :
				 stopping || owned ? session.presence.ttl / 20 : CALL_MS);
	return session.store;
}

/* A write waits for disks, but a renewal does not. So an owner keeps time for the next one. */
static struct paxos_client *store_for_writing(void)
{
	store_in_time();
	if (session_owns())
		paxos_client_set_timeout(session.store,
					 least((owned_until() - session_now()) / 2 + 1, CALL_MS));
	return session.store;
}

static const struct paxos_result *renew_leases(void)
{
	struct presence *presence = &session.presence;
	const struct paxos_result *failure = presence_keep(presence, store_in_time(), session_now());

	if (failure || !has_claim() || session.claim.renewed == presence->renewed)
		return failure;
	return presence_renew(&session.claim, store_in_time(), presence->renewed);
}

static void watch_ended(void *context, const struct paxos_result *result)
{
	(void)context;
	if (!result->partial)
		watch = NULL;
	if (result->n_pairs)
		next_sync = 0;
}

/* Returns NULL, or why the group could not be reached. */
static const char *session_exchange(void)
{
	struct presence *presence = &session.presence;
	const uint64_t stop_mod = session.view.stop.mod;
	const struct host_report *stored;
	const struct paxos_result *result;
	static struct group_state state;
	struct presence stale = { 0 };
	static char unsent[PLACEMENT_LINE];
	char prefix[PLACEMENT_KEY];
	uint64_t revision;

	in_touch = false;
	if (group_get(netlink, session.group, &state))
		return netlink->error;
	/* A host may come back under another id. The others would wait for its former self. */
	if (presence->self != state.self)
		presence_end(presence, session.store);
	presence->self = state.self;
	/* failover add sets that key. A host must not bring it back after a removal. */
	presence->known = !session.shared;
	result = renew_leases();
	if (result)
		return result->text;
	result = presence_publish(presence, store_for_writing());
	snprintf(unsent, sizeof(unsent), "%s", result ? result->text : "");
	result = placement_read(store_in_time(), presence->service, PAXOS_F_LOCAL, &session.view);
	if (result->error)
		return result->text;
	revision = result->revision;
	/* A host that was reverted to a snapshot has sent more than it remembers. */
	stored = &session.view.hosts[presence->self].report;
	if (stored->role != presence->report.role || !*stored->trouble != !*presence->report.trouble)
		presence->sent[0] = '\0';
	result = inert_read(store_in_time(), PAXOS_F_LOCAL, &session.inert);
	if (result->error)
		return result->text;
	time_silence(stop_mod);
	/* This host could not give up its claim when it stopped, and a new leader has renewed it. */
	if (presence->report.role == ROLE_STANDBY && session.view.owner == presence->self &&
	    !has_claim())
		stale.lease = session.view.owner_lease;
	watch = watch ?: paxos_submit(session.store, &(struct paxos_request){
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_PREFIX,
		.key = placement_key(prefix, presence->service, NULL, 0),
		.revision = revision + 1,
		.timeout = 30000,
	}, watch_ended, NULL);
	presence_end(&stale, session.store);
	in_touch = true;
	return *unsent ? unsent : NULL;
}

void session_sync(void)
{
	const struct presence *presence = &session.presence;
	const char *why;

	sd_notify(0, "WATCHDOG=1\nEXTEND_TIMEOUT_USEC=30000000");
	next_sync = session_now() + TURN_MS;
	if (!session.store)
		return;
	why = session_exchange();
	if (why && !cut_off)
		say_warning("cannot reach the group: %s", why);
	else if (!why && cut_off)
		say_notice("has reached the group again");
	cut_off = why;
	next_sync = least(next_sync, why ? session_now() + presence->ttl / 20 :
					   presence->renewed + presence->ttl / 5);
	if (stopped_at > session_now())
		next_sync = least(next_sync, stopped_at);
}

void session_wait(uint64_t deadline)
{
	const uint64_t now = session_now(), end = least(deadline, next_sync);
	struct signalfd_siginfo signal;
	struct epoll_event event;

	owned = session_owns();
	epoll_wait(events, &event, 1, end > now ? end - now : 0);
	while (read(signals, &signal, sizeof(signal)) > 0) {
		session.reload |= signal.ssi_signo == SIGHUP;
		session.terminated |= signal.ssi_signo == SIGTERM || signal.ssi_signo == SIGINT;
	}
	if (session.store)
		paxos_client_dispatch(session.store, 0);
	if (session_now() >= next_sync)
		session_sync();
	session.on_turn();
}

void session_report(enum role role, const char *trouble)
{
	struct host_report *report = &session.presence.report;
	const bool unfit = role == ROLE_STANDBY && strcmp(trouble, PLACEMENT_FOLLOW);
	const char *but = !*trouble ? "" : unfit ? ", but unfit: " : ": ";

	if (role == report->role && !strcmp(trouble, report->trouble))
		return;
	report->role = role;
	snprintf(report->trouble, sizeof(report->trouble), "%s", trouble);
	say(*trouble ? LOG_WARNING : LOG_NOTICE, "%s%s%s", role_names[role], but, trouble);
	sd_notifyf(0, "STATUS=%s%s%s", role_names[role], but, trouble);
	if (!cut_off)
		session_sync();
}

/* The outcome may be unknown. Only the next view counts. */
static void session_change(const struct paxos_item *items, size_t n)
{
	if (!in_touch || !session.presence.lease)
		return;
	if (!paxos_call(store_for_writing(), &(struct paxos_request){
		.op = PAXOS_OP_TXN, .items = items, .n_items = n,
	})->error)
		session_sync();
}

/* Begin a transaction: if the key "stop" is as last read, publish the stop time or delete it. */
static void change_stop(struct paxos_item items[2], bool publish)
{
	const uint32_t ms = stuck ? PLACEMENT_NEVER : session.claim.ttl - session.presence.ttl;
	static char text[PLACEMENT_KEY], value[16];
	const struct paxos_bytes key = placement_key(text, session.presence.service, "stop", 0);

	snprintf(value, sizeof(value), "%u %u", session.presence.self, ms);
	items[0] = paxos_if(PAXOS_KV_TARGET_MOD, key, PAXOS_KV_RELATION_EQUAL, session.view.stop.mod);
	items[1] = publish && ms ? paxos_put(PAXOS_KV_SECTION_THEN, key, paxos_string(value), 0) :
				   paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key);
}

static void update_stop(bool publish)
{
	struct paxos_item items[2];

	change_stop(items, publish);
	if (session.view.stop.host ? session.view.stop.host == session.presence.self || has_claim() : stuck)
		session_change(items, 2);
}

static struct paxos_bytes own_key(char key[PLACEMENT_KEY], const char *field)
{
	return placement_key(key, session.presence.service, field, 0);
}

/* It fails if the service was stopped or removed since the view was read. */
void session_claim(void)
{
	const struct presence *presence = &session.presence;
	const struct placement *view = &session.view;
	char owner[PLACEMENT_KEY], move[PLACEMENT_KEY], mode[PLACEMENT_KEY], last[PLACEMENT_KEY];
	char define[PLACEMENT_KEY], id[4], moves[32];
	struct paxos_item stop[2];

	if (cut_off || !presence->lease || session.inert.cause || !session_is_vacant() ||
	    presence_renew(&session.claim, store_in_time(), presence->renewed))
		return;
	change_stop(stop, true);
	own_key(owner, "owner");
	own_key(last, "last");
	snprintf(id, sizeof(id), "%u", presence->self);
	snprintf(moves, sizeof(moves), "%s %" PRIu64, id,
		 view->last.moves + (view->last.host && view->last.host != presence->self));
	session_change((struct paxos_item[]){
		paxos_if(PAXOS_KV_TARGET_VERSION, paxos_string(owner), PAXOS_KV_RELATION_EQUAL, 0),
		paxos_if(PAXOS_KV_TARGET_VERSION, paxos_string(PAXOS_KEYS_INERT),
			 PAXOS_KV_RELATION_EQUAL, 0),
		paxos_if(PAXOS_KV_TARGET_MOD, own_key(mode, "mode"), PAXOS_KV_RELATION_EQUAL,
			 view->mode_mod),
		paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(last), PAXOS_KV_RELATION_EQUAL,
			 view->last.mod),
		paxos_if(PAXOS_KV_TARGET_VERSION, own_key(define, "define"),
			 view->shared || session.shared ? PAXOS_KV_RELATION_GREATER :
							  PAXOS_KV_RELATION_EQUAL, 0),
		stop[0], stop[1],
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(owner), paxos_string(id),
			  session.claim.lease),
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(last), paxos_string(moves), 0),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, own_key(move, "move")),
	}, 10);
}

void session_abandon(void)
{
	const struct placement *view = &session.view;
	char owner[PLACEMENT_KEY], host[PLACEMENT_KEY];
	static struct group_state state;
	struct paxos_item stop[2];

	paxos_client_set_timeout(session.store, ABANDON_MS);
	if (group_get(netlink, session.group, &state) ||
	    placement_read(session.store, session.presence.service, PAXOS_F_LOCAL, &session.view)->error ||
	    view->owner != state.self)
		return;
	change_stop(stop, false);
	own_key(owner, "owner");
	paxos_call(session.store, &(struct paxos_request){
		.op = PAXOS_OP_TXN,
		.items = (struct paxos_item[]){
			paxos_if(PAXOS_KV_TARGET_LEASE, paxos_string(owner),
				 PAXOS_KV_RELATION_EQUAL, view->owner_lease),
			stop[0], stop[1],
			paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, paxos_string(owner)),
			paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE,
				 placement_key(host, session.presence.service, "host", state.self)),
		},
		.n_items = 5,
	});
}

void session_note_vacancy(void)
{
	struct paxos_item items[2];

	change_stop(items, false);
	if (placement_holder(&session.view) && session_is_vacant())
		session_change(items, 2);
}

void session_set_stuck(bool is_stuck)
{
	stuck = is_stuck;
	if (stuck != (session.view.stop.ms == PLACEMENT_NEVER))
		update_stop(true);
}

void session_release(void)
{
	stuck = false;
	update_stop(false);
	presence_end(&session.claim, session.store);
	presence_end(&session.presence, session.store);
	session.presence.report.role = ROLE_ABSENT;
	session.presence.report.trouble[0] = '\0';
	session.presence.report.settled = false;
}

void session_set(const char *field, uint8_t host, const char *value)
{
	char text[PLACEMENT_KEY];
	const struct paxos_bytes key = placement_key(text, session.presence.service, field, host);

	session_change((struct paxos_item[]){
		value ? paxos_put(PAXOS_KV_SECTION_THEN, key, paxos_string(value), 0) :
			paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key),
	}, 1);
}
