// SPDX-License-Identifier: GPL-2.0
/* Answers the commands that other hosts forward, and those of hosts that want to join. */

#include <string.h>
#include "control/control.h"
#include "membership/admission/founding.h"
#include "membership/execute.h"
#include "peer/server.h"
#include "runtime/process.h"

/* Open while the kernel works on a guest's command. */
static struct netlink commands[GUESTS_MAX];

static void close_command(struct guest *guest)
{
	netlink_close(&commands[guest->index]);
	guest->awaits = -1;
}

static void send_relayed(struct guest *guest, const struct relay_answer *answer)
{
	close_command(guest);
	memcpy(frame_payload(guest->out), answer, sizeof(*answer));
	guest_send(guest, FRAME_RELAYED, sizeof(*answer));
}

static enum frame_fault take_relay(struct guest *guest, const struct frame *frame)
{
	struct relay_answer answer = { .status = RELAY_READY };
	struct relay_request request = { 0 };
	enum frame_fault fault;

	fault = frame->length ? frame_get_relay(frame, &request) : FRAME_FINE;
	if (fault)
		return fault;
	if (request.command == RELAY_STATE)
		founding_answer(&answer);
	/* To hang up would be the sign of a build without generations. */
	else if (process.standby)
		answer = (struct relay_answer){ .status = RELAY_UNREACHED,
						.text = "it is repairing its log, or waiting to be admitted" };
	else if (request.command && relay_execute(&commands[guest->index], process.config.group,
						  guest->fd, &request, &answer))
		guest->awaits = netlink_fd(&commands[guest->index]);
	if (guest->awaits < 0)
		send_relayed(guest, &answer);
	return FRAME_FINE;
}

static int finish_relay(struct guest *guest)
{
	struct relay_answer answer;

	relay_finish(&commands[guest->index], &answer);
	if (!answer.error)
		say_about(LOG_NOTICE, SAY(.peer = guest->claims),
			  "member %u forwards a paxosctl command",
			  guest->claims);
	send_relayed(guest, &answer);
	return 0;
}

static bool asks_to_join(const struct guest *guest, const struct frame *frame)
{
	struct relay_request request;

	if (frame_get_relay(frame, &request))
		return false;
	if (request.command == RELAY_LEADER || request.command == RELAY_STATE)
		return true;
	return request.member == guest->claims &&
	       (request.command == RELAY_RENEW ||
		(request.command == RELAY_MEMBER && request.exclusive &&
		 request.role == PAXOS_NL_ROLE_LEARNER));
}

const struct peer_handler relay_handler = {
	.types = 1 << FRAME_RELAY,
	.admits = asks_to_join,
	.take = take_relay,
	.resume = finish_relay,
	.close = close_command,
};
