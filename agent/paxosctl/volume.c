// SPDX-License-Identifier: GPL-2.0
/*
 * volume open and close. dm-paxos takes the lock when its table is loaded, and
 * only that decides who has the volume. The store is read here to name the holder,
 * and to know when an attempt can succeed: each failed one goes to the kernel log.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <linux/fs.h>
#include "common/control_dlm.h"
#include "dlm/fence/paths.h"
#include "interrupt.h"
#include "mapper.h"
#include "view.h"
#include "volume.h"

#define LOOK_MS		5000	/* for what no watch reports, such as a lost quorum */
#define RETRY_MS	500	/* doubles with each failure, up to LOOK_MS */
#define SIGNAL_MS	1000	/* in case a signal comes just before a wait */
/* Records, hosts and locks, but not the POSIX locks in dlm/ls/, which change often. */
#define WATCH_FROM	PAXOS_KEYS_FENCE
#define WATCH_TO	PAXOS_KEYS_DLM "lock0"
#define DISK_KEYS	PAXOS_KEYS_DLM "disk/"	/* dlm/fence/roster.h */

const struct option_spec volume_open_options[] = {
	OPTION_GROUP,
	{ "timeout", 't', "TIME", "how long to wait for a quorum (default: 5s)" },
	{ "wait", 'w', NULL, "wait until it can be opened, without a limit" },
	OPTION_END
};

/**
 * struct opening - a volume that is wanted
 * @path: of the disk, as given
 * @group: as given, or 0
 * @disk: its number, as of this attempt
 * @claim: the disk, opened with O_EXCL so that nobody mounts it; or -1
 * @store: open from an attempt to the end of the pause after it
 * @hopeless: waiting will not help
 * @revision: the attempt found a holder in this revision; 0: it failed otherwise
 * @created: this process has opened the volume
 */
struct opening {
	const struct arguments *arguments;
	const char *name;
	const char *path;
	uint64_t group;
	dev_t disk;
	int claim;
	struct store store;
	bool hopeless;
	uint64_t revision;
	bool created;
};

int volume_check_name(const struct arguments *arguments, const char *name)
{
	const size_t length = strlen(name);

	if (!strcmp(name, "control"))
		return wrong(arguments, "'control': device-mapper uses this name itself");
	if (length && length <= PAXOS_VOLUME_NAME_MAX &&
	    strspn(name, PAXOS_VOLUME_LETTERS) == length &&
	    *name != '.' && *name != '-')
		return EXIT_FINE;
	return wrong(arguments, "'%s': a name has 1 to %d letters, digits, _ . and -, and does not begin with . or -",
		     name, PAXOS_VOLUME_NAME_MAX);
}

static int not_a_volume(const struct arguments *arguments, const char *name)
{
	return wrong(arguments, MAPPER_DIRECTORY "%s exists, and is not the volume %s: see dmsetup table %s",
		     name, name, name);
}

/* --- The disk --------------------------------------------------------------- */

static void release_disk(struct opening *opening)
{
	if (opening->claim >= 0)
		close(opening->claim);
	opening->claim = -1;
}

/* It may appear late, and return under another number. */
static int find_disk(struct opening *opening)
{
	char where[MAPPER_TEXT];
	struct stat st;
	const int error = stat(opening->path, &st) ? errno : 0;

	if (error || st.st_rdev != opening->disk)
		release_disk(opening);
	if (error) {
		opening->hopeless = error != ENOENT;
		return wrong(opening->arguments, "'%s': %s", opening->path,
			     strerror(error));
	}
	opening->disk = st.st_rdev;
	if (S_ISBLK(st.st_mode) && !device_mounted(opening->disk, where))
		return EXIT_FINE;
	opening->hopeless = true;
	if (!S_ISBLK(st.st_mode))
		return wrong(opening->arguments, "'%s' is not a block device",
			     opening->path);
	return wrong(opening->arguments, "'%s' is mounted on %s: unmount it, and mount only " MAPPER_DIRECTORY "%s",
		     opening->path, where, opening->name);
}

/* Returns 0 or an errno. */
static int claim_disk(struct opening *opening)
{
	if (opening->claim < 0)
		opening->claim = open(opening->path, O_RDONLY | O_EXCL | O_CLOEXEC);
	return opening->claim < 0 ? errno : 0;
}

static int not_claimed(struct opening *opening, int error)
{
	opening->hopeless = error == EACCES || error == EPERM;
	if (error != EBUSY)
		return wrong(opening->arguments, "cannot open '%s': %s",
			     opening->path, strerror(error));
	return wrong(opening->arguments, "'%s' is in use on this host: by a mounted partition, another device (see lsblk), or a program such as another volume open",
		     opening->path);
}

/* What the host with @id has announced of its Disk lines, in dlm/disk/WWID/ID. */
struct coverage {
	const char *wwid;
	char id[8];
	bool any;
	bool this;
};

static void take_disk(const struct paxos_pair *pair, void *arg)
{
	char key[sizeof(DISK_KEYS) + PATHS_WWID + 8], *id;
	struct coverage *coverage = arg;

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length, (const char *)pair->key.at);
	id = strrchr(key, '/');
	if (!pair_owner(pair) || !id || strcmp(id + 1, coverage->id))
		return;
	*id = '\0';
	coverage->any = true;
	coverage->this |= !strcmp(key + strlen(DISK_KEYS), coverage->wwid);
}

/* With Disk lines, a host counts as fenced once those disks refuse it. */
static int check_covered(struct opening *opening, const struct fence_view *view)
{
	struct coverage coverage = { .wwid = "" };
	static struct paths paths;
	unsigned int i;
	int result;

	for (i = 0; i < view->n; i++)
		if (view->hosts[i].lease == view->lease)
			snprintf(coverage.id, sizeof(coverage.id), "%u", view->hosts[i].host.id);
	if (!paths_find(&paths, opening->path))
		coverage.wwid = paths.wwid;
	result = store_each_key(&opening->store, DISK_KEYS, take_disk, &coverage);
	if (result || !coverage.any || coverage.this)
		return result;
	return wrong(opening->arguments, "no Disk line of dlm.conf covers '%s', so fencing would not stop writes to it: add one on every host, and restart paxos-dlm",
		     opening->path);
}

/* --- One attempt ------------------------------------------------------------ */

static int check_open(struct opening *opening, const struct mapping *mapping)
{
	const struct arguments *arguments = opening->arguments;
	const char *name = opening->name;

	opening->hopeless = true;
	if (mapping->kind == MAPPING_FOREIGN)
		return not_a_volume(arguments, name);
	if (mapping->disk != opening->disk)
		return wrong(arguments, "%s is already open on device %u:%u, which is not '%s'",
			     name, major(mapping->disk), minor(mapping->disk),
			     opening->path);
	if (opening->group && mapping->group != opening->group)
		return wrong(arguments, "%s is already open in group %" PRIu32,
			     name, mapping->group);
	if (mapping->lost)
		return wrong(arguments, "%s is open, but its lock was deleted and its I/O fails: close it first",
			     name);
	return EXIT_FINE;
}

/* Returns 0, or -1 with a sentence in @dlm->why. */
static int ask_dlm(uint32_t group, struct control_dlm *dlm)
{
	struct control_lockspace *lockspaces;

	if (control_ask_dlm(group, dlm, &lockspaces, dlm->why, sizeof(dlm->why)))
		return -1;
	free(lockspaces);
	return 0;
}

/* Of several groups, the one that paxos-dlm runs in. 0: not exactly one. */
static uint32_t fenced_group(void)
{
	struct kernel *kernel = kernel_open();
	unsigned int i, found = 0;
	struct control_dlm dlm;
	struct views views;
	uint32_t group = 0;

	if (kernel && !views_get(kernel, &views)) {
		for (i = 0; views.n > 1 && i < views.n; i++) {
			if (ask_dlm(views.views[i].id, &dlm))
				continue;
			group = views.views[i].id;
			found++;
		}
		views_free(&views);
	}
	kernel_close(kernel);
	return found == 1 ? group : 0;
}

static int no_daemon(const struct opening *opening)
{
	return wrong(opening->arguments, "paxos-dlm does not protect this host in group %" PRIu32 ": start it (systemctl start paxos-dlm)",
		     opening->store.group);
}

static int not_protected(const struct opening *opening)
{
	struct control_dlm dlm;
	char *why;

	if (ask_dlm(opening->store.group, &dlm))
		return no_daemon(opening);
	if (!*dlm.why)
		return wrong(opening->arguments, "paxos-dlm has not armed this host: see its log. After an upgrade, restart it");
	why = text_escaped(dlm.why, strlen(dlm.why));
	wrong(opening->arguments, "paxos-dlm cannot arm this host: it waits %s", why);
	free(why);
	return EXIT_ERROR;
}

/* EXIT_FINE if no other host holds the volume, and this one could. */
static int check_store(struct opening *opening)
{
	const struct paxos_request own = { .op = PAXOS_OP_FENCE_GET };
	struct store *store = &opening->store;
	static struct fence_view view;
	struct volumes volumes;
	uint64_t revision;
	int result;

	result = store_call(store, &own);
	if (result)
		return result;
	view.lease = store->result->lease;
	result = volumes_get(store, opening->name, &volumes, &view, &revision) ?:
		 check_covered(opening, &view);
	if (!result && volumes.n && volumes.list->lease != view.lease) {
		result = volume_refuse(opening->arguments, volumes.list,
				       view.maintenance);
		opening->revision = revision;
		/* A standby must learn of this before it is needed. */
		if (!view.lease)
			no_daemon(opening);
	} else if (!result && !view.lease) {
		result = not_protected(opening);
	}
	free(volumes.list);
	return result;
}

static int create(struct opening *opening)
{
	const struct arguments *arguments = opening->arguments;
	char why[MAPPER_TEXT];
	uint64_t bytes;
	int error;

	if (ioctl(opening->claim, BLKGETSIZE64, &bytes) || !bytes) {
		release_disk(opening);
		return wrong(arguments, "'%s' is empty, or gone", opening->path);
	}
	/* device-mapper claims it, too */
	release_disk(opening);
	error = mapper_create(opening->name, opening->store.group, opening->disk,
			      bytes / 512, why);
	opening->created = !error;
	if (!error)
		return EXIT_FINE;
	claim_disk(opening);
	if (error == -ENOKEY)
		return not_protected(opening);
	/* A standby does not give up on an error that may pass. */
	opening->hopeless = error == MAPPER_FAILED || error == -EINVAL;
	/* Another host may have been faster, or the quorum is gone. */
	if (!opening->hopeless) {
		const int result = check_store(opening);

		if (result)
			return result;
	}
	if (error == -EBUSY)
		return wrong(arguments, "another device of this host has %s or its disk: see dmsetup table",
			     opening->name);
	return wrong(arguments, "%s; the kernel log says more", why);
}

/* Returns an exit status, after a complaint unless the volume is open. */
static int attempt(struct opening *opening)
{
	const struct arguments *arguments = opening->arguments;
	struct mapping mapping;
	char why[MAPPER_TEXT];
	int result, busy;

	opening->revision = 0;
	if (find_disk(opening))
		return EXIT_ERROR;
	result = mapper_find(opening->name, &mapping, why);
	if (result) {
		opening->hopeless = result != -EAGAIN;
		return wrong(arguments, "%s", why);
	}
	if (mapping.kind == MAPPING_VOLUME || mapping.kind == MAPPING_FOREIGN)
		return check_open(opening, &mapping);
	if (mapping.kind == MAPPING_EMPTY)
		return wrong(arguments, "another process is opening %s. If it was killed, run paxosctl volume close %s",
			     opening->name, opening->name);
	/* If a standby has the disk, the holder's name says more than that. */
	busy = claim_disk(opening);
	if (busy && busy != EBUSY)
		return not_claimed(opening, busy);
	if (store_open_group(arguments, opening->group ?: fenced_group(),
			     &opening->store))
		return EXIT_ERROR;
	/* Failover must work in a store that is flooded with requests. */
	paxos_client_set_reserve(opening->store.client, PAXOS_KV_RESERVE_ALL);
	result = check_store(opening);
	if (result || interrupted)
		return result ?: EXIT_ERROR;
	return busy ? not_claimed(opening, busy) : create(opening);
}

static void end_attempt(struct opening *opening)
{
	if (opening->store.client)
		store_close(&opening->store);
	opening->store.client = NULL;
}

/* --- Waiting ---------------------------------------------------------------- */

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

/* One attempt. The caller frees *said, which has its complaints. */
static int attempt_quietly(struct opening *opening, char **said)
{
	FILE *const before = complain_to;
	size_t size;
	int result;

	complain_to = open_memstream(said, &size);
	if (!complain_to)
		abort();
	result = attempt(opening);
	fclose(complain_to);
	complain_to = before;
	return result;
}

/* Repeat each line of @said, with @what after the name of the command. */
static void repeat(const struct arguments *arguments, const char *what,
		   const char *said)
{
	const size_t skip = strlen("paxosctl: : ") + strlen(arguments->command->name);
	size_t length;

	for (; *said; said += length + 1) {
		length = strcspn(said, "\n");
		if (length > skip)
			wrong(arguments, "%s%.*s", what, (int)(length - skip),
			      said + skip);
	}
}

static int attempt_until_open(struct opening *opening)
{
	unsigned int pause = RETRY_MS;
	char *said, *last = NULL;
	bool over;
	int result;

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
		end_attempt(opening);
	} while (!over && !interrupted);
	free(last);
	return result;
}

/* --- The commands ----------------------------------------------------------- */

static void print_result(const char *name, bool open, bool changed)
{
	char path[sizeof(MAPPER_DIRECTORY) + PAXOS_VOLUME_NAME_MAX];

	snprintf(path, sizeof(path), MAPPER_DIRECTORY "%s", name);
	if (print_json) {
		json_object(NULL);
		json_string("volume", name);
		json_string("device", path);
		json_bool("open", open);
		json_bool("changed", changed);
		json_end();
	} else if (open) {
		print("%s is %sopen: %s\n", name, changed ? "" : "already ", path);
	} else {
		print("%s is %s\n", name, changed ? "closed" : "not open on this host");
	}
}

int run_volume_open(const struct arguments *arguments)
{
	struct opening opening = {
		.arguments = arguments,
		.name = arguments->operands[0],
		.path = arguments->operands[1],
		.claim = -1,
	};
	char why[MAPPER_TEXT];
	uint32_t timeout;
	int result;

	if (volume_check_name(arguments, opening.name) ||
	    argument_number(arguments, "group", 1, UINT32_MAX, &opening.group) ||
	    argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	if (mapper_load_module(why))
		return wrong(arguments, "%s", why);
	heed_interrupts();
	result = argument(arguments, "wait") ? attempt_until_open(&opening) :
					       attempt(&opening);
	end_attempt(&opening);
	release_disk(&opening);
	if (interrupted && opening.created && mapper_remove(opening.name, why))
		wrong(arguments, "%s stays open: %s", opening.name, why);
	die_if_interrupted();
	if (result)
		return result;
	if (mapper_make_node(opening.name, why))
		return wrong(arguments, "%s is open, but has no device node: %s",
			     opening.name, why);
	print_result(opening.name, true, opening.created);
	return EXIT_FINE;
}

int run_volume_close(const struct arguments *arguments)
{
	const char *name = arguments->operands[0];
	struct mapping mapping;
	char why[MAPPER_TEXT];
	int error;

	if (volume_check_name(arguments, name))
		return EXIT_ERROR;
	if (mapper_find(name, &mapping, why))
		return wrong(arguments, "%s", why);
	if (mapping.kind == MAPPING_FOREIGN)
		return not_a_volume(arguments, name);
	if (mapping.kind == MAPPING_VOLUME && device_mounted(mapping.self, why))
		return wrong(arguments, "%s is mounted on %s: unmount it first",
			     name, why);
	error = mapping.kind == MAPPING_NONE ? 0 : mapper_remove(name, why);
	if (error == -EBUSY)
		return wrong(arguments, "%s is in use: by a program (see fuser -v " MAPPER_DIRECTORY "%s), a device on top of it (see lsblk), or a mount in a container",
			     name, name);
	if (error)
		return wrong(arguments, "%s", why);
	print_result(name, false, mapping.kind == MAPPING_VOLUME);
	return EXIT_FINE;
}
