// SPDX-License-Identifier: GPL-2.0
/* volume close, and how --force escalates. */
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>
#include "paxosctl/cli/subcommands.h"
#include "resource/block.h"
#include "resource/mapper.h"
#include "resource/placement.h"
#include "resource/reset.h"
#include "volume.h"

#define FORCE_MS	60000	/* an unmount may have much to write */
#define REPORT_MS	2000
#define SYNC_MS		20000
#define LOOK_MS		50

const struct option_spec volume_close_options[] = {
	{ "force", 'f', NULL, "kill its users and unmount it, if necessary" },
	{ "on-failure", 0, "warn|reset", "if even that fails (default: warn)" },
	{ "timeout", 't', "TIME", "how long --force may take (default: 60s)" },
	{ "assist", 0, NULL, "only help along a stop that is under way" },
	OPTION_END
};

static int close_unused(const struct arguments *arguments, const char *name,
			const struct mapping *mapping)
{
	char why[MAPPER_TEXT];
	int error;

	if (mapping->kind == MAPPING_VOLUME && device_mounted(mapping->self, why))
		return wrong(arguments, "%s is mounted on %s: unmount it first", name, why);
	error = mapper_remove(name, why);
	if (error == -EBUSY)
		return wrong(arguments, "%s is in use: by a program (see fuser -v " MAPPER_DIRECTORY "%s), a device on top of it (see lsblk), or a mount in a container",
			     name, name);
	return error ? wrong(arguments, "%s", why) : EXIT_FINE;
}

/* For filesystems that are stacked on the volume. An unrelated one may hang. */
static void sync_all(void)
{
	const uint64_t deadline = now_ms() + SYNC_MS;
	const pid_t child = fork();

	if (!child) {
		sync();
		_exit(0);
	}
	while (child > 0 && !waitpid(child, NULL, WNOHANG) && now_ms() < deadline)
		poll(NULL, 0, LOOK_MS);
}

static int await_close(const char *name, uint64_t token)
{
	struct mapping now;
	char why[MAPPER_TEXT];

	while (mapper_find(name, &now, why) || now.token == token)
		poll(NULL, 0, 10 * LOOK_MS);
	return EXIT_FINE;
}

static int close_by_force(const struct arguments *arguments, const char *name,
			  const struct mapping *mapping)
{
	char why[MAPPER_TEXT];

	volume_evict(arguments, mapping->self);
	if (!close_unused(arguments, name, mapping))
		return EXIT_FINE;
	sync_all();
	if (mapper_detach(name, why))
		return wrong(arguments, "%s", why);
	wrong(arguments, "%s is detached from its disk: its remaining users get I/O errors", name);
	return EXIT_FINE;
}

/* From now on, every agent warns until the lock is released. */
static void report_stuck(const char *name, const struct mapping *mapping)
{
	struct paxos_client *client = paxos_client_open(mapping->group);
	char lock[PLACEMENT_NAME], key[PLACEMENT_KEY], token[24];
	struct paxos_item put;

	if (!client)
		return;
	snprintf(lock, sizeof(lock), PAXOS_VOLUME_LOCK "%s", name);
	snprintf(token, sizeof(token), "%" PRIu64, mapping->token);
	put = paxos_put(PAXOS_KV_SECTION_THEN, placement_key(key, lock, "stuck", 0),
			paxos_string(token), 0);
	paxos_client_set_reserve(client, PAXOS_KV_RESERVE_ALL);
	paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_TXN, .items = &put, .n_items = 1, .timeout = REPORT_MS,
	});
	paxos_client_close(client);
}

/* Any step may hang in the kernel, so a child takes them. @timeout 0: do not force. */
static int supervise(const struct arguments *arguments, const char *name,
		     const struct mapping *mapping, uint32_t timeout)
{
	bool unqueued = false, reported = !timeout;
	const uint64_t start = now_ms();
	int status = -1;
	/* Neither process may be a user of the volume. */
	const pid_t child = chdir("/") ? -1 : fork();

	if (child < 0)
		return wrong(arguments, "cannot fork: %s", strerror(errno));
	if (!child) {
		if (argument(arguments, "assist"))
			_exit(await_close(name, mapping->token));
		volume_record_uuid(arguments, name, mapping);
		_exit(timeout ? close_by_force(arguments, name, mapping) :
				close_unused(arguments, name, mapping));
	}
	while (!poll(NULL, 0, LOOK_MS) && !waitpid(child, &status, WNOHANG)) {
		/* Without --force, only once the device is gone and its last flush waits. */
		if (now_ms() - start >= BLOCK_GRACE_MS && (timeout || !mapper_exists(name)) &&
		    block_stop_queueing(mapping->disk)) {
			wrong(arguments, "the disk of %s has no working path: failing its queued I/O",
			      name);
			unqueued = true;
		}
		if (!reported && now_ms() - start >= REPORT_MS) {
			report_stuck(name, mapping);
			reported = true;
		}
		if (timeout && now_ms() - start >= timeout) {
			wrong(arguments, "%s is not closed after %g s", name, timeout / 1000.0);
			/* If it woke up later, it might close the next device of this name. */
			kill(child, SIGKILL);
			break;
		}
	}
	if (status && !reported)
		report_stuck(name, mapping);
	if (unqueued && status != -1)
		block_resume_queueing(mapping->disk);
	else if (unqueued)
		wrong(arguments, "its disk no longer queues I/O: restore that with multipath -r");
	return status ? EXIT_ERROR : EXIT_FINE;
}

int run_volume_close(const struct arguments *arguments)
{
	const char *on_failure = argument(arguments, "on-failure") ?: "warn";
	const bool assist = argument(arguments, "assist");
	uint32_t timeout = assist || argument(arguments, "force") ? FORCE_MS : 0;
	const char *name = arguments->operands[0];
	const uint64_t start = now_ms();
	struct mapping mapping;
	char why[MAPPER_TEXT];
	int result = EXIT_FINE;

	if (!timeout && (argument(arguments, "on-failure") || argument(arguments, "timeout")))
		return wrong(arguments, "--on-failure and --timeout need --force");
	if (strcmp(on_failure, "warn") && strcmp(on_failure, "reset"))
		return wrong(arguments, "--on-failure '%s': give warn or reset", on_failure);
	if (volume_check_name(arguments, name) ||
	    (argument(arguments, "timeout") && argument_timeout(arguments, &timeout)))
		return EXIT_ERROR;
	/* A host that is short of memory must not skip the escalation. */
	while (!result && mapper_find(name, &mapping, why))
		if (now_ms() - start >= timeout || poll(NULL, 0, 10 * LOOK_MS))
			result = wrong(arguments, "%s", why);
	if (mapping.kind == MAPPING_FOREIGN)
		return volume_is_foreign(arguments, name);
	/* The terminal's shell may be one of the users. */
	if (timeout)
		signal(SIGHUP, SIG_IGN);
	/* It goes by itself, unless mapper_detach() was interrupted. */
	if (mapping.kind == MAPPING_DETACHED && !assist)
		mapper_remove(name, why);
	if (mapping.kind == MAPPING_EMPTY && !assist)
		result = close_unused(arguments, name, &mapping);
	if (mapping.kind == MAPPING_VOLUME)
		result = supervise(arguments, name, &mapping, timeout);
	if (result && !strcmp(on_failure, "reset")) {
		wrong(arguments, "resetting this host, so that another can open %s", name);
		reset_host();
		wrong(arguments, "cannot reset this host: %s", strerror(errno));
	}
	if (!result && !assist)
		volume_print_result(name, false, mapping.kind == MAPPING_VOLUME);
	return result;
}
