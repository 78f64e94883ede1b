// SPDX-License-Identifier: GPL-2.0
/* Faults that a test orders from server.c. The README has the syntax. */
#include <string.h>
#include "fake.h"
#include "../../../seed.h"

#define RULES		8
#define DELAY_MS	30

enum kind { REFUSED, NOT_CHOSEN, UNKNOWN, LOST, LATE, DELAYED, HELD, UNANSWERED };

static const char *const kinds[] = {
	"refused", "not-chosen", "unknown", "lost", "late", "delayed", "held", "unanswered",
};

static const char *const states[] = {
	[MEMBER_CURRENT] = "heal", [MEMBER_LAGGING] = "lag",
	[MEMBER_STALLED] = "stall", [MEMBER_CUT] = "cut",
};

static const char *const commands[] = {
	[PAXOS_KV_CMD_TXN] = "txn", [PAXOS_KV_CMD_GRANT] = "grant",
	[PAXOS_KV_CMD_KEEP] = "keep", [PAXOS_KV_CMD_REVOKE] = "revoke",
	[PAXOS_KV_CMD_BARRIER] = "barrier", [PAXOS_KV_CMD_GET] = "get",
	[PAXOS_KV_CMD_WATCH] = "watch", [PAXOS_KV_CMD_LEASES] = "leases",
};

static struct host {
	struct rule {
		int kind, cmd;
		unsigned int percent;
	} rules[RULES];
	unsigned int n_rules, hits;
	u64 random;
} hosts[PAXOS_NL_MEMBERS_MAX + 1];

/* @member: whose host it came from. @request's port is NULL if nobody awaits an answer. */
struct parked {
	TAILQ_ENTRY(parked) next;
	struct request *request;
	u8 member;
};

static TAILQ_HEAD(, parked) parked = TAILQ_HEAD_INITIALIZER(parked);

static void unheard(struct port *port)
{
}

void run_unheard(const struct nlmsghdr *header)
{
	struct port deaf;

	port_open(&deaf, 0, SIZE_MAX, unheard);
	fake_request(&deaf, header);
	port_close(&deaf);
}

void say_outcome(struct port *port, const struct nlmsghdr *header, u8 outcome)
{
	struct nlmsghdr *answer = answer_begin(header);
	const struct nlattr *attr;

	mnl_attr_put_u8(answer, header->nlmsg_type == fake.log_family ?
			PAXOS_A_OUTCOME : PAXOS_KV_A_OUTCOME, outcome);
	port_send(port, answer);
	/* to each transaction of a batch */
	mnl_attr_for_each(attr, header, GENL_HDRLEN)
		if (header->nlmsg_type == fake.kv_family && attr->nla_type == PAXOS_KV_A_NEXT) {
			answer->nlmsg_seq++;
			port_send(port, answer);
		}
}

static unsigned int draw(struct host *host, unsigned int below)
{
	host->random = host->random * 6364136223846793005ULL + 1442695040888963407ULL;
	return (host->random >> 33) % below;
}

static void park(struct port *port, u8 member, const struct nlmsghdr *header, u64 until)
{
	struct parked *one = must_alloc(sizeof(*one));

	one->member = member;
	one->request = request_keep(&(struct request){
		.port = port, .header = header, .until = until,
	});
	TAILQ_INSERT_TAIL(&parked, one, next);
}

/* Run what is due, and all that came from the host of @member. */
static void unpark(u8 member)
{
	struct parked *one, *next;

	for (one = TAILQ_FIRST(&parked); one; one = next) {
		next = TAILQ_NEXT(one, next);
		if (one->request->until > fake.now && one->member != member)
			continue;
		TAILQ_REMOVE(&parked, one, next);
		if (one->request->port)
			fake_request(one->request->port, one->request->header);
		else
			run_unheard(one->request->header);
		free(one->request);
		free(one);
	}
}

void faults_tick(void)
{
	unpark(0);
}

void faults_forget(const struct port *port)
{
	struct parked *one;

	TAILQ_FOREACH(one, &parked, next)
		if (one->request->port == port)
			one->request->port = NULL;
}

void faults_request(struct port *port, const struct nlmsghdr *header)
{
	const struct genlmsghdr *generic = mnl_nlmsg_get_payload(header);
	struct host *host = &hosts[port->member];
	const struct rule *rule = host->rules, *end = rule + host->n_rules;

	/* Faults are for single transactions, which the library then sends. */
	if (host->n_rules && header->nlmsg_type == fake.kv_family && generic->cmd == PAXOS_KV_CMD_TXNS) {
		port_ack(port, header, -EBUSY, "no batches while there are faults");
		return;
	}
	while (rule < end && (header->nlmsg_type != fake.kv_family || rule->cmd != generic->cmd ||
			      draw(host, 100) >= rule->percent))
		rule++;
	if (rule == end) {
		fake_request(port, header);
		return;
	}
	host->hits++;
	if (rule->kind == UNKNOWN || rule->kind == UNANSWERED)
		run_unheard(header);
	if (rule->kind == LATE)
		park(NULL, port->member, header, UINT64_MAX);
	if (rule->kind == REFUSED)
		port_ack(port, header, -EAGAIN, "too many requests are under way");
	else if (rule->kind == NOT_CHOSEN)
		say_outcome(port, header, PAXOS_NL_OUTCOME_NOT_CHOSEN);
	else if (rule->kind == DELAYED)
		park(port, port->member, header, fake.now + draw(host, DELAY_MS));
	else if (rule->kind == HELD)
		park(port, port->member, header, UINT64_MAX);
	else if (rule->kind != UNANSWERED)
		say_outcome(port, header, PAXOS_NL_OUTCOME_UNKNOWN);
}

static int find(const char *const *names, int n, const char *name)
{
	while (n-- && (!names[n] || strcmp(names[n], name)))
		;
	return n;
}

int faults_order(u8 member, const char *order)
{
	const int state = find(states, MNL_ARRAY_SIZE(states), order);
	struct host *host = &hosts[member];
	char kind[16], cmd[16];
	struct rule rule;

	if (state >= 0) {
		member_become(member, state);
		return host->hits;
	}
	if (!strcmp(order, "count"))
		return host->hits;
	if (!strcmp(order, "release")) {
		unpark(member);
		return host->hits;
	}
	if (!strcmp(order, "restored")) {
		fake.restores++;
		return host->hits;
	}
	if (!strcmp(order, "upgrading")) {
		fake.upgrading = true;
		return host->hits;
	}
	if (!strcmp(order, "none")) {
		host->n_rules = 0;
		return host->hits;
	}
	if (host->n_rules == RULES || sscanf(order, "%15s %15s %u", kind, cmd, &rule.percent) != 3)
		return -1;
	rule.kind = find(kinds, MNL_ARRAY_SIZE(kinds), kind);
	rule.cmd = find(commands, MNL_ARRAY_SIZE(commands), cmd);
	if (rule.kind < 0 || rule.cmd < 0)
		return -1;
	host->random = host->random ?: test_seed(1) + member;
	host->rules[host->n_rules++] = rule;
	return host->hits;
}
