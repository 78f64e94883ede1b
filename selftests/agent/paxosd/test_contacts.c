// SPDX-License-Identifier: GPL-2.0
/* Member 2 has lost its state, and its file is outdated. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "agent.h"
#include "membership/admission/contacts.h"
#include "records.h"

static void read_file(unsigned int n)
{
	struct config_member *member = process.config.members;
	char text[32];
	uint8_t id;

	process.config = (struct config){ .self = 2, .n_members = n };
	for (id = 1; id <= n; id++, member++) {
		member->id = id;
		snprintf(text, sizeof(text), "192.0.2.%u:7400", id);
		assert_null(address_parse(&member->address, text));
		member->heartbeat = member->address;
		address_set_port(&member->heartbeat, 7401);
	}
	membership.contacts = 0;
}

static void test_a_host_with_a_new_id_replaces_its_former_one(void **state)
{
	union address senders[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	char path[] = "/tmp/paxos-contacts.XXXXXX", file[64];

	(void)state;
	storage.state.directory = open(mkdtemp(path), O_RDONLY | O_DIRECTORY);
	read_file(2);
	senders[3] = process.config.members[0].heartbeat;
	senders[4] = process.config.members[1].heartbeat;
	contacts_adopt(senders);
	assert_int_equal(contacts_save(), 0);

	/* A file that has been corrected since then counts. */
	read_file(2);
	process.config.members[0].id = 5;
	contacts_load();
	assert_int_equal(process.config.members[0].id, 5);

	read_file(2);
	contacts_load();
	snprintf(file, sizeof(file), "%s/" CONTACTS_FILE, path);
	assert_int_equal(remove(file), 0);
	assert_int_equal(rmdir(path), 0);
	assert_int_equal(process.config.n_members, 2);
	assert_int_equal(process.config.members[0].id, 3);
	assert_int_equal(process.config.members[1].id, 2);
}

/* As after a recovery, when the same hosts joined in another order. */
static void test_hosts_may_have_swapped_their_ids(void **state)
{
	static const uint8_t ids[] = { 1, 3, 4, 5 };
	union address senders[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	char path[] = "/tmp/paxos-contacts.XXXXXX";
	unsigned int order, used, host, i;

	(void)state;
	storage.state.directory = open(mkdtemp(path), O_RDONLY | O_DIRECTORY);
	for (order = 0; order < 256; order++) {
		read_file(5);
		for (used = 0, i = 0; i < 4; i++) {
			host = order >> 2 * i & 3;
			used |= 1 << host;
			senders[ids[i]] = config_member(&process.config, ids[host])->heartbeat;
		}
		if (used != 15)
			continue;
		contacts_adopt(senders);
		assert_int_equal(contacts_save(), 0);
		read_file(5);
		contacts_load();
		assert_int_equal(state_remove(&storage.state, CONTACTS_FILE), 0);
		for (i = 0; i < 4; i++)
			assert_true(address_same(&config_member(&process.config, ids[i])->heartbeat,
						 &senders[ids[i]]));
	}
	assert_int_equal(rmdir(path), 0);
}

static void test_a_host_may_have_the_former_id_of_another(void **state)
{
	union address senders[PAXOS_NL_MEMBERS_MAX + 1] = { 0 };
	char path[] = "/tmp/paxos-contacts.XXXXXX";

	(void)state;
	storage.state.directory = open(mkdtemp(path), O_RDONLY | O_DIRECTORY);
	read_file(3);
	senders[3] = process.config.members[0].heartbeat;
	senders[4] = process.config.members[2].heartbeat;
	contacts_adopt(senders);
	assert_int_equal(contacts_save(), 0);
	read_file(3);
	contacts_load();
	assert_int_equal(state_remove(&storage.state, CONTACTS_FILE) ?: rmdir(path), 0);
	assert_null(config_member(&process.config, 1));
	assert_true(address_same(&config_member(&process.config, 3)->heartbeat, &senders[3]));
	assert_true(address_same(&config_member(&process.config, 4)->heartbeat, &senders[4]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_host_with_a_new_id_replaces_its_former_one),
		cmocka_unit_test(test_hosts_may_have_swapped_their_ids),
		cmocka_unit_test(test_a_host_may_have_the_former_id_of_another),
	};

	return cmocka_run_group_tests_name("contacts", tests, NULL, NULL);
}
