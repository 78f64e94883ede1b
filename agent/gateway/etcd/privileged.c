// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "auth/sync.h"
#include "cluster.h"
#include "gateway/backup/backup.h"
#include "gateway/privsep/broker.h"
#include "gateway/privsep/group.h"
#include "gateway/store/group.h"
#include "gateway/store/scope.h"
#include "member/control.h"
#include "privileged.h"

static bool is_member_id(uint64_t id)
{
	return id && id <= PAXOS_NL_MEMBERS_MAX;
}

static int serve_move_leader(const struct broker_request *request, struct broker_answer *answer)
{
	(void)answer;
	if (!is_member_id(request->number))
		return EINVAL;
	return -group_transfer(broker_group(), request->number, TRANSFER_MS);
}

static int serve_lease_times(const struct broker_request *request, struct broker_answer *answer)
{
	struct control_leases leases = { .version = CONTROL_VERSION, .leader = request->number };
	const size_t n = request->length / sizeof(*leases.questions);

	if (!is_member_id(request->number) || !n || n > LEASE_TIMES_MAX)
		return EINVAL;
	memcpy(leases.questions, request->bytes, n * sizeof(*leases.questions));
	return control_ask_leases(broker_group(), &leases, n, answer->times) ? EIO : 0;
}

void privileged_scope(struct scope *scope, const struct settings *settings)
{
	char users[AUTH_SPACE_SIZE];

	scope_add(scope, auth_space(users, settings->prefix), SCOPE_WRITE);
	scope_add(scope, URLS, SCOPE_WRITE);
	scope->rights |= PAXOS_KV_RIGHT_COMPACT | PAXOS_KV_RIGHT_CHOSEN;
}

void privileged_allow(const struct settings *settings)
{
	/* A snapshot holds the keys of the other gateways, too. */
	if (settings->snapshot == SETTING_YES)
		broker_allow(BROKER_SNAPSHOT, backup_serve);
	broker_allow(BROKER_MOVE_LEADER, serve_move_leader);
	broker_allow(BROKER_LEASE_TIMES, serve_lease_times);
}
