// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "base/argument.h"
#include "base/config_lines.h"
#include "base/daemon.h"
#include "commands.h"

static const char usage[] =
	"usage: paxos-etcd-migrate import [SOURCE] -c CONFIG [--gateway-config FILE]\n"
	"                          [--limit SIZE] [--allow-writes] [--allow-no-auth]\n"
	"                          [--allow-v2-keys] [--dry-run]\n"
	"           copy a running etcd into the first member of a new paxos cluster\n"
	"       paxos-etcd-migrate verify [SOURCE] [DEST] ENDPOINTS\n"
	"           compare the source with its imported copy at ENDPOINTS\n"
	"       paxos-etcd-migrate export [SOURCE] [DEST] [--allow-older-revisions]\n"
	"                          [--allow-no-auth] [--dry-run] ENDPOINTS\n"
	"           copy a running paxos-etcd into the empty etcd at ENDPOINTS\n"
	"\n"
	"SOURCE: --endpoints, --cacert, --cert, --key, --user, --password, --dial-timeout\n"
	"        and --command-timeout, or the ETCDCTL_ variables, as for etcdctl\n"
	"DEST:   --dest-cacert, --dest-cert, --dest-key, --dest-user, --dest-password\n";

enum { IMPORT = 1, VERIFY = 2, EXPORT = 4, ALL = 7 };

static const struct command {
	const char *name;
	unsigned int bit;
	int (*run)(const struct options *options);
} commands[] = {
	{ "import", IMPORT, run_import },
	{ "verify", VERIFY, run_verify },
	{ "export", EXPORT, run_export },
	{ NULL }
};

static struct options options = { .source.endpoints = "127.0.0.1:2379" };
static const char *dial_timeout = "5s", *command_timeout = "60s", *limit;

/* A flag sets @text or @on. @commands take it; @variable is its default. */
static const struct flag {
	const char *name;
	unsigned int commands;
	const char **text;
	bool *on;
	const char *variable;
} flags[] = {
	{ "config", IMPORT, &options.config },	/* first: -c */
	{ "gateway-config", IMPORT, &options.gateway_config },
	{ "limit", IMPORT, &limit },
	{ "allow-writes", IMPORT, .on = &options.allow_writes },
	{ "allow-no-auth", IMPORT | EXPORT, .on = &options.allow_no_auth },
	{ "allow-v2-keys", IMPORT, .on = &options.allow_v2 },
	{ "dry-run", IMPORT | EXPORT, .on = &options.dry_run },
	{ "allow-older-revisions", EXPORT, .on = &options.allow_older },
	{ "endpoints", ALL, &options.source.endpoints, .variable = "ETCDCTL_ENDPOINTS" },
	{ "cacert", ALL, &options.source.cacert, .variable = "ETCDCTL_CACERT" },
	{ "cert", ALL, &options.source.cert, .variable = "ETCDCTL_CERT" },
	{ "key", ALL, &options.source.key, .variable = "ETCDCTL_KEY" },
	{ "user", ALL, &options.source.user, .variable = "ETCDCTL_USER" },
	{ "password", ALL, &options.source.password, .variable = "ETCDCTL_PASSWORD" },
	{ "dial-timeout", ALL, &dial_timeout, .variable = "ETCDCTL_DIAL_TIMEOUT" },
	{ "command-timeout", ALL, &command_timeout, .variable = "ETCDCTL_COMMAND_TIMEOUT" },
	{ "dest-cacert", VERIFY | EXPORT, &options.destination.cacert },
	{ "dest-cert", VERIFY | EXPORT, &options.destination.cert },
	{ "dest-key", VERIFY | EXPORT, &options.destination.key },
	{ "dest-user", VERIFY | EXPORT, &options.destination.user },
	{ "dest-password", VERIFY | EXPORT, &options.destination.password },
};

#define FLAGS (sizeof(flags) / sizeof(flags[0]))

static _Noreturn void misused(void)
{
	fputs(usage, stderr);
	exit(EXIT_FAILURE);
}

static void read_flags(const struct command *command, int argc, char **argv)
{
	struct option known[FLAGS + 2] = { [FLAGS] = { "help", no_argument, NULL, 'h' } };
	const struct flag *flag;
	const char *value;
	int found, index;

	for (flag = flags; flag < flags + FLAGS; flag++) {
		known[flag - flags] = (struct option){ flag->name, !!flag->text };
		value = flag->variable ? getenv(flag->variable) : NULL;
		if (value && *value)
			*flag->text = value;
	}
	optind = 2;
	while ((found = getopt_long(argc, argv, "c:h", known, &index)) != -1) {
		if (found == 'h') {
			fputs(usage, stdout);
			exit(EXIT_SUCCESS);
		}
		if (found == '?')
			misused();
		flag = found == 'c' ? flags : flags + index;
		if (!(flag->commands & command->bit))
			errx(EXIT_FAILURE, "%s takes no --%s", command->name, flag->name);
		if (strstr(flag->name, "user") || strstr(flag->name, "password"))
			*flag->text = argument_hide(optarg);
		else if (flag->text)
			*flag->text = optarg;
		else
			*flag->on = true;
	}
}

static uint32_t read_time(const char *flag, const char *text)
{
	uint32_t ms;
	const int error = config_time(text, true, 1, CONFIG_DAY, &ms);

	if (error)
		errx(EXIT_FAILURE, "--%s must be %s, not '%s'", flag,
		     error == -EDOM ? CONFIG_WHOLE_MS : "a time from 1ms to 1d, such as 30s", text);
	return ms;
}

int main(int argc, char **argv)
{
	const struct command *command = commands;

	daemon_help(argc, argv, "paxos-etcd-migrate", usage);
	while (argc > 1 && command->name && strcmp(command->name, argv[1]))
		command++;
	if (argc < 2 || !command->name)
		misused();
	read_flags(command, argc, argv);
	if (argc - optind != (command->bit != IMPORT))
		misused();
	if (command->bit == IMPORT && !options.config)
		errx(EXIT_FAILURE, "--config is missing: give the configuration file for paxosd");
	if (limit && (!config_size(limit, INT64_MAX, &options.limit) || !options.limit))
		errx(EXIT_FAILURE, "--limit must be a size such as 512M or 4G, not '%s'", limit);
	options.source.dial_ms = read_time("dial-timeout", dial_timeout);
	options.source.command_ms = read_time("command-timeout", command_timeout);
	options.destination.dial_ms = options.source.dial_ms;
	options.destination.command_ms = options.source.command_ms;
	options.destination.endpoints = argv[optind];
	return command->run(&options);
}
