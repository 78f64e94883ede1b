// SPDX-License-Identifier: GPL-2.0
/* The client's side, for paxosctl and for the metrics thread. */
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>
#include "base/wrong.h"
#include "control.h"
#include "control_dlm.h"
#include "lease_times.h"
#include "relay.h"

#define MOVED_MS 100	/* for an answer that is asked for again soon */
#define RELOAD_MS 30000	/* the agent may have to look up hosts and users */

static int connect_within(uint32_t group, const char *what, unsigned int ms,
			  char *error, size_t room)
{
	const struct timeval patience = {
		.tv_sec = ms / 1000,
		.tv_usec = ms % 1000 * 1000,
	};
	struct sockaddr_un address;
	const socklen_t size = control_address(&address, group, what);
	struct ucred peer;
	socklen_t length = sizeof(peer);
	int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);

	/* connect() needs timeouts, too: a stopped agent does not accept. */
	if (fd < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience,
		       sizeof(patience)) ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience,
		       sizeof(patience)) ||
	    connect(fd, (struct sockaddr *)&address, size) ||
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length)) {
		if (errno == ECONNREFUSED && !strcmp(what, CONTROL_DLM))
			wrong(error, room,
			      "no paxos-dlm uses group %u on this host: systemctl start paxos-dlm",
			      group);
		else if (errno == ECONNREFUSED && !strcmp(what, CONTROL_RELAY))
			wrong(error, room,
			      "no paxosd of version 1.4 or later runs on this host");
		else if (errno == ECONNREFUSED)
			wrong(error, room,
			      "no agent of group %u runs in this network namespace; start paxosd",
			      group);
		else
			wrong(error, room, "cannot reach the agent: %s",
			      errno == EAGAIN ? "is it stopped?" :
						strerror(errno));
	} else if (peer.uid && peer.uid != geteuid()) {
		wrong(error, room,
		      "user %u uses the socket name of group %u's agent (process %d)",
		      peer.uid, group, peer.pid);
	} else {
		return fd;
	}
	if (fd >= 0)
		close(fd);
	return -1;
}

static int connect_agent(uint32_t group, const char *what, char *error,
			 size_t room)
{
	return connect_within(group, what, CONTROL_PATIENCE_MS, error, room);
}

static int no_answer(char *error, size_t size, ssize_t n)
{
	return wrong(error, size, "the agent does not answer: %s",
		     errno == EAGAIN ? "is it stopped?" :
		     n > 0 ? "it runs a different version" : "it hung up");
}

/* *n: what recv() returned. -1: the agent cannot be reached, as *error says. */
static int exchange(uint32_t group, uint32_t what, void *answer, size_t room,
		    ssize_t *n, char *error, size_t size)
{
	const struct control_request request = {
		.version = CONTROL_VERSION,
		.what = what,
	};
	const int fd = connect_agent(group, CONTROL_AGENT, error, size);

	if (fd < 0)
		return -1;
	*n = -1;
	errno = 0;
	if (send(fd, &request, sizeof(request), MSG_NOSIGNAL) ==
	    sizeof(request))
		*n = recv(fd, answer, room, 0);
	close(fd);
	return 0;
}

int control_ask(uint32_t group, struct control_detector *answer, char *error,
		size_t size)
{
	const size_t head = offsetof(struct control_detector, peers);
	ssize_t n;

	if (exchange(group, CONTROL_DETECTOR, answer, sizeof(*answer), &n,
		     error, size))
		return -1;
	if (n < 0 || (size_t)n < head ||
	    answer->version != CONTROL_VERSION ||
	    answer->n > PAXOS_NL_MEMBERS_MAX ||
	    (size_t)n != head + answer->n * sizeof(answer->peers[0]))
		return no_answer(error, size, n);
	return 0;
}

int control_ask_group_keys(uint32_t group, struct control_group_keys *answer,
			   char *error, size_t size)
{
	ssize_t n;

	if (exchange(group, CONTROL_GROUP_KEYS, answer, sizeof(*answer), &n,
		     error, size))
		return -1;
	if (n != sizeof(*answer) || answer->version != CONTROL_VERSION ||
	    answer->n > PAXOS_NL_MEMBERS_MAX)
		return no_answer(error, size, n);
	return 0;
}

int control_ask_ram(uint32_t group, struct control_ram *answer, char *error,
		    size_t size)
{
	ssize_t n;

	if (exchange(group, CONTROL_RAM, answer, sizeof(*answer), &n, error, size))
		return -1;
	if (n != sizeof(*answer) || answer->version != CONTROL_VERSION ||
	    answer->n > PAXOS_NL_MEMBERS_MAX)
		return no_answer(error, size, n);
	return 0;
}

int control_ask_reload(uint32_t pid, struct control_reload *answer, char *error, size_t size)
{
	ssize_t n;
	int fd;

	errno = 0;
	fd = connect_within(pid, CONTROL_RELOAD, RELOAD_MS, error, size);
	if (fd < 0)
		return errno == ECONNREFUSED ? -ENOENT : -1;
	n = recv(fd, answer, sizeof(*answer), 0);
	close(fd);
	if (n != sizeof(*answer) || answer->version != CONTROL_VERSION)
		return no_answer(error, size, n);
	answer->text[sizeof(answer->text) - 1] = '\0';
	return 0;
}

int control_ask_trust(uint32_t group, struct control_trust *answer, char *error,
		      size_t size)
{
	ssize_t n;

	if (exchange(group, CONTROL_TRUST, answer, sizeof(*answer), &n, error, size))
		return -1;
	if (n != sizeof(*answer) || answer->version != CONTROL_VERSION)
		return no_answer(error, size, n);
	return 0;
}

int control_ask_snapshot(uint32_t group, bool take,
			 struct control_snapshot *answer, char *error,
			 size_t size)
{
	ssize_t n;

	if (exchange(group, take ? CONTROL_SNAPSHOT_TAKE : CONTROL_SNAPSHOT,
		     answer, sizeof(*answer), &n, error, size))
		return -1;
	if (n != sizeof(*answer) || answer->version != CONTROL_VERSION)
		return no_answer(error, size, n);
	return 0;
}

/* 0: @size bytes have arrived; or -ETIMEDOUT, or -ENOENT. */
static int ask_within(uint32_t group, uint32_t what, unsigned int ms,
		      void *answer, size_t size)
{
	const struct control_request request = {
		.version = CONTROL_VERSION,
		.what = what,
	};
	char error[128];
	ssize_t n = -1;
	bool late;
	int fd;

	errno = 0;
	fd = connect_within(group, CONTROL_AGENT, ms, error, sizeof(error));
	if (fd >= 0 && send(fd, &request, sizeof(request), MSG_NOSIGNAL) > 0)
		n = recv(fd, answer, size, 0);
	late = n < 0 && errno == EAGAIN;
	if (fd >= 0)
		close(fd);
	if (n != (ssize_t)size)
		return late ? -ETIMEDOUT : -ENOENT;
	return 0;
}

int control_ask_progress(uint32_t group, unsigned int ms,
			 struct control_progress *answer)
{
	int error = ask_within(group, CONTROL_PROGRESS, ms, answer, sizeof(*answer));
	struct control_work *work;

	if (!error &&
	    (answer->version != CONTROL_VERSION || answer->n > CONTROL_WORKS_MAX))
		error = -ENOENT;
	if (error)
		answer->n = 0;
	for (work = answer->works; work < answer->works + answer->n; work++) {
		work->name[sizeof(work->name) - 1] = '\0';
		work->unit[sizeof(work->unit) - 1] = '\0';
		work->text[sizeof(work->text) - 1] = '\0';
	}
	return error;
}

int control_ask_damage(uint32_t group, unsigned int ms, struct control_damage *answer)
{
	return ask_within(group, CONTROL_DAMAGE, ms, answer, sizeof(*answer)) ?:
	       answer->version == CONTROL_VERSION ? 0 : -ENOENT;
}

int control_ask_lifecycle(uint32_t group, unsigned int ms, struct control_lifecycle *answer)
{
	const int error = ask_within(group, CONTROL_LIFECYCLE, ms, answer, sizeof(*answer));

	answer->state[sizeof(answer->state) - 1] = '\0';
	answer->text[sizeof(answer->text) - 1] = '\0';
	return error ?: answer->version == CONTROL_VERSION ? 0 : -ENOENT;
}

int control_ask_encryption(uint32_t group, unsigned int ms, struct control_encryption *answer)
{
	return ask_within(group, CONTROL_ENCRYPTION, ms, answer, sizeof(*answer)) ?:
	       answer->version == CONTROL_VERSION ? 0 : -ENOENT;
}

bool control_has_moved(uint32_t group, uint64_t *mark)
{
	const uint64_t before = *mark;
	struct control_progress answer;
	uint32_t i;

	if (control_ask_progress(group, MOVED_MS, &answer))
		return false;
	for (*mark = 0, i = 0; i < answer.n; i++)
		if (!strcmp(answer.works[i].unit, "bytes"))
			*mark += answer.works[i].done;
	return *mark != before;
}

static void end_texts(struct control_warning *warning, unsigned int n)
{
	for (; n; n--, warning++) {
		warning->kind[sizeof(warning->kind) - 1] = '\0';
		warning->text[sizeof(warning->text) - 1] = '\0';
	}
}

int control_ask_health(uint32_t group, unsigned int ms, struct control_health *answer)
{
	const int error = ask_within(group, CONTROL_HEALTH, ms, answer, sizeof(*answer));

	if (error)
		return error;
	if (answer->version != CONTROL_VERSION || answer->n_members > PAXOS_NL_MEMBERS_MAX ||
	    answer->n_causes > CONTROL_CAUSES_MAX || answer->n_faults > answer->n_causes)
		return -ENOENT;
	end_texts(answer->causes, answer->n_causes);
	return 0;
}

int control_ask_warnings(uint32_t group, unsigned int ms,
			 struct control_warnings *answer)
{
	const int error = ask_within(group, CONTROL_WARNINGS, ms, answer,
				     sizeof(*answer));

	if (error)
		return error;
	if (answer->version != CONTROL_VERSION || answer->n > CONTROL_WARNINGS_MAX)
		return -ENOENT;
	end_texts(answer->warnings, answer->n);
	return 0;
}

/* Take one member's answer. *left: how many are still to come. */
static int take_held(int fd, struct control_held *held, unsigned int *left)
{
	const ssize_t n = recv(fd, held, sizeof(*held), 0);

	if (n != sizeof(*held) || held->version != CONTROL_VERSION ||
	    held->held.length > sizeof(held->held.value))
		return n < 0 ? -1 : 1;
	held->error[sizeof(held->error) - 1] = '\0';
	*left = *left ? *left - 1 : held->of - 1U;
	return 0;
}

int control_ask_key(uint32_t group, const void *key, size_t length,
		    void (*take)(void *context, const struct control_held *held),
		    void *context, char *error, size_t size)
{
	struct control_question question = {
		.version = CONTROL_VERSION,
		.length = length,
	};
	static struct control_held held;	/* too large for a stack */
	unsigned int left = 0;
	int fd, fault;

	if (!length || length > sizeof(question.key))
		return wrong(error, size, "a key has 1 to %zu bytes",
			     sizeof(question.key));
	memcpy(question.key, key, length);
	fd = connect_agent(group, CONTROL_KEYS, error, size);
	if (fd < 0)
		return -1;
	errno = 0;
	fault = send(fd, &question, sizeof(question), MSG_NOSIGNAL) ==
		sizeof(question) ? 0 : -1;
	do {
		if (!fault)
			fault = take_held(fd, &held, &left);
		if (!fault)
			take(context, &held);
	} while (!fault && left);
	close(fd);
	return fault ? no_answer(error, size, fault) : 0;
}

static bool take_relayed(int fd, struct relay_answer *answer)
{
	const ssize_t n = recv(fd, answer, sizeof(*answer), 0);

	answer->text[sizeof(answer->text) - 1] = '\0';
	return n == sizeof(*answer);
}

static void send_relayed(int fd, const struct relay_request *request,
			 struct relay_answer *answer)
{
	/* The agent connects, greets, asks twice, and gives up first. */
	const struct timeval patience = {
		.tv_sec = le32toh(request->timeout) / 1000 +
			  (4 * RELAY_PATIENCE_MS + CONTROL_PATIENCE_MS) / 1000,
	};

	if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience,
		       sizeof(patience)) ||
	    send(fd, request, sizeof(*request), MSG_NOSIGNAL) < 0) {
		answer->status = RELAY_UNREACHED;
		no_answer(answer->text, sizeof(answer->text), 0);
	} else if (!take_relayed(fd, answer)) {
		answer->status = RELAY_UNKNOWN;
	}
}

void control_relay(uint32_t group, const struct relay_request *request,
		   struct relay_answer *answer)
{
	int fd;

	*answer = (struct relay_answer){ .status = RELAY_DECLINED };
	fd = connect_agent(group, CONTROL_RELAY, answer->text,
			   sizeof(answer->text));
	if (fd < 0)
		return;
	errno = 0;
	if (!take_relayed(fd, answer)) {
		answer->status = RELAY_UNREACHED;
		no_answer(answer->text, sizeof(answer->text), 0);
	} else if (answer->status == RELAY_READY) {
		send_relayed(fd, request, answer);
	}
	close(fd);
}

int control_ask_leases(uint32_t group, const struct control_leases *request,
		       unsigned int n, __le64 answers[])
{
	const size_t size = offsetof(struct control_leases, questions[n]);
	const ssize_t wanted = n * sizeof(answers[0]);
	char error[128];
	const int fd = connect_within(group, CONTROL_LEASES, LEASE_TIMES_MS, error,
				      sizeof(error));
	ssize_t got = -1;

	if (fd < 0)
		return -1;
	if (send(fd, request, size, MSG_NOSIGNAL) > 0)
		got = recv(fd, answers, wanted, 0);
	close(fd);
	return got == wanted ? 0 : -1;
}

static int take_lockspaces(int fd, struct control_dlm *dlm,
			   struct control_lockspace *lockspaces)
{
	struct control_lockspace *ls;
	uint32_t i;

	for (i = 0; i < dlm->n; i++) {
		ls = &lockspaces[i];
		if (recv(fd, ls, sizeof(*ls), 0) != sizeof(*ls) ||
		    ls->version != CONTROL_DLM_VERSION)
			return -1;
		ls->name[sizeof(ls->name) - 1] = '\0';
		ls->why[sizeof(ls->why) - 1] = '\0';
	}
	return 0;
}

int control_ask_dlm(uint32_t group, struct control_dlm *dlm,
		    struct control_lockspace **lockspaces, char *error,
		    size_t size)
{
	const struct control_request request = {
		.version = CONTROL_DLM_VERSION,
		.what = CONTROL_DLM_STATUS,
	};
	const int fd = connect_agent(group, CONTROL_DLM, error, size);
	ssize_t n = -1;

	if (fd < 0)
		return -1;
	*lockspaces = NULL;
	errno = 0;
	if (send(fd, &request, sizeof(request), MSG_NOSIGNAL) ==
	    sizeof(request))
		n = recv(fd, dlm, sizeof(*dlm), 0);
	if (n == sizeof(*dlm) && dlm->version == CONTROL_DLM_VERSION) {
		dlm->cluster[sizeof(dlm->cluster) - 1] = '\0';
		dlm->why[sizeof(dlm->why) - 1] = '\0';
		*lockspaces = calloc(dlm->n + 1UL, sizeof(**lockspaces));
	}
	if (*lockspaces && !take_lockspaces(fd, dlm, *lockspaces)) {
		close(fd);
		return 0;
	}
	close(fd);
	free(*lockspaces);
	return no_answer(error, size, n);
}
