// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "admin.h"
#include "checks.h"
#include "history.h"
#include "machine/disk.h"
#include "machine/network.h"

#define ACTIONS_MAX 128
#define TABLES_MAX 16
#define ONE_OF(step, ...) ({						\
	static const uint64_t choices[] = { __VA_ARGS__ };		\
									\
	choices[pick(step, COUNT(choices))];				\
})

struct settings settings;
const char *life_only;
bool life_holders;
struct holder *holders;

static struct step plan[STEPS_MAX], founding;
static uint32_t chosen;
static unsigned int running[QUIET + 1];
static uint64_t calm_since;
static struct waiters step_ends;
static bool ended;

uint64_t pick_time(struct step *step, uint64_t most)
{
	const uint64_t scale = most >> pick(step, 64 - __builtin_clzll(most / MILLISECOND));

	return scale / 2 + pick(step, scale / 2) + 1;
}

uint64_t life_calm(void)
{
	return running[FAULT] ? 0 : world_now - calm_since;
}

static void draw_machine(struct step *step)
{
	const uint64_t latency = ONE_OF(step, 100, 500, 2000, 8000) * MICROSECOND;
	struct host *host;

	network.delay = ONE_OF(step, 30, 100, 100, 1000, 10000) * MICROSECOND;
	network.jitter = network.delay * pick(step, 3) / 2;
	network.duplicate_one_in = ONE_OF(step, 0, 0, 300);
	for (host = &hosts[1]; host <= &hosts[HOSTS_MAX]; host++) {
		host->number = host - hosts;
		host->jitter = ONE_OF(step, 5, 50, 500) * MICROSECOND;
		host->stall_one_in = ONE_OF(step, 0, 0, 2000);
		host->product = pick(step, UINT64_MAX);
		host->disk = disk_new();
		host->disk->latency = latency * (1 + pick(step, 2));
		host->disk->direct = pick(step, 2);
		host->disk->capacity = settings.capacity;
	}
}

static void draw_settings(struct step *step)
{
	static const char *const sizes[] = {
		"",
		"Memory = 1M\nSnapshotAfter = 1M\nWindow = 16\nLogSize = 32\n",
		"Memory = 1M\nSnapshotAfter = 1M\nWindow = 16\nLogSize = 64\nSnapshotsKept = 1\n",
		"Memory = 1M\nSnapshotAfter = 1M\nWindow = 64\nLogSize = 256\nTransferRate = 1M\n",
		"Memory = 1M\nWindow = 32\nLogSize = 128\n",
	};
	const unsigned int members = ONE_OF(step, 1, 2, 3, 3, 3, 3, 4, 5);

	settings.sizes = sizes[pick(step, 8) ? 1 + pick(step, COUNT(sizes) - 1) : 0];
	settings.capacity = settings.sizes[0] ? ONE_OF(step, 8, 8, 12, 24) << 20 : 20ULL << 30;
	if (strstr(settings.sizes, "TransferRate") && pick(step, 2)) {
		settings.ballast = 80;
		settings.capacity = 32 << 20;
	}
	settings.founders = pick(step, 3) ? members : 1;
	settings.newcomers = members - settings.founders;
	settings.think = ONE_OF(step, 100, 200, 400, 1500) * MILLISECOND;
	settings.value_size = ONE_OF(step, 100, 3000, 3000, 20000);
	settings.one_file = pick(step, 3);
	settings.manual = !pick(step, 5);
	settings.batches = pick(step, 3);
	settings.default_encryption = !pick(step, 3);
}

static bool is_named(const struct action *action)
{
	char *names = strdupa(life_only), *name;

	while ((name = strsep(&names, ",")))
		if (strstr(action->name, name))
			return true;
	return false;
}

void holder_add(struct holder *holder)
{
	struct holder **link = &holders;

	while (*link)
		link = &(*link)->next;
	*link = holder;
}

static bool has_named(const struct action *action)
{
	for (; life_only && action && action->name; action++)
		if (is_named(action))
			return true;
	return false;
}

static void draw_holders(struct step *step)
{
	struct holder *holder;

	settings.holders = !pick(step, 3) || life_holders;
	for_each_holder(holder)
		settings.holders |= has_named(holder->actions);
	for_each_holder(holder)
		do
			holder->used = settings.holders && (!holder->draw || holder->draw(step));
		while (!holder->used && has_named(holder->actions));
}

/* Each seed has its own subset of the actions, so that those few meet each other often. */
static void draw_plan(struct step *seed)
{
	const struct action *tables[TABLES_MAX] = { faults, runbooks }, *action;
	const struct action *enabled[ACTIONS_MAX * 8];
	const unsigned int overlap = pick(seed, 4), interruption = pick(seed, 3);
	const unsigned int share = 2 + pick(seed, 3);
	unsigned int i, weight, n = 0, n_tables = 2;
	const struct holder *holder;
	struct step *step;

	for_each_holder(holder)
		if (holder->used && holder->actions)
			tables[n_tables++] = holder->actions;
	for (i = 0; i < n_tables || n < 8; i++) {
		for (action = tables[i % n_tables]; action->name; action++)
			if (life_only ? is_named(action) : !pick(seed, share))
				for (weight = action->weight; weight--;)
					enabled[n++] = action;
		if (life_only && i == n_tables - 1 && !n)
			fail("no fault or runbook has such a name: %s", life_only);
	}
	for (step = plan; step < plan + STEPS_MAX; step++) {
		step->action = enabled[pick(seed, n)];
		step->random = pick(seed, UINT64_MAX);
		step->overlaps = pick(seed, 4) < overlap;
		step->interrupted = pick(seed, 4) < interruption;
		step->gap = pick_time(seed, 4 * SECOND);
	}
	founding.random = pick(seed, UINT64_MAX);
	founding.interrupted = pick(seed, 4) < interruption;
}

static unsigned int steps_running(void)
{
	return running[FAULT] + running[OPERATION] + running[SOLE] + running[QUIET];
}

static bool may_begin(enum company company)
{
	if (company == QUIET || running[QUIET])
		return !steps_running();
	if (company == FAULT)
		return running[FAULT] < 3;
	return !running[SOLE] && running[OPERATION] < (company == SOLE ? 1 : 3);
}

static void await_turn(enum company company)
{
	while (!may_begin(company)) {
		task_watch(&step_ends);
		task_block(FOREVER);
	}
}

void faults_suspend(void)
{
	running[QUIET]++;
	while (running[FAULT]) {
		task_watch(&step_ends);
		task_block(FOREVER);
	}
}

void faults_resume(void)
{
	running[QUIET]--;
	waiters_wake(&step_ends);
}

static void step_run(void *context)
{
	struct step *step = context;
	const struct action *action = step->action;

	if (action->company == QUIET)
		check_fine();
	if (action->run(step)) {
		reached(action->name);
		report->steps++;
	}
	if (!--running[action->company] && action->company == FAULT)
		calm_since = world_now;
	waiters_wake(&step_ends);
}

static bool is_possible(const struct action *action)
{
	return (machine_is_simulated || !action->simulated) && !(action->freezes && settings.never_paused);
}

static void life_main(void *context)
{
	struct step *step;
	struct node *node;

	admin_begin();
	cluster_found(&founding);
	for (step = plan; step < plan + STEPS_MAX; step++) {
		if (!(chosen >> (step - plan) & 1) || !is_possible(step->action))
			continue;
		await_turn(step->action->company);
		running[step->action->company]++;
		task_start(NULL, step_run, step);
		if (!step->overlaps)
			await_turn(QUIET);
		task_sleep(step->gap);
	}
	await_turn(QUIET);
	check_fine();
	check_clients();
	check_minority(&founding);
	check_fine();
	fault_link(&founding);
	cluster_reboot_in_turn(&founding);
	check_fine();
	check_data();
	history_check();
	for_each_node(node)
		host_cut_power(node->host);
	ended = true;
}

static void prepare_snapshots(void)
{
	const struct step *step;
	struct host *host;

	for (step = plan; step < plan + STEPS_MAX; step++)
		for (host = &hosts[1]; host <= &hosts[HOSTS_MAX]; host++)
			host->revertible |= step->action->reverts && is_possible(step->action);
}

uint64_t life_run(uint64_t seed, uint32_t steps)
{
	struct step step = { .random = seed };

	draw_seed(pick(&step, UINT64_MAX));
	draw_settings(&step);
	draw_machine(&step);
	draw_holders(&(struct step){ .random = ~seed });
	draw_plan(&step);
	prepare_snapshots();
	chosen = steps;
	task_start(NULL, life_main, NULL);
	return alarms_run(&ended);
}
