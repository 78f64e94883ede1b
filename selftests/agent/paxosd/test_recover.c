// SPDX-License-Identifier: GPL-2.0
/* When `paxosd recover` may end a cluster. The kernel, the clock and the terminal are fakes. */
#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include "agent.h"
#include "kernel/group.h"
#include "kernel/kernel_learn.h"
#include "keys.h"
#include "wal_fixture.h"

#define OTHER 2

/* How the other member makes itself heard. */
enum sign { SILENT, KERNEL, AGENT };

static struct agent agent;	/* too large for a stack */
static char cluster[WAL_CLUSTER_NAME_SIZE];
static int ends[2];
static enum sign sign, sign_after_prompt;
static const char *typed;	/* NULL: there is no terminal */
static bool proceeded;

typeof(agent_now) __wrap_agent_now;
uint64_t __wrap_agent_now(void)
{
	static uint64_t now;

	return now += 1000000000;
}

typeof(poll) __wrap_poll;
int __wrap_poll(struct pollfd *events, nfds_t n, int ms)
{
	const struct heartbeat beat = {
		.from = OTHER,
		.to = agent.config.self,
		.group = agent.config.group,
		.life = 1,
		.count = 1,
	};
	struct heartbeat_filter filter = { .group = beat.group, .self = OTHER };
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	size_t size;

	(void)events, (void)n, (void)ms;
	if (sign != AGENT)
		return 0;
	keys_filter(&agent.config, &filter);
	size = heartbeat_pack(bytes, &beat, &filter, false);
	assert_int_equal(send(ends[1], bytes, size, 0), size);
	return 1;
}

typeof(isatty) __wrap_isatty;
int __wrap_isatty(int fd)
{
	(void)fd;
	return !!typed;
}

typeof(fgets) __wrap_fgets;
char *__wrap_fgets(char *line, int size, FILE *file)
{
	(void)file;
	snprintf(line, size, "%s\n", typed ?: cluster);
	fputs(line, stderr);	/* the echo ends the prompt, so that the verdict begins a line */
	sign = sign_after_prompt;
	return line;
}

typeof(group_get) __wrap_group_get;
int __wrap_group_get(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	(void)netlink, (void)group;
	*state = (struct group_state){
		.state = PAXOS_NL_STATE_RUNNING,
		.heard[OTHER] = sign == KERNEL ? 0 : UINT32_MAX,
		.n_members = 2,
		.members = { { .id = OTHER }, { .id = agent.config.self } },
	};
	return 0;
}

typeof(start_examined) __wrap_start_examined;
int __wrap_start_examined(struct agent *starter, struct group_state *state)
{
	return __wrap_group_get(&starter->attached, 0, state);
}

typeof(kernel_learn_get) __wrap_kernel_learn_get;
int __wrap_kernel_learn_get(struct netlink *netlink, uint32_t group,
			    struct kernel_learn_state *state)
{
	(void)netlink, (void)group;
	state->n = 0;
	return 0;
}

typeof(netlink_fd) __wrap_netlink_fd;
int __wrap_netlink_fd(const struct netlink *netlink)
{
	(void)netlink;
	return -1;
}

/* The first step that cannot be undone. It fails, so the log can be used again. */
typeof(group_del) __wrap_group_del;
int __wrap_group_del(struct netlink *netlink, uint32_t group)
{
	(void)netlink, (void)group;
	proceeded = true;
	return -EPERM;
}

static int setup_survivor(void **state)
{
	struct config *config = &agent.config;
	struct fixture *fixture;

	if (setup(state))
		return -1;
	fixture = *state;
	create(fixture);
	memset(&agent, 0, sizeof(agent));
	config->group = records_identity.group;
	config->self = records_identity.member;
	memcpy(config->cluster, records_identity.cluster, PAXOS_CLUSTER_SIZE);
	wal_cluster_name(cluster, config->cluster);
	config->members[0] = (struct config_member){ .id = OTHER, .role = PAXOS_NL_ROLE_VOTER };
	config->members[1] = config->members[0];
	config->members[1].id = config->self;
	config->n_members = 2;
	agent.state.directory = fixture->directory;
	wal_init(&agent.wal, &records_identity, fixture->path, fixture->directory);
	sign = SILENT;
	sign_after_prompt = SILENT;
	typed = NULL;
	return wal_open(&agent.wal);
}

/* @name: as after --confirm, or NULL. */
static bool proceeds(const char *name)
{
	assert_int_equal(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, ends), 0);
	agent.heart_socket = ends[0];
	proceeded = false;
	recover(&agent, "paxosd.conf", name, GAP_NONE, false);
	close(ends[0]);
	close(ends[1]);
	return proceeded;
}

static void the_operator_must_name_the_cluster(void **state)
{
	(void)state;
	assert_true(proceeds(cluster));
	assert_false(proceeds("6f"));
	assert_false(proceeds(NULL));
	typed = "yes";
	assert_false(proceeds(NULL));
	typed = cluster;
	assert_true(proceeds(NULL));
}

static void another_kernel_or_agent_forbids_it(void **state)
{
	(void)state;
	for (sign = KERNEL; sign <= AGENT; sign++)
		assert_false(proceeds(cluster));
}

static void so_does_a_member_that_returns_during_the_prompt(void **state)
{
	(void)state;
	typed = cluster;
	sign_after_prompt = KERNEL;
	assert_false(proceeds(NULL));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup_survivor, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_operator_must_name_the_cluster),
		TEST(another_kernel_or_agent_forbids_it),
		TEST(so_does_a_member_that_returns_during_the_prompt),
	};

	return cmocka_run_group_tests_name("recover", tests, NULL, NULL);
}
