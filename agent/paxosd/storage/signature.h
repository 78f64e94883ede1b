/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_SIGNATURE_H
#define _PAXOSD_STORAGE_SIGNATURE_H

enum signature {
	SIGNATURE_ACCEPTED,	/* or not needed; or there is no telling */
	SIGNATURE_MISSING,
	SIGNATURE_UNTRUSTED,
};

/*
 * What kernel @release will think of the module at @path, if it is booted like the running one.
 * This finds the signer, but does not verify the signature. It may run modinfo.
 */
enum signature signature_judge(const char *root, const char *release, const char *path);

#endif
