/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FILES_FORMAT_H
#define _SELFTESTS_FILES_FORMAT_H

/* What config.c needs to know about the settings of one program. */

#include <string.h>
#include "trial.h"

#define FORMAT_FILES	4
#define FORMAT_PATH	"/etc/paxos/main.conf"

/* For a char array. */
#define IS_STRING(array)	memchr(array, '\0', sizeof(array))
#define IS_PATH(array)		(IS_STRING(array) && (!(array)[0] || (array)[0] == '/'))

/**
 * struct sample - a valid file
 * @name: every path that ends with this name leads to it
 * @text: its pieces, each ended by '|'. The input may leave out those that begin with '?'. A '$'
 *	counts the copies of its piece, from 1. <a~b~c> is a, or one of the mistakes b and c, which
 *	must be refused whatever pieces are left out. The mistake *N makes N copies of its piece
 */
struct sample {
	const char *name;
	const char *text;
};

/**
 * struct format - the files of a program
 * @samples: the first is FORMAT_PATH
 * @read: reads that, and checks what it accepts. Returns 0, or -1 with trial_error
 */
struct format {
	struct sample samples[FORMAT_FILES];
	int (*read)(void);
};

extern const struct format format_paxosd, format_paxosd_ipv6, format_dlm, format_failover;
extern const struct format format_etcd, format_zookeeper, format_consul, format_consul_client;

/* A byte of the input, for the choices of &format.read. */
extern uint8_t format_choice;

/* config_gateway.c: the settings of every gateway. */
#define GATEWAY_SAMPLE \
	"?<Group = 7~[Group]>|?User = nobody|?Listen = /run/$.sock, 127.0.0.1:200$|" \
	"?Listen = [::1]:$ http://local/|?AllowPlaintext = yes\nListen = 300$|" \
	"?Listen = https://db1:40$\n<~#>Certificate = /cert.pem\nPrivateKey = \"/my key.pem\"\n" \
	"CipherPriority = NORMAL:-VERS-TLS1.0\nClientCA = /ca.pem\nRevocationList = /crl.pem|" \
	"?Prefix = <app/~dlm/a/~lock/>|?Quota = <1.5G~1025G~1Gb/s>|?Metrics = /var/lib/a.prom|" \
	"?MetricsListen = [::]:900$<~*9>|"

struct settings;

/* Like &format.read. If it returns 0, the caller frees @settings. */
int gateway_read(struct settings *settings);

#endif
