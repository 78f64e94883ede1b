// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <glob.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include "lib/module_missing.h"
#include "runtime/process.h"
#include "runtime/warnings.h"
#include "storage/next_kernel.h"
#include "storage/signature.h"
#include "storage/system_files.h"

#define AGAIN_NS 60000000000ULL	/* for changes that depmod does not follow */
#define NOT_BACK "paxos would not start after a reboot, because the newest "

/* Kernels without device-mapper or netfilter lack the last two, so they count only if loaded. */
static const struct module {
	const char *name, *loaded;
} modules[] = {
	{ "paxos", NULL },
	{ "paxos_kv", NULL },
	{ "dm-paxos", "/sys/module/dm_paxos" },
	{ "paxos_address", "/sys/module/paxos_address" },
};

/* A container may have a kernel package, too. GRUB sets BOOT_IMAGE, which outlasts its file. */
static bool boots_from_here(const char *root, const char *running)
{
	if (files_exist(root, "/run/systemd/container") || files_exist(root, "/.dockerenv") ||
	    files_exist(root, "/run/.containerenv"))
		return false;
	return files_exist(root, "/boot/vmlinuz-%s", running) ||
	       files_contain(root, "/proc/cmdline", "BOOT_IMAGE=", strlen("BOOT_IMAGE="));
}

/* Modules from insmod are not expected back, unless an agent starts at boot and needs them. */
static bool expects_modules(const char *root, const char *running)
{
	char path[PATH_MAX];

	return files_exist(root, "/var/lib/dkms/paxos") ||
	       files_exist(root, "/etc/systemd/system/*.wants/paxosd@*.service") ||
	       module_find(root, running, "paxos", path);
}

bool next_kernel_find(const char *root, const char *running, char release[RELEASE_SIZE])
{
	glob_t found;

	release[0] = '\0';
	if (!boots_from_here(root, running) || !files_find(root, "/lib/modules/*", &found))
		return false;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *name = strrchr(found.gl_pathv[i], '/') + 1;

		/* Headers and removed kernels leave directories without an image. */
		if (strverscmp(name, release) > 0 && files_exist(root, "/boot/vmlinuz-%s", name))
			snprintf(release, RELEASE_SIZE, "%s", name);
	}
	globfree(&found);
	return release[0] && expects_modules(root, running);
}

/* "-cloud-amd64" of 6.1.0-9-cloud-amd64 and of 6.12.9+bpo-cloud-amd64; or NULL. */
static const char *release_flavour(const char *release)
{
	while ((release = strchr(release, '-')) && !islower((unsigned char)release[1]))
		release++;
	return release;
}

static void advise_build(const char *root, const char *release, char *text, size_t size)
{
	const bool debian = files_exist(root, "/etc/debian_version");
	const char *flavour = release_flavour(release);

	if (!files_exist(root, "/var/lib/dkms/paxos"))
		snprintf(text, size, "run %smake dkms-install in the source",
			 debian ? "apt install paxos-dkms, or " : "");
	else if (files_exist(root, "/lib/modules/%s/build/include", release))
		snprintf(text, size,
			 "run dkms autoinstall -k %s. If the build fails, upgrade paxos or remove that kernel",
			 release);
	else if (debian)
		snprintf(text, size, "run apt install linux-headers-%s%s%s", release,
			 flavour ? " linux-headers" : "", flavour ?: "");
	else
		snprintf(text, size, "install its headers, and run dkms autoinstall -k %s", release);
}

/* False if the module is in order. Otherwise @text continues "kernel RELEASE". */
static bool module_fails(const char *root, const char *release, const char *name, char *text,
			 size_t size)
{
	char path[PATH_MAX];
	struct stat file;

	if (!module_find(root, release, name, path) || stat(path, &file) || !file.st_size) {
		const size_t at = snprintf(text, size, "has no module %s: ", name);

		advise_build(root, release, text + at, size - at);
		return true;
	}
	switch (signature_judge(root, release, path)) {
	case SIGNATURE_MISSING:
		snprintf(text, size,
			 "refuses the module %s, which is not signed: sign it with that kernel's sign-file, as under SECURE BOOT in paxosd(8)",
			 name);
		return true;
	case SIGNATURE_UNTRUSTED:
		snprintf(text, size,
			 "refuses the module %s, whose key is not enrolled: run mokutil --import %s, and confirm that at the console during the reboot",
			 name, files_exist(root, "/var/lib/shim-signed/mok/MOK.der") ?
			 "/var/lib/shim-signed/mok/MOK.der" : "/var/lib/dkms/mok.pub");
		return true;
	default:
		return false;
	}
}

bool next_kernel_fails(const char *root, const char *release, char text[NEXT_KERNEL_TEXT_SIZE])
{
	const size_t at = snprintf(text, NEXT_KERNEL_TEXT_SIZE, "kernel %.64s ", release);

	for (size_t i = 0; i < sizeof(modules) / sizeof(*modules); i++)
		if ((!modules[i].loaded || files_exist(root, "%s", modules[i].loaded)) &&
		    module_fails(root, release, modules[i].name, text + at, NEXT_KERNEL_TEXT_SIZE - at))
			return true;
	return false;
}

/* Every installation and removal of a module replaces modules.dep. */
static bool has_changed(const char *release)
{
	static char last[RELEASE_SIZE];
	static struct stat before;
	static uint64_t due;
	struct stat index = {};
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "/lib/modules/%s/modules.dep", release);
	stat(path, &index);
	if (agent_now() < due && !strcmp(release, last) && index.st_size == before.st_size &&
	    !memcmp(&index.st_mtim, &before.st_mtim, sizeof(index.st_mtim)))
		return false;
	strcpy(last, release);
	before = index;
	due = agent_now() + AGAIN_NS;
	return true;
}

void next_kernel_measure(void)
{
	char release[RELEASE_SIZE], text[NEXT_KERNEL_TEXT_SIZE];
	struct utsname system;
	bool found;

	uname(&system);
	found = next_kernel_find("", system.release, release);
	/* While there is a warning, its remedy may change without modules.dep. */
	if (!has_changed(found ? release : "") && !warning_state(WARNING_NEXT_KERNEL).level)
		return;
	if (found && next_kernel_fails("", release, text))
		warning_caution(WARNING_NEXT_KERNEL, NOT_BACK "%s", text);
	else
		warning_clear(WARNING_NEXT_KERNEL);
}

int next_kernel_report(const char *release)
{
	char newest[RELEASE_SIZE], text[NEXT_KERNEL_TEXT_SIZE];
	struct utsname system;

	uname(&system);
	if (!release && !next_kernel_find("", system.release, newest)) {
		puts("not checked: this system does not boot from its /boot, or paxos is not installed for a boot");
		return 0;
	}
	if (release && (!release[0] || strpbrk(release, "/*?[") ||
			!files_exist("", "/lib/modules/%s", release)))
		return say_failed("'%s' is no kernel in /lib/modules", release);
	if (next_kernel_fails("", release ?: newest, text))
		return say_failed("%s%s", release ? "" : NOT_BACK, text);
	printf("kernel %s can load the modules\n", release ?: newest);
	return 0;
}
