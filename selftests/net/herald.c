// SPDX-License-Identifier: GPL-2.0
/*
 * Says to member TO, as the member whose configuration is FILE, that the group has
 * agreed on feature level LEVEL, and that it knows no higher one, as another build
 * would. That member's own agent must be down.
 *
 * usage: herald FILE TO LEVEL
 */

#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include "member/config.h"
#include "peer/heartbeat.h"

/* The challenge in the next heartbeat of member @id. */
static uint64_t await_challenge(int fd, const struct heartbeat_filter *keys, uint8_t id)
{
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	struct heartbeat heard;
	ssize_t size;

	while ((size = recv(fd, bytes, sizeof(bytes), 0)) >= 0)
		if (!heartbeat_open(keys, &heard, bytes, size) && heard.from == id &&
		    heard.challenge)
			return heard.challenge;
	err(1, "cannot receive");
}

int main(int argc, char **argv)
{
	struct heartbeat heartbeat = {
		.life = UINT32_MAX,	/* later than all real ones */
		.count = 1,
		.host = { .build = "9.9" },
	};
	struct heartbeat_filter keys = { .members = ~0ULL };
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	const struct config_member *to, *self;
	static struct config config;
	char error[512];
	size_t size;
	int fd;

	if (argc != 4) {
		fprintf(stderr, "usage: herald FILE TO LEVEL\n");
		return 1;
	}
	if (config_read(&config, argv[1], error, sizeof(error))) {
		fprintf(stderr, "herald: %s\n", error);
		return 1;
	}
	to = config_member(&config, atoi(argv[2]));
	self = config_member(&config, config.self);
	heartbeat.from = config.self;
	heartbeat.to = atoi(argv[2]);
	heartbeat.group = config.group;
	heartbeat.host.level = atoi(argv[3]);
	heartbeat.host.levels = heartbeat.host.level + 1;
	keys.encryption = config.encryption;
	heartbeat_key(keys.key, config.key, config.cluster);
	derive_key(keys.cipher, config.key, config.cluster, DERIVE_HEARTBEATS);
	keys.group = config.group;
	keys.self = config.self;
	fd = to ? socket(to->heartbeat.any.sa_family, SOCK_DGRAM, 0) : -1;
	if (fd < 0 || bind(fd, &self->heartbeat.any, address_size(&self->heartbeat)))
		err(1, "cannot listen");
	heartbeat.echo = await_challenge(fd, &keys, heartbeat.to);
	size = heartbeat_pack(bytes, &heartbeat, &keys);
	if (sendto(fd, bytes, size, 0, &to->heartbeat.any,
		   address_size(&to->heartbeat)) != (ssize_t)size)
		err(1, "cannot send");
	return 0;
}
