// SPDX-License-Identifier: GPL-2.0
/*
 * A disk that went back in time has lost votes. The others know how far it was, so its member
 * does not vote again. Without AutoReplace, it then waits for a person.
 */

#include "machine/firewall.h"
#include "members.h"

#define COPY	"/var/backups/state"
#define NEWER	"/var/backups/newer"
#define WITNESS	(1 << 18 | 1 << 19)	/* the question and its answer */

/* An election would add votes that the copies lack. */
static void begin(void)
{
	settings.manual = true;
	found_without_elections(3);
	fill(1, 20, 100);
}

static void keep(unsigned int host)
{
	power_off(host);
	tree_copy(&hosts[host], STATE, &hosts[host], COPY);
}

static void put_back(unsigned int host)
{
	power_off(host);
	NODE(host)->wounded = true;
	tree_copy(&hosts[host], COPY, &hosts[host], STATE);
}

static void starts_mute(unsigned int host)
{
	LOGS(host, "or run paxosctl rejoin -c", agent_refuses(host, "went back in time"));
}

/* Both others know of the records that it loses. */
static void third_goes_back(void)
{
	uint64_t lsn;

	begin();
	keep(3);
	power_on(3);
	fill(1, 20, 100);
	check_same_logs();
	lsn = state(3, "lsn");
	UNTIL(member_state(1, 3, "durable") >= lsn && member_state(2, 3, "durable") >= lsn);
	put_back(3);
}

SCENARIO(an_older_copy_is_noticed_everywhere_and_stays_mute)
{
	third_goes_back();
	starts_mute(3);
	CHECK(is(3, "wait", "forgot") && shows(3, "waits: the disk of this member went back in time"));
	for (unsigned int host = 1; host <= 2; host++) {
		UNTIL(shows(host, "the disk of member 3 went back in time"));
		REFUSED(1, "member 3 has lost votes", host, "paxosctl status --check");
		UNTIL(logged(host, "disk of member 3 went back in time"));
	}
	starts_mute(3);
	ON(2, "paxosctl propose without-it");
	power_off(2);
	REFUSED(2, "no quorum", 1, "paxosctl propose -t 1s nobody-helps");
}

SCENARIO(newer_files_mend_one_member_and_another_is_replaced)
{
	third_goes_back();
	starts_mute(3);
	keep(2);
	power_on(2);
	INSIST(1, "paxosctl propose more");
	power_off(2);
	tree_copy(&hosts[2], STATE, &hosts[2], NEWER);
	put_back(2);
	starts_mute(2);
	tree_copy(&hosts[2], NEWER, &hosts[2], STATE);
	agent_refuses(2, "paxosctl group del 1");
	ON(2, "paxosctl group del 1");
	start_agent(2);
	INSIST(1, "paxosctl propose with-the-newer-files");
	UNTIL(!shows(1, "member 2 went back"));

	set_up_learner(4, 4);
	UNTIL(is(4, "state", "running"));
	ON(1, "paxosctl member replace 3 4 10.77.0.4:7400");
	CHECK(!shows(1, "went back in time"));
	NODE(3)->role = SPARE;
	check_same_logs();
	check_reboots();
}

SCENARIO(a_member_that_starts_alone_waits_for_a_quorum)
{
	begin();
	for (unsigned int host = 1; host <= 3; host++)
		power_off(host);
	start_agent(2);
	CHECK(is(2, "wait", "witness"));
	REFUSED(2, "is waiting for the others", 2, "paxosctl status");
	power_on(3);
	campaign(2);
	ON(2, "paxosctl propose two-are-enough");
	power_on(1);
	check_same_logs();
}

SCENARIO(members_that_all_go_back_to_the_same_moment_go_on)
{
	unsigned int host;

	begin();
	task_sleep(2 * SECOND);
	for (host = 1; host <= 3; host++)
		keep(host);
	for (host = 1; host <= 3; host++)
		power_on(host);
	campaign(1);
	ON(1, "paxosctl bench put -n 20 -p 1");
	for (host = 1; host <= 3; host++) {
		put_back(host);
		NODE(host)->wounded = false;
	}
	for (host = 1; host <= 3; host++)
		power_on(host);
	campaign(3);
	fill(3, 1, 100);
	check_same_logs();
}

SCENARIO(what_a_member_has_heard_outlasts_its_reboot)
{
	begin();
	keep(3);
	power_on(3);
	UNTIL(is(3, "wait", "none"));
	fill(3, 20, 100);
	check_same_logs();
	/* The agent notes it when its disk is idle, and leaves it to the kernel to write that back. */
	task_sleep(4 * SECOND);
	disk_sync_all(hosts[1].disk);
	power_off(1);
	power_off(2);
	put_back(3);
	power_on(1);
	starts_mute(3);
}

/* It learns while nobody can tell it, and then its host restarts. */
SCENARIO(learning_does_not_make_up_for_votes)
{
	third_goes_back();
	firewall.lost_types[3] = WITNESS;
	power_on(3);
	fill(1, 20, 100);
	UNTIL(!strcmp(look(NODE(3), "paxosctl log")->out.text, look(NODE(1), "paxosctl log")->out.text));
	CHECK(is(3, "wait", "witness"));
	power_off(3);
	firewall.lost_types[3] = 0;
	check_same_logs();
	starts_mute(3);
}

static bool anyone_logged(const char *pattern)
{
	return logged(1, pattern) || logged(3, pattern) || logged(6, pattern);
}

/* Both have the address. If the original has written something since, the copy lacks it. */
SCENARIO(a_clone_beside_the_original_is_noticed)
{
	begin();
	power_off(3);
	node_clone(NODE(6), NODE(3), true);
	NODE(3)->wounded = true;
	start_agent(3);
	network.precedence[6] = 1;
	node_switch_on(NODE(6));
	UNTIL(anyone_logged("another host with this one's address") ||
	      anyone_logged("two hosts take part as member 3") || anyone_logged("disk of member 3 went back"));
}

/* Member 3 writes on while 2 is away, so it is far beyond the record that it started with. */
SCENARIO(a_late_witness_accuses_no_healthy_member)
{
	uint64_t lsn;

	found_without_elections(3);
	power_off(2);
	power_off(3);
	power_on(3);
	campaign(1);
	fill(1, 20, 100);
	firewall.lost_types[2] = WITNESS;
	power_on(2);
	UNTIL(!strcmp(look(NODE(2), "paxosctl log")->out.text, look(NODE(1), "paxosctl log")->out.text));
	task_sleep(SECOND);
	CHECK(is(2, "wait", "witness"));
	firewall.lost_types[2] = 0;
	check_same_logs();
	fill(3, 1, 100);
	lsn = state(3, "durable");
	UNTIL(noted_of(2, 3) >= lsn);
	CHECK(is(3, "state", "running"));
}

/* Only member 1 knows that member 3 has voted so often since its copy. */
static void third_votes_unseen_by_second(unsigned int votes)
{
	found_without_elections(3);
	power_off(2);
	keep(3);
	power_on(3);
	campaign(1);
	while (votes--)
		INSIST(1, "paxosctl propose lost");
}

SCENARIO(an_agent_keeps_what_was_heard_and_gets_a_lost_file_back_from_the_kernel)
{
	uint64_t lsn;

	third_votes_unseen_by_second(10);
	lsn = state(3, "durable");
	UNTIL(noted_of(1, 3) >= lsn);
	power_off(3);
	kill_agent(1);
	start_agent(1);
	task_sleep(SECOND);
	CHECK(lsn && noted_of(1, 3) >= lsn);
	lsn = noted_of(1, 3);
	kill_agent(1);
	tree_remove(&hosts[1], STATE "/heard");
	start_agent(1);
	UNTIL(noted_of(1, 3) >= lsn);
}

/* Member 3 starts from its old disk, and votes so many times before it hears member 1. */
static void third_returns_unseen(unsigned int votes)
{
	put_back(3);
	host_isolate(&hosts[1], 1);
	power_on(2);
	power_on(3);
	campaign(2);
	while (votes--)
		INSIST(2, "paxosctl propose since");
	/* A witness that comes late cannot prevent that. */
	for (unsigned int host = 1; host <= 3; host++)
		allow_divergence(host);
	host_isolate(&hosts[1], -1);
	UNTIL(is(3, "wait", "forgot"));
	UNTIL(logged(3, "went back in time*has voted since"));
	UNTIL(logged(1, "disk of member 3 went back in time"));
}

/* By then it has written more records than it had lost. */
SCENARIO(a_late_witness_stops_a_member_with_an_old_disk_for_good)
{
	third_votes_unseen_by_second(10);
	third_returns_unseen(40);
	UNTIL(NODE(3)->refused);
	boot_without_agent(3);
	LOGS(3, "went back in time*has voted since", service_start(NODE(3)));
	UNTIL(NODE(3)->refused);
}

/* The newer files would pass every witness, and lack the votes cast since. */
SCENARIO(and_one_that_has_written_less_than_it_lost)
{
	third_votes_unseen_by_second(40);
	third_returns_unseen(1);
}
