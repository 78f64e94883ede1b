// SPDX-License-Identifier: GPL-2.0
/*
 * Makes this host a new generation of its id, in the cluster that succeeds its own or in that
 * one. Its state is set aside only after the leader has granted that, as when it starts over.
 */

#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "agent.h"
#include "base/json.h"
#include "base/mutex.h"
#include "base/say.h"
#include "kernel/group.h"
#include "member/relay.h"
#include "membership/admission/claim.h"
#include "membership/admission/generation.h"
#include "offline/next_config.h"
#include "offline/rejoin.h"
#include "offline/request.h"
#include "offline/switch.h"
#include "open.h"
#include "runtime/wait.h"
#include "storage/evidence.h"

#define FIND_NS		10000000000ULL
#define PATIENCE_NS	30000000000ULL
#define AGAIN_MS	250

static int cluster_parse(uint8_t cluster[PAXOS_CLUSTER_SIZE], const char *text)
{
	size_t length;

	if (!sodium_hex2bin(cluster, PAXOS_CLUSTER_SIZE, text, strlen(text), NULL, &length, NULL) &&
	    length == PAXOS_CLUSTER_SIZE)
		return 0;
	return say_failed("'%s' is not a cluster's id: that has 32 hexadecimal digits, as paxosctl snapshot restore or recover has printed it",
			  text);
}

static int check_spare(void)
{
	if (switch_part() != PART_NEEDED)
		return 0;
	return say_failed("the other voters have no quorum without this host, so they cannot admit it again: first bring back those that are down. Nothing was changed");
}

/* A mistyped id must not even stop the agent. The first host may still be reading its log. */
static int find_cluster(void)
{
	const uint64_t end = agent_now() + FIND_NS;
	const struct config *config = &process.config;
	char error[CLIENT_ERROR_SIZE + 32] = "the file lists no other member";
	char cluster[WAL_CLUSTER_NAME_SIZE];
	struct relay_answer answer;
	bool told = false;
	unsigned int i;

	wal_cluster_name(cluster, config->cluster);
	do {
		for (i = 0; i < config->n_members; i++)
			if (config->members[i].id != config->self &&
			    claim_ask_state(&config->members[i], &answer, error, sizeof(error)))
				return 0;
		if (!told)
			say_notice("waiting for a member of cluster %s", cluster);
		told = true;
	} while (config->n_members > 1 && agent_now() < end && !agent_sleep(4 * AGAIN_MS));
	return say_failed("no host in the file answers as a member of cluster %s (%s). Check the id and the options, and that its agent runs. Nothing was changed",
			  cluster, error);
}

static void report(const struct request *request)
{
	static struct group_state state;	/* too large for a stack */
	const struct config *config = &process.config;
	char cluster[WAL_CLUSTER_NAME_SIZE];

	printf("This host will be member %u of cluster %s, and get that one's data.\n", config->self,
	       wal_cluster_name(cluster, config->cluster));
	if (!group_look(process.config.group, &state) && state.commit)
		printf("Its own state reaches slot %" PRIu64 ". ", state.commit);
	printf("What only this host has is lost; its files are set aside.\n");
	if (memcmp(config->cluster, former_config.cluster, PAXOS_CLUSTER_SIZE))
		switch_warn(request);
}

/* Other hosts may be joining, too, and the feature level may still be rising. */
static int get_generation(struct claim *claim)
{
	const bool same = !memcmp(process.config.cluster, former_config.cluster, PAXOS_CLUSTER_SIZE);
	const bool begun = state_has(&storage.state, EVIDENCE_REASON);
	const struct claim_request request = {
		.blank = true,
		.adds = true,
		.returns = true,
		.discards = same ? "paxosctl rejoin" : NULL,
	};
	const uint64_t end = agent_now() + PATIENCE_NS;
	bool uncertain = false;

	do {
		claim_ask(&request, claim);
		uncertain |= claim->uncertain || claim->verdict == CLAIM_GRANTED;
		/* Else an interruption would keep an intact member from voting. */
		if (!begun && !uncertain)
			evidence_cancel(&storage.state);
	} while (claim->verdict < CLAIM_REFUSED && agent_now() < end && !agent_sleep(AGAIN_MS));
	if (claim->verdict == CLAIM_GRANTED)
		return 0;
	if (claim->verdict != CLAIM_TOO_OLD)
		return claim_explain(claim);
	return say_failed("that cluster cannot take members back yet: wait until its leader is upgraded and has heard all members, and run this command again");
}

static int make_state(const struct claim *claim)
{
	char error[WAL_ERROR_SIZE];

	if (state_join(&storage.state, error, sizeof(error)) ||
	    state_write(&storage.state, GENERATION_PROMOTE, "", 0))
		return say_failed("%s: cannot write: %s", process.config.state_directory,
				  strerror(errno));
	if (generation_store(claim))
		return -1;
	open_wal();
	if (wal_create(&storage.wal) >= 0)
		return 0;
	return say_failed("%s", storage.wal.error);
}

static int carry_out(const char *how, char former[FORMER_NAME_SIZE])
{
	struct claim claim;
	int staging;

	if (switch_open() || switch_drop_group() || get_generation(&claim))
		return -1;
	staging = switch_begin();
	if (staging < 0)
		return -1;
	close(staging);
	return switch_set_aside(former) ?: make_state(&claim) ?: switch_record(how, NULL) ?:
	       switch_end() ?: next_config_commit();
}

static void tell(const struct request *request, const char *former, bool before)
{
	const struct config *config = &process.config;
	char cluster[WAL_CLUSTER_NAME_SIZE];

	wal_cluster_name(cluster, config->cluster);
	if (request->json) {
		json_put_group(config->group);
		json_number("member", config->self);
		json_put_string("cluster", cluster);
		json_put_string("done", before ? "before" : "now");
		json_end();
		return;
	}
	printf("This host %s member %u of cluster %s. It votes once it has caught up.\n",
	       before ? "already is" : "is", config->self, cluster);
	switch_tell(request, former, false);
}

int rejoin(const struct request *request)
{
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	char former[FORMER_NAME_SIZE] = "";
	struct request changes = *request;
	bool same, done;
	int result;

	mutex_init_inheriting(&process.key_lock);
	if (next_config_open(request->operands[0]))
		return -1;
	memcpy(cluster, former_config.cluster, sizeof(cluster));
	if (request->n_operands > 1 && cluster_parse(cluster, request->operands[1]))
		return -1;
	/* Then the file already has the copy's key. */
	same = !memcmp(cluster, former_config.cluster, sizeof(cluster));
	changes.copy &= !same;
	done = same && request->n_operands > 1 && switch_was_made(NULL, NULL);
	result = done ? 0 : next_config_draft(&changes, cluster) ?: switch_check(&changes) ?:
			    (same ? check_spare() : 0) ?: find_cluster();
	if (!done && !result) {
		if (!request->json)
			report(request);
		result = request_consent(request) ?:
			 carry_out(request->copy ? PAXOS_KEYS_COPY " rejoin" : "rejoin", former);
	}
	if (switch_close(!result) || result)
		return -1;
	tell(request, former, done);
	return 0;
}
