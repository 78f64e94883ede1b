// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "dlm/view.h"
#include "hosts.h"

#define KEYS	 (3 * HOSTS + 1)
#define HISTORY	 64
#define PENDING	 8
#define PATIENCE 200000	/* events until all must be settled */
#define STAYS	 4096

/* A key of the store. */
struct pair {
	char name[16];
	char value[512];
	uint64_t create, mod;
	uint64_t lease;		/* the life that it ends with; 0: none */
};

struct content {
	uint64_t revision;
	struct pair pairs[KEYS];
};

/* How a stay ended, as it really was. */
enum end { GOES_ON, LEFT, WITHDREW, DIED };

struct stay {
	uint8_t id;
	struct view_host host;
	enum end end;
	bool unmounted;
	bool dirty;		/* its GFS2 has given up, and writes no more */
	uint64_t generation;	/* that its kernel was last started with */
};

/**
 * struct host - one computer
 * @up: it has power; @cut: and no network, so it will be reset
 * @daemon: paxos-dlm runs
 * @seen: how much of the store it knows, as an index from the end of the history
 * @kernel: what that program knows; @real: what is true of the kernel
 * @wanted: a filesystem is mounted
 * @leaves: its unmounting waits
 * @withdrew: in this life
 * @old: its kernel can only recover hosts that are fenced
 * @leased: the life whose lease the store still has; 0: none
 */
struct host {
	bool up, cut, daemon;
	bool wanted, leaves, withdrew, old;
	uint64_t life;
	uint64_t leased;
	uint64_t seen;
	struct view_kernel kernel;
	struct {
		uint64_t generation;
		struct view_host self;
		struct view_host knows[VIEW_HOSTS];
	} real;
};

struct hosts {
	uint64_t seed, state;
	struct faults faults;
	uint64_t clock;
	struct content history[HISTORY];	/* by revision */
	uint64_t revision;
	struct host host[HOSTS + 1];
	struct stay stays[STAYS];
	unsigned int n_stays;
	unsigned int recovered;
	struct {
		uint8_t id;
		uint64_t life;
		struct view_change change;
	} pending[PENDING];
	unsigned int n_pending;
};

static uint32_t draw(struct hosts *hosts, uint32_t below)
{
	hosts->state = hosts->state * 6364136223846793005ULL +
		       1442695040888963407ULL;
	return (hosts->state >> 33) % below;
}

__attribute__((format(printf, 3, 4)))
static void must(const struct hosts *hosts, bool holds, const char *format, ...)
{
	char text[256];
	va_list args;

	if (holds)
		return;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	fail_msg("SEED=%" PRIu64 ", event %" PRIu64 ": %s", hosts->seed,
		 hosts->clock, text);
}

/* --- The store ---------------------------------------------------------------- */

static struct content *now(struct hosts *hosts)
{
	return &hosts->history[hosts->revision % HISTORY];
}

static struct pair *find(struct content *content, const char *name)
{
	struct pair *empty = NULL, *pair;

	for (pair = content->pairs; pair < content->pairs + KEYS; pair++) {
		if (!strcmp(pair->name, name))
			return pair;
		if (!pair->name[0])
			empty = pair;
	}
	assert_non_null(empty);
	snprintf(empty->name, sizeof(empty->name), "%s", name);
	return empty;
}

static struct content *next_revision(struct hosts *hosts)
{
	const struct content *former = now(hosts);
	struct content *content;

	hosts->revision++;
	content = now(hosts);
	*content = *former;
	content->revision = hosts->revision;
	return content;
}

static struct stay *stay_of(struct hosts *hosts, uint8_t id,
			    const struct view_host *host)
{
	unsigned int i;

	for (i = hosts->n_stays; i--;)
		if (hosts->stays[i].id == id &&
		    view_same(&hosts->stays[i].host, host))
			return &hosts->stays[i];
	return NULL;
}

static void note_left(struct hosts *hosts, uint8_t id, const char *value)
{
	struct stay *stay = hosts->stays + hosts->n_stays - 1;
	struct view_host host;

	assert_int_equal(sscanf(value, "%" SCNx64 ":%" SCNu64, &host.life,
				&host.since), 2);
	/* A withdrawal names no stay: it is the last one of that life. */
	while (!host.since && stay->host.life != host.life)
		stay--;
	if (host.since)
		stay = stay_of(hosts, id, &host);
	/* The change may arrive after the host has died. */
	must(hosts, stay && stay->unmounted, "a host leaves that did not want to");
	stay->end = stay->dirty ? WITHDREW : LEFT;
}

static bool apply(struct hosts *hosts, uint8_t id, uint64_t life,
		  const struct view_change *change)
{
	struct content *content = now(hosts);
	struct pair *pair;
	unsigned int i;

	for (i = 0; i < change->n_ifs; i++)
		if (find(content, change->ifs[i].name)->mod !=
		    change->ifs[i].mod)
			return false;
	for (i = 0; i < change->n_puts; i++)
		if (change->puts[i].leased && hosts->host[id].leased != life)
			return false;	/* the store refuses an ended lease */
	content = next_revision(hosts);
	for (i = 0; i < change->n_puts; i++) {
		pair = find(content, change->puts[i].name);
		if (change->puts[i].deleted) {
			memset(pair, 0, sizeof(*pair));
			continue;
		}
		assert_true(strlen(change->text) <
			    sizeof(pair->value));
		strcpy(pair->value, change->text);
		pair->mod = hosts->revision;
		pair->create = pair->create ?: hosts->revision;
		pair->lease = change->puts[i].leased ? life : 0;
		if (!strncmp(pair->name, "left/", 5))
			note_left(hosts, id, pair->value);
	}
	return true;
}

static void end_lease(struct hosts *hosts, struct host *host)
{
	struct content *content = next_revision(hosts);
	struct pair *pair;

	for (pair = content->pairs; pair < content->pairs + KEYS; pair++)
		if (pair->lease == host->leased)
			memset(pair, 0, sizeof(*pair));
	host->leased = 0;
}

static void read_keys(struct hosts *hosts, uint64_t revision,
		      struct view_keys *keys)
{
	const struct content *content = &hosts->history[revision % HISTORY];
	const struct pair *pair;

	memset(keys, 0, sizeof(*keys));
	for (pair = content->pairs; pair < content->pairs + KEYS; pair++)
		if (pair->mod)
			must(hosts, view_take(keys, pair->name, pair->value,
					      strlen(pair->value),
					      pair->create, pair->mod),
			     "%s = %s cannot be read", pair->name, pair->value);
}

/* --- The laws ------------------------------------------------------------------- */

/* A host is fenced once it cannot write any more, and its lease has ended. */
static bool fenced(void *context, uint8_t id, uint64_t life)
{
	const struct hosts *hosts = context;
	const struct host *host = &hosts->host[id];

	return !host->up || host->life != life;
}

static void check_start(struct hosts *hosts, uint8_t self,
			const struct view_keys *keys)
{
	const struct host *host;
	uint8_t id;

	for (id = 1; id <= HOSTS; id++) {
		const struct view_host *in = &keys->view.in[id];

		host = &hosts->host[id];
		if (id == self || !host->up || !host->real.generation)
			continue;
		if (view_same(in, &host->real.self)) {
			must(hosts, host->real.generation == keys->generation,
			     "host %u starts while host %u runs with an old view",
			     self, id);
			continue;
		}
		must(hosts, stay_of(hosts, id, &host->real.self)->end == LEFT ||
			    host->withdrew,
		     "host %u starts without host %u, which may still write",
		     self, id);
	}
}

/*
 * What a dead host held is recovered; what a host gave back is not, unless it has
 * restarted since and has left once more, or has withdrawn since: nobody remembers
 * the first time then.
 */
static void check_recovery(struct hosts *hosts, const struct host *host,
			   const struct view_keys *keys,
			   const struct view_plan *plan)
{
	uint8_t id;

	for (id = 1; id <= HOSTS; id++) {
		const struct view_host *known = &host->real.knows[id];
		const bool gone = known->life &&
				  !view_same(known, &keys->view.in[id]);
		const bool died = gone &&
				  stay_of(hosts, id, known)->end != LEFT;
		const bool recovered = plan->hosts & view_bit(id);
		const bool living = !host->old && plan->withdrawn & view_bit(id);

		must(hosts, recovered || !died, "host %u died, and nobody cares",
		     id);
		must(hosts, died || !recovered || hosts->host[id].withdrew ||
			    hosts->host[id].life != known->life,
		     "host %u has left, and is recovered", id);
		must(hosts, !recovered || living ||
			    fenced(hosts, id, known->life),
		     "host %u is up, and loses its connection", id);
		must(hosts, !recovered || keys->view.in[id].life != known->life,
		     "host %u is removed and added: the kernel recovers nothing",
		     id);
		hosts->recovered += recovered;
	}
}

/* --- What paxos-dlm does -------------------------------------------------------- */

static void start(struct hosts *hosts, uint8_t id, const struct view_keys *keys,
		  const struct view_plan *plan)
{
	struct host *host = &hosts->host[id];
	struct stay *stay = stay_of(hosts, id, &host->real.self);

	check_start(hosts, id, keys);
	check_recovery(hosts, host, keys, plan);
	host->real.generation = keys->generation;
	memcpy(host->real.knows, keys->view.in, sizeof(host->real.knows));
	memcpy(host->kernel.knows, keys->view.in, sizeof(host->kernel.knows));
	host->kernel.generation = keys->generation;
	must(hosts, stay->generation < keys->generation,
	     "host %u starts twice with one view: the others do not", id);
	stay->generation = keys->generation;
}

static void left(struct host *host)
{
	host->leaves = false;
	memset(&host->real, 0, sizeof(host->real));
	memset(host->kernel.knows, 0, sizeof(host->kernel.knows));
	host->kernel.generation = 0;
}

static void change(struct hosts *hosts, uint8_t id,
		   const struct view_keys *keys, const struct view_plan *plan)
{
	struct host *host = &hosts->host[id];
	struct view_change change;

	if (host->cut)
		return;
	view_change(keys, &host->kernel, plan, &change);
	if (draw(hosts, 1000) < hosts->faults.late &&
	    hosts->n_pending < PENDING) {
		hosts->pending[hosts->n_pending].id = id;
		hosts->pending[hosts->n_pending].life = host->life;
		hosts->pending[hosts->n_pending++].change = change;
		return;
	}
	if (apply(hosts, id, host->life, &change))
		host->seen = hosts->revision;
}

static void look(struct hosts *hosts, uint8_t id)
{
	struct host *host = &hosts->host[id];
	struct view_keys keys;
	struct view_plan plan;

	/* It hears of changes sooner or later, and never forgets one. */
	if (hosts->revision - host->seen >= HISTORY)
		host->seen = hosts->revision - HISTORY + 1;
	if (!host->cut)
		host->seen += draw(hosts, hosts->revision - host->seen + 1);
	read_keys(hosts, host->seen, &keys);
	view_next(&keys, &host->kernel, fenced, hosts, &plan);
	switch (plan.step) {
	case VIEW_RUNS:
		if (host->leaves)
			left(host);
		break;
	case VIEW_REFUSE:
		must(hosts, host->withdrew, "host %u may not join", id);
		host->wanted = false;
		host->kernel.self.life = 0;
		left(host);
		break;
	case VIEW_STOP:
		host->real.generation = 0;
		host->kernel.generation = 0;
		change(hosts, id, &keys, &plan);
		break;
	case VIEW_LEAVE:
	case VIEW_JOIN:
	case VIEW_PROPOSE:
		change(hosts, id, &keys, &plan);
		break;
	case VIEW_START:
		start(hosts, id, &keys, &plan);
		break;
	default:
		break;
	}
}

/* --- What happens ---------------------------------------------------------------- */

void hosts_join(struct hosts *hosts, unsigned int id)
{
	struct host *host = &hosts->host[id];

	if (!host->up || host->wanted || host->leaves || !host->daemon ||
	    hosts->n_stays == STAYS)
		return;
	host->wanted = true;
	host->kernel.self = (struct view_host){ host->life, hosts->clock };
	host->kernel.generation = 0;
	host->kernel.useless = 0;
	host->real.self = host->kernel.self;
	hosts->stays[hosts->n_stays++] = (struct stay){
		.id = id, .host = host->real.self,
	};
}

/* Whoever unmounts has written all that it had to. */
void hosts_leave(struct hosts *hosts, unsigned int id)
{
	struct host *host = &hosts->host[id];

	if (!host->up || !host->wanted || !host->daemon)
		return;
	host->wanted = false;
	host->leaves = true;
	stay_of(hosts, id, &host->real.self)->unmounted = true;
	host->kernel.self.life = 0;
}

void hosts_withdraw(struct hosts *hosts, unsigned int id)
{
	struct host *host = &hosts->host[id];

	if (!host->wanted || !host->daemon || !host->real.generation)
		return;
	hosts_leave(hosts, id);
	stay_of(hosts, id, &host->real.self)->dirty = true;
	host->withdrew = true;
	host->kernel.withdrew = true;
}

void hosts_use_old_kernel(struct hosts *hosts, unsigned int id)
{
	hosts->host[id].old = true;
	hosts->host[id].kernel.recovers_living = false;
}

void hosts_die(struct hosts *hosts, unsigned int id)
{
	struct host *host = &hosts->host[id];
	struct stay *stay;

	if (!host->up)
		return;
	stay = stay_of(hosts, id, &host->real.self);
	if (stay && stay->end == GOES_ON)
		stay->end = DIED;
	host->up = host->cut = host->daemon = false;
	host->wanted = host->leaves = host->withdrew = false;
	memset(&host->real, 0, sizeof(host->real));
}

static void start_daemon(struct hosts *hosts, uint8_t id)
{
	struct host *host = &hosts->host[id];
	struct view_keys keys;

	host->daemon = true;
	host->seen = hosts->revision;	/* it asks a quorum */
	memset(&host->kernel, 0, sizeof(host->kernel));
	host->kernel.id = id;
	host->kernel.life = host->life;
	host->kernel.withdrew = host->withdrew;
	host->kernel.recovers_living = !host->old;
	memcpy(host->kernel.knows, host->real.knows, sizeof(host->real.knows));
	if (!host->wanted)
		return;
	read_keys(hosts, host->seen, &keys);
	host->kernel.self = host->real.self;
	host->kernel.useless = keys.generation;
}

void hosts_boot(struct hosts *hosts, unsigned int id)
{
	struct host *host = &hosts->host[id];

	if (host->up)
		return;
	/* Its new life ends the lease of the former one, or that ended before. */
	if (host->leased)
		end_lease(hosts, host);
	host->up = true;
	host->life = ++hosts->clock << 8 | id;
	host->leased = host->life;
	start_daemon(hosts, id);
}

void hosts_kill(struct hosts *hosts, unsigned int id)
{
	struct host *host = &hosts->host[id];

	if (!host->up || !host->daemon)
		return;
	host->daemon = false;
	host->real.generation = 0;
}

static void random_fault(struct hosts *hosts, uint8_t id)
{
	const struct faults *faults = &hosts->faults;
	const unsigned int what = draw(hosts, 1000);

	if (what < faults->death)
		hosts_die(hosts, id);
	else if (what < faults->death + faults->cut)
		hosts->host[id].cut = hosts->host[id].up;
	else if (what < faults->death + faults->cut + faults->kill)
		hosts_kill(hosts, id);
	else if (what >= 1000 - faults->withdrawal)
		hosts_withdraw(hosts, id);
}

/* Whatever else may happen to a host in its time. */
static void random_change(struct hosts *hosts, uint8_t id)
{
	struct host *host = &hosts->host[id];
	unsigned int i;

	switch (draw(hosts, 40)) {
	case 0:
		hosts_join(hosts, id);
		break;
	case 1:
		hosts_leave(hosts, id);
		break;
	case 2:
	case 3:
		hosts_boot(hosts, id);
		break;
	case 4:
	case 5:
		if (host->up && !host->daemon && !host->cut)
			start_daemon(hosts, id);
		break;
	case 6:
		/* The lease of who cannot keep it ends, armed or not... */
		if (host->leased && (!host->up || host->cut))
			end_lease(hosts, host);
		break;
	case 7:
		/* ... and who is cut off is reset. */
		if (host->cut)
			hosts_die(hosts, id);
		break;
	case 8:
		if (!hosts->n_pending)
			break;
		i = draw(hosts, hosts->n_pending);
		apply(hosts, hosts->pending[i].id, hosts->pending[i].life,
		      &hosts->pending[i].change);
		hosts->pending[i] = hosts->pending[--hosts->n_pending];
		break;
	}
}

void hosts_event(struct hosts *hosts)
{
	const uint8_t id = 1 + draw(hosts, HOSTS);
	struct host *host = &hosts->host[id];

	hosts->clock++;
	random_fault(hosts, id);
	random_change(hosts, id);
	if (host->up && host->daemon)
		look(hosts, id);
}

/* --- Stories --------------------------------------------------------------------- */

struct hosts *hosts_new(uint64_t seed, const struct faults *faults)
{
	struct hosts *hosts = calloc(1, sizeof(*hosts));

	assert_non_null(hosts);
	hosts->seed = seed;
	hosts->state = seed * 0x9e3779b97f4a7c15ULL + 1;
	hosts->revision = 1;
	if (faults)
		hosts->faults = *faults;
	return hosts;
}

void hosts_free(struct hosts *hosts)
{
	free(hosts);
}

bool hosts_settled(const struct hosts *hosts)
{
	uint64_t generation = 0;
	uint8_t id, other;

	for (id = 1; id <= HOSTS; id++) {
		const struct host *host = &hosts->host[id];

		if (host->leaves || (!host->up && host->leased))
			return false;
		if (!host->wanted)
			continue;
		if (!host->real.generation ||
		    (generation && generation != host->real.generation))
			return false;
		generation = host->real.generation;
		for (other = 1; other <= HOSTS; other++)
			if (!view_same(&host->real.knows[other],
				       &hosts->host[other].real.self))
				return false;
	}
	return true;
}

/* As hosts_event(), but nobody changes his mind. */
static void calm_event(struct hosts *hosts)
{
	const uint8_t id = 1 + draw(hosts, HOSTS);
	struct host *host = &hosts->host[id];

	hosts->clock++;
	if (host->cut)
		hosts_die(hosts, id);
	if (!host->up && host->leased)
		end_lease(hosts, host);
	if (host->up && !host->daemon)
		start_daemon(hosts, id);
	if (host->up)
		look(hosts, id);
}

void hosts_go_on(struct hosts *hosts, unsigned int events)
{
	for (events = draw(hosts, events); events; events--)
		calm_event(hosts);
}

void hosts_settle(struct hosts *hosts)
{
	const struct faults faults = hosts->faults;
	unsigned int i;

	memset(&hosts->faults, 0, sizeof(hosts->faults));
	for (i = 0; i < PATIENCE && !hosts_settled(hosts); i++)
		calm_event(hosts);
	must(hosts, hosts_settled(hosts), "nobody goes on");
	hosts->faults = faults;
}

void hosts_heal(struct hosts *hosts)
{
	uint8_t id;

	while (hosts->n_pending) {
		hosts->n_pending--;
		apply(hosts, hosts->pending[hosts->n_pending].id,
		      hosts->pending[hosts->n_pending].life,
		      &hosts->pending[hosts->n_pending].change);
	}
	for (id = 1; id <= HOSTS; id++)
		if (hosts->host[id].withdrew)
			hosts_die(hosts, id);
	hosts_settle(hosts);
	for (id = 1; id <= HOSTS; id++) {
		hosts_boot(hosts, id);
		hosts_join(hosts, id);
	}
	hosts_settle(hosts);
}

unsigned int hosts_recovered(const struct hosts *hosts)
{
	return hosts->recovered;
}
