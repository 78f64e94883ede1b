// SPDX-License-Identifier: GPL-2.0
/* The client's side, for paxosctl and for the metrics thread. */
#include <endian.h>
#include <errno.h>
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

/* Returns the socket, or an error as control_ask() does. */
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
	int result = -EPERM;

	/* connect() needs timeouts, too: a stopped agent does not accept. */
	if (fd < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience,
		       sizeof(patience)) ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience,
		       sizeof(patience)) ||
	    connect(fd, (struct sockaddr *)&address, size) ||
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length)) {
		result = errno == EAGAIN ? -ETIMEDOUT : -errno;
		if (errno == ECONNREFUSED && !strcmp(what, CONTROL_DLM))
			wrong(error, room,
			      "no paxos-dlm uses group %u on this host: systemctl start paxos-dlm",
			      group);
		else if (errno == ECONNREFUSED && !strcmp(what, CONTROL_RELAY))
			wrong(error, room,
			      "no paxosd runs on this host");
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
	return result;
}

static int connect_agent(uint32_t group, const char *what, char *error,
			 size_t room)
{
	return connect_within(group, what, CONTROL_PATIENCE_MS, error, room);
}

static int no_answer(char *error, size_t size, ssize_t n)
{
	const bool late = n < 0 && errno == EAGAIN;

	wrong(error, size, "the agent does not answer: %s",
	      late ? "is it stopped?" : n > 0 ? "it runs a different version" : "it hung up");
	return late ? -ETIMEDOUT : -EPROTO;
}

#define END_TEXT(text) ((text)[sizeof(text) - 1] = '\0')

static bool check_warnings(struct control_warning *warnings, uint32_t n, uint32_t most)
{
	for (uint32_t i = 0; i < n && n <= most; i++) {
		END_TEXT(warnings[i].kind);
		END_TEXT(warnings[i].text);
	}
	return n <= most;
}

static bool check_progress(struct control_progress *progress)
{
	if (progress->n > CONTROL_WORKS_MAX)
		return false;
	for (uint32_t i = 0; i < progress->n; i++) {
		END_TEXT(progress->works[i].name);
		END_TEXT(progress->works[i].unit);
		END_TEXT(progress->works[i].text);
	}
	return true;
}

/* Are the counts in @answer within bounds? It also terminates the strings. */
static bool check_answer(uint32_t what, void *answer)
{
	struct control_lifecycle *lifecycle = answer;
	struct control_warnings *warnings = answer;
	struct control_health *health = answer;

	switch (what) {
	case CONTROL_DETECTOR:
		return ((struct control_detector *)answer)->n <= PAXOS_NL_MEMBERS_MAX;
	case CONTROL_GROUP_KEYS:
		return ((struct control_group_keys *)answer)->n <= PAXOS_NL_MEMBERS_MAX;
	case CONTROL_RAM:
		return ((struct control_ram *)answer)->n <= PAXOS_NL_MEMBERS_MAX;
	case CONTROL_PROGRESS:
		return check_progress(answer);
	case CONTROL_WARNINGS:
		return check_warnings(warnings->warnings, warnings->n, CONTROL_WARNINGS_MAX);
	case CONTROL_HEALTH:
		return health->n_members <= PAXOS_NL_MEMBERS_MAX &&
		       health->n_faults <= health->n_causes &&
		       check_warnings(health->causes, health->n_causes, CONTROL_CAUSES_MAX);
	case CONTROL_LIFECYCLE:
		END_TEXT(lifecycle->state);
		END_TEXT(lifecycle->text);
	}
	return true;
}

int control_ask(uint32_t group, uint32_t what, unsigned int ms, void *answer, size_t size,
		char *error, size_t room)
{
	const struct control_request request = { .version = CONTROL_VERSION, .what = what };
	const int fd = connect_within(group, CONTROL_AGENT, ms, error, room);
	const size_t head = offsetof(struct control_detector, peers);
	ssize_t n = -1;

	if (fd < 0)
		return fd;
	if (send(fd, &request, sizeof(request), MSG_NOSIGNAL) > 0)
		n = recv(fd, answer, size, 0);
	close(fd);
	/* Only this answer leaves out the unused part of its array. */
	if (what == CONTROL_DETECTOR && n >= (ssize_t)head)
		size = head + ((struct control_detector *)answer)->n * sizeof(struct control_peer);
	/* Every answer begins with its version. */
	if (n != (ssize_t)size || *(uint32_t *)answer != CONTROL_VERSION ||
	    !check_answer(what, answer))
		return no_answer(error, room, n);
	return 0;
}

int control_ask_reload(uint32_t pid, struct control_reload *answer, char *error, size_t size)
{
	const int fd = connect_within(pid, CONTROL_RELOAD, RELOAD_MS, error, size);
	ssize_t n;

	if (fd < 0)
		return fd;
	n = recv(fd, answer, sizeof(*answer), 0);
	close(fd);
	if (n != sizeof(*answer) || answer->version != CONTROL_VERSION)
		return no_answer(error, size, n);
	END_TEXT(answer->text);
	return 0;
}

bool control_has_moved(uint32_t group, uint64_t *mark)
{
	const uint64_t before = *mark;
	struct control_progress answer;
	uint32_t i;

	if (control_ask(group, CONTROL_PROGRESS, MOVED_MS, &answer, sizeof(answer), NULL, 0))
		return false;
	for (*mark = 0, i = 0; i < answer.n; i++)
		if (!strcmp(answer.works[i].unit, "bytes"))
			*mark += answer.works[i].done;
	return *mark != before;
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

	if (!length || length > sizeof(question.key)) {
		wrong(error, size, "a key has 1 to %zu bytes", sizeof(question.key));
		return -EINVAL;
	}
	memcpy(question.key, key, length);
	fd = connect_agent(group, CONTROL_KEYS, error, size);
	if (fd < 0)
		return fd;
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
		no_answer(answer->text, sizeof(answer->text), -1);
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
		no_answer(answer->text, sizeof(answer->text), -1);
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
	const int fd = connect_within(group, CONTROL_LEASES, LEASE_TIMES_MS, NULL, 0);
	ssize_t got = -1;

	if (fd < 0)
		return fd;
	if (send(fd, request, size, MSG_NOSIGNAL) > 0)
		got = recv(fd, answers, wanted, 0);
	close(fd);
	return got == wanted ? 0 : no_answer(NULL, 0, got);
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
		return fd;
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
