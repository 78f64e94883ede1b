// SPDX-License-Identifier: GPL-2.0
/* dlm.conf: each mistake is reported with its line and what would be right. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "dlm/settings.h"

static char path[] = "/tmp/paxos-dlm-conf.XXXXXX";
static char error[1024];

static int read_bytes(struct settings *settings, const char *bytes, size_t n)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	assert_int_equal(fwrite(bytes, 1, n, file), n);
	assert_int_equal(fclose(file), 0);
	return settings_read(settings, path, error, sizeof(error));
}

static int read_text(struct settings *settings, const char *text)
{
	return read_bytes(settings, text, strlen(text));
}

static void one_line_is_enough(void **state)
{
	struct settings settings;

	(void)state;
	assert_int_equal(read_text(&settings, "Cluster = demo"), 0);
	assert_string_equal(settings.cluster, "demo");
	assert_int_equal(settings.lease, 9000);
	assert_int_equal(settings.group, 0);
	assert_false(settings.freezes);
	assert_string_equal(settings.watchdog, "");
	settings_free(&settings);

	assert_int_equal(read_text(&settings, "Cluster = demo\nOnQuorumLoss = reset"), 0);
	assert_false(settings.freezes);
	settings_free(&settings);
}

static void takes_all_keys(void **state)
{
	struct settings settings;

	(void)state;
	assert_int_equal(read_text(&settings,
		"# all of them\n"
		"cluster = \"my_cluster-1\"  # quoted\n"
		"Group=7\n"
		"lease = 15 s\n"
		"OnQuorumLoss = Freeze\n"
		"Watchdog = /dev/watchdog1\n"
		"fence_command = /bin/true\n"
		"FenceOption = ip={name}-ipmi\n"
		"FenceOption = password=a#b=c d\n"
		"Disk = /dev/disk/by-id/a\n"
		"Disk = /dev/disk/by-id/b\n"
		"Metrics = /var/lib/x/dlm.prom\n"), 0);
	assert_string_equal(settings.cluster, "my_cluster-1");
	assert_int_equal(settings.group, 7);
	assert_int_equal(settings.lease, 15000);
	assert_true(settings.freezes);
	assert_string_equal(settings.watchdog, "/dev/watchdog1");
	assert_string_equal(settings.command, "/bin/true");
	assert_int_equal(settings.n_options, 2);
	assert_string_equal(settings.options[0], "ip={name}-ipmi");
	assert_string_equal(settings.options[1], "password=a#b=c d");
	assert_int_equal(settings.n_disks, 2);
	assert_string_equal(settings.disks[1], "/dev/disk/by-id/b");
	assert_string_equal(settings.metrics, "/var/lib/x/dlm.prom");
	settings_free(&settings);
}

static void takes_a_list_of_disks(void **state)
{
	struct settings settings;

	(void)state;
	assert_int_equal(read_text(&settings,
		"Cluster = d\nDisk = /dev/a, /dev/b,/dev/c /dev/d ; the SAN\n"
		"FenceCommand = /bin/true\nFenceOption = password=a ; b, c\n"), 0);
	assert_int_equal(settings.n_disks, 4);
	assert_string_equal(settings.disks[0], "/dev/a");
	assert_string_equal(settings.disks[3], "/dev/d");
	assert_string_equal(settings.options[0], "password=a ; b, c");
	settings_free(&settings);
}

/* Notepad, Word and spreadsheets have their own ideas of a text file. */
static void takes_files_of_other_editors(void **state)
{
	static const char utf16[] = "\xff\xfe" "C\0l\0u\0s\0t\0e\0r\0=\0d\0\r\0\n";
	static const char *const texts[] = {
		"\xef\xbb\xbf" "Cluster = d\r\n",
		"Cluster\u00a0=\u00a0d\r\n",
		"Cluster = \u201cd\u201d\n",
		"\n\n  Cluster = d",
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		assert_int_equal(read_text(&settings, texts[i]), 0);
		assert_string_equal(settings.cluster, "d");
		settings_free(&settings);
	}
	assert_int_equal(read_bytes(&settings, utf16, sizeof(utf16)), 0);
	assert_string_equal(settings.cluster, "d");
	settings_free(&settings);
	/* for volumes only */
	assert_int_equal(read_text(&settings, ""), 0);
	assert_string_equal(settings.cluster, "");
	settings_free(&settings);
	assert_int_equal(read_text(&settings, "Lease = 7.5s\nNeverPaused = true\n"), 0);
	assert_int_equal(settings.lease, 7500);
	assert_true(settings.never_paused);
	settings_free(&settings);
}

static void each_mistake_has_its_sentence(void **state)
{
	static const struct {
		const char *text, *says;
	} wrong[] = {
		{ "Cluster = demo:data\n",
		  ":1: 'Cluster = demo:data': Cluster must be the name given to mkfs.gfs2 -t before the colon" },
		{ "Cluster = abcdefghijklmnopqrstuvwxyz0123456\n",
		  "Cluster must be" },
		{ "Cluster =\n", "Cluster must be" },
		{ "Cluster = a\nCluster = b\n",
		  ":2: 'Cluster = b': a second Cluster; the first is on line 1" },
		{ "[Group]\nCluster = a\n", ":1: this file has no sections" },
		{ "Cluster = a\nLease = 9\n",
		  ":2: 'Lease = 9': Lease must be a time from 4s to 600s" },
		{ "Cluster = a\nLease = 3999ms\n", "Lease must be" },
		{ "Cluster = a\nLease = 601s\n", "Lease must be" },
		{ "OnQuorumLoss = wait\n", "OnQuorumLoss must be reset or freeze" },
		{ "Cluster = a\nGroup = 0\n", "Group must be" },
		{ "Cluster = a\nNeverPaused = never\n", "NeverPaused must be yes or no" },
		{ "Cluster = a\nWatchdog = watchdog\n", "Watchdog must be" },
		{ "Cluster = a\nMember = 1\n", ":2: unknown key 'Member'; there are Cluster, Group," },
		{ "Cluster = a\nhello\n", ":2: this is not 'Key = value'" },
		{ "Cluster = a\nFenceOption = a=b\n", "no FenceCommand to pass it to" },
		{ "FenceCommand = /bin/true\nFenceOption = action=status\n",
		  "FenceOption must be off, disable or reboot" },
		{ "Cluster = a\nFenceCommand = fence_ipmilan\n",
		  "FenceCommand must be the absolute path" },
		{ "Cluster = a\nFenceCommand = /bin/fence_that_is_not_there\n",
		  "a program that exists" },
		{ "Cluster = a\nMetrics = /tmp/x.txt\n", "Metrics must be" },
		{ "Cluster = a\nDisk = sda\n", "Disk must be a device" },
		{ "Disk = /dev/a; /dev/b\n", "unclear whether" },
		{ "FenceCommand = /bin/true\nFenceOption = password=\"a #b\"\n", "quotes around" },
		{ "FenceCommand = /bin/true\nFenceOption = \"password=a\"#b\"\n", "quotes around" },
		{ "FenceCommand = /bin/true\nFenceOption = \"password=a\n", "quote is not closed" },
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		assert_int_equal(read_text(&settings, wrong[i].text), -1);
		if (strncmp(error, path, strlen(path)) ||
		    !strstr(error, wrong[i].says))
			fail_msg("'%s' gives '%s'", wrong[i].text, error);
	}
}

static void passwords_stay_out_of_the_log(void **state)
{
	static const char *const texts[] = {
		"Cluster = a\nFenceOption = hunter2\n",
		"Cluster = a\nfence option = =hunter2\n",
		"Cluster = a\nFenceOptions = password=hunter2\n",
		"Cluster = a\nFenceCommand = /bin/true password=hunter2\n",
		"Cluster = a\nFenceCommand = /bin/true -p hunter2\n",
		"Cluster = a\ncommunity = hunter2\n",
		"hunter2\n",
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		assert_int_equal(read_text(&settings, texts[i]), -1);
		if (strstr(error, "hunter2"))
			fail_msg("%s", error);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_line_is_enough),
		cmocka_unit_test(takes_all_keys),
		cmocka_unit_test(takes_a_list_of_disks),
		cmocka_unit_test(takes_files_of_other_editors),
		cmocka_unit_test(each_mistake_has_its_sentence),
		cmocka_unit_test(passwords_stay_out_of_the_log),
	};
	const int fd = mkstemp(path);
	int failed;

	if (fd < 0)
		return 1;
	close(fd);
	failed = cmocka_run_group_tests_name("dlm.conf", tests, NULL, NULL);
	unlink(path);
	return failed;
}
