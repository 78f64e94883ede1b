/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SHIM_LINUX_TYPES_H
#define _SHIM_LINUX_TYPES_H

/* What kmod/core uses of the kernel's headers, for user space. */
#include_next <linux/types.h>
#include <stdbool.h>
#include <stddef.h>
#include <endian.h>
#include <stdint.h>

typedef __u8 u8;
typedef __u16 u16;
typedef __u32 u32;
typedef __u64 u64;
typedef __s64 s64;

#define cpu_to_le16(x)	((__le16)htole16(x))
#define cpu_to_le32(x)	((__le32)htole32(x))
#define cpu_to_le64(x)	((__le64)htole64(x))
#define le16_to_cpu(x)	le16toh((__u16)(x))
#define le32_to_cpu(x)	le32toh((__u32)(x))
#define be64_to_cpu(x)	be64toh((__u64)(x))
#define le64_to_cpu(x)	le64toh((__u64)(x))

#endif
