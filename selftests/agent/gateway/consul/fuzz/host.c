// SPDX-License-Identifier: GPL-2.0
/* Starts paxos-consul as main.c does, but on the fake kernel, and without listeners. */
#include "lib/harness.h"
#include "gateway/consul/agent.h"
#include "gateway/consul/options.h"
#include "gateway/dialect.h"
#include "gateway/net/wire.h"
#include "gateway/store/group.h"
#include "gateway/store/space.h"
#include "gateway/store/store.h"
#include "fuzz.h"

#define HISTORY 200	/* revisions */

static struct gateway gateway = { .settings.prefix = "consul/" };
struct paxos_client *client;

int netlink_open(struct netlink *netlink)
{
	return 0;
}

void netlink_close(struct netlink *netlink)
{
}

int group_read(struct group *group, struct netlink *netlink, char *error, size_t size)
{
	*group = (struct group){ .number = 1, .self = 1, .leader = 1 };
	group->addresses[1].any.sa_family = AF_INET;
	memcpy(&group->cluster, &fake.restores, sizeof(fake.restores));
	return 0;
}

bool host_run(void)
{
	unsigned int turns = 0;

	while (sd_event_run(gateway.event, 0) > 0)
		must(++turns < 100000, "the loop does not rest");
	must(!gateway.stops, "the gateway stops");
	return turns;
}

void host_wait(uint64_t ms)
{
	fake_tick(fake.now + ms);
	clock_step(fake.now);
	outside_tick();
	host_run();
}

/* No fault hits it. */
static const struct paxos_result *call(const struct paxos_request *request)
{
	const struct fault fault = kernel.fault;
	const struct paxos_result *result;

	inject(FAULT_NONE);
	result = paxos_call(client, request);
	kernel.fault = fault;
	return result;
}

void host_write(struct bytes key, const struct buffer *value, bool leased)
{
	struct paxos_item item = paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, to_store(&key));

	if (value)
		item = paxos_put(THEN, item.key, (struct paxos_bytes){ buffer_at(value), value->length },
				 leased ? call(REQUEST(GRANT, .ttl = 60000))->lease : 0);
	call(REQUEST(TXN, .items = &item, .n_items = 1));
}

uint64_t host_revision(void)
{
	return fake.replicas[0].store.applied;
}

void host_disturb(struct input *input)
{
	static const uint8_t commands[] = {
		PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_GET, PAXOS_KV_CMD_WATCH,
		PAXOS_KV_CMD_BARRIER, PAXOS_KV_CMD_GRANT, PAXOS_KV_CMD_KEEP,
	};
	const unsigned int kind = choose(input, 16), times = 1 + choose(input, 3);

	if (kind == 15)
		fake.restores++;
	else if (kind == 14)
		call(REQUEST(COMPACT, .revision = host_revision()));
	else if (kind == 13)
		inject(FAULT_UNKNOWN, PAXOS_KV_CMD_TXN, times);
	else if (kind == 12)
		inject(FAULT_REFUSE, PAXOS_KV_CMD_TXN, times, -ENOSPC, "full");
	else if (kernel.held)
		release(choose(input, kernel.held));
	else
		inject(FAULT_HOLD, PICK(input, commands), times);
}

void host_heal(void)
{
	inject(FAULT_NONE);
	while (kernel.held)
		release(0);
}

void host_start(void)
{
	char error[256] = "";

	kernel.buffer = INT32_MAX;
	fake_start(1000000);
	client = paxos_client_open(1);
	must(client && !call(REQUEST(HISTORY, .number = HISTORY))->error, "no store");
	paxos_client_set_long_keys(client, true);
	strcpy(options.node, "here");
	strcpy(options.address, "127.0.0.1");
	options.node_timeout = NODE_TIMEOUT_MS;
	must(!agent_configure() && sd_event_new(&gateway.event) >= 0, "no event loop");
	must(!wire_start(&gateway, error, sizeof(error)) &&
	     !store_start(&gateway, error, sizeof(error)) &&
	     !dialect.bind(&gateway, error, sizeof(error)) &&
	     !dialect.open(&gateway, error, sizeof(error)), error);
	methods_start(&gateway);
}
