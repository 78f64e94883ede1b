// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include "backup.h"
#include "base/say.h"
#include "base/wrong.h"
#include "gateway/privsep/group.h"
#include "member/control_snapshot.h"

int backup_serve(const struct broker_request *request, struct broker_answer *answer)
{
	const struct control_wait wait = {
		.ms = CONTROL_SNAPSHOT_MS, .idle = true, .cancelled = request->cancelled,
	};
	const size_t size = sizeof(answer->text);
	struct control_snapshot snapshot;

	if (control_take_snapshot(broker_group(), &wait, &snapshot, answer->text, size))
		return EIO;
	if (snapshot.lost)
		wrong(answer->text, size, "this host's state directory is gone");
	else
		answer->fd = control_open_snapshot(&snapshot, answer->text, size);
	if (answer->fd < 0)
		return EIO;
	answer->number = snapshot.slot;
	say_notice("giving out a snapshot of the whole group at slot %" PRIu64, snapshot.slot);
	return 0;
}
