// SPDX-License-Identifier: GPL-2.0
/*
 * Asks the kernel for the generic netlink family paxos_NAME; the kernel then
 * loads the module that has it as an alias. This needs no right to load
 * modules, which the unit does not give.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <linux/genetlink.h>
#include "base/say.h"
#include "kernel/kv_lookup.h"
#include "runtime/warnings.h"
#include "sync/replica.h"
#include "sync/snapshot/subsystem.h"
#include "sync/snapshot/unused_store.h"

#define RETRY_NS	5000000000ULL
#define TELL_NS		600000000000ULL

void subsystem_announce(struct snapshots *shared, uint64_t turn,
			char name[SNAPSHOT_NAME_MAX + 1])
{
	if (pthread_mutex_trylock(&shared->lock))
		return;
	if (shared->here.n)
		memcpy(name, shared->here.names[turn % shared->here.n],
		       sizeof(shared->here.names[0]));
	pthread_mutex_unlock(&shared->lock);
}

void subsystem_hear(struct snapshots *shared, const char *name)
{
	if (!*name || pthread_mutex_trylock(&shared->lock))
		return;
	names_add(&shared->elsewhere, name);
	pthread_mutex_unlock(&shared->lock);
}

static bool has_disk(void)
{
	return process.config.durability == PAXOS_NL_DURABILITY_SYNC;
}

/* Add @name to @names, unless the configuration says to forget it. */
static void keep(struct names *names,
		 const char *name)
{
	if (!config_retires(&process.config, name))
		names_add(names, name);
}

static void need_all(struct snapshot *snapshot, const struct names *names)
{
	unsigned int i;

	for (i = 0; i < names->n; i++)
		keep(&snapshot->needed, names->names[i]);
}

/* Tell the other threads what this host has, and learn what other hosts have. */
static void exchange(struct snapshot *snapshot)
{
	const struct snapshot_content *content = &snapshot->content;
	struct snapshots *shared = &replica.snapshots;
	struct names saved = { 0 }, here;
	const struct consumer *consumer;
	unsigned int i;

	for (i = 0; i < content->n; i++)
		if (!unused_store_is(content, i))
			keep(&saved, content->sections[i].name);
	here = saved;
	for (i = 0; i < snapshot->consumers.n; i++) {
		consumer = &snapshot->consumers.list[i];
		/*
		 * Before its first slot it has no state. But without a disk,
		 * the other members must open it as early as possible.
		 */
		if (!consumer->saves ||
		    (consumer->next <= 1 && has_disk()))
			continue;
		keep(&here, consumer->name);
		names_add(&snapshot->seen, consumer->name);
	}
	need_all(snapshot, &here);
	pthread_mutex_lock(&shared->lock);
	shared->saved = saved;
	shared->here = here;
	need_all(snapshot, &shared->elsewhere);
	pthread_mutex_unlock(&shared->lock);
}

bool subsystem_update(struct snapshot *snapshot)
{
	struct names *needed = &snapshot->needed;
	struct names awaited = { 0 };
	unsigned int i;

	need_all(snapshot, &snapshot->awaited);
	exchange(snapshot);
	if (atomic_load(&storage.index.store_used))
		keep(needed, STORE_NAME);
	for (i = 0; i < needed->n; i++)
		if (!snapshot_has(&snapshot->content, needed->names[i]))
			names_add(&awaited, needed->names[i]);
	if (!memcmp(&awaited, &snapshot->awaited, sizeof(awaited)))
		return false;
	snapshot->awaited = awaited;
	return true;
}

bool subsystem_is_open(const struct consumers *consumers, const char *name)
{
	unsigned int i;

	for (i = 0; i < consumers->n; i++)
		if (consumers->list[i].saves &&
		    !strcmp(consumers->list[i].name, name))
			return true;
	return false;
}

const char *subsystem_missing(const struct snapshot *snapshot,
			      const struct consumers *consumers)
{
	const struct names *needed = &snapshot->needed;
	unsigned int i;

	for (i = 0; i < needed->n; i++)
		if (!subsystem_is_open(consumers, needed->names[i]))
			return needed->names[i];
	return NULL;
}

bool subsystem_is_on_disk(const struct snapshot *snapshot, const char *name)
{
	const struct snapshot_content *content = &snapshot->content;

	return wal_index_first(&storage.index) <=
	       (snapshot_has(content, name) ? content->about.slot : 0) + 1;
}

bool subsystem_is_elsewhere(const char *name)
{
	const uint64_t members = atomic_load(&transport.members);
	bool announced;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != process.config.self && members >> (id - 1) & 1 &&
		    !atomic_load(&transport.stored[id]))
			return true;
	pthread_mutex_lock(&replica.snapshots.lock);
	announced = names_have(&replica.snapshots.elsewhere, name);
	pthread_mutex_unlock(&replica.snapshots.lock);
	return announced;
}

static bool is_loaded(const char *family)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/module/%s", family);
	return !access(path, F_OK);
}

/* Returns 0 also if the module is loaded, but has not opened the group yet. */
static int load(const char *name)
{
	static struct kv_held held;	/* too large for a stack */
	struct netlink *netlink = &netlinks.consumer;
	char family[sizeof("paxos_") + SNAPSHOT_NAME_MAX];
	struct nlmsghdr *message;
	int error;

	/* The first question to the store makes this host hold it. */
	if (!strcmp(name, STORE_NAME)) {
		kv_lookup(process.config.group, "-", 1, &held);
		return -(int)held.error;
	}
	snprintf(family, sizeof(family), "paxos_%s", name);
	message = netlink_begin(netlink, CTRL_CMD_GETFAMILY,
				process.config.group);
	message->nlmsg_type = GENL_ID_CTRL;
	/* Cut off the group, which is only for our own family. */
	message->nlmsg_len = NLMSG_LENGTH(GENL_HDRLEN);
	mnl_attr_put_strz(message, CTRL_ATTR_FAMILY_NAME, family);
	error = netlink_ask(netlink, NULL, NULL);
	return error && is_loaded(family) ? 0 : error;
}

static void bring(struct snapshot *snapshot, const char *name)
{
	const uint64_t now = agent_now();
	const int error = load(name);

	snapshot->tried = now;
	if (!strcmp(name, STORE_NAME))
		snapshot->store_stale = error == -ESTALE;
	if (!error || error == -ESTALE)
		return;
	if (snapshot->told_missing && now - snapshot->told_missing < TELL_NS)
		return;
	snapshot->told_missing = now;
	say_error("'%s' does not have group %u open, but every member must hold its state, and its module cannot be loaded: %s. See what modprobe paxos_%s says",
		  name, process.config.group, strerror(-error), name);
}

/*
 * Returns whether anything was tried. A subsystem that a person has unloaded is
 * left alone until a snapshot needs it, and so is one that could only wait for
 * its state.
 */
static bool bring_missing(struct snapshot *snapshot, bool asked)
{
	const bool wanted = atomic_load(&replica.snapshots.wanted);
	bool tried = false;
	const char *name;
	unsigned int i;

	if (!asked && snapshot->tried &&
	    agent_now() - snapshot->tried < RETRY_NS)
		return false;
	for (i = 0; i < snapshot->needed.n; i++) {
		name = snapshot->needed.names[i];
		if (subsystem_is_open(&snapshot->consumers, name) ||
		    !subsystem_is_on_disk(snapshot, name) ||
		    (names_have(&snapshot->seen, name) && !wanted && !asked))
			continue;
		bring(snapshot, name);
		tried = true;
	}
	return tried;
}

/* Returns whether there was a reason to warn. */
static bool warn_of(const struct snapshot *snapshot, const char *name)
{
	const bool stale = snapshot->store_stale && !strcmp(name, STORE_NAME);

	if (!subsystem_is_on_disk(snapshot, name))
		warning_raise(WARNING_NO_STORE,
			      "this member lacks the state of '%s' and waits for a snapshot from another: start a member that has it, or restore a backup. If neither helps, see SNAPSHOTS in paxosd(8)",
			      name);
	else if (subsystem_is_open(&snapshot->consumers, name))
		return false;
	else if (!has_disk())
		warning_raise(WARNING_NO_STORE,
			      "this member does not hold '%s': modprobe paxos_%s. With Durability = memory that helps only while this kernel still has slot 1",
			      name, name);
	else if (stale)
		warning_raise(WARNING_NO_STORE,
			      "the store stopped here before its snapshot arrived: run rmmod paxos_kv, and the agent loads it again");
	else
		return false;	/* status names the module that is missing */
	return true;
}

static void warn(const struct snapshot *snapshot)
{
	unsigned int i;

	for (i = 0; i < snapshot->needed.n; i++)
		if (warn_of(snapshot, snapshot->needed.names[i]))
			return;
	warning_clear(WARNING_NO_STORE);
}

static void write_awaited(struct snapshot *snapshot)
{
	const bool told = snapshot->unwritten;

	snapshot->unwritten = awaited_write(storage.state.directory, &snapshot->awaited);
	if (snapshot->unwritten && !told)
		say_warning("%s/%s: cannot write: %s. If this host fails before there is a snapshot, load the modules that use the group by hand",
			    process.config.state_directory, AWAITED_FILE,
			    strerror(errno));
}

static int list(struct snapshot *snapshot)
{
	const int error = consumer_list(&netlinks.consumer, process.config.group,
					&snapshot->consumers);

	if (!error && (subsystem_update(snapshot) || snapshot->unwritten) &&
	    has_disk())
		write_awaited(snapshot);
	return error;
}

int subsystem_look(struct snapshot *snapshot, bool asked)
{
	int error = list(snapshot);

	if (!error && bring_missing(snapshot, asked))
		error = list(snapshot);
	if (error)
		return error;
	if (!subsystem_missing(snapshot, &snapshot->consumers))
		snapshot->told_missing = 0;
	warn(snapshot);
	return 0;
}
