// SPDX-License-Identifier: GPL-2.0
/*
 * A renewal never waits for a commit, and has a connection reserved at two members or more. If it
 * is late, another member gets one, too, and the first to succeed counts.
 */
#include <sodium.h>
#include <sys/param.h>
#include "base/plain_text.h"
#include "base/say.h"
#include "gateway/consul/fleet.h"
#include "gateway/consul/presence.h"
#include "gateway/consul/stats.h"
#include "own.h"

#define LATE_LEAST (SECOND / 2)
#define LATE_MOST  (2 * SECOND)
#define PATIENCE   4	/* times as long */
/* So that a member that has returned gets its share of the clients again. */
#define WANDER_ONE_IN 150
#define PREFETCH_EVERY 150
#define START	   (3 * SECOND)

/*
 * @attempts: by member; those under way have @done. @tried: the members of this round.
 * @last: why it has failed so far. @trouble: as it was logged.
 * @unleased: the last round has found no lease, so a commit is to provide one.
 */
static struct {
	struct remote attempts[SERVERS_MAX];
	unsigned int tried;
	struct fault last;
	struct timer timer;
	struct fault trouble;
	bool renewed, unleased;
} renewal;

static uint64_t renewal_period(void)
{
	return options.node_timeout * 1000ULL / PRESENCE_RENEWALS;
}

static void renewal_report(const struct fault *fault)
{
	char text[2 * sizeof(fault->text)];
	const bool was_alive = stats.alive;

	stats.alive = renewal.renewed && sync_registered();
	if (stats.alive && !was_alive)
		tokens_prefetch();
	if (!stats.alive)
		local_wake();
	if (fault->code && strcmp(fault->text, renewal.trouble.text) && !consul->stops) {
		plain_quote(text, sizeof(text), fault->text);
		say_warning("cannot keep this node registered: %s", text);
		renewal.trouble = *fault;
	} else if (stats.alive && renewal.trouble.code && !sync_failed()) {
		say_notice("this node is registered again");
		renewal.trouble = (struct fault){ 0 };
	}
}

static void renewal_synced(const struct fault *fault)
{
	if (!fault->code && renewal.unleased)
		renewal.renewed = sync_registered();
	renewal_report(fault);
}

static void renewal_send(struct timer *timer);

static void renewal_answered(struct remote *remote, const char *failure)
{
	const uint64_t period = renewal_period();
	struct fault fault = { 0 };
	json_t *answer = remote_json(remote, failure, &fault);
	const json_int_t digest = json_integer_value(json_object_get(answer, "Digest"));
	unsigned int i;

	json_decref(answer);
	if (!fault.code)
		sync_renewed(digest);
	/* Either it has ended, or that member is cut off and does not know of it. */
	if (!fault.code && !digest && sync_registered())
		fault_set(&fault, 500, "the members know of no lease for it");
	if (digest)
		server_has_renewed(remote->server);
	for (i = 0; i < n_servers; i++)
		if (!fault.code || &renewal.attempts[i] == remote) {
			remote_cancel(&renewal.attempts[i]);
			renewal.attempts[i].done = NULL;
		}
	if (fault.code) {
		/* A member's refusal says more than another's silence. */
		if (!failure || !renewal.last.code)
			renewal.last = fault;
		if (renewal.tried)
			timer_set(&renewal.timer, 0, renewal_send);
		return;
	}
	renewal.tried = 0;
	renewal.last.code = 0;
	renewal.renewed = digest;
	renewal.unleased = !digest;
	renewal_report(&fault);
	if (digest && server_renewals % PREFETCH_EVERY == 0)
		tokens_prefetch();
	/* Hosts that have started together drift apart. */
	timer_set(&renewal.timer, period - randombytes_uniform(period / 10), renewal_send);
}

/* No member has renewed the lease in this round, although some may yet. */
static void renewal_rest(void)
{
	fault_set(&renewal.last, 500, "no member has renewed its lease in time");
	renewal.renewed = false;
	renewal.unleased = false;
	renewal_report(&renewal.last);
	timer_set(&renewal.timer, renewal_period() / (renewal.last.code < 500 ? 1 : 4), renewal_send);
	renewal.tried = 0;
	renewal.last.code = 0;
}

static void renewal_send(struct timer *timer)
{
	const uint64_t late = MIN(MAX(renewal_period(), LATE_LEAST), LATE_MOST);
	unsigned int i, busy = 0;
	struct server *server;

	if (!servers_find_address())
		return timer_set(timer, SECOND / 10, renewal_send);
	for (i = 0; i < n_servers; i++)
		busy |= !!renewal.attempts[i].done << i;
	server = server_next(renewal.tried | busy);
	if (!server)
		return renewal_rest();
	if (!busy && !renewal.tried && !randombytes_uniform(WANDER_ONE_IN))
		server = server_draw();
	renewal.tried |= 1 << server->number;
	renewal.attempts[server->number] = (struct remote){
		.done = renewal_answered, .patience = PATIENCE * late, .pinned = true,
		.rank = RANK_LEASE, .server = server,
	};
	timer_set(timer, late, renewal_send);
	remote_send_node(&renewal.attempts[server->number], FLEET_RENEW, json_object());
}

void renewals_start(void)
{
	const uint64_t end = timer_now() + START;

	sync_start(renewal_synced);
	local_load();
	renewal_send(&renewal.timer);
	while (!stats.alive && !renewal.trouble.code && !consul->stops && timer_now() < end)
		sd_event_run(consul->event, SECOND / 10);
}
