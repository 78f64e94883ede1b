// SPDX-License-Identifier: GPL-2.0
#include "encryption.h"
#include "paxosctl/cli/print.h"

static const char *mode_name(uint64_t mode)
{
	return mode == PAXOS_NL_ENCRYPTION_NO ? "no" :
	       mode == PAXOS_NL_ENCRYPTION_SEND ? "send" :
	       mode == PAXOS_NL_ENCRYPTION_YES ? "yes" : "unknown";
}

/* Do the kernel and the agent, if there is one, both have @mode? */
static bool all_have(const struct group_view *view, uint8_t mode)
{
	const struct progress *agent = &view->progress;

	if (view->state.encryption != mode)
		return false;
	if (agent->knows_encryption)
		return agent->encryption.mode == mode;
	/* An agent that does not answer may be an older one, which never encrypts. */
	return !view->state.agent || mode == PAXOS_NL_ENCRYPTION_NO;
}

const char *encryption_summary(const struct group_view *view)
{
	if (all_have(view, PAXOS_NL_ENCRYPTION_YES))
		return "encrypted";
	if (all_have(view, PAXOS_NL_ENCRYPTION_NO))
		return "not encrypted";
	if (view->state.encryption == PAXOS_NL_ENCRYPTION_YES && !view->progress.knows_encryption)
		return "datagrams encrypted";
	return "partly encrypted";
}

void encryption_print(const struct group_view *view)
{
	const struct group_state *state = &view->state;
	const struct progress *agent = &view->progress;
	const uint64_t plain = agent->knows_encryption ? agent->encryption.plain : 0;
	const char *before = plain & (plain - 1) ? "; members" : "; member";
	unsigned int id;

	if (agent->knows_encryption && agent->encryption.mode != state->encryption) {
		print("  encryption: %s in the kernel, but %s in the agent: reload paxosd\n",
		      mode_name(state->encryption), mode_name(agent->encryption.mode));
		return;
	}
	if (state->encryption != PAXOS_NL_ENCRYPTION_SEND)
		return;
	print("  encryption: this host encrypts what it sends, and still accepts plain traffic");
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (!(plain >> (id - 1) & 1))
			continue;
		print("%s %u", before, id);
		before = ",";
	}
	print("%s\n", plain ? " last sent plain traffic" : "");
}

void encryption_json(const struct group_view *view)
{
	const struct progress *agent = &view->progress;

	json_bool("encrypted", all_have(view, PAXOS_NL_ENCRYPTION_YES));
	json_bool("kernel_can_encrypt", view->state.has[PAXOS_A_ENCRYPTION]);
	json_put_string("kernel_encryption", mode_name(view->state.encryption));
	if (!agent->knows_encryption) {
		json_put_null("agent_encryption");
		json_put_null("plain_members");
		json_put_null("plain_heartbeats");
		return;
	}
	json_put_string("agent_encryption", mode_name(agent->encryption.mode));
	json_ids("plain_members", agent->encryption.plain);
	json_number("plain_heartbeats", agent->encryption.refused);
}
