// SPDX-License-Identifier: GPL-2.0
/* Member 1 has lost the end of its log, and with it that member 3 was added. It knows member 2. */
#include "agent.h"
#include "records.h"
#include "sync/repair/peers.h"
#include "peer/route.h"

#define BALLOT	(5 << 8 | 2)
#define REMOVED	4	/* a former member that does not know it */

static unsigned int beats;	/* members whose heartbeats wait in the socket */

typeof(netlink_open) __wrap_netlink_open;
int __wrap_netlink_open(struct netlink *netlink)
{
	(void)netlink;
	return 0;
}

/* Member N is at port N. */
typeof(route_receive) __wrap_route_receive;
int __wrap_route_receive(int fd, const struct heartbeat_filter *filter, struct heartbeat *heartbeat,
			 union address *from)
{
	(void)fd;
	(void)filter;
	if (!beats)
		return -1;
	heartbeat->from = __builtin_ffs(beats);
	beats &= beats - 1;
	assert_null(address_parse(from, "192.0.2.1:7401"));
	address_set_port(from, heartbeat->from);
	return HEARTBEAT_FINE;
}

typeof(connection_open) __wrap_connection_open;
enum end __wrap_connection_open(struct log_client *client)
{
	const uint8_t id = client->learn.from;

	assert_int_not_equal(id, REMOVED);
	return (client->address ? address_port(client->address) : 2) == id ? END_DONE : END_SOURCE;
}

typeof(connection_greet) __wrap_connection_greet;
enum end __wrap_connection_greet(struct log_client *client)
{
	(void)client;
	return END_DONE;
}

typeof(connection_send) __wrap_connection_send;
enum end __wrap_connection_send(struct log_client *client, uint8_t type, uint32_t length)
{
	(void)client;
	(void)length;
	assert_int_equal(type, FRAME_HOW_FAR);
	return END_DONE;
}

typeof(connection_receive) __wrap_connection_receive;
enum end __wrap_connection_receive(struct log_client *client, struct frame *frame)
{
	const struct frame_reach reach = {
		.promised = BALLOT, .leads = client->learn.from == 2 ? BALLOT : 0,
		.commit = 9, .highest = 9, .epoch = 2, .members = 7, .voters = 7, .q1 = 2,
	};
	uint8_t *payload = frame_payload(client->buffer);

	*frame = (struct frame){ FRAME_REACH, frame_put_reach(payload, &reach), payload };
	return END_DONE;
}

static const char *ask_twice(bool mute)
{
	static struct peers peers;
	struct wal_reach reach = { 0 };
	const char *why;

	process.config.self = 1;
	process.standby = mute;
	beats = 1 << (2 - 1) | 1 << (3 - 1) | 1 << (REMOVED - 1);
	assert_int_equal(peers_open(&peers), 0);
	peers.placed = 1 << (2 - 1);
	peers.members = peers.placed;
	peers_bound(&peers, &reach);
	why = peers_bound(&peers, &reach);
	peers_close(&peers);
	return why;
}

static void test_unknown_member_is_found_by_its_heartbeats(void **state)
{
	(void)state;
	assert_null(ask_twice(true));
}

static void test_heartbeats_of_a_running_agent_are_left_alone(void **state)
{
	(void)state;
	assert_string_equal(ask_twice(false), "not all other members answer");
	assert_int_not_equal(beats, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_unknown_member_is_found_by_its_heartbeats),
		cmocka_unit_test(test_heartbeats_of_a_running_agent_are_left_alone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
