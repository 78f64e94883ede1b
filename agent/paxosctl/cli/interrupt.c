// SPDX-License-Identifier: GPL-2.0
#include <stddef.h>
#include "interrupt.h"

volatile sig_atomic_t interrupted;

static void interrupt(int signal)
{
	interrupted = signal;
}

void heed_interrupts(void)
{
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };
	const struct sigaction action = {
		.sa_handler = interrupt,
		.sa_flags = SA_RESETHAND,
	};
	struct sigaction before;
	size_t i;

	for (i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		if (!sigaction(signals[i], NULL, &before) &&
		    before.sa_handler != SIG_IGN)
			sigaction(signals[i], &action, NULL);
}

void die_if_interrupted(void)
{
	sigset_t signal;

	if (!interrupted)
		return;
	sigemptyset(&signal);
	sigaddset(&signal, interrupted);
	raise(interrupted);
	sigprocmask(SIG_UNBLOCK, &signal, NULL);
}
