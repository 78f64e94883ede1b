// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The kernel loads a module by itself when a program asks for its netlink family, and
 * does not say why it could not. But the reason can be seen in files.
 */

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>
#include "lib/module_missing.h"

#define SIGNATURE "~Module signature appended~\n"
#define EFI_SECURE_BOOT \
	"/sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c"

/* 0, or -1 with errno. */
__attribute__((format(printf, 1, 2)))
static int find(const char *format, ...)
{
	char path[PATH_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(path, sizeof(path), format, args);
	va_end(args);
	return access(path, F_OK);
}

/* How a small file begins, or "". */
static void begin(const char *root, const char *path, char text[64])
{
	char whole[PATH_MAX];
	size_t n = 0;
	FILE *file;

	snprintf(whole, sizeof(whole), "%s%s", root, path);
	file = fopen(whole, "re");
	if (file) {
		n = fread(text, 1, 63, file);
		fclose(file);
	}
	text[n] = '\0';
}

/* modules.dep has a line for each module: "extra/paxos_kv.ko.xz: extra/paxos.ko.xz". */
bool module_find(const char *root, const char *release, const char *name,
		 char path[PATH_MAX])
{
	char index[PATH_MAX], file[NAME_MAX], *line = NULL, *base;
	size_t size = 0;
	bool found = false;
	FILE *list;

	snprintf(index, sizeof(index), "%s/lib/modules/%s/modules.dep", root,
		 release);
	list = fopen(index, "re");
	if (!list)
		return false;
	snprintf(file, sizeof(file), "%s.ko", name);
	while (!found && getline(&line, &size, list) > 0) {
		line[strcspn(line, ":")] = '\0';
		base = strrchr(line, '/');
		base = base ? base + 1 : line;
		found = !strncmp(base, file, strlen(file)) &&
			strchr(".", base[strlen(file)]);
	}
	if (found)
		snprintf(path, PATH_MAX, "%s/lib/modules/%s/%s", root, release,
			 line);
	free(line);
	fclose(list);
	return found;
}

/* Of a compressed module it is not known: dkms signs these, too. */
static bool is_unsigned(const char *path)
{
	const size_t length = strlen(SIGNATURE), end = strlen(path);
	char last[sizeof(SIGNATURE)] = "";
	bool without = false;
	FILE *file;

	if (end < 3 || strcmp(path + end - 3, ".ko"))
		return false;
	file = fopen(path, "re");
	if (!file)
		return false;
	if (!fseek(file, -(long)length, SEEK_END) &&
	    fread(last, 1, length, file) == length)
		without = memcmp(last, SIGNATURE, length);
	fclose(file);
	return without;
}

/* "none [integrity] confidentiality": the one in brackets is in force. */
static bool locked_down(const char *root)
{
	char text[64];

	begin(root, "/sys/kernel/security/lockdown", text);
	return *text && !strstr(text, "[none]");
}

bool module_needs_signature(const char *root)
{
	char text[64];

	begin(root, "/sys/module/module/parameters/sig_enforce", text);
	return *text == 'Y' || locked_down(root);
}

/* The variable's four bytes of attributes are before its value. */
bool module_secure_boot(const char *root)
{
	char text[64] = "";

	begin(root, EFI_SECURE_BOOT, text);
	return text[4] == 1;
}

static void not_built(const char *root, const char *release, const char *name,
		      char *text, size_t size)
{
	const bool dkms = !find("%s/var/lib/dkms/paxos", root);

	if (find("%s/lib/modules/%s", root, release) && errno == ENOENT)
		snprintf(text, size,
			 "the running kernel, %s, is not installed on this host any more, so %s cannot be loaded: restart the host (or, if this is a container, load it on the host)",
			 release, name);
	else if (find("%s/lib/modules/%s/build/include", root, release))
		snprintf(text, size,
			 "there is no module %s for the running kernel, %s: install linux-headers-%s%s, then start paxosd again",
			 name, release, release,
			 dkms ? "; dkms builds it" : " and paxos-dkms");
	else
		snprintf(text, size,
			 "there is no module %s for the running kernel, %s: %s, then start paxosd again",
			 name, release,
			 dkms ? "see why `dkms autoinstall` does not build it" :
				"install paxos-dkms, or what `make module` builds");
}

static void refused(const char *root, const char *path, const char *name,
		    char *text, size_t size)
{
	const char *fault = is_unsigned(path) ?
		"is not signed" : "is not signed with a key that it knows";

	if (module_secure_boot(root))
		snprintf(text, size,
			 "with Secure Boot the kernel does not load %s, which %s: %s; see SECURE BOOT in paxosd(8)",
			 name, fault, is_unsigned(path) ?
			 "install paxos-dkms, which signs it" :
			 "run mokutil --import /var/lib/dkms/mok.pub and restart the host");
	else
		snprintf(text, size,
			 "this kernel is locked down and does not load %s, which %s: start it without lockdown= and module.sig_enforce; see SECURE BOOT in paxosd(8)",
			 name, fault);
}

void module_missing(const char *root, const char *release, const char *name,
		    char *text, size_t size)
{
	char path[PATH_MAX], disabled[64];

	begin(root, "/proc/sys/kernel/modules_disabled", disabled);
	if (!module_find(root, release, name, path))
		not_built(root, release, name, text, size);
	else if (*disabled == '1')
		snprintf(text, size,
			 "%s is not loaded, and kernel.modules_disabled = 1 prevents loading it until the host restarts: list it in /etc/modules-load.d",
			 name);
	else if (module_needs_signature(root))
		refused(root, path, name, text, size);
	else
		snprintf(text, size,
			 "the kernel did not load %s: `modprobe %s` says why",
			 name, name);
}

void module_missing_here(const char *name, char *text, size_t size)
{
	struct utsname system;

	uname(&system);
	module_missing("", system.release, name, text, size);
}
