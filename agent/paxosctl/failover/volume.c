// SPDX-License-Identifier: GPL-2.0
/*
 * volume open and check. dm-paxos takes the lock when its table is loaded, and
 * only that decides who has the volume. The store is read here to name the holder,
 * and to know when an attempt can succeed: each failed one goes to the kernel log.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include "member/control_dlm.h"
#include "paxosctl/cli/interrupt.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"
#include "resource/mapper.h"
#include "resource/paths.h"
#include "volume.h"
#include "volume_opening.h"

#define RECORD_MS	1000
#define DISK_KEYS	PAXOS_KEYS_DLM "disk/"	/* fence/roster.h */

const struct option_spec volume_open_options[] = {
	OPTION_GROUP,
	{ "timeout", 't', "TIME", "how long to wait for a quorum (default: 5s)" },
	{ "wait", 'w', NULL, "wait until it can be opened, without a limit" },
	OPTION_END
};

const struct option_spec volume_check_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "same-disk", 0, NULL, "confirm that DEVICE is the volume's disk" },
	OPTION_END
};

int volume_check_name(const struct arguments *arguments, const char *name)
{
	if (!strcmp(name, "control"))
		return wrong(arguments, "'control': device-mapper uses this name itself");
	if (placement_name_fits(name))
		return EXIT_FINE;
	return wrong(arguments, "'%s': a name has 1 to %d letters, digits, _ . and -, and does not begin with . or -",
		     name, PAXOS_VOLUME_NAME_MAX);
}

int volume_is_foreign(const struct arguments *arguments, const char *name)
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
	if (opening->checking)
		return 0;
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
		return volume_is_foreign(arguments, name);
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
	if (opening->checking && filesystem_has_failed(mapping->self))
		return wrong(arguments, "the filesystem on %s has stopped after an error: see the kernel log",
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
	struct views views = views_peek();
	unsigned int i, found = 0;
	struct control_dlm dlm;
	uint32_t group = 0;

	for (i = 0; views.n > 1 && i < views.n; i++) {
		if (ask_dlm(views.views[i].state.id, &dlm))
			continue;
		group = views.views[i].state.id;
		found++;
	}
	views_free(&views);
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

int opening_connect(struct opening *opening, uint32_t group)
{
	if (opening->store.client)
		return EXIT_FINE;
	if (store_open_group(opening->arguments, group ?: fenced_group(), &opening->store))
		return EXIT_ERROR;
	/* Failover must work in a store that is flooded with requests. */
	paxos_client_set_reserve(opening->store.client, PAXOS_KV_RESERVE_ALL);
	return EXIT_FINE;
}

/* Keep in @volumes those of other hosts, and note whether this one is among them. */
static void note_holders(struct opening *opening, struct volumes *volumes,
			 const struct fence_view *view, uint64_t revision)
{
	size_t n = 0;

	for (size_t i = 0; i < volumes->n; i++) {
		const struct volume *volume = &volumes->list[i];

		if (volume->lease == view->lease)
			continue;
		if (!strcmp(volume->name, opening->name)) {
			opening->revision = revision;
			opening->record.held = true;
			if (!opening->checking)
				volume_refuse(opening->arguments, volume, view->maintenance);
		}
		volumes->list[n++] = *volume;
	}
	volumes->n = n;
}

static int check_disk(struct opening *opening, const struct volumes *elsewhere)
{
	int result;

	opening->record.elsewhere = elsewhere;
	result = opening->checking && argument(opening->arguments, "same-disk") ?
		 volume_disk_record(&opening->store, &opening->record, VOLUME_CONFIRMED) :
		 volume_disk_verify(&opening->store, &opening->record);
	opening->record.elsewhere = NULL;
	opening->fit = !result;
	return result;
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
	result = volumes_get(store, NULL, &volumes, &view, &revision) ?:
		 check_covered(opening, &view);
	if (!result && view.inert.cause)
		result = wrong(opening->arguments, "%s", view.inert.why);
	if (!result) {
		note_holders(opening, &volumes, &view, revision);
		/* A standby must learn of these before it is needed. */
		result = view.lease ? check_disk(opening, &volumes) : not_protected(opening);
	}
	free(volumes.list);
	return result ?: opening->revision ? EXIT_ERROR : EXIT_FINE;
}

/*
 * It may have grown or got a new UUID, or an older version has opened it. Only a conflict
 * is an error, and for volume check a disk that does not answer.
 */
static int record_open(struct opening *opening, const struct mapping *mapping)
{
	struct volume_disk *record = &opening->record;
	int error;

	record->offset = mapping->start;
	record->extent.start += mapping->start;
	record->extent.sectors = mapping->sectors;
	error = volume_read(record, opening->disk, opening->checking);
	if (error && opening->checking)
		return volume_unreadable(opening->arguments, opening->path, error);
	if (opening_connect(opening, mapping->group))
		return EXIT_FINE;
	paxos_client_set_timeout(opening->store.client, RECORD_MS);
	volume_disk_record(&opening->store, record, VOLUME_OPEN);
	return *record->conflict ? EXIT_ERROR : EXIT_FINE;
}

void volume_record_uuid(const struct arguments *arguments, const char *name,
			const struct mapping *mapping)
{
	char path[BLOCK_PATH];
	struct opening opening = {
		.arguments = arguments,
		.disk = mapping->disk,
		.record = { .name = name, .path = block_node(mapping->disk, path) },
	};

	block_extent(mapping->disk, &opening.record.extent);
	if (!mapping->lost && !*opening.record.extent.disk)
		record_open(&opening, mapping);
	opening_disconnect(&opening);
}

static int create(struct opening *opening)
{
	const struct arguments *arguments = opening->arguments;
	char why[MAPPER_TEXT];
	int error;

	opening->fit = false;
	error = volume_disk_record(&opening->store, &opening->record, VOLUME_CANDIDATE);
	if (error)
		return error;
	/* device-mapper claims it, too */
	release_disk(opening);
	error = mapper_create(opening->name, opening->store.group, opening->disk,
			      opening->record.extent.sectors, why);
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
	opening->fit = false;
	if (error == -EBUSY)
		return wrong(arguments, "another device of this host has %s or its disk: see dmsetup table",
			     opening->name);
	return wrong(arguments, "%s; the kernel log says more", why);
}

int opening_attempt(struct opening *opening)
{
	const struct arguments *arguments = opening->arguments;
	struct mapping mapping;
	char why[MAPPER_TEXT];
	int result, busy;

	opening->revision = 0;
	opening->fit = false;
	if (find_disk(opening))
		return EXIT_ERROR;
	block_extent(opening->disk, &opening->record.extent);
	result = mapper_find(opening->name, &mapping, why);
	if (result) {
		opening->hopeless = result != -EAGAIN;
		return wrong(arguments, "%s", why);
	}
	if (mapping.kind == MAPPING_VOLUME || mapping.kind == MAPPING_FOREIGN)
		return check_open(opening, &mapping) ?: record_open(opening, &mapping);
	if (mapping.kind == MAPPING_DETACHED)
		return wrong(arguments, "%s was closed by force, and its old device is still in use: stop what uses it (see lsblk), or reboot",
			     opening->name);
	if (mapping.kind == MAPPING_EMPTY)
		return wrong(arguments, "another process is opening %s. If it was killed, run paxosctl volume close %s",
			     opening->name, opening->name);
	/* If a standby has the disk, the holder's name says more than that. */
	busy = claim_disk(opening);
	if (busy && busy != EBUSY)
		return not_claimed(opening, busy);
	if (!opening->record.extent.sectors) {
		release_disk(opening);
		return wrong(arguments, "'%s' is empty, or gone", opening->path);
	}
	result = volume_read(&opening->record, opening->disk, opening->checking);
	result = volume_unreadable(arguments, opening->path, result) ?:
		 opening_connect(opening, opening->group) ?: check_store(opening);
	if (opening->revision && !opening->checking && !argument(arguments, "wait"))
		return result;
	if (busy && (opening->fit || *opening->record.conflict)) {
		opening->fit = false;
		return not_claimed(opening, busy);
	}
	if (result || interrupted)
		return result ?: EXIT_ERROR;
	return opening->checking ? EXIT_FINE : create(opening);
}

void opening_disconnect(struct opening *opening)
{
	if (opening->store.client)
		store_close(&opening->store);
	opening->store.client = NULL;
}

/* --- The commands ----------------------------------------------------------- */

void volume_print_result(const char *name, bool open, bool changed)
{
	char path[sizeof(MAPPER_DIRECTORY) + PAXOS_VOLUME_NAME_MAX];

	snprintf(path, sizeof(path), MAPPER_DIRECTORY "%s", name);
	if (print_json) {
		json_put_object(NULL);
		json_put_string("volume", name);
		json_put_string("device", path);
		json_bool("open", open);
		json_bool("changed", changed);
		json_end();
	} else if (open) {
		print("%s is %sopen: %s\n", name, changed ? "" : "already ", path);
	} else {
		print("%s is %s\n", name, changed ? "closed" : "not open on this host");
	}
}

static int begin_opening(struct opening *opening, const struct arguments *arguments)
{
	char why[MAPPER_TEXT];
	uint32_t timeout;

	*opening = (struct opening){
		.arguments = arguments,
		.name = arguments->operands[0],
		.path = arguments->operands[1],
		.record.name = arguments->operands[0],
		.record.path = arguments->operands[1],
		.claim = -1,
	};
	if (volume_check_name(arguments, opening->name) ||
	    argument_number(arguments, "group", 1, UINT32_MAX, &opening->group) ||
	    argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	return mapper_load_module(why) ? wrong(arguments, "%s", why) : EXIT_FINE;
}

static void print_check(const struct opening *opening)
{
	const char *state = opening->revision ? "held" : opening->fit ? "free" : "open";
	const struct content *content = &opening->record.content;
	const struct extent *extent = &opening->record.extent;
	const char *uuid = *content->uuid ? content->uuid : content->table;

	if (print_json) {
		json_put_object(NULL);
		json_put_string("volume", opening->name);
		json_put_string("state", state);
		json_put_string("disk", extent->disk);
		json_put_string("uuid", uuid);
		json_number("start", extent->start);
		json_number("sectors", extent->sectors);
		json_end();
		return;
	}
	print("%s is %s%s, and this host's disk is fit: %" PRIu64 " sectors from %" PRIu64 " of %s\n",
	      opening->name, state, opening->revision ? " by another host" : "", extent->sectors,
	      extent->start, *extent->disk ? extent->disk : *uuid ? uuid : "a disk without an identity");
}

int run_volume_check(const struct arguments *arguments)
{
	struct opening opening;
	int result;

	if (begin_opening(&opening, arguments))
		return EXIT_ERROR;
	opening.checking = true;
	result = opening_attempt(&opening);
	opening_disconnect(&opening);
	if (opening.fit)
		result = EXIT_FINE;
	if (!result)
		print_check(&opening);
	return result;
}

int run_volume_open(const struct arguments *arguments)
{
	struct opening opening;
	char why[MAPPER_TEXT];
	int result;

	if (begin_opening(&opening, arguments))
		return EXIT_ERROR;
	heed_interrupts();
	result = argument(arguments, "wait") ? opening_wait(&opening) :
					       opening_attempt(&opening);
	opening_disconnect(&opening);
	release_disk(&opening);
	if (interrupted && opening.created && mapper_remove(opening.name, why))
		wrong(arguments, "%s stays open: %s", opening.name, why);
	die_if_interrupted();
	if (result)
		return result;
	if (mapper_make_node(opening.name, why))
		return wrong(arguments, "%s is open, but has no device node: %s",
			     opening.name, why);
	if (opening.record.read && !*opening.record.extent.disk &&
	    !*opening.record.content.uuid && !*opening.record.content.table)
		wrong(arguments, "warning: '%s' has no serial number or UUID, so no standby can take over: repeat this command after mkfs",
		      opening.path);
	volume_print_result(opening.name, true, opening.created);
	return EXIT_FINE;
}
