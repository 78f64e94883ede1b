// SPDX-License-Identifier: GPL-2.0
/*
 * Change a disk's persistent reservations behind the back of paxos-dlm.
 *
 * usage: persist DEVICE register KEY
 *        persist DEVICE join KEY	register and reserve
 *        persist DEVICE own KEY	reserve it as another program would
 *        persist DEVICE clear KEY	remove all keys, and the reservation
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <linux/pr.h>

#define CHECK_CONDITION 2

static int ask(int fd, unsigned long request, void *argument)
{
	int result = CHECK_CONDITION, tries;

	for (tries = 0; tries < 8 && result == CHECK_CONDITION; tries++)
		result = ioctl(fd, request, argument);
	if (result)
		fprintf(stderr, "persist: result %#x\n", result);
	return result != 0;
}

int main(int argc, char **argv)
{
	struct pr_registration registration = { .flags = PR_FL_IGNORE_KEY };
	struct pr_reservation reservation = { .type = PR_WRITE_EXCLUSIVE_ALL_REGS };
	struct pr_clear clear = { 0 };
	int fd;

	if (argc != 4)
		return 64;
	fd = open(argv[1], O_RDONLY);
	clear.key = strtoull(argv[3], NULL, 16);
	registration.new_key = clear.key;
	reservation.key = clear.key;
	if (ask(fd, IOC_PR_REGISTER, &registration))
		return 1;
	if (!strcmp(argv[2], "register"))
		return 0;
	if (!strcmp(argv[2], "clear"))
		return ask(fd, IOC_PR_CLEAR, &clear);
	if (!strcmp(argv[2], "own"))
		reservation.type = PR_WRITE_EXCLUSIVE;
	return ask(fd, IOC_PR_RESERVE, &reservation);
}
