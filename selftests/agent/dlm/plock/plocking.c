// SPDX-License-Identifier: GPL-2.0
/*
 * POSIX locks on three hosts, with the real server and the real store. The kernels
 * are played (host.c). Needs a cluster of three (scripts/cluster).
 *
 * usage: plocking SCENARIO [SEED]
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <sys/random.h>
#include <sys/stat.h>
#include "dlm/plock/journal.h"
#include "host.h"

#define HOSTS	3
#define SPACE	7
#define INODE	0x1234

static struct host hosts[HOSTS];
static uint64_t lives[PLOCKS_HOSTS];
static const char *name;
static int patience = 180;

static double now(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec + time.tv_nsec / 1e9;
}

/* Hear all kernels, for @ms at most. */
static void hear(int ms)
{
	struct pollfd fds[HOSTS];
	unsigned int i;

	for (i = 0; i < HOSTS; i++)
		fds[i] = (struct pollfd){ hosts[i].kernel, POLLIN, 0 };
	poll(fds, HOSTS, ms);
	for (i = 0; i < HOSTS; i++)
		host_hear(&hosts[i]);
}

/* Tell host @i who is there, as the main thread does: until it succeeds. */
static void tell(unsigned int i)
{
	double end = now() + patience;
	int error;

	while ((error = host_members(&hosts[i], name, SPACE, lives)))
		if (now() > end)
			die("plocks_members(): %s", strerror(-error));
}

static void begin(void)
{
	unsigned int i;

	mkdir("/run/paxos-plock", 0755);
	for (i = 0; i < HOSTS; i++) {
		host_begin(&hosts[i], i + 1);
		lives[i + 1] = hosts[i].life;
		host_start(&hosts[i]);
	}
	for (i = 0; i < HOSTS; i++)
		tell(i);
}

static struct op *ask(unsigned int host, unsigned int type, uint64_t owner,
		      uint64_t start, uint64_t end, bool ex, bool wait)
{
	const struct dlm_plock_info info = {
		.optype = type, .ex = ex, .wait = wait, .fsid = SPACE,
		.number = INODE, .start = start, .end = end, .owner = owner,
	};

	return host_ask(&hosts[host], &info);
}

static struct op *wait_for(unsigned int host, uint64_t owner, uint64_t start,
			   uint64_t end, bool ex)
{
	return ask(host, DLM_PLOCK_OP_LOCK, owner, start, end, ex, true);
}

/* What the process gets. */
static int result(struct op *op)
{
	double end = now() + patience;

	while (!op->done) {
		if (now() > end)
			die("request %u of %llx is not answered",
			    op->info.optype, (unsigned long long)op->info.owner);
		hear(100);
	}
	op->used = false;
	return op->info.rv;
}

static int lock(unsigned int host, uint64_t owner, uint64_t start, uint64_t end,
		bool ex)
{
	return result(ask(host, DLM_PLOCK_OP_LOCK, owner, start, end, ex,
			  false));
}

static int unlock(unsigned int host, uint64_t owner, uint64_t start,
		  uint64_t end)
{
	return result(ask(host, DLM_PLOCK_OP_UNLOCK, owner, start, end, false,
			  false));
}

/* Nothing is to happen: the only case in which time says something. */
static void still_waits(const struct op *op)
{
	double end = now() + 1;

	while (now() < end)
		hear(100);
	if (op->done)
		die("%llx has a lock that is not free (%d)",
		    (unsigned long long)op->info.owner, op->info.rv);
}

#define expect(what, value) do {					\
	int is_ = (what);						\
	if (is_ != (value))						\
		die("line %d: %s is %d, not %d", __LINE__, #what, is_,	\
		    (value));						\
} while (0)

/* --- Scenarios -------------------------------------------------------------- */

static void exclude(void)
{
	struct op *op;

	expect(lock(0, 1, 0, 99, true), 0);
	expect(lock(1, 1, 50, 50, false), -EAGAIN);
	expect(lock(1, 1, 100, WHOLE, true), 0);
	expect(lock(0, 2, 0, 0, true), -EAGAIN);
	expect(lock(0, 1, 10, 19, false), 0);
	expect(lock(2, 1, 10, 19, false), 0);
	expect(lock(2, 1, 9, 19, false), -EAGAIN);
	expect(unlock(0, 1, 0, 9), 0);
	expect(lock(2, 1, 9, 19, false), 0);
	op = ask(1, DLM_PLOCK_OP_GET, 1, 5, 30, true, false);
	expect(result(op), 1);
	expect(op->info.nodeid, 3);
	expect(op->info.ex, 0);
	expect(op->info.start, 9);
	expect(op->info.end, 19);
	expect(result(ask(1, DLM_PLOCK_OP_GET, 1, 0, 8, true, false)), 0);
	expect(lock(0, 1, 5, 4, true), -EINVAL);
	expect(result(ask(0, 9, 1, 0, 0, true, false)), -EINVAL);
}

static void wait_in_order(void)
{
	struct op *first, *second, *third;

	expect(lock(0, 1, 0, 9, true), 0);
	first = wait_for(1, 1, 0, 4, true);
	still_waits(first);
	second = wait_for(2, 1, 4, 9, true);
	still_waits(second);
	third = wait_for(0, 2, 9, 9, false);
	still_waits(third);
	expect(unlock(0, 1, 0, 9), 0);
	expect(result(first), 0);
	expect(result(third), 0);
	still_waits(second);
	expect(unlock(1, 1, 0, 9), 0);
	still_waits(second);
	ask(0, DLM_PLOCK_OP_UNLOCK, 2, 0, WHOLE, false, false)->used = false;
	expect(result(second), 0);
}

/* A signal comes while @op waits: later kernels ask the server to forget it. */
static int interrupt(unsigned int host, struct op *op)
{
	struct dlm_plock_info info = op->info;
	int rv;

	info.optype = 4;
	info.wait = 0;
	rv = result(host_ask(&hosts[host], &info));
	if (!rv)
		op->used = false;
	return rv;
}

/* A process that is killed, in both protocols; and a close amid waiting. */
static void be_killed(void)
{
	struct dlm_plock_info info;
	struct op *op, *other;

	expect(lock(0, 1, 0, 9, true), 0);
	host_abandon(&hosts[1], wait_for(1, 1, 0, 9, true));
	op = wait_for(1, 2, 0, 9, true);
	still_waits(op);
	expect(interrupt(1, op), 0);
	/* not one that waits */
	expect(interrupt(1, op), -ENOENT);
	op = wait_for(2, 1, 0, 9, true);
	other = wait_for(2, 2, 0, 9, true);
	still_waits(op);
	ask(2, DLM_PLOCK_OP_UNLOCK, 1, 0, 0, false, false);
	info = (struct dlm_plock_info){
		.optype = DLM_PLOCK_OP_UNLOCK, .flags = DLM_PLOCK_FL_CLOSE,
		.fsid = SPACE, .number = INODE, .owner = 1, .end = WHOLE,
	};
	host_ask(&hosts[2], &info);
	expect(result(op), 1);	/* FILE_LOCK_DEFERRED: it asks again */
	expect(unlock(0, 1, 0, 9), 0);
	expect(result(other), 0);
	expect(unlock(2, 2, 0, 9), 0);
	expect(lock(0, 1, 0, WHOLE, true), 0);
}

static void outlive_a_host(void)
{
	struct op *op, *late;

	expect(lock(2, 1, 0, 9, true), 0);
	op = wait_for(0, 1, 5, 5, true);
	late = wait_for(2, 2, 5, 5, true);
	still_waits(op);
	host_kill(&hosts[2]);
	still_waits(op);
	lives[3] = 0;
	tell(0);
	tell(1);
	expect(result(op), 0);
	expect(lock(1, 1, 0, 4, true), 0);
	expect(lock(1, 1, 5, 5, true), -EAGAIN);
	late->used = false;
	/* it comes back, and is another one */
	host_end(&hosts[2]);
	host_begin(&hosts[2], 3);
	host_start(&hosts[2]);
	lives[3] = hosts[2].life;
	tell(0);
	tell(1);
	tell(2);
	expect(lock(2, 1, 0, 9, true), -EAGAIN);
	expect(lock(2, 1, 6, 9, true), 0);
	host_gone(&hosts[2], SPACE);
	lives[3] = 0;
	tell(0);
	tell(1);
	expect(lock(0, 1, 6, 9, true), 0);
}

/* What was asked before, while and after it is down is answered, once. */
static void outlive_a_server(void)
{
	struct op *waits, *granted, *asks;

	expect(lock(0, 1, 0, 9, true), 0);
	expect(lock(1, 1, 20, 29, true), 0);
	waits = wait_for(1, 2, 0, 0, true);
	granted = wait_for(1, 3, 5, 5, true);
	still_waits(waits);
	host_kill(&hosts[1]);
	asks = ask(1, DLM_PLOCK_OP_LOCK, 4, 20, 20, true, false);
	expect(unlock(0, 1, 5, 5), 0);
	host_start(&hosts[1]);
	still_waits(asks);
	tell(1);
	expect(result(granted), 0);
	expect(result(asks), -EAGAIN);
	still_waits(waits);
	expect(lock(0, 1, 20, 20, true), -EAGAIN);
	expect(unlock(0, 1, 0, 9), 0);
	expect(result(waits), 0);
}

/* The server of host 1 has died, and the kernel had just given it @op. */
static void take_as_it_did(struct journal *journal, const struct op *op)
{
	struct journal_record *record = &journal->current;

	memset(record, 0, sizeof(*record));
	if (read(hosts[1].device, &record->info, sizeof(record->info)) < 0 ||
	    record->info.pid != op->info.pid)
		die("the kernel had another request");
	journal_set(record, JOURNAL_OPEN);
}

static void begin_again(struct journal *journal)
{
	journal_close(journal);
	host_start(&hosts[1]);
	tell(1);
}

static struct journal *kill_it(void)
{
	struct journal *journal;
	char error[256];

	host_kill(&hosts[1]);
	hear(0);
	if (journal_open(&journal, "/run/paxos-plock/2", hosts[1].life, error,
			 sizeof(error)))
		die("%s", error);
	return journal;
}

/* The moments at which a server can die that chance does not hit. */
static void die_at_any_moment(void)
{
	struct dlm_plock_info answer;
	struct journal *journal;
	struct op *op, *next;

	expect(lock(0, 1, 0, 9, true), 0);

	/* it has read a request, and done nothing */
	journal = kill_it();
	op = ask(1, DLM_PLOCK_OP_LOCK, 1, 20, 20, true, false);
	next = ask(1, DLM_PLOCK_OP_LOCK, 2, 0, 0, true, false);
	take_as_it_did(journal, op);
	begin_again(journal);
	expect(result(op), 0);
	expect(result(next), -EAGAIN);
	answer = next->info;

	/* it has said no, and the next request is there: yes would come too late */
	journal = kill_it();
	expect(unlock(0, 1, 0, 0), 0);
	next = ask(1, DLM_PLOCK_OP_LOCK, 3, 1, 1, true, false);
	journal->current.info = answer;
	journal_set(&journal->current, JOURNAL_ANSWERED);
	begin_again(journal);
	expect(result(next), -EAGAIN);
	expect((int)hosts[1].ignored, 1);
	expect(lock(0, 1, 0, 0, true), 0);

	/* it was about to read, but there was nothing */
	journal = kill_it();
	memset(&journal->current, 0, sizeof(journal->current));
	journal_set(&journal->current, JOURNAL_OPEN);
	begin_again(journal);
	expect(lock(1, 1, 21, 21, true), 0);

	/* it was about to let a request wait: that must not wait twice */
	journal = kill_it();
	op = wait_for(1, 2, 0, 0, true);
	take_as_it_did(journal, op);
	journal->current.ticket = ++journal->ticket;
	journal->waits[0] = journal->current;
	begin_again(journal);
	still_waits(op);
	expect(interrupt(1, op), 0);
	expect(unlock(0, 1, 0, 9), 0);
	expect(lock(0, 1, 0, 9, true), 0);
}

/* For PLOCK_DOUBT: no lock may come back that was given up. */
static void take_turns(void)
{
	unsigned int i;

	for (i = 0; i < 300; i++) {
		expect(lock(i % HOSTS, i, 0, 9, true), 0);
		expect(unlock(i % HOSTS, i, 0, 9), 0);
	}
}

/* Of an uncontended lock and unlock. The group may choose a few entries of its own. */
static void cost(void)
{
	uint64_t before, after;
	unsigned int i;
	double began;

	expect(lock(0, 2, 7, 7, true), 0);
	before = host_revision(&hosts[0]);
	began = now();
	for (i = 0; i < 100; i++) {
		expect(lock(1, 1, 0, 0, true), 0);
		expect(unlock(1, 1, 0, 0), 0);
	}
	began = now() - began;
	after = host_revision(&hosts[0]);
	printf("# 100 locks and unlocks: %llu transactions, %.1f ms each\n",
	       (unsigned long long)(after - before), began * 1000 / 200);
	if (after - before > 220)
		die("that is too many");
}

/* --- At random -------------------------------------------------------------- */

#define OWNERS	4	/* on each host */
#define BYTES	8

/* One thread each. What it has is certain from the answer until it asks again. */
struct process {
	struct op *op;
	bool unlocks;
	char has[BYTES];
};

static struct process processes[HOSTS * OWNERS];
static uint64_t seed;

/* splitmix64 (Steele, Lea, Flood 2014) */
static unsigned int draw(unsigned int below)
{
	uint64_t z = seed += 0x9e3779b97f4a7c15;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return (z ^ z >> 31) % below;
}

static void check(const struct process *process, unsigned int byte)
{
	unsigned int i;

	for (i = 0; i < HOSTS * OWNERS; i++) {
		const struct process *other = &processes[i];

		if (other != process && other->has[byte] &&
		    (other->has[byte] == 'x' || process->has[byte] == 'x'))
			die("byte %u belongs to two", byte);
	}
}

static void finish(struct process *process)
{
	const struct dlm_plock_info *info = &process->op->info;
	unsigned int i;

	process->op->used = false;
	process->op = NULL;
	if (process->unlocks ? info->rv : info->rv && info->rv != -EAGAIN)
		die("an answer of %d", info->rv);
	if (process->unlocks || info->rv)
		return;
	for (i = info->start; i <= info->end; i++) {
		process->has[i] = info->ex ? 'x' : 's';
		check(process, i);
	}
}

static bool holds(const struct process *process)
{
	unsigned int i;

	for (i = 0; i < BYTES; i++)
		if (process->has[i])
			return true;
	return false;
}

static void give_up(unsigned int i, unsigned int start, unsigned int end)
{
	memset(processes[i].has + start, 0, end - start + 1);
	processes[i].unlocks = true;
	processes[i].op = ask(i / OWNERS, DLM_PLOCK_OP_UNLOCK, i % OWNERS, start,
			      end, false, false);
}

/* Who waits holds nothing, so nobody waits for ever. */
static void act(unsigned int i)
{
	unsigned int start = draw(BYTES), end = start + draw(BYTES - start);
	struct process *process = &processes[i];
	bool has = holds(process), ex = draw(2), all = draw(2);
	unsigned int byte;

	if (has && draw(2)) {
		give_up(i, all ? 0 : start, all ? BYTES - 1 : end);
		return;
	}
	/* it may lose an exclusive one to a shared one from now on */
	for (byte = start; byte <= end && !ex; byte++)
		if (process->has[byte])
			process->has[byte] = 's';
	process->unlocks = false;
	process->op = ask(i / OWNERS, DLM_PLOCK_OP_LOCK, i % OWNERS, start, end,
			  ex, !has && draw(3));
}

static unsigned int settle(void)
{
	unsigned int i, open = 0;

	for (i = 0; i < HOSTS * OWNERS; i++) {
		struct process *process = &processes[i];

		if (process->op && process->op->done)
			finish(process);
		open += !!process->op;
	}
	return open;
}

/* Who has waited holds something then, and gives it up, too. */
static void free_all(void)
{
	double end = now() + patience;
	unsigned int i, open;

	do {
		if (now() > end)
			die("somebody waits for ever");
		hear(10);
		open = settle();
		for (i = 0; i < HOSTS * OWNERS; i++) {
			if (processes[i].op || !holds(&processes[i]))
				continue;
			give_up(i, 0, BYTES - 1);
			open++;
		}
	} while (open);
}

/* Two owners never have a byte at the same time, though servers are killed. */
static void at_random(void)
{
	unsigned int steps = getenv("PLOCK_STEPS") ?
				     atoi(getenv("PLOCK_STEPS")) : 1500;
	unsigned int i, kills = 0, who;

	printf("# seed %llu\n", (unsigned long long)seed);
	fflush(stdout);
	for (i = 0; i < steps; i++) {
		who = draw(HOSTS * OWNERS);
		if (!draw(100)) {
			host_kill(&hosts[who / OWNERS]);
			host_start(&hosts[who / OWNERS]);
			tell(who / OWNERS);
			kills++;
		}
		settle();
		if (!processes[who].op)
			act(who);
		hear(draw(4));
	}
	free_all();
	printf("# %u steps, %u servers killed, %llu answers came twice\n", steps,
	       kills, (unsigned long long)(hosts[0].ignored + hosts[1].ignored +
					   hosts[2].ignored));
	expect(lock(0, 9, 0, WHOLE, true), 0);
}

static void set_limit(const char *limit)
{
	char command[128];

	snprintf(command, sizeof(command),
		 "nsenter --net=/run/netns/paxos-1 paxosctl kv limit -t %ds %s",
		 patience, limit);
	expect(system(command), 0);
}

static void fill_the_store(void)
{
	struct op *op;

	expect(lock(0, 1, 0, 9, true), 0);
	op = wait_for(0, 2, 0, 9, true);
	/* requests are served in order, so @op is in the store after this one */
	expect(lock(0, 3, 10, 19, true), 0);
	set_limit("100");
	expect(lock(1, 1, 20, 29, true), -ENOLCK);
	/* neither trimming nor splitting makes the value shorter */
	expect(unlock(0, 3, 10, 11), 0);
	expect(unlock(0, 3, 14, 15), 0);
	expect(unlock(0, 1, 0, 9), 0);
	expect(result(op), 0);
	set_limit("64M");
}

static const struct {
	const char *name;
	void (*run)(void);
} scenarios[] = {
	{ "exclude", exclude },
	{ "wait", wait_in_order },
	{ "killed", be_killed },
	{ "host", outlive_a_host },
	{ "server", outlive_a_server },
	{ "moment", die_at_any_moment },
	{ "turns", take_turns },
	{ "full", fill_the_store },
	{ "cost", cost },
	{ "random", at_random },
};

int main(int argc, char **argv)
{
	unsigned int i, n = sizeof(scenarios) / sizeof(*scenarios);

	signal(SIGPIPE, SIG_IGN);
	for (i = 0; i < n && argc > 1; i++)
		if (!strcmp(scenarios[i].name, argv[1]))
			break;
	if (argc < 2 || i == n)
		die("usage: plocking SCENARIO [SEED]");
	if (argc > 2)
		seed = strtoull(argv[2], NULL, 0);
	else if (getrandom(&seed, 4, 0) != 4)
		seed = 1;
	if (getenv("PAXOS_PATIENCE"))
		patience = atoi(getenv("PAXOS_PATIENCE"));
	name = scenarios[i].name;
	begin();
	scenarios[i].run();
	for (i = 0; i < HOSTS; i++)
		host_end(&hosts[i]);
	return 0;
}
