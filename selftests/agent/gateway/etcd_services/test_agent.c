// SPDX-License-Identifier: GPL-2.0
/* The methods that need paxosd or the group's status. Both are faked here. */
#include <errno.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>
#include "client.h"
#include "gateway/backup/backup.h"
#include "gateway/etcd/answer.h"
#include "gateway/etcd/move_leader.h"
#include "gateway/etcd/privileged.h"
#include "gateway/etcd/snapshot.h"
#include "gateway/gateway.h"
#include "gateway/net/wire.h"
#include "gateway/store/group.h"
#include "gateway/store/leader.h"
#include "gateway/store/store.h"
#include "member/control_snapshot.h"
#include "member/lease_times.h"

/* What the kernel says of the group, and to a transfer. */
static struct status {
	uint64_t ballot, promised;
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	uint8_t leader, wait;
	int transfer;
} status;
static struct group group;
static uint8_t request[256];

/* What the agent does. @batches: questions about leases that it got. */
static struct {
	uint64_t slot;
	size_t size;
	bool fails;
	unsigned int batches;
} agent;
static bool hurried;	/* timers fire at once */

__typeof__(netlink_open) __wrap_netlink_open;
int __wrap_netlink_open(struct netlink *netlink)
{
	memset(netlink, 0, sizeof(*netlink));
	return 0;
}

__typeof__(netlink_begin) __wrap_netlink_begin;
struct nlmsghdr *__wrap_netlink_begin(struct netlink *netlink, uint8_t cmd, uint32_t id)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(request);

	mnl_nlmsg_put_extra_header(message, GENL_HDRLEN);
	return message;
}

__typeof__(netlink_ask) __wrap_netlink_ask;
int __wrap_netlink_ask(struct netlink *netlink, netlink_visit visit, void *context)
{
	return status.transfer;
}

__typeof__(netlink_send) __wrap_netlink_send;
int __wrap_netlink_send(struct netlink *netlink)
{
	return 0;
}

__typeof__(netlink_receive) __wrap_netlink_receive;
int __wrap_netlink_receive(struct netlink *netlink, netlink_visit visit, void *context)
{
	const struct nlattr *attrs[PAXOS_A_MAX + 1] = { NULL }, *attr;
	struct nlmsghdr *message = (struct nlmsghdr *)request;

	mnl_attr_put(message, PAXOS_A_CLUSTER, sizeof(status.cluster), status.cluster);
	mnl_attr_put_u64(message, PAXOS_A_BALLOT, status.ballot);
	mnl_attr_put_u64(message, PAXOS_A_PROMISED, status.promised);
	mnl_attr_put_u8(message, PAXOS_A_SELF, 1);
	mnl_attr_put_u8(message, PAXOS_A_LEADER, status.leader);
	mnl_attr_put_u8(message, PAXOS_A_WAIT, status.wait);
	netlink_for_each(attr, message)
		attrs[netlink_type(attr)] = attr;
	return visit(context, message, attrs);
}

__typeof__(store_group) __wrap_store_group, __wrap_store_group_now;
const struct group *__wrap_store_group(struct store *store)
{
	group.number = 1;
	assert_int_equal(group_read(&group, NULL, NULL, 0), 0);
	return &group;
}

const struct group *__wrap_store_group_now(struct store *store)
{
	return __wrap_store_group(store);
}

__typeof__(sd_event_add_time_relative) __wrap_sd_event_add_time_relative,
	__real_sd_event_add_time_relative;
int __wrap_sd_event_add_time_relative(sd_event *event, sd_event_source **source,
				      clockid_t clock, uint64_t us, uint64_t accuracy,
				      sd_event_time_handler_t fire, void *context)
{
	return __real_sd_event_add_time_relative(event, source, clock, hurried ? 0 : us,
						 1, fire, context);
}

__typeof__(sd_event_source_set_time) __wrap_sd_event_source_set_time,
	__real_sd_event_source_set_time;
int __wrap_sd_event_source_set_time(sd_event_source *source, uint64_t us)
{
	return __real_sd_event_source_set_time(source, 0);
}

__typeof__(sd_event_source_set_time_relative) __wrap_sd_event_source_set_time_relative;
int __wrap_sd_event_source_set_time_relative(sd_event_source *source, uint64_t us)
{
	return sd_event_source_set_time(source, 0);
}

__typeof__(control_take_snapshot) __wrap_control_take_snapshot;
int __wrap_control_take_snapshot(uint32_t id, const struct control_wait *wait,
				 struct control_snapshot *answer, char *error,
				 size_t size)
{
	*answer = (struct control_snapshot){ .slot = agent.slot };
	snprintf(error, size, "no agent");
	return -agent.fails;
}

__typeof__(control_open_snapshot) __wrap_control_open_snapshot;
int __wrap_control_open_snapshot(const struct control_snapshot *answer, char *error,
				 size_t size)
{
	const int fd = memfd_create("snapshot", 0);

	return pwrite(fd, "x", 1, agent.size - 1) == 1 ? fd : -1;
}

/* Lease 1 has ended, the leader does not know 2, and the others have ID seconds. */
__typeof__(control_ask_leases) __wrap_control_ask_leases;
int __wrap_control_ask_leases(uint32_t id, const struct control_leases *asked,
			      unsigned int n, __le64 answers[])
{
	uint32_t lease;

	agent.batches++;
	while (n--) {
		lease = le64toh(asked->questions[n].lease);
		answers[n] = htole64(lease == 1 ? LEASE_ENDED :
				     lease == 2 ? LEASE_UNKNOWN : lease * 1000);
	}
	return -agent.fails;
}

static void turn(void)
{
	kernel_run();
	sd_event_run(call_gateway(NULL)->event, 1000);
}

/* What a call is told until it ends, without its revision. */
static const char *outcome(struct call *call)
{
	const char *said;

	while (!call->ended)
		turn();
	said = client_said(call);
	client_end(call);
	return said[0] == '@' ? said + strcspn(said, " ;") : said;
}

static int reset(void **state)
{
	status = (struct status){ .leader = 1 };
	group = (struct group){ .number = 0 };
	agent.slot = UINT32_MAX;
	agent.size = 3 * BACKUP_PIECE;
	agent.fails = false;
	agent.batches = 0;
	hurried = false;
	call_gateway(NULL)->settings.snapshot = SETTING_YES;
	privileged_allow(&call_gateway(NULL)->settings);
	return 0;
}

static uint64_t term(uint8_t leader, uint64_t ballot, uint64_t promised)
{
	status.leader = leader;
	status.ballot = ballot;
	status.promised = promised;
	return store_group(NULL)->term;
}

static void the_term_follows_the_leader(void **state)
{
	/* After a restart, only the promise is known. */
	assert_int_equal(term(0, 0, 0x501), 0x501);
	assert_int_equal(term(2, 0x502, 0x502), 0x502);
	assert_int_equal(term(2, 0x502, 0x503), 0x502);
	assert_int_equal(term(3, 0x503, 0x503), 0x503);
	assert_int_equal(term(0, 0, 0), 0x503);
	status.cluster[0]++;
	assert_int_equal(term(1, 0x201, 0x201), 0x201);
	status.cluster[PAXOS_CLUSTER_SIZE - 1]++;
	assert_int_equal(term(1, 0x101, 0x101), 0x101);
	status.wait = PAXOS_NL_WAIT_QUORUM;
	assert_int_equal(store_group(NULL)->leader, 0);
}

static void the_cluster_id_is_the_first_8_bytes(void **state)
{
	memcpy(status.cluster, "0123456789abcdef", sizeof(status.cluster));
	assert_int_equal(answer_header(call_gateway(NULL), 1)->cluster_id, 0x3031323334353637);
}

static struct call *move(uint64_t target)
{
	return client_call("MoveLeader", &(struct api_move_leader_request){ target });
}

static void move_leader_waits_for_the_new_leader(void **state)
{
	struct call *call;
	int i;

	hurried = true;
	call = move(2);
	status.leader = 0;
	for (i = 0; i < 5; i++)
		turn();
	assert_false(call->ended);
	status.leader = 2;
	assert_string_equal(outcome(call), ";");
	assert_string_equal(outcome(move(3)), "9 etcdserver: not leader;");
	status.leader = 1;
	assert_string_equal(outcome(move(258)), "9 etcdserver: bad leader transferee;");
	assert_non_null(strstr(outcome(move(2)), "leader transfer took too long"));
	client_end(move(2));
	turn();
}

/* What a client has got of a snapshot. */
struct copy {
	crypto_hash_sha256_state hash;
	uint64_t size, announced;
	bool verified;
};

static void take_blob(struct call *call, const void *message)
{
	const struct api_snapshot_response *response = message;
	const struct bytes blob = response->blob;
	struct copy *copy = call->taker;
	uint8_t hash[crypto_hash_sha256_BYTES];

	if (blob.length == sizeof(hash)) {
		crypto_hash_sha256_final(&copy->hash, hash);
		copy->verified = !memcmp(hash, blob.at, sizeof(hash));
		return;
	}
	crypto_hash_sha256_update(&copy->hash, blob.at, blob.length);
	copy->size += blob.length;
	copy->announced = copy->announced ?: copy->size + response->remaining_bytes;
}

/* An earlier transfer may still be closing its file. */
static struct call *fetch(struct copy *copy, bool full)
{
	struct call *call;

	*copy = (struct copy){ .size = 0 };
	crypto_hash_sha256_init(&copy->hash);
	while ((call = client_call("Snapshot", copy))->ended) {
		client_end(call);
		turn();
	}
	call->take = take_blob;
	call->taker = copy;
	call->full = full;
	return call;
}

static void snapshots_of_any_size_are_sealed(void **state)
{
	static const size_t sizes[] = {
		1, 32, 511, 512, 513, BACKUP_PIECE - 1, BACKUP_PIECE, BACKUP_PIECE + 1,
	};
	struct copy copy;
	size_t i;

	for (i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
		agent.size = sizes[i];
		assert_non_null(strstr(outcome(fetch(&copy, false)), "end;"));
		assert_true(copy.verified);
		assert_int_equal(copy.size % 512, 0);
		assert_in_range(copy.size, sizes[i], sizes[i] + 511);
		assert_int_equal(copy.size, copy.announced);
	}
}

static void slow_clients_hold_only_their_own_transfers(void **state)
{
	struct copy copies[2];
	struct call *slow = fetch(&copies[0], true), *gone = fetch(&copies[1], true);
	int i;

	while (!copies[0].size || !copies[1].size)
		turn();
	for (i = 0; i < 50; i++)
		turn();
	assert_int_equal(copies[0].size, BACKUP_PIECE);
	assert_non_null(strstr(client_ask("Snapshot", copies), "8 etcdserver: too many"));
	/* Clients leave while stalled, during the barrier, and during a read. */
	client_end(gone);
	client_end(fetch(&copies[1], false));
	gone = fetch(&copies[1], false);
	kernel_run();
	client_end(gone);
	hurried = true;
	assert_non_null(strstr(outcome(fetch(&copies[1], true)), "stopped reading"));
	outcome(fetch(&copies[1], false));
	assert_true(copies[1].verified);
	slow->full = false;
	slow->method->room(slow);
	outcome(slow);
	assert_true(copies[0].verified);
}

static void a_snapshot_is_refused_with_a_reason(void **state)
{
	struct copy copy;

	agent.slot = kernel.revision - 1;
	assert_non_null(strstr(outcome(fetch(&copy, false)), "incomplete"));
	agent.fails = true;
	assert_string_equal(outcome(fetch(&copy, false)),
			    "9 etcdserver: snapshot: no agent;");
	kernel.fail = -ETIMEDOUT;
	assert_string_equal(outcome(fetch(&copy, false)),
			    "14 etcdserver: request timed out;");
	call_gateway(NULL)->settings.snapshot = SETTING_UNSET;
	assert_non_null(strstr(client_ask("Snapshot", &copy), "AllowSnapshot"));
}

static struct call *ask_ttl(int64_t id)
{
	return client_call("LeaseTimeToLive",
			   &(struct api_lease_time_to_live_request){ .id = id });
}

/* This host's store says that half of a lease is left. */
static void a_follower_asks_the_leader_about_leases(void **state)
{
	static const char *const said[] = {
		" ID=1 TTL=-1;", " ID=2 TTL=20 grantedTTL=40;",
		" ID=3 TTL=3 grantedTTL=40;",
	};
	struct call *calls[2 * LEASE_TIMES_MAX + 2];
	const size_t n = sizeof(calls) / sizeof(calls[0]);
	size_t i;

	for (i = 1; i <= 3; i++)
		client_ask("LeaseGrant",
			   &(struct api_lease_grant_request){ .id = i, .ttl = 40 });
	kernel.now += 20000;
	assert_string_equal(outcome(ask_ttl(3)), " ID=3 TTL=20 grantedTTL=40;");
	status.leader = 2;
	for (i = 0; i < n; i++) {
		calls[i] = ask_ttl(1 + i % 3);
		kernel_run();
	}
	for (i = 0; i < n; i++)
		assert_string_equal(outcome(calls[i]), said[i % 3]);
	assert_int_equal(agent.batches, 4);
	agent.fails = true;
	for (i = 0; i < n; i++) {
		calls[i] = ask_ttl(3);
		kernel_run();
	}
	for (i = 0; i < n; i++)
		assert_string_equal(outcome(calls[i]), " ID=3 TTL=20 grantedTTL=40;");
	assert_int_equal(agent.batches, 5);
}

/* The store's answer is gone by the time that the leader's comes. */
static void a_follower_keeps_the_keys_of_a_lease(void **state)
{
	const struct api_lease_time_to_live_request request = { .id = 2, .keys = true };

	client_ask("LeaseGrant", &(struct api_lease_grant_request){ .id = 2, .ttl = 40 });
	client_ask("Put", &(struct api_put_request){ .key = b("leased"), .lease = 2 });
	status.leader = 2;
	assert_non_null(strstr(outcome(client_call("LeaseTimeToLive", &request)), " keys=leased;"));
}

static void the_list_of_leases_waits_for_a_barrier(void **state)
{
	struct call *call;

	kernel_hold(PAXOS_KV_CMD_BARRIER, true);
	call = client_call("LeaseLeases", "");
	kernel_run();
	assert_false(call->ended);
	kernel_hold(PAXOS_KV_CMD_BARRIER, false);
	assert_non_null(strstr(outcome(call), ";"));
}

/* How many barriers must time out before the calls that require a leader end. */
static unsigned int timeouts_borne(void)
{
	struct gateway *gateway = call_gateway(NULL);
	unsigned int n;

	gateway->wire->need_leader = 1;
	assert_int_equal(leader_start(gateway), 0);
	for (n = 0; gateway->wire->need_leader && n < 100; n++)
		for (kernel.fail = -ETIMEDOUT; kernel.fail; kernel_run())
			sd_event_run(gateway->event, 1000);
	leader_stop(gateway);
	return n;
}

static void a_slow_barrier_is_no_lost_leader(void **state)
{
	assert_int_equal(timeouts_borne(), 6);
	status.wait = PAXOS_NL_WAIT_LEADER;
	assert_int_equal(timeouts_borne(), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup(name, reset)
		TEST(the_term_follows_the_leader),
		TEST(the_cluster_id_is_the_first_8_bytes),
		TEST(move_leader_waits_for_the_new_leader),
		TEST(snapshots_of_any_size_are_sealed),
		TEST(slow_clients_hold_only_their_own_transfers),
		TEST(a_snapshot_is_refused_with_a_reason),
		TEST(a_follower_asks_the_leader_about_leases),
		TEST(a_follower_keeps_the_keys_of_a_lease),
		TEST(the_list_of_leases_waits_for_a_barrier),
		TEST(a_slow_barrier_is_no_lost_leader),
	};

	/* The workers stay with the first event loop, so all tests share it. */
	return cmocka_run_group_tests_name("etcd and the agent", tests, client_setup,
					   client_teardown);
}
