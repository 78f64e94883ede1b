// SPDX-License-Identifier: GPL-2.0
/* Configurations for a support bundle. Only what is known to be harmless is shown. */
#include <ctype.h>
#include <glob.h>
#include <string.h>
#include "base/config_lines.h"
#include "bundle.h"
#include "paxosctl/cli/print.h"

#define CONFIGS "/etc/paxos/*.conf"

static const char *const sections[] = { "[Group]", "[Member]", NULL };

static const char *const harmless[] = {
	"ACLDefaultPolicy", "AcceptQuorum", "Adaptive", "Address", "Advertise", "AllowAnonymous",
	"AllowPlaintext", "AllowSnapshot", "AutoReplace", "Certificate", "ClientCA", "Cluster",
	"DNSListen", "DNSOnlyPassing", "DNSRecursor", "DNSTTL", "DSCP", "Datacenter",
	"DeadClientTimeout", "Disk", "Domain", "Durability", "Election", "Encryption",
	"FeatureLevel", "FourLetterWords", "Grant", "Group", "HeartbeatPort", "Id", "Interval",
	"KerberosRemoveHost", "KerberosRemoveRealm", "Lease", "Listen", "LogSize", "LogSpace",
	"MaxRequestSize", "MaxSessionTimeout", "MaxTxnOps", "MaxTxnSize", "MaxValueSize", "Memory",
	"Metrics", "MetricsListen", "MinSessionTTL", "MinSessionTimeout", "NeverPaused",
	"NodeAddress", "NodeName", "NodeTimeout", "OnQuorumLoss", "Prefix", "PrepareQuorum",
	"Priority", "ProgressInterval", "Quota", "Realtime", "ReapInterval", "RequireSASL",
	"RetiredSubsystems", "RevocationList", "Roaming", "Role", "ScriptChecks", "SecondAddress",
	"Self", "ServerCA", "ServerName", "Servers", "ServiceDirectory", "SnapshotAfter",
	"SnapshotsKept", "StateDirectory", "Threshold", "TimeoutMax", "TimeoutMin", "TransferRate",
	"User", "Watchdog", "Window", NULL,
};

/* Only their names are shown. People paste a secret where its path belongs. */
static const char *const withheld[] = {
	"AgentTokenFile", "CipherPriority", "DefaultTokenFile", "FenceCommand", "FenceOption",
	"KerberosKeytab", "Key", "KeyFile", "MetricsQueues", "NodeMeta", "OtherKey", "OtherKeyFile",
	"PrivateKey", "ReadOnlyTokenFile", "SASLUserFile", "SuperDigest", "TokenFile", NULL,
};

static bool is_listed(const char *const *names, const char *name)
{
	while (*names && !config_called(name, *names))
		names++;
	return *names;
}

/* A value may run on into another setting, or be a URL with a password. A @group is fine. */
static bool is_plain(const char *value)
{
	for (value += *value == '@'; *value; value++)
		if (!isalnum((unsigned char)*value) && !strchr(" \t.,:/_-[]%*\"'", *value))
			return false;
	return true;
}

static int print_line(void *unused, char *line)
{
	/* Before comments are cut off, because a password in a URL may contain # or ;. */
	const bool login = strstr(line, "://") && strchr(line, '@');
	const char *name, *value;

	(void)unused;
	config_uncomment(line);
	name = config_trim(strsep(&line, "="));
	value = line ? config_trim(line) : NULL;
	if (!value && is_listed(sections, name))
		print("%s\n", name);
	else if (value && is_listed(harmless, name) && is_plain(value) && !login)
		print("%s = %s\n", name, value);
	else if (is_listed(harmless, name) || is_listed(withheld, name))
		print("%s = (not shown)\n", name);
	else if (*name || value)
		print("(unknown line, not shown)\n");
	return 0;
}

void bundle_print_configs(void)
{
	char error[512];
	glob_t found;
	size_t i;

	if (glob(CONFIGS, 0, NULL, &found)) {
		complain("no readable file matches " CONFIGS);
		return;
	}
	config_refuse_pipes();
	for (i = 0; i < found.gl_pathc; i++) {
		struct config_lines file = {
			.path = found.gl_pathv[i], .error = error, .size = sizeof(error),
		};

		print("%s==> %s <==\n", i ? "\n" : "", file.path);
		if (config_load(&file, print_line, NULL))
			complain("%s", error);
		config_unload(&file);
		print_flush();
	}
	globfree(&found);
}
