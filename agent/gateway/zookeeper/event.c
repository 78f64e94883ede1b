// SPDX-License-Identifier: GPL-2.0
#include "acl.h"
#include "client.h"
#include "feed.h"

#define CHANGES_MOST (16 << 20)	/* bytes, of one client */

enum verdict { EVENT_UNCHECKED, EVENT_ALLOWED, EVENT_DENIED };

/* A change in the queue. Its path follows. */
struct record {
	uint64_t revision;
	uint16_t length;
	uint8_t type, verdict;
} __attribute__((packed));

void event_put(struct client *client, enum zk_event type, struct bytes path)
{
	struct buffer *out = client_out(client);

	jute_put_reply(out, ZK_XID_EVENT, -1, ZK_OK, 3 * sizeof(uint32_t) + path.length);
	jute_put_int(out, type);
	jute_put_int(out, ZK_CONNECTED);
	jute_put_bytes(out, path);
	stats.events++;
}

static enum verdict events_verdict(const struct client *client, struct bytes acl)
{
	return acl_allows(acl, &client->identity, ZK_MAY_READ) ? EVENT_ALLOWED : EVENT_DENIED;
}

void events_add(struct client *client, const struct change_note *note)
{
	const struct record record = {
		note->revision, note->path.length, note->type,
		note->acl ? events_verdict(client, *note->acl) : EVENT_UNCHECKED,
	};
	const size_t size = sizeof(record) + note->path.length;
	struct events *events = &client->events;
	uint8_t *room;

	if (events->serial == note->serial || client->state == CLIENT_CLOSED)
		return;
	events->serial = note->serial;
	if (events->changes.length > CHANGES_MOST ||
	    (events->changes.length > CONNECTION_OUT &&
	     !connection_fits(client->connection, size))) {
		client_drop(client, DROP_SLOW);
		return;
	}
	room = buffer_room(&events->changes, size);
	if (!room) {
		client_drop(client, DROP_MEMORY);
		return;
	}
	memcpy(mempcpy(room, &record, sizeof(record)), note->path.at, note->path.length);
	buffer_added(&events->changes, size);
	connection_keep(client->connection, size);
	/* No read may start in the middle of a revision, so the rest is left to the feed. */
	queue_send(client);
	feed_wake(client);
}

static struct record *events_first(const struct events *events)
{
	return events->changes.length ? (void *)buffer_at(&events->changes) : NULL;
}

static struct bytes record_path(const struct record *record)
{
	return (struct bytes){ (const uint8_t *)(record + 1), record->length };
}

static void events_checked(struct store_call *call, const struct paxos_result *answer)
{
	struct client *client = client_of(call, events.call);

	if (answer->error) {
		client_fail(client, answer->error);
		return;
	}
	events_first(&client->events)->verdict = events_verdict(client, look_result(answer).acl);
	client_pump(client);
}

/* Only those who may read a node hear of it. False: its ACL is being read. */
static bool events_check(struct client *client, const struct record *record)
{
	struct events *events = &client->events;

	if (events->call.asked)
		return false;
	if (record->verdict != EVENT_UNCHECKED || !feed_protected() ||
	    !watches_match(client, record->type, record_path(record), false))
		return true;
	look_acl(client->gateway, &events->call, record_path(record), record->revision - 1,
		 events_checked);
	return false;
}

bool events_send(struct client *client, uint64_t revision)
{
	struct events *events = &client->events;
	const struct record *record;
	size_t size;

	while ((record = events_first(events)) && record->revision <= revision) {
		if (client_full(client) || !events_check(client, record))
			return false;
		if (watches_match(client, record->type, record_path(record), true) &&
		    record->verdict != EVENT_DENIED)
			event_put(client, record->type, record_path(record));
		size = sizeof(*record) + record->length;
		connection_keep(client->connection, -size);
		buffer_drop(&events->changes, size);
	}
	return true;
}

void events_end(struct client *client)
{
	store_forget(client->gateway->store, &client->events.call);
	connection_keep(client->connection, -client->events.changes.length);
	buffer_free(&client->events.changes);
}
