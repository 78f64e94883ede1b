// SPDX-License-Identifier: GPL-2.0
/* A real broker with paxos-etcd's requests. The test is its server, and asks for too much. */
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>
#include "base/whole_file.h"
#include "gateway/etcd/privileged.h"
#include "gateway/privsep/broker.h"
#include "gateway/privsep/group.h"
#include "gateway/privsep/packet.h"
#include "gateway/privsep/paths.h"
#include "gateway/privsep/resolve.h"
#include "gateway/store/group.h"
#include "gateway/store/scope.h"
#include "member/control_snapshot.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

enum { CERTIFICATE, SERVICES, METRICS, SOCKET, PATHS };

static char work[] = "/tmp/paxos-broker.XXXXXX", paths[PATHS][64];
static struct broker_answer answer;

/* In place of the kernel and the agent. The latter never answers about leases of member 9. */
uint32_t broker_group(void)
{
	return 7;
}

int group_transfer(uint32_t group, uint8_t to, uint32_t ms)
{
	return group == 7 && to == 2 ? 0 : -ENOLINK;
}

int control_ask_leases(uint32_t group, const struct control_leases *request, unsigned int n,
		       __le64 answers[])
{
	while (request->leader == 9)
		pause();
	while (n--)
		answers[n] = request->questions[n].lease;
	return 0;
}

int control_take_snapshot(uint32_t group, const struct control_wait *wait,
			  struct control_snapshot *snapshot, char *error, size_t size)
{
	return -1;
}

int control_open_snapshot(const struct control_snapshot *snapshot, char *error, size_t size)
{
	return -1;
}

void scope_add(struct scope *scope, const char *key, enum scope_access access)
{
}

static int wait_until_cancelled(const struct broker_request *request, struct broker_answer *reply)
{
	while (request->number && !*request->cancelled)
		poll(NULL, 0, 1);
	return 0;
}

static bool is_json(const char *name)
{
	return strstr(name, ".json");
}

static void put(const char *path, const char *text)
{
	assert_int_equal(whole_file_write(path, text, strlen(text)), 0);
}

static int ask_with(uint64_t op, uint64_t number, const void *bytes, size_t length)
{
	const int error = broker_ask(&(struct broker_request){
		.op = op, .number = number, .bytes = bytes, .length = length,
	}, &answer);

	assert_true(!error || answer.fd < 0);
	return error;
}

static int ask(uint64_t op, uint64_t number, const char *text)
{
	return ask_with(op, number, text, strlen(text));
}

static void expect_content(int fd, const char *expected, ssize_t length)
{
	char text[64];

	assert_int_equal(pread(fd, text, sizeof(text), 0), length);
	assert_memory_equal(text, expected, length);
	close(fd);
}

static void it_serves_the_configured_files(void **state)
{
	assert_int_equal(ask(BROKER_OPEN, CERTIFICATE, ""), 0);
	assert_int_equal(fcntl(answer.fd, F_GETFL) & O_ACCMODE, O_RDONLY);
	expect_content(answer.fd, "public", 6);
	assert_int_equal(ask(BROKER_STAT, CERTIFICATE, ""), 0);
	assert_int_equal(answer.status.st_size, 6);
	assert_int_equal(ask(BROKER_LIST, SERVICES, ""), 0);
	expect_content(answer.fd, "a.json\0d.json", 14);
	assert_int_equal(ask(BROKER_OPEN, SERVICES, "a.json"), 0);
	expect_content(answer.fd, "{}", 2);
	assert_int_equal(ask(BROKER_WRITE, METRICS, "up 1"), 0);
	expect_content(open("metrics", O_RDONLY), "up 1", 4);
	assert_int_equal(ask(BROKER_REMOVE, METRICS, ""), 0);
	assert_int_equal(access("metrics", F_OK), -1);
}

static void each_path_has_one_use(void **state)
{
	static const unsigned int allowed[BROKER_OPS] = {
		[BROKER_OPEN] = 1 << CERTIFICATE, [BROKER_STAT] = 1 << CERTIFICATE,
		[BROKER_LIST] = 1 << SERVICES, [BROKER_WRITE] = 1 << METRICS,
		[BROKER_REMOVE] = 1 << METRICS | 1 << SOCKET,
	};
	unsigned int op, path;

	for (op = BROKER_OPEN; op <= BROKER_REMOVE; op++) {
		for (path = 0; path <= PATHS; path++)
			if (!(allowed[op] >> path & 1))
				assert_int_equal(ask(op, path, ""), EPERM);
		assert_int_equal(ask(op, 1ULL << 32, ""), EPERM);
	}
}

static void names_stay_within_their_directory(void **state)
{
	char name[NAME_MAX + 8];

	assert_int_equal(ask(BROKER_OPEN, SERVICES, "../secret.json"), EPERM);
	assert_int_equal(ask(BROKER_OPEN, SERVICES, "notes"), EPERM);
	assert_int_equal(ask_with(BROKER_OPEN, SERVICES, "notes\0.json", 11), EPERM);
	assert_int_equal(ask(BROKER_OPEN, CERTIFICATE, "a.json"), EPERM);
	assert_int_equal(ask(BROKER_OPEN, SERVICES, "d.json"), PATHS_IRREGULAR);
	snprintf(name, sizeof(name), "%0*d.json", NAME_MAX, 0);
	assert_int_equal(ask(BROKER_OPEN, SERVICES, name), EPERM);
}

static void links_of_the_server_are_not_followed(void **state)
{
	static const char *const names[] = { "relative", "absolute", "directory/a.json", "chain" };
	char path[128];
	struct stat found, wanted;
	unsigned int i;
	int fd;

	snprintf(path, sizeof(path), "%s/a.json", paths[SERVICES]);
	assert_false(stat(path, &wanted) || symlink("services/../services/a.json", "relative") ||
		     symlink(path, "absolute") || symlink("services", "directory") ||
		     symlink("directory/../absolute", "chain"));
	for (i = 0; i < sizeof(names) / sizeof(*names); i++) {
		snprintf(path, sizeof(path), "%s/%s", work, names[i]);
		fd = resolve_path(path, geteuid() + 1);
		assert_int_equal(fstat(fd, &found), 0);
		assert_int_equal(found.st_ino, wanted.st_ino);
		close(fd);
		assert_int_equal(resolve_path(path, geteuid()), -1);
		assert_int_equal(errno, EACCES);
	}
	/* For this broker, the test's user is the server's. */
	assert_int_equal(symlink("../secret.json", "services/link.json"), 0);
	assert_int_equal(ask(BROKER_OPEN, SERVICES, "link.json"), EACCES);
	unlink("services/link.json");
}

static void it_refuses_what_is_not_on_its_list(void **state)
{
	assert_int_equal(ask(BROKER_SNAPSHOT, 0, ""), EPERM);	/* AllowSnapshot = no */
	assert_int_equal(ask(BROKER_PROBE, 0, ""), EPERM);
	assert_int_equal(ask(BROKER_OPS, 0, ""), EPERM);
	assert_int_equal(ask((1ULL << 32) + BROKER_OPEN, CERTIFICATE, ""), EPERM);
}

static void it_checks_arguments(void **state)
{
	const struct lease_question many[LEASE_TIMES_MAX + 1] = { { .lease = 5 } };

	assert_int_equal(ask(BROKER_MOVE_LEADER, 2, ""), 0);
	assert_int_equal(ask(BROKER_MOVE_LEADER, 3, ""), ENOLINK);
	assert_int_equal(ask(BROKER_MOVE_LEADER, 258, ""), EINVAL);
	assert_int_equal(ask_with(BROKER_LEASE_TIMES, 1, many, sizeof(many) - sizeof(*many)), 0);
	assert_int_equal(answer.times[0], 5);
	assert_int_equal(ask_with(BROKER_LEASE_TIMES, 1, many, sizeof(many)), EINVAL);
	assert_int_equal(ask_with(BROKER_LEASE_TIMES, 1, many, 3), EINVAL);
	assert_int_equal(ask_with(BROKER_LEASE_TIMES, 0, many, sizeof(*many)), EINVAL);
}

/* The broker closes @ends[1] without an answer. */
static void expect_silence(const int ends[2], const void *packet, size_t length)
{
	assert_int_equal(packet_pass(broker_socket, &(struct iovec){ (void *)packet, length }, 1,
				     ends[1]), 0);
	close(ends[1]);
	assert_int_equal(recv(ends[0], &answer, sizeof(answer), 0), 0);
	close(ends[0]);
}

static void it_drops_malformed_packets(void **state)
{
	static const char zeros[sizeof(struct broker_header) + BROKER_BYTES + 1];
	static const size_t lengths[] = { 0, sizeof(struct broker_header) - 1, sizeof(zeros) };
	unsigned int i;
	int ends[2];

	for (i = 0; i < sizeof(lengths) / sizeof(*lengths); i++) {
		assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
		expect_silence(ends, zeros, lengths[i]);
	}
	assert_int_equal(send(broker_socket, zeros, 64, 0), 64);
	assert_int_equal(ask(BROKER_STAT, CERTIFICATE, ""), 0);
}

static void it_answers_only_the_server(void **state)
{
	const struct broker_header header = { BROKER_STAT, CERTIFICATE };
	int link[2], ends[2], i;
	char byte = 0;

	assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, link), 0);
	if (!fork()) {
		socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends);
		for (i = 0; i < 2; i++)
			packet_pass(link[1], &(struct iovec){ &byte, 1 }, 1, ends[i]);
		_exit(0);
	}
	wait(NULL);
	for (i = 0; i < 2; i++)
		assert_int_equal(packet_take(link[0], &byte, 1, &ends[i]), 1);
	expect_silence(ends, &header, sizeof(header));
}

static void it_does_not_answer_into_a_redirected_socket(void **state)
{
	const struct sockaddr_un address = { AF_UNIX, "other" };
	const int other = socket(AF_UNIX, SOCK_DGRAM, 0);
	struct broker_header header = { .op = BROKER_OPS };
	int ends[2];

	assert_false(bind(other, (const void *)&address, sizeof(address)) ||
		     socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) ||
		     connect(ends[1], (const void *)&address, sizeof(address)) ||
		     packet_pass(broker_socket, &(struct iovec){ &header, sizeof(header) }, 1,
				 ends[1]));
	/* Refusals are sent in order. */
	assert_int_equal(ask(BROKER_OPS, 0, ""), EPERM);
	assert_int_equal(recv(other, &answer, sizeof(answer), MSG_DONTWAIT), -1);
}

static void slow_requests_are_bounded_and_delay_no_others(void **state)
{
	const struct lease_question question = { 0 };
	struct broker_request request = {
		.op = BROKER_LEASE_TIMES, .number = 9, .bytes = &question,
		.length = sizeof(question),
	};
	int i;

	for (i = 0; i < 4; i++)
		assert_true(broker_send(&request) >= 0);
	assert_int_equal(broker_ask(&request, &answer), EAGAIN);
	assert_int_equal(ask(BROKER_STAT, CERTIFICATE, ""), 0);
}

static void a_cancelled_request_frees_its_place(void **state)
{
	const atomic_bool cancelled = true;
	const struct broker_request request = {
		.op = BROKER_GROUP, .number = 1, .cancelled = &cancelled,
	};
	int i;

	for (i = 0; i < 4; i++)
		assert_int_equal(broker_ask(&request, &answer), ECANCELED);
	while (ask(BROKER_GROUP, 0, "") == EAGAIN)
		poll(NULL, 0, 1);
	assert_int_equal(answer.error, 0);
}

static int start(void **state)
{
	static const char *const names[] = { "certificate", "services", "metrics", "socket" };
	static const enum path_use uses[] = { PATH_READ, PATH_DIRECTORY, PATH_WRITE, PATH_SOCKET };
	unsigned int i;

	if (!mkdtemp(work) || chdir(work) || mkdir("services", 0700) ||
	    mkdir("services/d.json", 0700))
		return -1;
	put("certificate", "public");
	put("secret.json", "secret");
	put("services/a.json", "{}");
	put("services/notes", "secret");
	for (i = 0; i < PATHS; i++) {
		snprintf(paths[i], sizeof(paths[i]), "%s/%s", work, names[i]);
		paths_allow(paths[i], uses[i], is_json);
	}
	paths_serve(geteuid());
	privileged_allow(&(struct settings){ .snapshot = SETTING_NO });
	broker_allow(BROKER_GROUP, wait_until_cancelled);
	return broker_start() < 0;
}

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
	return remove(path);
}

static int stop(void **state)
{
	broker_stop();
	return nftw(work, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_serves_the_configured_files),
		cmocka_unit_test(each_path_has_one_use),
		cmocka_unit_test(names_stay_within_their_directory),
		cmocka_unit_test(links_of_the_server_are_not_followed),
		cmocka_unit_test(it_refuses_what_is_not_on_its_list),
		cmocka_unit_test(it_checks_arguments),
		cmocka_unit_test(it_drops_malformed_packets),
		cmocka_unit_test(it_answers_only_the_server),
		cmocka_unit_test(it_does_not_answer_into_a_redirected_socket),
		cmocka_unit_test(slow_requests_are_bounded_and_delay_no_others),
		cmocka_unit_test(a_cancelled_request_frees_its_place),
	};

	return cmocka_run_group_tests_name("the gateways' broker", tests, start, stop);
}
