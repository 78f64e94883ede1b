// SPDX-License-Identifier: GPL-2.0
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos_kv.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include "base/lookup.h"
#include "volume.h"

/*
 * The lock belongs to the mapped device, not to a target, so that a table can have
 * several segments and be replaced while the volume is mounted.
 */

static LIST_HEAD(volumes);
static DEFINE_MUTEX(volumes_mutex);

static typeof(paxos_kv_open) *kv_open __ro_after_init;
static typeof(paxos_kv_close) *kv_close __ro_after_init;
static typeof(paxos_fenced_trylock) *fenced_trylock __ro_after_init;

int __init volume_init(void)
{
	kv_open = paxos_lookup(paxos_kv_open);
	kv_close = paxos_lookup(paxos_kv_close);
	fenced_trylock = paxos_lookup(paxos_fenced_trylock);
	return kv_open && kv_close && fenced_trylock ? 0 : -ENOENT;
}

static bool name_fits(const char *name)
{
	size_t len = strlen(name);

	return len && len <= PAXOS_VOLUME_NAME_MAX &&
	       strspn(name, PAXOS_VOLUME_LETTERS) == len;
}

static struct volume *volume_share(struct mapped_device *device, u32 group,
				   const char *name)
{
	struct volume *volume, *found = NULL;

	mutex_lock(&volumes_mutex);
	list_for_each_entry(volume, &volumes, node)
		if (volume->device == device && volume->group == group &&
		    !strcmp(volume->name, name))
			found = volume;
	if (found)
		found->targets++;
	mutex_unlock(&volumes_mutex);
	return found;
}

static int refuse(struct dm_target *ti, const struct volume *volume, int err)
{
	switch (err) {
	case -EBUSY:
		DMERR("volume %s is held by %s%s", volume->name, volume->holder.host,
		      volume->holder.dead ? ", which is not fenced yet" : "");
		ti->error = "Another host holds the volume";
		return err;
	case -EEXIST:
		ti->error = "Another device of this host holds the volume";
		return -EBUSY;
	case -ENOKEY:
		ti->error = "This host has no fencing: start paxos-dlm, or see its log";
		return err;
	case -EHOSTDOWN:
		ti->error = "The cluster is inert: see paxosctl status";
		return err;
	case -ENOENT:
		ti->error = "No such group: start paxosd";
		return err;
	case -ENOLINK:
	case -EUNATCH:
	case -ETIME:
	case -ETIMEDOUT:
	case -ECANCELED:
		ti->error = "The group has no quorum, or paxosd does not run";
		return err;
	default:
		ti->error = "Cannot take the volume's lock";
		return err;
	}
}

static int volume_lock(struct volume *volume)
{
	char name[sizeof(PAXOS_VOLUME_LOCK) + PAXOS_VOLUME_NAME_MAX];

	volume->kv = kv_open(current->nsproxy->net_ns, volume->group, 0);
	if (IS_ERR(volume->kv))
		return PTR_ERR(volume->kv);
	snprintf(name, sizeof(name), PAXOS_VOLUME_LOCK "%s", volume->name);
	volume->lock = fenced_trylock(volume->kv, name, &volume->holder);
	if (IS_ERR(volume->lock))
		kv_close(volume->kv);
	return PTR_ERR_OR_ZERO(volume->lock);
}

/* Device-mapper loads one table of a device at a time. */
struct volume *volume_get(struct dm_target *ti, u32 group, const char *name)
{
	struct mapped_device *device = dm_table_get_md(ti->table);
	struct volume *volume;
	int err;

	if (!name_fits(name)) {
		ti->error = "Invalid volume name";
		return ERR_PTR(-EINVAL);
	}
	volume = volume_share(device, group, name);
	if (volume)
		return volume;
	volume = kzalloc(sizeof(*volume), GFP_KERNEL);
	if (!volume) {
		ti->error = "Cannot allocate the volume";
		return ERR_PTR(-ENOMEM);
	}
	volume->targets = 1;
	volume->device = device;
	volume->group = group;
	strscpy(volume->name, name, sizeof(volume->name));
	err = volume_lock(volume);
	if (err) {
		err = refuse(ti, volume, err);
		kfree(volume);
		return ERR_PTR(err);
	}
	DMINFO("volume %s: taken, token %llu", name, volume->holder.token);
	mutex_lock(&volumes_mutex);
	list_add(&volume->node, &volumes);
	mutex_unlock(&volumes_mutex);
	return volume;
}

void volume_put(struct volume *volume)
{
	bool last;
	int err;

	mutex_lock(&volumes_mutex);
	last = !--volume->targets;
	if (last)
		list_del(&volume->node);
	mutex_unlock(&volumes_mutex);
	if (!last)
		return;
	err = paxos_fenced_unlock(volume->lock);
	if (err)
		DMWARN("volume %s: not released until this host reaches the group (error %d)",
		       volume->name, err);
	else
		DMINFO("volume %s: released", volume->name);
	kv_close(volume->kv);
	kfree(volume);
}
