// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include "kernel/members.h"
#include "membership/admission/contacts.h"
#include "membership/membership.h"
#include "peer/keys.h"
#include "peer/route.h"
#include "runtime/wait.h"
#include "snapshot/configuration.h"
#include "storage/wal/summary.h"

/* Besides one interval. After this host was down, the others repeat ARP only once a second. */
#define LISTEN_MS	1500
#define NS_PER_MS	1000000ULL
#define TEXT_SIZE	(PAXOS_NL_MEMBERS_MAX * (2 * ADDRESS_NAME_SIZE + 4))

/* By id: the address in the configuration file that a contact has replaced. */
static union address outdated[PAXOS_NL_MEMBERS_MAX + 1];
/* The same for the id. */
static uint8_t former_ids[PAXOS_NL_MEMBERS_MAX + 1];

static void contact_add(uint8_t id, const union address *kernel)
{
	struct config_member contact = { .id = id, .role = PAXOS_NL_ROLE_LEARNER };
	struct config *config = &process.config;
	unsigned int i, at = config->n_members;

	for (i = 0; i < config->n_members; i++) {
		const struct config_member *member = &config->members[i];

		if (member->id == id && membership.contacts >> (id - 1) & 1)
			at = i;
		else if (member->id == id || address_same(&member->address, kernel) ||
			 member->address.any.sa_family != kernel->any.sa_family)
			return;
	}
	if (at < config->n_members)
		contact = config->members[at];
	members_agent(config, id, kernel, &contact.heartbeat);
	contact.address = *kernel;
	config->members[at] = contact;
	config->n_members += at == config->n_members;
	membership.contacts |= 1ULL << (id - 1);
}

/*
 * The host at @kernel has a new id, which the file lacks. A founder's file may be its first
 * configuration, so only a host that joins forgets the @former id. 0: whichever it has there;
 * the log may be about to go, so the next process decides.
 */
static void contact_rename(uint8_t id, const union address *kernel, unsigned long former)
{
	struct config *config = &process.config;
	struct config_member *member = config->members;

	if (config_member(config, id) ||
	    (former && wal_found(storage.state.directory) && !state_joined(&storage.state)))
		return;
	for (; member < config->members + config->n_members; member++)
		if (member->id != config->self && (!former || member->id == former) &&
		    address_same(&member->address, kernel)) {
			former_ids[id] = member->id;
			outdated[id].any.sa_family = 0;
			member->id = id;
			membership.contacts |= 1ULL << (id - 1);
		}
}

static void contact_place(struct config_member *member, const union address *kernel)
{
	const uint64_t bit = 1ULL << (member->id - 1);

	if (!(membership.contacts & bit))
		outdated[member->id] = member->address;
	membership.contacts |= bit;
	members_agent(&process.config, member->id, kernel, &member->heartbeat);
	member->address = *kernel;
}

/*
 * Member @id is at @kernel, whatever the file says. If that has another member there, the two
 * swap their addresses, which must stay unique.
 */
static void contact_move(uint8_t id, const union address *kernel)
{
	struct config *config = &process.config;
	struct config_member *at, *member = NULL, *occupant = NULL;

	for (at = config->members; at < config->members + config->n_members; at++) {
		if (at->id == id)
			member = at;
		if (address_same(&at->address, kernel))
			occupant = at;
	}
	if (!member) {
		contact_add(id, kernel);
		return;
	}
	if (id == config->self || occupant == member || (occupant && occupant->id == config->self) ||
	    member->address.any.sa_family != kernel->any.sa_family)
		return;
	if (occupant)
		contact_place(occupant, &member->address);
	contact_place(member, kernel);
}

void contacts_adopt(const union address *senders)
{
	const struct config_member *member;
	union address kernel;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		kernel = senders[id];
		member = config_member(&process.config, id);
		if (!kernel.any.sa_family)
			continue;
		/* With HeartbeatPort, the distance between the ports differs from member to member. */
		if (member && address_port(&member->heartbeat) == address_port(&kernel))
			address_set_port(&kernel, address_port(&member->address));
		else
			address_set_port(&kernel, address_port(&kernel) - members_distance(&process.config));
		contact_move(id, &kernel);
		contact_rename(id, &kernel, 0);
	}
}

/* A recording does no harm: its epoch has existed, and a contact must answer over TCP. */
void contacts_listen(union address *senders)
{
	const struct config *config = &process.config;
	struct heartbeat_filter filter = heartbeat_any_member(config->group, config->self);
	struct pollfd event = { .fd = transport.heart_socket, .events = POLLIN };
	uint64_t end = agent_now() + (LISTEN_MS + config->interval) * NS_PER_MS, now;
	struct heartbeat heartbeat;
	union address from, kernel;
	int reason;

	if (event.fd < 0)
		event.fd = heart_listen(&config_member(config, config->self)->heartbeat,
					LINK_FIRST, -1);
	if (event.fd < 0)
		return;
	keys_filter(config, &filter);
	while ((now = agent_now()) < end) {
		if (agent_wait(&event, 1, (end - now) / NS_PER_MS + 1))
			break;
		if (!event.revents)
			continue;
		reason = route_receive(event.fd, &filter, &heartbeat, &from);
		if ((reason != HEARTBEAT_FINE && reason != HEARTBEAT_PLAIN) || !heartbeat.epoch)
			continue;
		membership.epoch_heard = MAX(membership.epoch_heard, heartbeat.epoch);
		if (!senders)
			continue;
		kernel = from;
		address_set_port(&kernel, address_port(&from) - members_distance(config));
		contact_add(heartbeat.from, &kernel);
		if (config->roaming != PAXOS_NL_ROAMING_NO || !config_member(config, heartbeat.from) ||
		    membership.contacts >> (heartbeat.from - 1) & 1)
			senders[heartbeat.from] = from;
		now = agent_now();
		end = MIN(end, now + 2 * NS_PER_MS * config->interval);
	}
	if (event.fd != transport.heart_socket)
		close(event.fd);
}

struct logged {
	uint64_t members;
	union address kernels[PAXOS_NL_MEMBERS_MAX + 1];
};

static int logged_take(void *context, const struct record *record)
{
	const bool checkpoint = record->type == PAXOS_NL_RECORD_TRIM;
	struct logged *logged = context;

	if (checkpoint || record->type == PAXOS_NL_RECORD_CONFIG)
		logged->members = configuration_addresses(logged->kernels, record->value,
							  record->length, checkpoint);
	return 0;
}

void contacts_from_log(void)
{
	const struct config *config = &process.config;
	struct logged logged = { 0 };
	unsigned int i;

	if (wal_replay_recent(&storage.wal, storage_old_slots(), logged_take, &logged))
		return;
	logged.members &= ~(1ULL << (config->self - 1));
	/* The file of a copied cluster has other addresses, to leave the original alone. */
	for (i = 0; i < config->n_members; i++)
		if ((logged.members & ~membership.contacts) >> (config->members[i].id - 1) & 1)
			return;
	for (i = 1; i <= PAXOS_NL_MEMBERS_MAX; i++)
		if (logged.members >> (i - 1) & 1)
			contact_add(i, &logged.kernels[i]);
}

static void contacts_read(void)
{
	char text[TEXT_SIZE] = "", *rest = text, *line;
	const struct config_member *member;
	union address kernel, former;
	unsigned long id;

	if (state_read(&storage.state, CONTACTS_FILE, text, sizeof(text) - 1) < 0)
		return;
	while ((line = strsep(&rest, "\n"))) {
		id = strtoul(strsep(&line, " "), NULL, 10);
		if (!id || id > PAXOS_NL_MEMBERS_MAX || !line ||
		    address_parse(&kernel, strsep(&line, " ")))
			continue;
		member = config_member(&process.config, id);
		if (member && line && !address_parse(&former, line) &&
		    address_same(membership.contacts >> (id - 1) & 1 ? &outdated[id] : &member->address,
				 &former))
			contact_move(id, &kernel);
		else if (line && line[0] == '#')
			contact_rename(id, &kernel, strtoul(line + 1, NULL, 10));
		else
			contact_add(id, &kernel);
	}
}

/* A line may depend on a later one, which frees its address or swaps it. */
void contacts_load(void)
{
	contacts_read();
	if (membership.contacts)
		contacts_read();
}

int contacts_save(void)
{
	const struct config_member *member = process.config.members;
	char text[TEXT_SIZE] = "", name[ADDRESS_NAME_SIZE];
	size_t length = 0;

	for (; member < process.config.members + process.config.n_members; member++) {
		if (!(membership.contacts >> (member->id - 1) & 1))
			continue;
		length += sprintf(text + length, "%u %s", member->id,
				  address_name(&member->address, name));
		if (outdated[member->id].any.sa_family)
			length += sprintf(text + length, " %s", address_name(&outdated[member->id], name));
		else if (former_ids[member->id])
			length += sprintf(text + length, " #%u", former_ids[member->id]);
		text[length++] = '\n';
	}
	return length ? state_write(&storage.state, CONTACTS_FILE, text, length) : 0;
}
