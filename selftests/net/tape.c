// SPDX-License-Identifier: GPL-2.0
/*
 * Records heartbeats, and plays them back. It has no key.
 *
 * usage: tape record HERE FROM COUNT >FILE
 *        tape play HERE TO <FILE
 *
 * All are IPv4 addresses; the port is the agents'.
 */

#include <arpa/inet.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PORT		7401
#define INTERVAL_US	100000

struct datagram {
	ssize_t size;
	char bytes[1024];
};

static struct sockaddr_in address_of(const char *text)
{
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(PORT) };

	if (inet_pton(AF_INET, text, &address.sin_addr) != 1)
		errx(64, "'%s' is no IPv4 address", text);
	return address;
}

static void record(int fd, const struct sockaddr_in *from, int count)
{
	struct datagram datagram = { 0 };
	struct sockaddr_in source;

	while (count > 0) {
		socklen_t size = sizeof(source);

		datagram.size = recvfrom(fd, datagram.bytes, sizeof(datagram.bytes), 0,
					 (void *)&source, &size);
		if (datagram.size < 0)
			err(1, "recvfrom");
		if (source.sin_addr.s_addr != from->sin_addr.s_addr)
			continue;
		if (fwrite(&datagram, sizeof(datagram), 1, stdout) != 1)
			err(1, "write");
		count--;
	}
}

static void play(int fd, const struct sockaddr_in *to)
{
	struct datagram datagram;

	while (fread(&datagram, sizeof(datagram), 1, stdin) == 1) {
		if (sendto(fd, datagram.bytes, datagram.size, 0, (void *)to, sizeof(*to)) < 0)
			err(1, "sendto");
		usleep(INTERVAL_US);
	}
}

int main(int argc, char **argv)
{
	struct sockaddr_in here, there;
	int fd;

	if (argc < 4 || strcmp(argv[1], argc == 5 ? "record" : "play"))
		errx(64, "usage: tape record HERE FROM COUNT, or tape play HERE TO");
	here = address_of(argv[2]);
	there = address_of(argv[3]);
	fd = socket(AF_INET, SOCK_DGRAM, 0);
	if (fd < 0 || bind(fd, (void *)&here, sizeof(here)))
		err(1, "%s", argv[2]);
	if (argc == 5)
		record(fd, &there, atoi(argv[4]));
	else
		play(fd, &there);
	return !!fflush(stdout);
}
