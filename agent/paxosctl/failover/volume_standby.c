// SPDX-License-Identifier: GPL-2.0
/* volume open --wait: repeats the attempt, and tells the group whether this host is fit. */
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>
#include "paxosctl/cli/interrupt.h"
#include "paxosctl/cli/view.h"
#include "volume.h"
#include "volume_opening.h"

#define LOOK_MS		2000	/* for what no watch reports, such as a lost path */
#define STANDBY_TTL_MS	7000	/* outlasts a look at a disk that does not answer */
#define RETRY_MS	500	/* doubles with each failure, up to LOOK_MS */
#define SIGNAL_MS	1000	/* in case a signal comes just before a wait */
/* Records, hosts and locks, but not the POSIX locks in dlm/ls/, which change often. */
#define WATCH_FROM	PAXOS_KEYS_FENCE
#define WATCH_TO	PAXOS_KEYS_DLM "lock0"

static void watch_ended(void *context, const struct paxos_result *result)
{
	int *error = context;

	if (!result->partial)
		*error = result->error;
}

/* Wait until the holder may have changed. False: the watch failed. */
static bool watch(struct opening *opening)
{
	struct paxos_client *client = opening->store.client;
	const struct paxos_request request = {
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_RANGE,
		.key = paxos_string(WATCH_FROM),
		.end = paxos_string(WATCH_TO),
		.revision = opening->revision + 1,
		.timeout = LOOK_MS,
	};
	int error = EINPROGRESS;
	struct paxos_call *call = paxos_submit(client, &request, watch_ended, &error);

	while (call && error == EINPROGRESS && !interrupted)
		paxos_client_dispatch(client, SIGNAL_MS);
	if (error == EINPROGRESS)
		paxos_cancel(call);
	return !error;
}

static void nap(unsigned int ms)
{
	for (; ms && !interrupted; ms -= RETRY_MS)
		poll(NULL, 0, RETRY_MS);
}

/* How much of a complaint is the name of the command. */
static size_t heading_length(const struct arguments *arguments)
{
	return strlen("paxosctl: : ") + strlen(arguments->command->name);
}

/* After a crash, this host finds its own lock. */
static bool lock_names_another_host(struct opening *opening)
{
	char key[PLACEMENT_KEY], own[FENCE_NAME_MAX + 1] = "";
	struct volumes locks = { 0 };
	bool other;

	snprintf(key, sizeof(key), PAXOS_KEYS_VOLUME "%s", opening->name);
	if (store_known(&opening->store, key, 0)->n_pairs)
		volume_take(opening->store.result->pairs, &locks);
	gethostname(own, sizeof(own));
	other = locks.n && strcmp(locks.list->holder, own);
	free(locks.list);
	return other;
}

/* Tell the group of this standby. If it is unfit, the last line of @said is the reason. */
static void stand_by(struct opening *opening, const char *said)
{
	const size_t skip = heading_length(opening->arguments);
	struct presence *presence = &opening->presence;
	static struct group_state state;
	size_t length;

	presence->report.trouble[0] = '\0';
	for (; !opening->fit && *said; said += length + 1) {
		length = strcspn(said, "\n");
		if (length > skip)
			snprintf(presence->report.trouble, PLACEMENT_TEXT, "%.*s",
				 (int)(length - skip), said + skip);
	}
	if (opening_connect(opening, opening->group))
		return;
	paxos_client_set_timeout(opening->store.client, STANDBY_TTL_MS / 2);
	if (!presence->lease)
		presence->self = view_peek(opening->store.group, &state) ? state.self : 0;
	/* Only a volume that has had a holder and a standby is expected to have them. */
	if (!presence->known && lock_names_another_host(opening)) {
		presence->known = true;
		presence->sent[0] = '\0';
	}
	if (presence->self && !presence_keep(presence, opening->store.client, now_ms()))
		presence_publish(presence, opening->store.client);
}

/* One attempt. The caller frees *said, which has its complaints. */
static int attempt_quietly(struct opening *opening, char **said)
{
	FILE *const before = complain_to;
	size_t size;
	int result;

	complain_to = open_memstream(said, &size);
	if (!complain_to)
		abort();
	result = opening_attempt(opening);
	fflush(complain_to);
	if (result && !opening->hopeless && !interrupted)
		stand_by(opening, *said);
	fclose(complain_to);
	complain_to = before;
	return result;
}

/* Repeat each line of @said, with @what after the name of the command. */
static void repeat(const struct arguments *arguments, const char *what,
		   const char *said)
{
	const size_t skip = heading_length(arguments);
	size_t length;

	for (; *said; said += length + 1) {
		length = strcspn(said, "\n");
		if (length > skip)
			wrong(arguments, "%s%.*s", what, (int)(length - skip),
			      said + skip);
	}
}

int opening_wait(struct opening *opening)
{
	unsigned int pause = RETRY_MS;
	char *said, *last = NULL;
	static char lock[PLACEMENT_NAME];
	bool over;
	int result;

	snprintf(lock, sizeof(lock), PAXOS_VOLUME_LOCK "%s", opening->name);
	opening->presence = (struct presence){
		.service = lock, .ttl = STANDBY_TTL_MS, .report.role = ROLE_STANDBY,
	};
	do {
		result = attempt_quietly(opening, &said);
		over = !result || opening->hopeless;
		if (over || !last || strcmp(said, last)) {
			repeat(opening->arguments, over ? "" : "waiting: ", said);
			pause = RETRY_MS;
		}
		free(last);
		last = said;
		if (!over && !(opening->revision && watch(opening))) {
			nap(pause);
			pause = 2 * pause < LOOK_MS ? 2 * pause : LOOK_MS;
		}
		opening_disconnect(opening);
	} while (!over && !interrupted);
	if (opening->presence.lease && !opening_connect(opening, opening->store.group))
		presence_end(&opening->presence, opening->store.client);
	free(last);
	return result;
}
