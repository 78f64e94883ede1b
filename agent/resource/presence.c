// SPDX-License-Identifier: GPL-2.0
#include <unistd.h>
#include "presence.h"

const struct paxos_result *presence_renew(struct presence *presence, struct paxos_client *client,
					  uint64_t now)
{
	const struct paxos_result *result = NULL;

	if (presence->lease) {
		result = paxos_call(client, &(struct paxos_request){
			.op = PAXOS_OP_KEEP, .lease = presence->lease,
		});
	}
	if (!result || result->error == -EKEYEXPIRED) {
		result = paxos_call(client, &(struct paxos_request){
			.op = PAXOS_OP_GRANT, .ttl = presence->ttl,
		});
		presence->lease = result->error ? 0 : result->lease;
		presence->sent[0] = '\0';
	}
	if (result->error)
		return result;
	presence->renewed = now;
	return NULL;
}

const struct paxos_result *presence_keep(struct presence *presence, struct paxos_client *client,
					 uint64_t now)
{
	const bool due = !presence->lease || now - presence->renewed >= presence->ttl / 5;

	return due ? presence_renew(presence, client, now) : NULL;
}

static const struct paxos_result *presence_send(struct presence *presence,
						struct paxos_client *client, const char *text)
{
	char host[PLACEMENT_KEY], known[PLACEMENT_KEY];
	const struct paxos_item items[] = {
		paxos_put(PAXOS_KV_SECTION_THEN,
			  placement_key(host, presence->service, "host", presence->self),
			  paxos_string(text), presence->lease),
		paxos_put(PAXOS_KV_SECTION_THEN,
			  placement_key(known, presence->service, "known", 0), paxos_string(""), 0),
	};
	const struct paxos_result *result = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_TXN, .items = items, .n_items = 1 + presence->known,
	});

	strcpy(presence->sent, result->error ? "" : text);
	return result->error ? result : NULL;
}

const struct paxos_result *presence_publish(struct presence *presence, struct paxos_client *client)
{
	char text[PLACEMENT_LINE];

	gethostname(presence->report.name, sizeof(presence->report.name));
	placement_write_report(text, &presence->report);
	return strcmp(text, presence->sent) ? presence_send(presence, client, text) : NULL;
}

uint64_t presence_deadline(const struct presence *presence)
{
	return presence->lease ? presence->renewed + presence->ttl / 5 * 4 : 0;
}

void presence_end(struct presence *presence, struct paxos_client *client)
{
	if (presence->lease) {
		paxos_call(client, &(struct paxos_request){
			.op = PAXOS_OP_REVOKE, .lease = presence->lease, .timeout = 1000,
		});
	}
	presence->lease = 0;
}
