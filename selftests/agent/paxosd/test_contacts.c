// SPDX-License-Identifier: GPL-2.0
/* Member 2 has lost its state. The host that its file calls member 1 is member 3 by now. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "agent.h"
#include "recovery/contacts.h"
#include "records.h"

static struct agent agent;

static void read_file(void)
{
	struct config *config = &agent.config;

	*config = (struct config){ .self = 2, .n_members = 2, .members = { { .id = 1 }, { .id = 2 } } };
	assert_null(address_parse(&config->members[0].address, "192.0.2.1:7400"));
	assert_null(address_parse(&config->members[0].heartbeat, "192.0.2.1:7401"));
	assert_null(address_parse(&config->members[1].address, "192.0.2.2:7400"));
	assert_null(address_parse(&config->members[1].heartbeat, "192.0.2.2:7401"));
	agent.contacts = 0;
}

static void test_a_host_with_a_new_id_replaces_its_former_one(void **state)
{
	union address senders[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	char path[] = "/tmp/paxos-contacts.XXXXXX", file[64];

	(void)state;
	agent.state.directory = open(mkdtemp(path), O_RDONLY | O_DIRECTORY);
	read_file();
	senders[3] = agent.config.members[0].heartbeat;
	senders[4] = agent.config.members[1].heartbeat;
	contacts_adopt(&agent, senders);
	assert_int_equal(contacts_save(&agent), 0);

	/* A file that has been corrected since then counts. */
	read_file();
	agent.config.members[0].id = 5;
	contacts_load(&agent);
	assert_int_equal(agent.config.members[0].id, 5);

	read_file();
	contacts_load(&agent);
	snprintf(file, sizeof(file), "%s/" CONTACTS_FILE, path);
	assert_int_equal(remove(file), 0);
	assert_int_equal(rmdir(path), 0);
	assert_int_equal(agent.config.n_members, 2);
	assert_int_equal(agent.config.members[0].id, 3);
	assert_int_equal(agent.config.members[1].id, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_host_with_a_new_id_replaces_its_former_one),
	};

	return cmocka_run_group_tests_name("contacts", tests, NULL, NULL);
}
