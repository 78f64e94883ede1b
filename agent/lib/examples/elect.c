// SPDX-License-Identifier: LGPL-2.1-or-later
/* Build with: cc elect.c $(pkg-config --cflags --libs paxosclient) */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <paxosclient.h>

int main(int argc, char **argv)
{
	struct paxos_client *client = paxos_client_open(0);
	struct paxos_lock *lock;
	const char *why;

	if (!client)
		err(1, "paxos_client_open");
	if (argc != 3)
		errx(1, "usage: elect ELECTION CANDIDATE");
	lock = paxos_lock_start(client, PAXOS_LOCK_ELECTION, argv[1],
				paxos_string(argv[2]), 10000, NULL, NULL);
	if (!lock)
		err(1, "paxos_lock_start");
	while (paxos_lock_wait(lock, -1) == -EINTR)
		;
	while (paxos_lock_state(lock) == PAXOS_LOCK_HELD) {
		/* Do one short step of work. The process may be paused here,
		 * so send the token with every write, and have the receiver
		 * reject tokens below the highest one that it has seen.
		 */
		printf("%s leads with token %" PRIu64 "\n", argv[2],
		       paxos_lock_token(lock));
		fflush(stdout);
		paxos_client_dispatch(client, 1000); /* renews the lease */
	}
	paxos_lock_error(lock, &why);
	warnx("not the leader: %s", why);
	paxos_lock_release(lock);
	paxos_client_close(client);
	return 1;
}
