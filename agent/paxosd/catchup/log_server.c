// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that sends this member's log to others that lack more than the
 * kernels hold. It reads what the disk thread has finished, at low priority and
 * no faster than TransferRate, and takes only the index's lock. It also takes the
 * commands that other members pass on to their leader.
 */

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include "agent.h"
#include "catchup/frame.h"
#include "catchup/hold.h"
#include "catchup/rate.h"
#include "common/say.h"
#include "kernel/kv_leases.h"
#include "keys.h"
#include "relay/execute.h"
#include "route.h"
#include "snapshot/file.h"
#include "snapshot/store.h"
#include "wal/chosen.h"

#define NS_PER_S	1000000000ULL
#define GUESTS_MAX	8
#define HELLO_NS	(3 * NS_PER_S)	/* for a client to say who it is */
#define IDLE_NS		(30 * NS_PER_S)	/* without a byte in or out */
#define SIGN_NS		(2 * NS_PER_S)	/* the asker gives up after ten */
#define TELL_NS		(60 * NS_PER_S)
#define READS_MAX	64	/* batches in a row for one frame */
#define ASK_SIZE	(FRAME_SIZE_MIN + PAXOS_KV_KEY_MAX)
_Static_assert(PAXOS_KV_KEY_MAX >= sizeof(struct frame_hello), "the longest");
_Static_assert(PAXOS_KV_KEY_MAX >= LEASE_TIMES_MAX * sizeof(struct lease_question),
	       "the longest");

/**
 * struct guest - a connection from another member
 * @fd, @link: the socket, and on which link it is; -1: this entry is free
 * @claims: the member that its HELLO names, 0: there was no HELLO
 * @id: the same, once it has shown that it has the key; else 0
 * @moved: when it connected, or when bytes last went in or out
 * @asks: frames from it
 * @answers: frames to it
 * @key: the one that it has, if this host has two
 * @wants: it has asked, and the answer is not complete
 * @asks_state: it asked for a snapshot, not for values
 * @asks_leases: it asks about leases, and can connect again at any time
 * @state: the file of that snapshot, or -1
 * @state_slot, @state_at, @state_size: its slot, how much of it was sent, its
 *	size
 * @command: open while the kernel works on a command that it has passed on
 * @in: the frame that is being received
 * @in_size: bytes of it that have arrived
 * @out: the frame that is being sent; @out_size bytes from @out_at on are left
 */
struct guest {
	int fd;
	enum link link;
	uint8_t claims;
	uint8_t id;
	uint64_t moved;
	struct frame_way asks;
	struct frame_way answers;
	uint8_t key[FRAME_KEY_SIZE];
	bool wants;
	bool asks_state;
	bool asks_leases;
	int state;
	uint64_t state_slot;
	uint64_t state_at;
	uint64_t state_size;
	struct wal_chosen chosen;
	struct netlink command;
	uint8_t in[FRAME_ROOM + ASK_SIZE];
	size_t in_size;
	uint8_t *out;
	size_t out_at;
	size_t out_size;
};

/**
 * struct server - the thread's own
 * @holds: by member; @holding: one of them is active
 * @told: when a warning was last logged
 */
struct server {
	struct agent *agent;
	struct frame_party party;
	struct transfer_budget budget;
	struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1];
	bool holding;
	uint64_t told;
	struct guest guests[GUESTS_MAX];
};

/* Mark the entry as free. -1 means not open, because 0 is a file descriptor. */
static void vacate(struct guest *guest)
{
	sodium_memzero(guest, sizeof(*guest));
	guest->fd = -1;
	guest->state = -1;
	guest->chosen.fd = -1;
}

static void dismiss(struct guest *guest)
{
	if (guest->fd >= 0)
		close(guest->fd);
	if (guest->state >= 0)
		close(guest->state);
	wal_chosen_close(&guest->chosen);
	netlink_close(&guest->command);
	free(guest->out);
	vacate(guest);
}

/* Warnings are logged once a minute at most. */
static bool tells(struct server *server)
{
	const uint64_t now = agent_now();

	if (server->told && now - server->told < TELL_NS)
		return false;
	server->told = now;
	return true;
}

static void distrust(struct server *server, struct guest *guest,
		     enum frame_fault fault)
{
	if (!tells(server))
		fault = FRAME_FINE;
	if (fault && guest->id)
		say_about(LOG_WARNING, SAY(.peer = guest->id),
			  "member %u sent something over TCP that is %s: the connection is closed",
			  guest->id, frame_fault_name(fault));
	else if (fault)
		say_warning("a client that connected over TCP sent something that is %s: the connection is closed",
			    frame_fault_name(fault));
	dismiss(guest);
}

static int new_guest(struct agent *agent, struct guest *guest, int fd)
{
	guest->out = malloc(FRAME_ROOM + FRAME_SIZE_MAX);
	if (!guest->out ||
	    wal_chosen_open(&guest->chosen, &agent->index, agent->wal.path,
			    agent->state.directory)) {
		dismiss(guest);
		return -1;
	}
	guest->fd = fd;
	guest->moved = agent_now();
	return 0;
}

static bool goes_before(const struct guest *a, const struct guest *b)
{
	return a->asks_leases != b->asks_leases ? a->asks_leases :
						  a->moved < b->moved;
}

/*
 * Find a free entry, or drop a connection that only asks about leases, or the one
 * that has been anonymous for longest.
 */
static struct guest *place_for(struct server *server)
{
	struct guest *oldest = NULL, *guest;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++) {
		guest = &server->guests[i];
		if (guest->fd < 0)
			return guest;
		if (!guest->id && !guest->command.socket &&
		    (!oldest || goes_before(guest, oldest)))
			oldest = guest;
	}
	if (oldest)
		dismiss(oldest);
	return oldest;
}

/*
 * Expect a greeting with the key of this host, or, if @other, with the one that it
 * accepts as well. False: there is none.
 */
static bool greet_with(struct server *server, struct guest *guest, bool other)
{
	uint8_t keys[2][FRAME_KEY_SIZE];

	if (keys_frame(server->agent, keys) <= other)
		return false;
	memcpy(guest->key, keys[other], sizeof(guest->key));
	frame_begin(&guest->asks, &guest->answers, guest->key);
	return true;
}

static void welcome(struct server *server, enum link link)
{
	const int fd = links_accept(server->agent, link);
	struct guest *guest;

	if (fd < 0)
		return;
	guest = place_for(server);
	if (!guest || new_guest(server->agent, guest, fd)) {
		close(fd);
		return;
	}
	guest->link = link;
	greet_with(server, guest, false);
}

static void send_frame(struct guest *guest, uint8_t type, uint32_t length)
{
	guest->out_at = FRAME_ROOM;
	guest->out_size = frame_seal(&guest->answers, guest->out, type, length);
}

/* A host that connects again has given up its former connection. */
static void replace_former(struct server *server, const struct guest *guest)
{
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++)
		if (&server->guests[i] != guest && server->guests[i].fd >= 0 &&
		    server->guests[i].id == guest->id &&
		    route_same_peer(server->guests[i].fd, guest->fd))
			dismiss(&server->guests[i]);
}

static enum frame_fault take_hello(struct server *server, struct guest *guest,
				   const struct frame *frame)
{
	uint8_t asker[FRAME_NONCE_SIZE], nonce[FRAME_NONCE_SIZE];
	enum frame_fault fault;

	server->party.members = atomic_load(&server->agent->members);
	fault = frame_get_hello(frame, &server->party, NULL, &guest->claims,
				asker);
	if (fault)
		return fault;
	randombytes_buf(nonce, sizeof(nonce));
	send_frame(guest, FRAME_HELLO,
		   frame_put_hello(frame_payload(guest->out), &server->party,
				   guest->claims, nonce, asker));
	frame_agree(&guest->asks, &guest->answers, guest->key, asker, nonce);
	return FRAME_FINE;
}

static void send_trimmed(const struct server *server, struct guest *guest)
{
	const uint64_t first = wal_index_first(&server->agent->index);

	send_frame(guest, FRAME_TRIMMED,
		   frame_put_slot(frame_payload(guest->out), first));
	guest->wants = false;
}

/* Send the checkpoint of the slots before this log, if it was trimmed. */
static void send_snapshot(struct server *server, struct guest *guest)
{
	uint8_t *payload = frame_payload(guest->out);
	uint32_t length = 0;
	uint64_t slot;

	slot = wal_index_begins(&server->agent->index,
				payload + sizeof(struct frame_slot), &length);
	if (!slot) {
		send_trimmed(server, guest);
		return;
	}
	send_frame(guest, FRAME_SNAPSHOT,
		   frame_put_snapshot(payload, slot, length));
	hold_begin(&server->holds[guest->id], slot);
	hold_linger(&server->holds[guest->id], 0);
}

/* Open the newest snapshot, if it is at slot @least or later. */
static void open_state(struct server *server, struct guest *guest,
		       uint64_t least)
{
	const int directory = server->agent->state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];
	char name[SNAPSHOT_FILE_SIZE];
	struct stat status;

	if (!snapshot_list(directory, slots) || slots[0] < least) {
		/* Have one ready when the member asks again. */
		atomic_store(&server->agent->snapshots.sought, least);
		return;
	}
	guest->state = openat(directory, snapshot_file_name(name, slots[0]),
			      O_RDONLY | O_CLOEXEC);
	if (guest->state < 0 || fstat(guest->state, &status)) {
		if (guest->state >= 0)
			close(guest->state);
		guest->state = -1;
		return;
	}
	guest->state_slot = slots[0];
	guest->state_at = 0;
	guest->state_size = status.st_size;
	hold_begin(&server->holds[guest->id], guest->state_slot);
}

/*
 * Send the next part of the snapshot, or END if there is none. The file has its
 * own checksums.
 */
static void send_part(struct server *server, struct guest *guest)
{
	uint8_t *payload = frame_payload(guest->out);
	ssize_t n = 0;

	if (guest->state >= 0)
		n = pread(guest->state, payload + sizeof(struct frame_part),
			  FRAME_PART_MAX, guest->state_at);
	if (n < 0 || (!n && guest->state >= 0)) {
		if (tells(server))
			say_about(LOG_ERR,
				  SAY(.peer = guest->id, .slot = guest->state_slot),
				  "cannot give member %u the snapshot at slot %" PRIu64 ": %s",
				  guest->id, guest->state_slot,
				  n ? strerror(errno) : "the file has become shorter");
		dismiss(guest);
		return;
	}
	if (!n) {
		send_frame(guest, FRAME_END, frame_put_slot(payload, 0));
		guest->wants = false;
		return;
	}
	send_frame(guest, FRAME_PART,
		   frame_put_part(payload, guest->state_slot, guest->state_at,
				  guest->state_size, n));
	server->budget.left -= guest->out_size;
	guest->state_at += n;
	if (guest->state_at < guest->state_size)
		return;
	posix_fadvise(guest->state, 0, 0, POSIX_FADV_DONTNEED);
	close(guest->state);
	guest->state = -1;
	guest->wants = false;
	hold_linger(&server->holds[guest->id], guest->state_size);
}

/*
 * Answer what this host's store holds under a key. Other connections of that
 * member stay open.
 */
static enum frame_fault take_key(struct server *server, struct guest *guest,
				 const struct frame *frame)
{
	static struct kv_held held;	/* too large for a stack */
	enum frame_fault fault;
	const uint8_t *key;
	uint32_t length;

	if (guest->wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame_get_key(frame, &key, &length);
	if (fault)
		return fault;
	kv_lookup(server->party.group, key, length, &held);
	send_frame(guest, FRAME_HELD,
		   frame_put_held(frame_payload(guest->out), &held));
	return FRAME_FINE;
}

static enum frame_fault take_leases(struct server *server, struct guest *guest,
				    const struct frame *frame)
{
	struct lease_question questions[LEASE_TIMES_MAX];
	__le64 answers[LEASE_TIMES_MAX];
	enum frame_fault fault;
	unsigned int n;

	if (guest->wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame_get_leases(frame, questions, &n);
	if (fault)
		return fault;
	guest->asks_leases = true;
	kv_leases_answer(server->party.group, questions, n, answers);
	memcpy(frame_payload(guest->out), answers, n * sizeof(answers[0]));
	send_frame(guest, FRAME_TIMES, n * sizeof(answers[0]));
	return FRAME_FINE;
}

static void send_relayed(struct guest *guest, const struct relay_answer *answer)
{
	netlink_close(&guest->command);
	memcpy(frame_payload(guest->out), answer, sizeof(*answer));
	send_frame(guest, FRAME_RELAYED, sizeof(*answer));
}

static enum frame_fault take_relay(struct server *server, struct guest *guest,
				   const struct frame *frame)
{
	struct relay_answer answer = { .status = RELAY_READY };
	struct relay_request request;
	enum frame_fault fault;

	if (guest->wants || guest->out_size)
		return FRAME_TYPE;
	if (frame->length) {
		fault = frame_get_relay(frame, &request);
		if (fault)
			return fault;
		if (relay_execute(&guest->command, server->party.group,
				  guest->fd, &request, &answer))
			return FRAME_FINE;
	}
	send_relayed(guest, &answer);
	return FRAME_FINE;
}

static void finish_relay(struct guest *guest)
{
	struct relay_answer answer;

	relay_finish(&guest->command, &answer);
	if (!answer.error)
		say_about(LOG_NOTICE, SAY(.peer = guest->claims),
			  "member %u passes on a command of paxosctl",
			  guest->claims);
	send_relayed(guest, &answer);
}

static enum frame_fault take_ask(struct server *server, struct guest *guest,
				 const struct frame *frame)
{
	enum frame_fault fault;
	uint64_t slot;

	/* It must not ask again before it has been answered. */
	if ((frame->type != FRAME_ASK && frame->type != FRAME_BEGIN &&
	     frame->type != FRAME_STATE) || guest->wants || guest->out_size)
		return FRAME_TYPE;
	fault = frame_get_slot(frame, &slot);
	if (fault || !slot)
		return fault ?: FRAME_MALFORMED;
	if (!guest->id) {
		/* Only now is it certain that its HELLO was not a recording. */
		guest->id = guest->claims;
		replace_former(server, guest);
		say_about(LOG_NOTICE, SAY(.peer = guest->id, .slot = slot),
			  "member %u asks for the log from slot %" PRIu64
			  " on", guest->id, slot);
	}
	if (frame->type == FRAME_BEGIN) {
		send_snapshot(server, guest);
		return FRAME_FINE;
	}
	guest->wants = true;
	guest->asks_state = frame->type == FRAME_STATE;
	if (guest->asks_state) {
		open_state(server, guest, slot);
		return FRAME_FINE;
	}
	wal_chosen_seek(&guest->chosen, slot);
	if (!wal_chosen_trimmed(&guest->chosen))
		hold_begin(&server->holds[guest->id], slot - 1);
	return FRAME_FINE;
}

static enum frame_fault take_frame(struct server *server, struct guest *guest)
{
	enum frame_fault fault;
	struct frame frame;

	fault = frame_open(&guest->asks, guest->in, guest->in_size, &frame);
	if (fault == FRAME_TAG && !guest->claims &&
	    greet_with(server, guest, true))
		fault = frame_open(&guest->asks, guest->in, guest->in_size,
				   &frame);
	guest->in_size = 0;
	if (fault)
		return fault;
	if (!guest->claims)
		return take_hello(server, guest, &frame);
	if (frame.type == FRAME_RELAY)
		return take_relay(server, guest, &frame);
	if (frame.type == FRAME_LEASES)
		return take_leases(server, guest, &frame);
	if (server->agent->config.durability == PAXOS_NL_DURABILITY_MEMORY)
		return FRAME_TYPE;
	return frame.type == FRAME_KEY ? take_key(server, guest, &frame) :
					 take_ask(server, guest, &frame);
}

static void hear(struct server *server, struct guest *guest)
{
	const size_t room = sizeof(guest->in) - FRAME_ROOM;
	enum frame_fault fault;
	size_t size;
	ssize_t n;

	size = frame_size(guest->in, guest->in_size, room);
	n = recv(guest->fd, guest->in + FRAME_ROOM + guest->in_size,
		 size - guest->in_size, 0);
	if (n <= 0) {
		if (!n || (errno != EAGAIN && errno != EINTR))
			dismiss(guest);
		return;
	}
	guest->in_size += n;
	size = frame_size(guest->in, guest->in_size, room);
	if (!size) {
		distrust(server, guest, FRAME_LENGTH);
		return;
	}
	if (guest->in_size < size)
		return;
	fault = take_frame(server, guest);
	if (fault)
		distrust(server, guest, fault);
	else if (route_bind(server->agent, guest->claims, guest->link, guest->fd))
		dismiss(guest);
	else
		guest->moved = agent_now();
}

static void flush(struct guest *guest)
{
	ssize_t n = send(guest->fd, guest->out + guest->out_at, guest->out_size,
			 MSG_NOSIGNAL);

	if (n < 0) {
		if (errno != EAGAIN && errno != EINTR)
			dismiss(guest);
		return;
	}
	guest->out_at += n;
	guest->out_size -= n;
	guest->moved = agent_now();
}

/* Put as many values into a frame as fit, if there are any. 0 or -1. */
static int fill_values(struct guest *guest, uint64_t goal)
{
	struct wal_chosen *chosen = &guest->chosen;
	const struct record *record;
	struct frame_batch batch;
	unsigned int reads = 0;
	int result = 0;

	frame_batch_begin(&batch, frame_payload(guest->out), chosen->next);
	while (chosen->next <= goal && reads < READS_MAX) {
		result = wal_chosen_peek(chosen, &record);
		if (result < 0)
			return -1;
		reads += !result;
		if (!result)
			continue;
		if (!frame_batch_add(&batch, record))
			break;
		wal_chosen_take(chosen);
	}
	if (batch.count)
		send_frame(guest, FRAME_VALUES, frame_batch_end(&batch, goal));
	return 0;
}

/* Prepare the next frame for @guest. */
static void prepare(struct server *server, struct guest *guest)
{
	const uint64_t goal = wal_index_chosen(&server->agent->index);
	const uint64_t before = guest->chosen.read;

	if (guest->asks_state) {
		send_part(server, guest);
		return;
	}
	if (wal_chosen_done(&guest->chosen)) {
		send_frame(guest, FRAME_END,
			   frame_put_slot(frame_payload(guest->out), goal));
		guest->wants = false;
		return;
	}
	if (wal_chosen_trimmed(&guest->chosen)) {
		send_trimmed(server, guest);
		return;
	}
	if (fill_values(guest, goal)) {
		if (tells(server))
			say_about(LOG_ERR,
				  SAY(.event = SAY_LOG_DAMAGED, .peer = guest->id),
				  "cannot give the log to member %u: %s. This member goes on, but could not start from this log again: check the disk, and replace the member under a new id while it still runs",
				  guest->id, guest->chosen.error);
		dismiss(guest);
		return;
	}
	server->budget.left -= guest->out_size + (guest->chosen.read - before);
}

/* What to wait for: the guest, or the kernel, which answers by the time-out. */
static struct pollfd waits_for(const struct guest *guest)
{
	return (struct pollfd){
		.fd = guest->command.socket ? netlink_fd(&guest->command) :
					      guest->fd,
		.events = guest->out_size ? POLLOUT : POLLIN,
	};
}

/*
 * To find one value, the thread may have to read more than the rate allows for
 * several seconds. Later transfers are slower to make up for that. But the
 * guest must not take this member for dead meanwhile, so it gets a frame in
 * time.
 */
static bool may_have_more(const struct server *server,
			  const struct guest *guest)
{
	return server->budget.left > 0 || agent_now() - guest->moved >= SIGN_NS;
}

static void attend(struct server *server, struct guest *guest, short events)
{
	const uint64_t patience = guest->id ? IDLE_NS : HELLO_NS;

	if (guest->command.socket) {
		if (events)
			finish_relay(guest);
		return;
	}
	if (events & (POLLERR | POLLNVAL) ||
	    route_bind(server->agent, guest->claims, guest->link, guest->fd)) {
		dismiss(guest);
		return;
	}
	if (events & (POLLIN | POLLHUP) && !guest->out_size)
		hear(server, guest);
	else if (events & POLLOUT)
		flush(guest);
	if (guest->fd >= 0 && guest->wants && !guest->out_size &&
	    may_have_more(server, guest))
		prepare(server, guest);
	if (guest->fd >= 0 && guest->out_size)
		flush(guest);
	if (guest->fd >= 0 && agent_now() - guest->moved >= patience)
		dismiss(guest);
}

/* ms until there is something to do even without an event; -1: there is not. */
static int time_out(const struct server *server)
{
	bool guests = false;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++) {
		const struct guest *guest = &server->guests[i];

		if (guest->fd < 0)
			continue;
		guests = true;
		if (guest->wants && !guest->out_size)
			return server->budget.left > 0 ? 0 : 10;
	}
	return guests || server->holding ? 1000 : -1;
}

static uint64_t connected_members(const struct server *server)
{
	uint64_t members = 0;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++)
		if (server->guests[i].id)
			members |= 1ULL << (server->guests[i].id - 1);
	return members;
}

/* Each guest that wants something gets one frame in turn. */
static void loop(struct server *server)
{
	struct agent *agent = server->agent;
	struct pollfd events[GUESTS_MAX + 3] = {
		{ .fd = agent->stop, .events = POLLIN },
		{ .fd = agent->serve_socket, .events = POLLIN },
		{ .fd = agent->links.serve_events, .events = POLLIN },
	};
	unsigned int i;

	for (;;) {
		for (i = 0; i < GUESTS_MAX; i++)
			events[i + 3] = waits_for(&server->guests[i]);
		if (poll(events, GUESTS_MAX + 3, time_out(server)) < 0) {
			if (errno == EINTR)
				continue;
			agent_fail(agent, "cannot poll: %s", strerror(errno));
			return;
		}
		if (events[0].revents)
			return;
		budget_refill(&server->budget, atomic_load(&agent->transfer_rate),
			      agent_now(), wal_index_bytes(&agent->index));
		for (i = 0; i < GUESTS_MAX; i++)
			if (server->guests[i].fd >= 0)
				attend(server, &server->guests[i], events[i + 3].revents);
		server->holding = holds_update(agent, server->holds,
					       connected_members(server));
		for (i = 0; i < LINKS; i++)
			if (events[i + 1].revents)
				welcome(server, i);
	}
}

void *log_server_run(void *context)
{
	struct agent *agent = context;
	const struct config *config = &agent->config;
	struct server server = {
		.agent = agent,
		.party = { .group = config->group, .self = config->self },
		.budget = { .refilled = agent_now(),
			    .logged = wal_index_bytes(&agent->index) },
	};
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++)
		vacate(&server.guests[i]);
	agent_lower_priority("serve");
	loop(&server);
	for (i = 0; i < GUESTS_MAX; i++)
		dismiss(&server.guests[i]);
	return NULL;
}
