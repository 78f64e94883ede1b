/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _DM_PAXOS_COMPAT_H
#define _DM_PAXOS_COMPAT_H

/* ../compat.h is private to the other two modules. */

#include <linux/blkdev.h>
#include <linux/version.h>

#if LINUX_VERSION_CODE < KERNEL_VERSION(5, 12, 0)
#define blkdev_issue_flush(bdev)	blkdev_issue_flush(bdev, GFP_NOIO)
#define DM_TARGET_PASSES_CRYPTO		0
#endif

#if LINUX_VERSION_CODE < KERNEL_VERSION(5, 19, 0)
#define num_secure_erase_bios		num_discard_bios
#endif

#endif
