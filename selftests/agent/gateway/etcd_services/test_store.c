// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include <sys/socket.h>
#include <linux/genetlink.h>
#include "common/netlink.h"
#include "gateway/etcd/cluster.h"
#include "gateway/gateway.h"
#include "gateway/group.h"
#include "gateway/hub.h"
#include "gateway/store.h"

/*
 * Questions to the kernel and their answers. A pair of sockets stands in for netlink; the
 * test is the kernel.
 */

#define FAMILY 40

static struct gateway gateway;
static int ends[2];
static uint8_t batch[1 << 17];
static size_t left;
static unsigned int sent;
static bool fail_send, lose_answer;

int __wrap_netlink_open(struct netlink *netlink);
int __wrap_netlink_open_kv(struct netlink *netlink);
void __wrap_netlink_close(struct netlink *netlink);
int __wrap_netlink_fd(const struct netlink *netlink);
ssize_t __wrap_mnl_socket_sendto(const struct mnl_socket *socket, const void *bytes,
				 size_t size);

int __wrap_netlink_open(struct netlink *netlink)
{
	(void)netlink;
	return 0;
}

int __wrap_netlink_open_kv(struct netlink *netlink)
{
	netlink->family = FAMILY;
	netlink->request = malloc(NETLINK_REQUEST_MAX);
	netlink->answer = malloc(NETLINK_ANSWER_MAX);
	return socketpair(AF_UNIX, SOCK_DGRAM, 0, ends);
}

void __wrap_netlink_close(struct netlink *netlink)
{
	if (netlink->request) {
		close(ends[0]);
		close(ends[1]);
	}
	free(netlink->request);
	free(netlink->answer);
}

int __wrap_netlink_fd(const struct netlink *netlink)
{
	(void)netlink;
	return ends[0];
}

ssize_t __wrap_mnl_socket_sendto(const struct mnl_socket *socket, const void *bytes,
				 size_t size)
{
	(void)socket;
	sent++;
	if (fail_send) {
		fail_send = false;
		errno = ENOBUFS;
		return -1;
	}
	return send(ends[0], bytes, size, 0);
}

ssize_t __real_recv(int fd, void *bytes, size_t size, int flags);
ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags);

/* Only what the gateway receives can be lost. */
ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags)
{
	const ssize_t n = __real_recv(fd, bytes, size, flags);

	if (fd != ends[0] || !lose_answer || n < 0)
		return n;
	lose_answer = false;
	errno = ENOBUFS;
	return -1;
}

int group_read(struct group *group, struct netlink *netlink, char *error, size_t size)
{
	(void)netlink, (void)error, (void)size;
	group->number = 1;
	return 0;
}

void cluster_start(struct gateway *unused)
{
	(void)unused;
}

void hub_stop(void)
{
}

static int setup(void **state)
{
	char error[256];

	(void)state;
	left = 0;
	sent = 0;
	return sd_event_new(&gateway.event) < 0 ||
	       store_start(&gateway, error, sizeof(error));
}

static int teardown(void **state)
{
	(void)state;
	store_stop(&gateway);
	gateway.event = sd_event_unref(gateway.event);
	return 0;
}

struct question {
	struct store_call call;
	bool answered;
	int error;
	uint64_t revision;
};

static void take(struct store_call *call, const struct store_answer *answer)
{
	struct question *question = (struct question *)call;

	assert_false(question->answered);
	question->answered = true;
	question->error = answer->error;
	question->revision = netlink_u64(answer->attrs[PAXOS_KV_A_REVISION]);
}

static void ask(struct question *question, uint8_t cmd)
{
	*question = (struct question){
		.call = { .cmd = cmd, .read = cmd == PAXOS_KV_CMD_GET, .done = take },
	};
	store_ask(gateway.store, &question->call);
}

static void turn(void)
{
	while (sd_event_run(gateway.event, 0) > 0)
		;
}

/* The next message that the kernel gets; NULL: none has come. */
static const struct nlmsghdr *next(void)
{
	static const struct nlmsghdr *message;
	static int length;
	ssize_t n;

	if (left)
		message = mnl_nlmsg_next(message, &length);
	if (!left || !mnl_nlmsg_ok(message, length)) {
		left = 0;
		n = recv(ends[1], batch, sizeof(batch), MSG_DONTWAIT);
		if (n <= 0)
			return NULL;
		length = n;
		left = 1;
		message = (void *)batch;
	}
	assert_true(mnl_nlmsg_ok(message, length));
	return message;
}

/* Wait for a message for as long as trying again may take. */
static const struct nlmsghdr *wait_next(void)
{
	const struct nlmsghdr *message = next();
	int i;

	for (i = 0; i < 100 && !message; i++) {
		sd_event_run(gateway.event, 100000);
		message = next();
	}
	assert_non_null(message);
	return message;
}

static void reply(uint32_t seq, uint8_t outcome, uint64_t revision)
{
	uint8_t bytes[256];
	struct nlmsghdr *message = mnl_nlmsg_put_header(bytes);

	message->nlmsg_type = FAMILY;
	message->nlmsg_seq = seq;
	mnl_nlmsg_put_extra_header(message, sizeof(struct genlmsghdr));
	if (outcome)
		mnl_attr_put_u8(message, PAXOS_KV_A_OUTCOME, outcome);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, revision);
	send(ends[1], bytes, message->nlmsg_len, 0);
	turn();
}

/* @why: the kernel's words, or NULL */
static void refuse_why(uint32_t seq, int error, const char *why)
{
	uint8_t bytes[256];
	struct nlmsghdr *message = mnl_nlmsg_put_header(bytes);
	struct nlmsgerr *refusal =
		mnl_nlmsg_put_extra_header(message, sizeof(*refusal));

	message->nlmsg_type = NLMSG_ERROR;
	message->nlmsg_seq = seq;
	refusal->error = error;
	if (why) {
		message->nlmsg_flags = NLM_F_CAPPED | NLM_F_ACK_TLVS;
		mnl_attr_put_strz(message, NLMSGERR_ATTR_MSG, why);
	}
	send(ends[1], bytes, message->nlmsg_len, 0);
	turn();
}

static void refuse(uint32_t seq, int error)
{
	refuse_why(seq, error, NULL);
}

static void test_answers_in_any_order(void **state)
{
	struct question first, second, third;
	uint32_t a, b, c;

	(void)state;
	ask(&first, PAXOS_KV_CMD_TXN);
	assert_int_equal(sent, 1);
	ask(&second, PAXOS_KV_CMD_TXN);
	ask(&third, PAXOS_KV_CMD_GET);
	/* While others are under way, those of one turn travel together. */
	assert_int_equal(sent, 1);
	turn();
	assert_int_equal(sent, 2);
	a = next()->nlmsg_seq;
	b = next()->nlmsg_seq;
	c = next()->nlmsg_seq;
	reply(c, 0, 7);
	reply(b, PAXOS_NL_OUTCOME_CHOSEN, 8);
	reply(c, 0, 9);
	assert_true(third.answered && third.revision == 7);
	assert_true(second.answered && second.revision == 8);
	assert_false(first.answered);
	store_forget(gateway.store, &first.call);
	reply(a, PAXOS_NL_OUTCOME_CHOSEN, 9);
	assert_false(first.answered);
	assert_true(store_seen(gateway.store) == 8);
}

static void test_again_unless_unknown(void **state)
{
	struct question question;

	(void)state;
	ask(&question, PAXOS_KV_CMD_TXN);
	reply(next()->nlmsg_seq, PAXOS_NL_OUTCOME_NOT_CHOSEN, 0);
	refuse(wait_next()->nlmsg_seq, -ENOLINK);
	refuse(wait_next()->nlmsg_seq, -EUNATCH);
	assert_false(question.answered);
	reply(wait_next()->nlmsg_seq, PAXOS_NL_OUTCOME_UNKNOWN, 0);
	assert_true(question.answered);
	assert_int_equal(question.error, -ETIMEDOUT);
	ask(&question, PAXOS_KV_CMD_TXN);
	refuse(next()->nlmsg_seq, -EMSGSIZE);
	assert_int_equal(question.error, -EMSGSIZE);
	/* One that waits for its next try can be forgotten, too. */
	ask(&question, PAXOS_KV_CMD_TXN);
	refuse(next()->nlmsg_seq, -ENOLINK);
	store_forget(gateway.store, &question.call);
	sd_event_run(gateway.event, 100000);
	assert_null(next());
}

/* The kernel does not take what it is sent: nothing has happened. */
static void test_not_sent(void **state)
{
	struct question questions[3];
	int i;

	(void)state;
	ask(&questions[0], PAXOS_KV_CMD_TXN);
	ask(&questions[1], PAXOS_KV_CMD_TXN);
	ask(&questions[2], PAXOS_KV_CMD_TXN);
	fail_send = true;
	turn();
	assert_non_null(next());
	for (i = 1; i < 3; i++)
		reply(wait_next()->nlmsg_seq, PAXOS_NL_OUTCOME_CHOSEN, 5);
	assert_false(questions[0].answered);
	assert_true(questions[1].answered && questions[2].answered);
}

/* An answer is lost: a read is tried again, a write has an unknown outcome. */
static void test_lost(void **state)
{
	struct question read, write;
	uint32_t seq;

	(void)state;
	ask(&read, PAXOS_KV_CMD_GET);
	ask(&write, PAXOS_KV_CMD_TXN);
	turn();
	seq = next()->nlmsg_seq;
	assert_non_null(next());
	lose_answer = true;
	reply(seq, 0, 5);
	seq = wait_next()->nlmsg_seq;
	assert_true(write.answered && write.error == -ETIMEDOUT);
	assert_false(read.answered);
	reply(seq, 0, 5);
	assert_true(read.answered && read.revision == 5);
}

/* The module always says why it refuses. If it was removed, the kernel does not. */
static void test_module_is_gone(void **state)
{
	struct question question;

	(void)state;
	ask(&question, PAXOS_KV_CMD_TXN);
	refuse_why(next()->nlmsg_seq, -ENOENT, "there is no group 1");
	assert_int_equal(question.error, -ENOENT);
	assert_false(gateway.stops);
	ask(&question, PAXOS_KV_CMD_TXN);
	refuse(next()->nlmsg_seq, -ENOENT);
	assert_int_equal(question.error, -ENOENT);
	assert_true(gateway.stops && gateway.lost);
	gateway.stops = gateway.lost = false;
}

static void name_revision(struct store_call *call, struct nlmsghdr *message)
{
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, 5);
	call->past = true;
}

/* The kernel has one error for two things, of which only one is about the question. */
static void test_compacted_or_lost(void **state)
{
	struct question question;

	(void)state;
	ask(&question, PAXOS_KV_CMD_GET);
	refuse(next()->nlmsg_seq, -ESTALE);
	assert_int_equal(question.error, -ENOTRECOVERABLE);
	question = (struct question){
		.call = { .cmd = PAXOS_KV_CMD_GET, .write = name_revision, .done = take },
	};
	store_ask(gateway.store, &question.call);
	refuse(next()->nlmsg_seq, -ESTALE);
	assert_int_equal(question.error, -ESTALE);
}

static void fill(struct store_call *call, struct nlmsghdr *message)
{
	static const uint8_t value[3000];

	(void)call;
	mnl_attr_put(message, PAXOS_KV_A_KEY, sizeof(value), value);
}

/* The program ends, and has just asked to give up the place of a client that waits. */
static void test_last_words(void **state)
{
	struct question questions[3];
	int i;

	for (i = 0; i < 3; i++)
		ask(&questions[i], PAXOS_KV_CMD_TXN);
	assert_int_equal(sent, 1);
	store_stop(&gateway);
	assert_int_equal(sent, 2);
	gateway.event = sd_event_unref(gateway.event);
	assert_int_equal(setup(state), 0);
}

/* More than fits into one batch arrives complete and in order. */
static void test_batches(void **state)
{
	struct question questions[50];
	const struct nlmsghdr *message;
	size_t i;

	(void)state;
	for (i = 0; i < 50; i++) {
		questions[i] = (struct question){
			.call = { .cmd = PAXOS_KV_CMD_TXN, .done = take },
		};
		if (i % 3 == 0)
			questions[i].call.write = fill;
		store_ask(gateway.store, &questions[i].call);
	}
	turn();
	for (i = 0; i < 50; i++) {
		message = next();
		assert_non_null(message);
		assert_int_equal(message->nlmsg_seq, questions[i].call.seq);
		assert_int_equal(message->nlmsg_len > 3000, i % 3 == 0);
	}
	assert_null(next());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
		TEST(test_answers_in_any_order),
		TEST(test_again_unless_unknown),
		TEST(test_not_sent),
		TEST(test_lost),
		TEST(test_module_is_gone),
		TEST(test_compacted_or_lost),
		TEST(test_last_words),
		TEST(test_batches),
	};

	return cmocka_run_group_tests_name("questions to the store", tests, NULL, NULL);
}
