// SPDX-License-Identifier: GPL-2.0
/*
 * Where the kernel does not load the module, one line says why and what to do. The
 * test builds the files of hosts on which that happened.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <cmocka.h>
#include "lib/module_missing.h"
#include "disk.h"

#define RELEASE "6.1.0-9-amd64"
#define MODULES "/lib/modules/" RELEASE
#define SIGNED "code~Module signature appended~\n"
#define SECURE_BOOT \
	"/sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c"

static char *root;

static int setup(void **state)
{
	(void)state;
	root = disk_directory(DISK_MEMORY);
	return 0;
}

static int teardown(void **state)
{
	char command[256];

	(void)state;
	snprintf(command, sizeof(command), "rm -r %s/*", root);
	assert_int_equal(system(command), 0);
	disk_remove(root);
	return 0;
}

static void put(const char *path, const char *bytes, size_t size)
{
	char whole[512], *slash;
	FILE *file;

	snprintf(whole, sizeof(whole), "%s%s", root, path);
	for (slash = whole + strlen(root) + 1; (slash = strchr(slash, '/'));
	     slash++) {
		*slash = '\0';
		mkdir(whole, 0700);
		*slash = '/';
	}
	file = fopen(whole, "w");
	assert_non_null(file);
	assert_int_equal(fwrite(bytes, 1, size, file), size);
	assert_int_equal(fclose(file), 0);
}

static void put_text(const char *path, const char *text)
{
	put(path, text, strlen(text));
}

static void install(const char *file, const char *bytes)
{
	char path[256], index[512];

	snprintf(index, sizeof(index),
		 "kernel/net/paxos_other.ko:\nupdates/dkms/%s:\n", file);
	put_text(MODULES "/modules.dep", index);
	snprintf(path, sizeof(path), MODULES "/updates/dkms/%s", file);
	put_text(path, bytes);
}

static void expect(const char *should)
{
	char text[400];

	module_missing(root, RELEASE, "paxos", text, sizeof(text));
	assert_string_equal(text, should);
}

static void test_no_module(void **state)
{
	(void)state;
	expect("the running kernel, " RELEASE ", is not installed on this host any more, so paxos cannot be loaded: restart the host (or, if this is a container, load it on the host)");
	put_text(MODULES "/modules.dep",
		 "extra/paxos_kv.ko: extra/paxos.ko\nextra/notpaxos.ko:\n");
	expect("there is no module paxos for the running kernel, " RELEASE ": install linux-headers-" RELEASE " and paxos-dkms, then start paxosd again");
	put_text("/var/lib/dkms/paxos/1.3/source", "");
	expect("there is no module paxos for the running kernel, " RELEASE ": install linux-headers-" RELEASE "; dkms builds it, then start paxosd again");
	put_text(MODULES "/build/include/config", "");
	expect("there is no module paxos for the running kernel, " RELEASE ": see why `dkms autoinstall` does not build it, then start paxosd again");
}

static void test_secure_boot(void **state)
{
	(void)state;
	install("paxos.ko", "code without a signature, but long enough");
	put_text("/sys/kernel/security/lockdown",
		 "none [integrity] confidentiality\n");
	put(SECURE_BOOT, "\6\0\0\0\1", 5);
	expect("with Secure Boot the kernel does not load paxos, which is not signed: install paxos-dkms, which signs it; see SECURE BOOT in paxosd(8)");
	install("paxos.ko", SIGNED);
	expect("with Secure Boot the kernel does not load paxos, which is not signed with a key that it knows: run mokutil --import /var/lib/dkms/mok.pub and restart the host; see SECURE BOOT in paxosd(8)");
	install("paxos.ko.xz", "compressed");
	expect("with Secure Boot the kernel does not load paxos, which is not signed with a key that it knows: run mokutil --import /var/lib/dkms/mok.pub and restart the host; see SECURE BOOT in paxosd(8)");
}

static void test_lockdown(void **state)
{
	static const char should[] =
		"this kernel is locked down and does not load paxos, which is not signed with a key that it knows: start it without lockdown= and module.sig_enforce; see SECURE BOOT in paxosd(8)";

	(void)state;
	install("paxos.ko", SIGNED);
	put(SECURE_BOOT, "\6\0\0\0\0", 5);
	put_text("/sys/kernel/security/lockdown",
		 "none integrity [confidentiality]\n");
	expect(should);
	put_text("/sys/kernel/security/lockdown",
		 "[none] integrity confidentiality\n");
	put_text("/sys/module/module/parameters/sig_enforce", "Y\n");
	expect(should);
}

static void test_other_reasons(void **state)
{
	(void)state;
	install("paxos.ko", SIGNED);
	put_text("/sys/kernel/security/lockdown",
		 "[none] integrity confidentiality\n");
	put_text("/sys/module/module/parameters/sig_enforce", "N\n");
	put_text("/proc/sys/kernel/modules_disabled", "0\n");
	expect("the kernel did not load paxos: `modprobe paxos` says why");
	put_text("/proc/sys/kernel/modules_disabled", "1\n");
	expect("paxos is not loaded, and kernel.modules_disabled = 1 prevents loading it until the host restarts: list it in /etc/modules-load.d");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_no_module, setup, teardown),
		cmocka_unit_test_setup_teardown(test_secure_boot, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_lockdown, setup, teardown),
		cmocka_unit_test_setup_teardown(test_other_reasons, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
