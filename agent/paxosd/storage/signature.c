// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "base/child.h"
#include "lib/module_missing.h"
#include "storage/signature.h"
#include "storage/system_files.h"

#define FORCED "\nCONFIG_MODULE_SIG_FORCE=y"

/* The @name and @serial of the certificate. A modinfo without OpenSSL gives no serial. */
struct signer {
	bool is_signed;
	char name[128];
	unsigned char serial[32];
	size_t serial_size;
};

/* modinfo knows every kind of compression. False if it cannot be run. */
static bool signer_read(const char *path, struct signer *signer)
{
	char line[256], hex[96];
	FILE *output;
	int ends[2];
	pid_t pid;

	if (pipe2(ends, O_CLOEXEC))
		return false;
	pid = child_spawn(&(struct child_setup){
		.flags = CHILD_SBIN | CHILD_UNBLOCKED, .fds = { CHILD_NULL, ends[1], CHILD_NULL },
	}, (const char *[]){ "modinfo", path, NULL });
	close(ends[1]);
	output = fdopen(ends[0], "r");
	while (output && fgets(line, sizeof(line), output)) {
		signer->is_signed |= !strncmp(line, "sig_id:", strlen("sig_id:"));
		sscanf(line, "signer: %127[^\n]", signer->name);
		if (sscanf(line, "sig_key: %95s", hex) == 1)
			sodium_hex2bin(signer->serial, sizeof(signer->serial), hex, strlen(hex), ":",
				       &signer->serial_size, NULL);
	}
	if (output)
		fclose(output);
	else
		close(ends[0]);
	return child_wait(pid) >= 0 && output;
}

/* The enrolled certificates, in DER: shim's, the part of them that fits a variable, and UEFI's. */
static bool firmware_has(const char *root, const void *bytes, size_t size)
{
	return files_contain(root, "/sys/firmware/efi/mok-variables/MokListRT", bytes, size) ||
	       files_contain(root, "/sys/firmware/efi/efivars/MokListRT*", bytes, size) ||
	       files_contain(root, "/sys/firmware/efi/efivars/db-*", bytes, size);
}

/*
 * All keys of dkms have one name, so only the serial number tells them apart. A name that the
 * kernel has, but not from the firmware, is built in, and the next kernel's need not be the same key.
 */
static bool signer_is_trusted(const char *root, const struct signer *signer)
{
	const size_t length = strlen(signer->name);

	return firmware_has(root, signer->serial, signer->serial_size) ||
	       (files_contain(root, "/proc/keys", signer->name, length) &&
		!firmware_has(root, signer->name, length));
}

enum signature signature_judge(const char *root, const char *release, const char *path)
{
	struct signer signer = {};
	char config[PATH_MAX];

	snprintf(config, sizeof(config), "/boot/config-%s", release);
	if (!module_needs_signature(root) && !files_contain(root, config, FORCED, strlen(FORCED)))
		return SIGNATURE_ACCEPTED;
	if (!signer_read(path, &signer))
		return SIGNATURE_ACCEPTED;
	if (!signer.is_signed)
		return SIGNATURE_MISSING;
	/* Without Secure Boot, only built-in keys count, and nothing lists those of another kernel. */
	if (!module_secure_boot(root) || !signer.serial_size || signer_is_trusted(root, &signer))
		return SIGNATURE_ACCEPTED;
	return SIGNATURE_UNTRUSTED;
}
