// SPDX-License-Identifier: GPL-2.0
/*
 * The C code that the kernel's ynl-gen-c.py generates from the YAML files in uapi,
 * against the modules: several calls on one socket, one after the other, each of
 * which must have an answer of its own. This host is the only member of group 1, to
 * which member 2 is added.
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <ynl.h>
#include <linux/paxos.h>
#include <linux/paxos_kv.h>
#include "paxos-user.h"
#include "paxos_kv-user.h"

#define GROUP	1
#define TIMEOUT	60000	/* ms */

static struct ynl_sock *open_family(const struct ynl_family *family)
{
	struct ynl_error error;
	struct ynl_sock *socket = ynl_sock_create(family, &error);

	if (socket)
		return socket;
	fprintf(stderr, "client: no family %s: %s\n", family->name, error.msg);
	exit(1);
}

/* @good: the answer has what it should. */
static void check(const struct ynl_sock *socket, const char *what, bool good)
{
	if (good) {
		printf("%s: ok\n", what);
		return;
	}
	fprintf(stderr, "client: %s: %s\n", what,
		socket->err.msg[0] ? socket->err.msg : "no outcome");
	exit(1);
}

static void propose(struct ynl_sock *socket, char *value)
{
	struct paxos_propose_req request = {
		._present = { .group = 1, .timeout = 1,
			      .value_len = strlen(value) },
		.group = GROUP,
		.timeout = TIMEOUT,
		.value = value,
	};
	struct paxos_propose_rsp *answer = paxos_propose(socket, &request);

	check(socket, "propose", answer && answer->_present.outcome &&
	      answer->outcome == PAXOS_NL_OUTCOME_CHOSEN &&
	      answer->_present.slot);
	paxos_propose_rsp_free(answer);
}

static void read_log(struct ynl_sock *socket)
{
	struct paxos_read_req request = {
		._present = { .group = 1, .timeout = 1 },
		.group = GROUP,
		.timeout = TIMEOUT,
	};
	struct paxos_read_rsp *answer = paxos_read(socket, &request);

	check(socket, "read", answer && answer->_present.outcome &&
	      answer->outcome == PAXOS_NL_OUTCOME_CHOSEN);
	paxos_read_rsp_free(answer);
}

static void reconfigure(struct ynl_sock *socket)
{
	__u8 address[] = { 192, 0, 2, 2 };	/* for documentation: nobody's */
	struct paxos_member member = {
		._present = { .id = 1, .role = 1, .port = 1,
			      .address_len = sizeof(address) },
		.id = 2,
		.role = PAXOS_NL_ROLE_LEARNER,
		.address = address,
		.port = htons(7400),
	};
	struct paxos_reconfigure_req request = {
		._present = { .group = 1, .timeout = 1 },
		.group = GROUP,
		.timeout = TIMEOUT,
		.n_member = 1,
		.member = &member,
	};
	struct paxos_reconfigure_rsp *answer =
		paxos_reconfigure(socket, &request);

	check(socket, "reconfigure", answer && answer->_present.outcome &&
	      answer->outcome == PAXOS_NL_OUTCOME_CHOSEN &&
	      answer->_present.epoch);
	paxos_reconfigure_rsp_free(answer);
}

/* Returns the revision. */
static __u64 put(struct ynl_sock *socket, char *key, char *value)
{
	struct paxos_kv_item item = {
		._present = { .section = 1, .what = 1, .key_len = strlen(key),
			      .value_len = strlen(value) },
		.section = PAXOS_KV_SECTION_THEN,
		.what = PAXOS_KV_OPERATION_PUT,
		.key = key,
		.value = value,
	};
	struct paxos_kv_txn_req request = {
		._present = { .group = 1, .timeout = 1 },
		.group = GROUP,
		.timeout = TIMEOUT,
		.n_item = 1,
		.item = &item,
	};
	struct paxos_kv_txn_rsp *answer = paxos_kv_txn(socket, &request);
	__u64 revision;

	check(socket, "put", answer && answer->_present.revision &&
	      answer->status == PAXOS_KV_STATUS_OK);
	revision = answer->revision;
	paxos_kv_txn_rsp_free(answer);
	return revision;
}

static bool is(const struct paxos_kv_pair *pair, const char *value)
{
	return pair->_present.value_len == strlen(value) &&
	       !memcmp(pair->value, value, strlen(value));
}

static void get(struct ynl_sock *socket, char *key, const char *value)
{
	struct paxos_kv_get_req request = {
		._present = { .group = 1, .timeout = 1, .exact = 1,
			      .key_len = strlen(key) },
		.group = GROUP,
		.timeout = TIMEOUT,
		.exact = 1,
		.key = key,
	};
	struct paxos_kv_get_rsp *answer = paxos_kv_get(socket, &request);

	check(socket, "get", answer && answer->n_pair == 1 &&
	      is(answer->pair, value));
	paxos_kv_get_rsp_free(answer);
}

/* What happened from @revision on; its one event has the pair before, too. */
static void watch(struct ynl_sock *socket, char *key, __u64 revision,
		  const char *value, const char *before)
{
	struct paxos_kv_watch_req request = {
		._present = { .group = 1, .timeout = 1, .before = 1,
			      .revision = 1, .key_len = strlen(key) },
		.group = GROUP,
		.timeout = TIMEOUT,
		.before = 1,
		.revision = revision,
		.key = key,
	};
	struct paxos_kv_watch_rsp *answer = paxos_kv_watch(socket, &request);

	check(socket, "watch", answer && answer->n_pair == 1 &&
	      is(answer->pair, value) && answer->pair->_present.before &&
	      answer->pair->before._present.value_len == strlen(before) &&
	      !memcmp(answer->pair->before.value, before, strlen(before)));
	paxos_kv_watch_rsp_free(answer);
}

/* Nothing happens: the answer is empty, and comes when the time is over. */
static void wait_in_vain(struct ynl_sock *socket, __u64 revision)
{
	struct paxos_kv_watch_req request = {
		._present = { .group = 1, .timeout = 1, .revision = 1 },
		.group = GROUP,
		.timeout = 300,
		.revision = revision,
	};
	struct paxos_kv_watch_rsp *answer = paxos_kv_watch(socket, &request);

	check(socket, "watch in vain", answer && !answer->n_pair &&
	      answer->_present.revision);
	paxos_kv_watch_rsp_free(answer);
}

int main(void)
{
	struct ynl_sock *socket = open_family(&ynl_paxos_family);
	__u64 revision;

	propose(socket, "from C");
	propose(socket, "also from C");
	read_log(socket);
	reconfigure(socket);
	propose(socket, "from C again");
	ynl_sock_destroy(socket);

	socket = open_family(&ynl_paxos_kv_family);
	put(socket, "C", "one");
	revision = put(socket, "C", "two");
	get(socket, "C", "two");
	watch(socket, "C", revision, "two", "one");
	wait_in_vain(socket, revision + 1);
	get(socket, "C", "two");
	ynl_sock_destroy(socket);
	return 0;
}
