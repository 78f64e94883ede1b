// SPDX-License-Identifier: GPL-2.0
/*
 * Everything is read, written and verified in a file without a name. Only the last
 * step, `paxosd snapshot restore`, puts data into the state directory.
 */

#include <err.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/sysinfo.h>
#include "base/scratch.h"
#include "commands.h"
#include "image.h"
#include "member/store_ram.h"
#include "migrate/show.h"
#include "scan.h"
#include "target.h"
#include "users.h"
#include "v2.h"

#define MIB		(UINT64_C(1) << 20)
#define ETCD_QUOTA	(2048 * MIB)	/* etcd's default */

/**
 * struct budget - what the store can take
 * @key_max: the longest key that fits after the prefix
 * @ram: of this host, in MiB
 * @used: what the store will count against its limit
 * @unfit: keys and leases that it cannot hold
 */
struct budget {
	size_t key_max;
	uint32_t ram;
	uint64_t used;
	uint64_t unfit;
};

static uint64_t in_mib(uint64_t bytes)
{
	return (bytes + MIB - 1) / MIB;
}

static void count_key(const struct api_key_value *pair, void *context)
{
	struct budget *budget = context;
	const size_t prefix = KV_LONG_KEY_MAX - budget->key_max;

	if (pair->key.length > budget->key_max && budget->unfit++ < SHOWN_MAX)
		show("key '%s' has %zu bytes; the limit is %zu",
		     show_bytes(pair->key), pair->key.length, budget->key_max);
	if (pair->value.length > KV_VALUE_MAX && budget->unfit++ < SHOWN_MAX)
		show("the value of key '%s' has %zu bytes; the limit is %u",
		     show_bytes(pair->key), pair->value.length, KV_VALUE_MAX);
	budget->used += 2 * KV_COST + prefix + pair->key.length + pair->value.length;
	if (!store_ram_holds(budget->ram, budget->used))
		errx(EXIT_FAILURE,
		     "the data needs more than %" PRIu64 " MiB, the highest limit for this host's %u MiB of RAM",
		     in_mib(store_ram_highest(budget->ram)), budget->ram);
}

static void count_leases(const struct view *view, struct budget *budget)
{
	size_t i;

	for (i = 0; i < view->n_leases; i++)
		if (view->leases[i].id < 0 && budget->unfit++ < SHOWN_MAX)
			show("lease %" PRId64 " has a negative ID", view->leases[i].id);
	budget->used += view->n_leases * KV_COST;
}

static void check_ram(const struct budget *budget, uint64_t limit)
{
	if (!store_ram_holds(budget->ram, limit))
		errx(EXIT_FAILURE,
		     "the store's limit would be %" PRIu64 " MiB, but this host has %u MiB of RAM, enough for a limit of %" PRIu64 "M. Add RAM, or choose a lower --limit",
		     in_mib(limit), budget->ram, in_mib(store_ram_highest(budget->ram)));
}

static uint64_t choose_limit(const struct budget *budget, uint64_t limit)
{
	const uint64_t highest = store_ram_highest(budget->ram);

	show("the data takes %" PRIu64 " MiB in the store", in_mib(budget->used));
	if (!limit) {
		/* Other members may report a little less RAM than this one. */
		limit = MAX(MIN(highest / MIB * 7 / 8 * MIB, ETCD_QUOTA), STORE_LIMIT_DEFAULT);
		limit = MAX(limit, MIN(2 * in_mib(budget->used) * MIB, highest));
		/* If not even that holds the data, name the RAM. */
		limit = MAX(limit, (in_mib(budget->used) + 1) * MIB);
	}
	if (limit <= budget->used)
		errx(EXIT_FAILURE, "--limit leaves no room beyond the data");
	check_ram(budget, limit);
	return limit;
}

static void write_image(int fd, struct scan *scan, const char *prefix,
			struct budget *budget, uint64_t limit)
{
	struct api_key_value **pairs;
	size_t n;

	count_leases(&scan->view, budget);
	pairs = scan_all(scan, &n, count_key, budget);
	if (budget->unfit)
		errx(EXIT_FAILURE,
		     "paxos cannot store %" PRIu64 " of the keys and leases. Remove them from etcd, and try again",
		     budget->unfit);
	image_write(fd, &scan->view, pairs, n, prefix, choose_limit(budget, limit));
}

/* Has anything but the end of a lease changed etcd since @scan was opened? */
static bool has_changed(const struct scan *scan, struct image *image)
{
	struct scan now;

	scan_open(&now, scan->remote);
	if (now.view.revision == scan->view.revision)
		return view_compare_leases(&now.view, &image->view);
	now.request.keys_only = true;
	image_rewind(image);
	show_phase("checking for writes");
	return view_compare(&now.view, &image->view, COMPARE_REVISIONS);
}

static void verify_image(struct image *image, struct scan *scan, bool allow_writes)
{
	scan_rewind(scan);
	show_phase("verifying keys");
	if (view_compare(&scan->view, &image->view, COMPARE_VALUES | COMPARE_REVISIONS))
		errx(EXIT_DIFFERENT, "the snapshot differs from etcd; nothing was imported");
	if (!has_changed(scan, image))
		return;
	if (!allow_writes)
		errx(EXIT_DIFFERENT,
		     "etcd was written to during the import, so nothing was imported. Stop its clients and try again. For a rehearsal, use --allow-writes");
	warnx("warning: etcd was written to during the import. Changes after revision %" PRId64 " are missing",
	      scan->view.revision);
}

int run_import(const struct options *options)
{
	static struct remote remote;
	static struct image image;
	static struct scan scan;
	struct budget budget = { 0 };
	struct sysinfo host;
	const char *prefix;
	int fd;

	if (sysinfo(&host))
		err(EXIT_FAILURE, "sysinfo");
	budget.ram = (uint64_t)host.totalram * host.mem_unit / MIB;
	check_ram(&budget, options->limit);
	prefix = target_prefix(options->gateway_config);
	budget.key_max = KV_LONG_KEY_MAX - strlen(prefix);
	target_check(options->config);
	fd = scratch_open();
	if (fd < 0)
		err(EXIT_FAILURE, "cannot create a temporary file");

	remote_open(&remote, &options->source);
	scan_open(&scan, &remote);
	v2_check(&remote, options->allow_v2);
	users_check(&remote, options->allow_no_auth);
	show("importing revision %" PRId64 " of %s", scan.view.revision, remote.name);
	write_image(fd, &scan, prefix, &budget, options->limit);
	image_load(&image, fd, prefix);
	show("not copied: history, users, roles, alarms, and any keys of the v2 API");
	if (options->dry_run) {
		show("would have imported %" PRId64 " keys and %zu leases", scan.view.count,
		     scan.view.n_leases);
		return EXIT_SUCCESS;
	}
	verify_image(&image, &scan, options->allow_writes);
	show("verified %" PRId64 " keys and %zu leases. Prefix: %s, store limit: %" PRIu64 " MiB",
	     scan.view.count, scan.view.n_leases, prefix, in_mib(image.store.limit));
	users_remind(&remote);
	target_restore(options->config, fd);
}
