/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_REQUEST_H
#define _PAXOSD_OFFLINE_REQUEST_H

/* The options of a command that paxosctl has passed on. paxosctl(8) describes them. */

#include <stdbool.h>
#include <stdint.h>

struct request {
	bool json;
	bool yes;
	bool again;
	bool copy;
	bool compact;
	bool no_gap;
	uint64_t after;
	const char *confirm;
	const char *hosts;
	char **operands;
	int n_operands;
};

/* argv[0] is the command's name. Returns 0, or -1 after saying why. */
int request_parse(struct request *request, int argc, char **argv);
/* After showing what will happen: 0 if a person or --yes agrees, or -1 after saying why not. */
int request_consent(const struct request *request);

#endif
