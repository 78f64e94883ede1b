// SPDX-License-Identifier: GPL-2.0
/* etcd.conf. What is accepted is within its manual's limits. */
#include "format.h"
#include "gateway/settings.h"

static int etcd_read(void)
{
	static struct settings settings;

	if (gateway_read(&settings))
		return -1;
	REQUIRE(IS_STRING(settings.advertise) && strstr(settings.advertise, "://"));
	REQUIRE(settings.progress >= 100 && settings.progress <= 3600000);
	settings_free(&settings);
	return 0;
}

const struct format format_etcd = {
	.read = etcd_read,
	.samples = {
		{ "main.conf",
		  GATEWAY_SAMPLE "?Advertise = https://db1:2379|?ProgressInterval = <5s~99ms>|"
		  "?MaxTxnOps = <256~4097>|?AllowSnapshot = no|?AllowAnonymous = <yes~maybe>|" },
	},
};
