/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_BASE64_H
#define _PAXOS_ETCD_BASE64_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define BASE64_SIZE(length) (((length) + 2) / 3 * 4)

/* Writes BASE64_SIZE(@length) letters. */
void base64_write(char *to, const uint8_t *bytes, size_t length);
/*
 * Reads either alphabet, with or without = at the end and line ends anywhere, into @to,
 * which has room for @length bytes. False: it is none.
 */
bool base64_read(uint8_t *to, size_t *n, const char *text, size_t length);

#endif
