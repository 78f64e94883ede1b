// SPDX-License-Identifier: GPL-2.0
/*
 * Which kernel boots next, and whether it can load the modules, on the files of hosts. A module
 * here holds what modinfo prints of it; selftests/cluster/debian/update has real ones.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>
#include "storage/next_kernel.h"
#include "disk.h"

#define OLD "6.1.0-9-cloud-amd64"
#define NEW "6.1.0-10-cloud-amd64"
#define EFI "sys/firmware/efi/"
#define SIGNED_BY(name, serial) "sig_id:         PKCS#7\\nsigner:         " name "\\nsig_key:        " serial

static char *root;

/* Shell commands in the host's root. */
static void run(const char *commands)
{
	char script[2048];

	snprintf(script, sizeof(script),
		 "set -e; cd %s\n"
		 "put() { mkdir -p ./$(dirname $1); printf \"$2\" >$1; }\n"
		 "kernel() { put boot/vmlinuz-$1; put lib/modules/$1/modules.dep kernel/a.ko:\\\\n; }\n"
		 "module() { put lib/modules/$1/updates/$2.ko.xz \"${3-code}\\n\"\n"
		 "	echo updates/$2.ko.xz: >>lib/modules/$1/modules.dep; }\n"
		 "modules() { module $1 paxos \"${2-code}\"; module $1 paxos_kv \"${2-code}\"; }\n%s",
		 root, commands);
	assert_int_equal(system(script), 0);
}

static int setup(void **state)
{
	char path[512];

	(void)state;
	root = disk_directory(DISK_MEMORY);
	snprintf(path, sizeof(path), "%s/bin:/usr/bin:/bin", root);
	setenv("PATH", path, 1);
	run("put etc/debian_version; put var/lib/dkms/paxos/2.0; kernel " OLD "; modules " OLD "\n"
	    "mkdir bin; ln -s /bin/cat bin/modinfo");
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	run("rm -rf ./* .dockerenv");
	disk_remove(root);
	return 0;
}

/* What is said after @commands: "silent" if nothing is checked, and "fine" if all is well. */
static const char *after(const char *commands)
{
	static char text[NEXT_KERNEL_TEXT_SIZE];
	char release[RELEASE_SIZE];

	run(commands);
	if (!next_kernel_find(root, OLD, release))
		return "silent";
	return next_kernel_fails(root, release, text) ? text : "fine";
}

#define EXPECT(commands, text) assert_string_equal(after(commands), text)
#define LACKS(module) "kernel " NEW " has no module " module ": "
#define HEADERS "run apt install linux-headers-" NEW " linux-headers-cloud-amd64"
#define UNSIGNED(module) "kernel " NEW " refuses the module " module \
	", which is not signed: sign it with that kernel's sign-file, as under SECURE BOOT in paxosd(8)"
#define UNENROLLED(key) "kernel " NEW " refuses the module paxos, whose key is not enrolled: " \
	"run mokutil --import " key ", and confirm that at the console during the reboot"

static void test_each_step_of_an_update_has_its_remedy(void **state)
{
	(void)state;
	EXPECT("", "fine");
	EXPECT("kernel " NEW, LACKS("paxos") HEADERS);
	EXPECT("rm etc/debian_version", LACKS("paxos") "install its headers, and run dkms autoinstall -k " NEW);
	EXPECT("put lib/modules/" NEW "/build/include/a",
	       LACKS("paxos") "run dkms autoinstall -k " NEW ". If the build fails, upgrade paxos or remove that kernel");
	EXPECT("rm -r var/lib/dkms; module " NEW " paxos", LACKS("paxos_kv") "run make dkms-install in the source");
	EXPECT("module " NEW " paxos_kv", "fine");
}

static void test_a_listed_module_must_be_there(void **state)
{
	(void)state;
	EXPECT("kernel " NEW "; modules " NEW "; : >lib/modules/" NEW "/updates/paxos_kv.ko.xz",
	       LACKS("paxos_kv") HEADERS);
	EXPECT("rm lib/modules/" NEW "/updates/paxos.ko.xz", LACKS("paxos") HEADERS);
}

static void test_optional_modules_count_once_they_are_loaded(void **state)
{
	(void)state;
	EXPECT("kernel " NEW "; modules " NEW, "fine");
	EXPECT("put sys/module/dm_paxos/a; put sys/module/paxos_address/a", LACKS("dm-paxos") HEADERS);
	EXPECT("module " NEW " dm-paxos", LACKS("paxos_address") HEADERS);
}

static void test_only_the_newest_image_counts(void **state)
{
	(void)state;
	EXPECT("kernel 6.1.0-8-cloud-amd64; kernel 5.10.0-30-cloud-amd64", "fine");
	EXPECT("put lib/modules/" NEW "/build/include/a; put boot/vmlinuz-" NEW ".dpkg-new", "fine");
	EXPECT("kernel 6.12.9+bpo-rt-arm64",
	       "kernel 6.12.9+bpo-rt-arm64 has no module paxos: run apt install linux-headers-6.12.9+bpo-rt-arm64 linux-headers-rt-arm64");
	EXPECT("kernel 6.13.0", "kernel 6.13.0 has no module paxos: run apt install linux-headers-6.13.0");
}

static void test_a_kernel_from_elsewhere_is_not_judged(void **state)
{
	(void)state;
	EXPECT("rm -r boot", "silent");
	EXPECT("kernel " NEW "; put proc/cmdline root=/dev/vda", "silent");
	/* The running kernel has only been removed. */
	EXPECT("put proc/cmdline BOOT_IMAGE=/boot/vmlinuz-" OLD, LACKS("paxos") HEADERS);
	EXPECT("put .dockerenv", "silent");
	EXPECT("rm .dockerenv; put run/.containerenv", "silent");
	EXPECT("rm -r run; put run/systemd/container lxc", "silent");
}

static void test_insmod_is_enough_until_an_agent_starts_at_boot(void **state)
{
	(void)state;
	EXPECT("rm -r var/lib/dkms; kernel " OLD "; kernel " NEW "; put sys/module/paxos/a", "silent");
	EXPECT("put etc/systemd/system/multi-user.target.wants/paxosd@one.service",
	       LACKS("paxos") "run apt install paxos-dkms, or make dkms-install in the source");
}

static void test_a_signature_counts_where_it_is_enforced(void **state)
{
	(void)state;
	EXPECT("kernel " NEW "; modules " NEW "; put sys/kernel/security/lockdown '[none] integrity'\n"
	       "put boot/config-" NEW " '#\\n# CONFIG_MODULE_SIG_FORCE is not set'", "fine");
	EXPECT("put boot/config-" NEW " '#\\nCONFIG_MODULE_SIG_FORCE=y'", UNSIGNED("paxos"));
	EXPECT("rm boot/config-*; put sys/module/module/parameters/sig_enforce Y", UNSIGNED("paxos"));
	EXPECT("rm -r sys/module; put sys/kernel/security/lockdown 'none [integrity]'\n"
	       "module " NEW " paxos '" SIGNED_BY("Own", "01") "'", UNSIGNED("paxos_kv"));
	EXPECT("modules " NEW " '" SIGNED_BY("Own", "01") "'", "fine");
}

static void test_secure_boot_needs_an_enrolled_key(void **state)
{
	(void)state;
	run("put sys/kernel/security/lockdown 'none [integrity]'; kernel " NEW "\n"
	    "put " EFI "efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c '\\6\\0\\0\\0\\1'");
	EXPECT("modules " NEW " '" SIGNED_BY("DKMS key", "41:00:42:43") "'", UNENROLLED("/var/lib/dkms/mok.pub"));
	/* An earlier key has the same name, and the new one still waits for the console. */
	EXPECT("put " EFI "mok-variables/MokListRT '\\0A\\0BD DKMS key'; put proc/keys 'asymmetri DKMS key: 12'\n"
	       "put " EFI "efivars/MokNew-605dab50 'A\\0BC'; put var/lib/shim-signed/mok/MOK.der",
	       UNENROLLED("/var/lib/shim-signed/mok/MOK.der"));
	EXPECT("put " EFI "mok-variables/MokListRT '\\0A\\0BC DKMS key'", "fine");
	EXPECT("mv " EFI "mok-variables/MokListRT " EFI "efivars/MokListRT-605dab50", "fine");
	EXPECT("mv " EFI "efivars/MokListRT-605dab50 " EFI "efivars/db-d719b2cb", "fine");
	EXPECT("modules " NEW " '" SIGNED_BY("Built in", "44:45") "'", UNENROLLED("/var/lib/shim-signed/mok/MOK.der"));
	EXPECT("put proc/keys 'asymmetri Built in: 34'", "fine");
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_step_of_an_update_has_its_remedy),
		TEST(a_listed_module_must_be_there),
		TEST(optional_modules_count_once_they_are_loaded),
		TEST(only_the_newest_image_counts),
		TEST(a_kernel_from_elsewhere_is_not_judged),
		TEST(insmod_is_enough_until_an_agent_starts_at_boot),
		TEST(a_signature_counts_where_it_is_enforced),
		TEST(secure_boot_needs_an_enrolled_key),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
