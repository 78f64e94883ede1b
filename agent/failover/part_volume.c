// SPDX-License-Identifier: GPL-2.0
/* Volume =, through paxosctl volume. */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/say.h"
#include "part.h"
#include "resource/block.h"
#include "session.h"

#define NO_QUORUM	2
#define CLOSE_MS	70000	/* volume close --force gives up before */

static enum verdict volume_verdict(struct part *part, enum verdict verdict, const struct job *job)
{
	int skip = 0;

	sscanf(job->reason, "paxosctl: volume %*[a-z]: %n", &skip);
	return part_verdict(part, verdict, "volume %s: %s", part->spec->name, job->reason + skip);
}

static const char *group_number(void)
{
	static char text[16];

	snprintf(text, sizeof(text), "%" PRIu32, session.group);
	return text;
}

static dev_t disk_of(const struct part *part)
{
	struct stat status;

	return stat(part->spec->device, &status) || !S_ISBLK(status.st_mode) ? 0 : status.st_rdev;
}

static void release_disk(struct part *part)
{
	if (part->claim >= 0)
		close(part->claim);
	part->claim = -1;
}

/* So that nobody mounts the raw disk by mistake. It may return under another number. */
static bool claim_disk(struct part *part)
{
	const dev_t disk = disk_of(part);
	struct stat claimed;

	if (part->claim >= 0 && (fstat(part->claim, &claimed) || claimed.st_rdev != disk))
		release_disk(part);
	if (part->claim < 0 && disk)
		part->claim = open(part->spec->device, O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC);
	return part->claim >= 0;
}

static enum verdict volume_look(struct part *part, struct job *job)
{
	const struct part_spec *spec = part->spec;

	if (JOB(job, "paxosctl", "--json", "volume", "check", "--group", group_number(), spec->name,
		spec->device))
		return volume_verdict(part, VERDICT_TROUBLE, job);
	if (strstr(job->output, "\"state\":\"open\""))
		return part_verdict(part, part->started ? VERDICT_GOOD : VERDICT_HERE,
				    "volume %s is open here: close it", spec->name);
	if (part->started)
		return part_verdict(part, VERDICT_FAILED, "volume %s was closed", spec->name);
	if (!claim_disk(part))
		return part_verdict(part, VERDICT_TROUBLE, "'%s' is in use on this host: see lsblk",
				    spec->device);
	if (strstr(job->output, "\"state\":\"held\""))
		return part_verdict(part, VERDICT_ELSEWHERE,
				    "another host still holds volume %s (see paxosctl volume list); if it is up, check its paxosd and paxos-failover",
				    spec->name);
	return VERDICT_GOOD;
}

static enum verdict volume_start(struct part *part, struct job *job)
{
	int status;

	release_disk(part);
	/* If it were killed, its device could appear after we have tried to close it. */
	job->cancelled = NULL;
	status = JOB(job, "paxosctl", "volume", "open", "--group", group_number(), part->spec->name,
		     part->spec->device);
	if (!status)
		return VERDICT_GOOD;
	return volume_verdict(part, status == NO_QUORUM ? VERDICT_ELSEWHERE : VERDICT_FAILED, job);
}

static enum verdict volume_stop(struct part *part, struct job *job)
{
	job->timeout = CLOSE_MS;
	if (JOB(job, "paxosctl", "volume", "close", "--force", part->spec->name)) {
		part->unclosed = true;
		return volume_verdict(part, VERDICT_FAILED, job);
	}
	/* If the last flush hangs, the device is gone, but still has the disk and the lock. */
	if (part->unclosed && !claim_disk(part) && errno == EBUSY)
		return VERDICT_FAILED;
	part->unclosed = false;
	if (part->unqueued)
		block_resume_queueing(part->unqueued);
	part->unqueued = 0;
	return VERDICT_GOOD;
}

/* Units cannot even be killed while their I/O is queued. */
static void volume_turn(struct part *part)
{
	if (!part->stopping || session_now() - part->stopping < BLOCK_GRACE_MS ||
	    !block_stop_queueing(disk_of(part)))
		return;
	part->unqueued = disk_of(part);
	say_warning("'%s' has no working path: failing its queued I/O", part->spec->device);
}

const struct part_ops volume_ops = { volume_start, volume_look, volume_stop, volume_turn };
