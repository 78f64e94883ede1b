// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "base/daemon.h"
#include "copy.h"
#include "export.h"
#include "gateway/dialect.h"
#include "gateway/foreign.h"
#include "gateway/gateway.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "link.h"
#include "logins.h"
#include "migrate/show.h"
#include "scan.h"
#include "spool.h"

static const char usage[] =
	"usage: paxos-zookeeper-import [OPTION...] HOST:PORT[,HOST:PORT...]\n"
	"Copy the tree of a running ZooKeeper into the store, for paxos-zookeeper; or back.\n"
	"\n"
	"  -c, --config FILE       take Group and Prefix from it (/etc/paxos/zookeeper.conf)\n"
	"      --credentials FILE  log in to ZooKeeper with its lines USER:PASSWORD\n"
	"      --sasl FILE         log in with SASL, as the first USER:PASSWORD in it\n"
	"      --kerberos[=NAME]   log in with the ticket of kinit, to NAME/HOST (zookeeper)\n"
	"      --dry-run           read and check everything, but write nothing\n"
	"      --replace           delete the nodes that the store already has\n"
	"      --allow-writes      only warn if the source is written to meanwhile\n"
	"      --export            copy the store's tree into an empty ZooKeeper instead\n"
	"      --reset-counters    with --export: start versions and idle sequences at 0\n";

static const char *config;
static struct logins logins;
static int dry_run, replace, allow_writes, exports, reset_counters;

static void read_arguments(int argc, char **argv)
{
	static const struct option known[] = {
		{ "config", required_argument, NULL, 'c' },
		{ "credentials", required_argument, NULL, 'u' },
		{ "sasl", required_argument, NULL, 's' },
		{ "kerberos", optional_argument, NULL, 'k' },
		{ "dry-run", no_argument, &dry_run, true },
		{ "replace", no_argument, &replace, true },
		{ "allow-writes", no_argument, &allow_writes, true },
		{ "export", no_argument, &exports, true },
		{ "reset-counters", no_argument, &reset_counters, true },
		{ NULL }
	};
	int found;

	daemon_help(argc, argv, "paxos-zookeeper-import", usage);
	while ((found = getopt_long(argc, argv, "c:", known, NULL)) != -1 && found != '?') {
		if (found == 'c')
			config = optarg;
		else if (found == 'u')
			logins_read(&logins.digests, optarg);
		else if (found == 's')
			logins_read(&logins.passwords, optarg);
		else if (found == 'k')
			logins.kerberos = optarg ?: "zookeeper";
		if (found == 's' && !logins.passwords.length)
			errx(EXIT_FAILURE, "%s has no line 'user:password'", optarg);
	}
	if (found == '?' || argc - optind != 1 || (logins.kerberos && logins.passwords.length) ||
	    (exports ? replace : reset_counters)) {
		fputs(usage, stderr);
		exit(EXIT_FAILURE);
	}
	logins.servers = argv[optind];
}

/* With the gateway's own code, so both agree on the file and the group. */
static void open_store(void)
{
	static struct gateway gateway;
	char error[DAEMON_ERROR];
	uint32_t group;

	if (sd_event_new(&gateway.event) < 0)
		errx(EXIT_FAILURE, "cannot create an event loop");
	if (settings_read(&gateway.settings, config ?: dialect.file, error, sizeof(error)) ||
	    store_start(&gateway, error, sizeof(error))) {
		warnx("%s", error);
		fputs(foreign_advice(), stderr);
		exit(EXIT_FAILURE);
	}
	group = store_group(gateway.store)->number;
	store_stop(&gateway);
	if (exports)
		copy_fetch(group, gateway.settings.prefix, dry_run || allow_writes);
	else
		copy_open(group, gateway.settings.prefix, replace);
}

static void import(void)
{
	copy_write();
	logins_open(&logins);
	if (scan_verify()) {
		if (!allow_writes)
			errx(EXIT_DIFFERENT,
			     "ZooKeeper was written to during the import. Stop its clients or, for a rehearsal, use --allow-writes");
		warnx("warning: ZooKeeper was written to during the import, so the copy differs from it");
	}
	link_close();
	copy_finish(link_zxid());
}

static int export_tree(void)
{
	export_run(dry_run, reset_counters, logins.kerberos || logins.passwords.length);
	link_close();
	if (dry_run || !copy_changed())
		return EXIT_SUCCESS;
	warnx("%sthe tree was written to during the export, so the copy differs from it",
	      allow_writes ? "warning: " : "");
	return allow_writes ? EXIT_SUCCESS : EXIT_DIFFERENT;
}

int main(int argc, char **argv)
{
	struct survey survey;

	read_arguments(argc, argv);
	spool_open();
	open_store();
	logins_open(&logins);
	if (exports)
		return export_tree();
	survey = scan_read();
	link_close();
	if (survey.unfit)
		errx(EXIT_FAILURE, "%" PRIu64 " of the nodes cannot be imported; nothing was written",
		     survey.unfit);
	if (survey.unfit_ephemeral)
		warnx("%sclients could not create %" PRIu64 " of the ephemeral nodes again",
		      dry_run ? "" : "warning: ", survey.unfit_ephemeral);
	if (survey.unfit_ephemeral && dry_run)
		return EXIT_FAILURE;
	copy_check_room();
	if (!dry_run)
		import();
	show("%s %" PRIu64 " nodes; skipped %" PRIu64 " ephemeral nodes, which count as deleted",
	     dry_run ? "would have imported" : "imported", survey.nodes, survey.ephemeral);
	show("container and TTL nodes, if there are any, become persistent nodes");
	return EXIT_SUCCESS;
}
