// SPDX-License-Identifier: GPL-2.0
/* zookeeper.conf and its file of users. What is accepted is within its manual's limits. */
#include <sasl/sasl.h>
#include "format.h"
#include "gateway/net/place.h"
#include "gateway/settings.h"
#include "gateway/zookeeper/options.h"
#include "gateway/zookeeper/users.h"

static bool wants_sasl;

/* The library starts only once in a process, so the file of users is read below. */
int sasl_server_init(const sasl_callback_t *callbacks, const char *name)
{
	(void)callbacks;
	(void)name;
	wants_sasl = true;
	return SASL_FAIL;
}

static void check_users(void)
{
	char password[PASSWORD_SIZE];

	trial_error[0] = '\0';
	if (users_find("user1", password, trial_error, sizeof(trial_error)))
		REQUIRE(IS_STRING(password));
	else
		REQUIRE(*trial_error && !strstr(trial_error, "hunter2"));
}

static int zookeeper_read(void)
{
	static struct settings settings;
	static struct options defaults;

	if (!defaults.min_timeout)
		defaults = options;
	options = defaults;
	wants_sasl = false;
	if (!gateway_read(&settings)) {
		for (unsigned int i = 0; i < settings.n_listen; i++)
			REQUIRE(!place_is_public(settings.listen[i]) || settings.allow_anonymous ||
				(place_is_tls(settings.listen[i]) && *settings.client_ca));
		settings_free(&settings);
	} else if (!wants_sasl) {
		return -1;
	}
	REQUIRE(options.min_timeout >= 100 && options.min_timeout <= options.max_timeout);
	REQUIRE(options.max_timeout <= 3600000);
	REQUIRE(options.reap_interval >= 100 && options.reap_interval <= 3600000);
	REQUIRE(IS_STRING(options.super_digest));
	REQUIRE(IS_PATH(options.sasl_users) && IS_PATH(options.keytab));
	REQUIRE(*options.keytab || !(options.remove_host || options.remove_realm));
	if (*options.sasl_users)
		check_users();
	return 0;
}

const struct format format_zookeeper = {
	.read = zookeeper_read,
	.samples = {
		{ "main.conf",
		  GATEWAY_SAMPLE "AllowAnonymous = <yes~maybe>|"
		  "?MinSessionTimeout = <2s~61s>|?MaxSessionTimeout = 1min|"
		  "?MaxRequestSize = <1535K~1536K~63K>|"
		  "?ReapInterval = 500ms|?SuperDigest = super:D/InIHSb7yEEbrWz8b9l71RjZJU=|"
		  "?SASLUserFile = /etc/paxos/users\nRequireSASL = yes|"
		  "?FourLetterWords = mntr, conf *|"
		  "?KerberosKeytab = /a.keytab\nKerberosRemoveHost = yes\nKerberosRemoveRealm = no|" },
		{ "users", "?# A comment|user$:hunter2|? admin :a #b|" },
	},
};
