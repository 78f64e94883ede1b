// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <time.h>
#include "base/say.h"
#include "fence/disk.h"
#include "fence/disks.h"
#include "fence/takeover.h"

#define LOOK_S	1
#define WAIT_S	5	/* for the thread, which may hang in a disk */
#define LATE_S	60	/* for a disk that appears after this program has started */
#define HOSTS	64

/**
 * struct line - a Disk line
 * @device: its value
 * @wwid: of the disk that was last seen there, or empty. The thread changes it
 *	under the lock
 */
struct line {
	char *device;
	char wwid[PATHS_WWID];
};

/**
 * struct refusal - a host that the disks are to refuse
 * @dead: its record; @dead.life is 0 if nobody has asked
 * @done: they do
 * @why: or why not
 */
struct refusal {
	struct fence_host dead;
	bool done;
	char why[DISK_WHY];
};

/**
 * struct disks - all of it
 * @self: this host's id
 * @life: and its key
 * @lines: the Disk lines; several may lead to one disk
 * @n_lines: how many there are
 * @thread: does all I/O
 * @store: the thread's
 * @disk: the thread's: the disks of @lines, and those that have lost their line
 * @n_disks: how many there are
 * @lock: protects the rest, and is never held during I/O
 * @changed: for @inspected, @hurry and @ends
 * @news: the caller's eventfd; -1: the caller is gone
 * @inspected: the thread has had its first look, or nobody waits for it
 * @unusable: and has given up; @trouble says why
 * @hurry: look again at once
 * @ends: the thread is to end
 * @leave: and to unregister first
 * @ready: this host is registered on the disks of all @lines
 * @protecting: the answer of disks_protecting()
 * @all_protect: and its other one
 * @ousted: another cluster has taken over a disk
 * @seen: the disks of all @lines have answered, at some time
 * @late: when not to wait for that any more, s of CLOCK_MONOTONIC
 * @trouble: the answer of disks_trouble()
 * @refusals: by the host's id, less one
 */
struct disks {
	uint8_t self;
	uint64_t life;
	struct line *lines;
	unsigned int n_lines;
	pthread_t thread;
	struct store store;
	struct disk *disk;
	unsigned int n_disks;

	pthread_mutex_t lock;
	pthread_cond_t changed;
	int news;
	bool inspected;
	bool unusable;
	bool hurry;
	bool ends;
	bool leave;
	bool ready;
	unsigned int protecting;
	bool all_protect;
	bool ousted;
	bool seen;
	time_t late;
	char trouble[DISK_WHY];
	struct refusal refusals[HOSTS];
};

static struct timespec after(time_t seconds)
{
	struct timespec when;

	clock_gettime(CLOCK_MONOTONIC, &when);
	when.tv_sec += seconds;
	return when;
}

/* With the lock held, like the next two. False: the time is up. */
static bool await(struct disks *disks, const struct timespec *until)
{
	return !pthread_cond_clockwait(&disks->changed, &disks->lock,
				       CLOCK_MONOTONIC, until);
}

static void hurry(struct disks *disks)
{
	disks->hurry = true;
	pthread_cond_broadcast(&disks->changed);
}

static void tell(const struct disks *disks)
{
	if (disks->news >= 0)
		eventfd_write(disks->news, 1);
}

/* --- Which disks there are -------------------------------------------------- */

static struct disk *find(struct disks *disks, const char *wwid)
{
	unsigned int i;

	for (i = 0; i < disks->n_disks; i++)
		if (!strcmp(disks->disk[i].paths.wwid, wwid))
			return &disks->disk[i];
	return NULL;
}

static struct disk *find_or_add(struct disks *disks, const char *wwid)
{
	struct disk *disk = find(disks, wwid);

	if (disk)
		return disk;
	disk = reallocarray(disks->disk, disks->n_disks + 1, sizeof(*disk));
	if (!disk)
		return NULL;
	disks->disk = disk;
	disk += disks->n_disks++;
	memset(disk, 0, sizeof(*disk));
	strcpy(disk->paths.wwid, wwid);
	return disk;
}

/* A disk that was away when this process began is known from its announcement. */
static const char *recall(const struct disk_round *round, const struct line *line)
{
	unsigned int i;

	for (i = 0; !*line->wwid && i < round->roster.n_said; i++) {
		const struct announcement *said = &round->roster.said[i];

		if (said->id == round->self && said->life == round->life &&
		    !strcmp(said->device, line->device))
			return said->wwid;
	}
	return line->wwid;
}

/* False: nobody knows which disk @line means. */
static bool gather_line(struct disks *disks, struct disk_round *round,
			struct line *line)
{
	struct paths paths;
	struct disk *disk;
	const int error = paths_find(&paths, line->device);
	unsigned int i;

	if (error)
		strcpy(paths.wwid, recall(round, line));
	disk = *paths.wwid ? find_or_add(disks, paths.wwid) : NULL;
	if (!disk) {
		disk_explain(line->device, error ?: -ENOMEM, round->why);
		return false;
	}
	pthread_mutex_lock(&disks->lock);
	strcpy(line->wwid, paths.wwid);
	pthread_mutex_unlock(&disks->lock);
	snprintf(disk->device, sizeof(disk->device), "%s", line->device);
	disk->wanted = true;
	disk->error = error;
	for (i = 0; !error && i < paths.n; i++)
		paths_add(&disk->paths, &paths.path[i]);
	return true;
}

/* A disk whose line was removed stays in use until all hosts have removed it. */
static void gather_former(struct disks *disks, const struct announcement *said)
{
	struct disk *disk = find_or_add(disks, said->wwid);
	struct paths paths;

	if (!disk || disk->wanted)
		return;
	snprintf(disk->device, sizeof(disk->device), "%s",
		 *said->device ? said->device : said->wwid);
	disk->error = paths_find(&paths, said->device);
	if (!disk->error && !strcmp(paths.wwid, said->wwid))
		disk->paths = paths;
	else if (disk->error != -ENXIO)
		disk->error = -ENOENT;
}

/* False: a line leads to no disk. */
static bool gather(struct disks *disks, struct disk_round *round)
{
	bool all = true;
	unsigned int i;

	for (i = 0; i < disks->n_disks; i++) {
		*disks->disk[i].device = '\0';
		disks->disk[i].wanted = false;
		disks->disk[i].paths.n = 0;
	}
	for (i = 0; i < disks->n_lines; i++)
		all &= gather_line(disks, round, &disks->lines[i]);
	for (i = 0; i < round->roster.n_said; i++)
		if (round->roster.said[i].id == disks->self)
			gather_former(disks, &round->roster.said[i]);
	for (i = disks->n_disks; i--;)
		if (!*disks->disk[i].device)
			disks->disk[i] = disks->disk[--disks->n_disks];
	return all;
}

/* --- Refusing a dead host --------------------------------------------------- */

/* How many disks protect the data from the host with @life, by its own word. */
static unsigned int count_reserved(const struct roster *roster, uint64_t life)
{
	unsigned int i, n = 0;

	for (i = 0; i < roster->n_said; i++)
		n += roster->said[i].life == life && roster->said[i].wanted &&
		     roster->said[i].reserved;
	return n;
}

static bool refuse(struct disks *disks, const struct roster *roster,
		   const struct fence_host *dead, char why[DISK_WHY])
{
	/* A disk that is still being added need not hold up those that protect. */
	const bool enough = count_reserved(roster, dead->life) >= dead->disks;
	unsigned int i, n = 0;

	if (dead->life == disks->life || roster_host(roster, dead->life, false) ||
	    !roster_host(roster, dead->life, true)) {
		strcpy(why, "its lease has not ended, or it is not armed");
		return false;
	}
	for (i = 0; i < roster->n_said; i++) {
		const struct announcement *said = &roster->said[i];
		struct disk *disk = find(disks, said->wwid);

		if (said->life != dead->life || !said->wanted ||
		    (enough && !said->reserved))
			continue;
		n++;
		if (!disk)
			snprintf(why, DISK_WHY, "this host has no Disk line for %s",
				 said->wwid);
		else if (disk_refuse(disk, disks->life, dead->life, why) &&
			 said->registering)
			snprintf(why, DISK_WHY, "it stopped while registering on %s, and would complete the registration if it is only paused",
				 disk->device);
	}
	if (!*why && n < dead->disks)
		strcpy(why, "one of its Disk lines was just removed");
	return !*why;
}

static void serve(struct disks *disks, const struct roster *roster,
		  struct refusal *refusal)
{
	struct refusal copy;

	pthread_mutex_lock(&disks->lock);
	/* somebody else has seen to it */
	if (!roster_lives(roster, refusal->dead.life))
		memset(refusal, 0, sizeof(*refusal));
	copy = *refusal;
	pthread_mutex_unlock(&disks->lock);
	if (!copy.dead.life || copy.done)
		return;
	*copy.why = '\0';
	copy.done = refuse(disks, roster, &copy.dead, copy.why);
	pthread_mutex_lock(&disks->lock);
	if (refusal->dead.life == copy.dead.life)
		*refusal = copy;
	if (copy.done)
		tell(disks);
	pthread_mutex_unlock(&disks->lock);
}

bool disks_refuse(struct disks *disks, const struct fence_host *dead, char *why,
		  size_t size)
{
	struct refusal *refusal = &disks->refusals[dead->id - 1];
	bool done;

	pthread_mutex_lock(&disks->lock);
	if (refusal->dead.life != dead->life) {
		*refusal = (struct refusal){
			.dead = *dead,
			.why = "they have not answered yet",
		};
		hurry(disks);
	}
	done = refusal->done;
	snprintf(why, size, "%s", refusal->why);
	if (done)
		memset(refusal, 0, sizeof(*refusal));
	pthread_mutex_unlock(&disks->lock);
	return done;
}

/* --- The thread ------------------------------------------------------------- */

static const char *find_ousted(const struct disks *disks)
{
	for (unsigned int i = 0; i < disks->n_disks; i++)
		if (disks->disk[i].ousted)
			return disks->disk[i].device;
	return NULL;
}

static void publish(struct disks *disks, const struct disk_round *round, bool all)
{
	unsigned int i, protecting = 0;
	bool ready = all, seen = all, news;

	for (i = 0; i < disks->n_disks; i++) {
		if (!disks->disk[i].wanted)
			continue;
		ready &= disks->disk[i].ready;
		seen &= disks->disk[i].taken;
		all &= disks->disk[i].protects;
		protecting += disks->disk[i].protects;
	}
	pthread_mutex_lock(&disks->lock);
	news = ready != disks->ready || protecting != disks->protecting;
	disks->ready = ready;
	disks->protecting = protecting;
	disks->all_protect = all;
	disks->ousted = find_ousted(disks);
	disks->seen |= seen;
	if (!round->again && strcmp(disks->trouble, round->why)) {
		strcpy(disks->trouble, round->why);
		if (*round->why)
			say_warning("%s", round->why);
		news = true;
	}
	if (news)
		tell(disks);
	pthread_mutex_unlock(&disks->lock);
}

/* True: look again at once. */
static bool look(struct disks *disks, bool leave)
{
	struct disk_round round = {
		.store = &disks->store,
		.self = disks->self,
		.life = disks->life,
	};
	unsigned int i;
	bool all;

	if (roster_read(&round.roster, &disks->store, false) || (round.roster.inert.mod && !leave)) {
		roster_free(&round.roster);
		return false;
	}
	all = gather(disks, &round);
	for (i = 0; i < disks->n_disks; i++)
		(leave ? disk_leave : disk_look)(&disks->disk[i], &round);
	if (!leave) {
		publish(disks, &round, all);
		takeover_publish(&round, find_ousted(disks));
		for (i = 0; i < HOSTS && !disks->ousted && !round.roster.inert.cause; i++)
			serve(disks, &round.roster, &disks->refusals[i]);
	}
	roster_free(&round.roster);
	return round.again;
}

/* False: a person must mend something. */
static bool inspect(const struct disks *disks, char why[DISK_WHY])
{
	unsigned int i;

	for (i = 0; i < disks->n_lines; i++) {
		const char *device = disks->lines[i].device;
		struct disk disk = { .n_good = 0 };
		const int error = paths_find(&disk.paths, device) ?:
				  disk_read(&disk);

		*why = '\0';
		if (error && disk_explain(device, error, why))
			return false;
	}
	return true;
}

static void *disks_run(void *context)
{
	struct disks *disks = context;
	char why[DISK_WHY];
	const bool usable = inspect(disks, why);
	struct timespec until;
	bool again, leave;

	pthread_mutex_lock(&disks->lock);
	/* if disks_start() has stopped waiting, the first look reports it */
	if (!usable && !disks->inspected) {
		strcpy(disks->trouble, why);
		disks->unusable = true;
		disks->inspected = true;
		pthread_cond_broadcast(&disks->changed);
	}
	while (!disks->ends && !disks->unusable) {
		disks->hurry = false;
		pthread_mutex_unlock(&disks->lock);
		again = look(disks, false);
		until = after(LOOK_S);
		pthread_mutex_lock(&disks->lock);
		if (again)
			continue;
		disks->inspected = true;
		pthread_cond_broadcast(&disks->changed);
		while (!disks->hurry && await(disks, &until))
			;
	}
	leave = disks->leave;
	pthread_mutex_unlock(&disks->lock);
	if (leave)
		look(disks, true);
	return NULL;
}

/* --- What callers ask ------------------------------------------------------- */

static bool has_line(const struct disks *disks, const char *wwid)
{
	unsigned int i;

	for (i = 0; i < disks->n_lines; i++)
		if (!strcmp(disks->lines[i].wwid, wwid))
			return true;
	return false;
}

static bool has_all_lines(const struct disks *disks, const struct roster *roster,
			  char *why, size_t size)
{
	unsigned int i;

	for (i = 0; i < roster->n_said; i++) {
		const struct announcement *said = &roster->said[i];

		if (!said->reserved || has_line(disks, said->wwid))
			continue;
		snprintf(why, size, "host %u has reserved the disk %s, which would refuse this host's writes: add its Disk line to dlm.conf",
			 said->id, said->wwid);
		return false;
	}
	return true;
}

bool disks_may_arm(struct disks *disks, struct store *store, char *why,
		   size_t size)
{
	struct roster roster;
	const int error = roster_read(&roster, store, true);
	bool may = false;

	pthread_mutex_lock(&disks->lock);
	if (error) {
		snprintf(why, size, "cannot tell which disks are reserved: %s",
			 store->error);
	} else if (roster.inert.cause) {
		snprintf(why, size, "%s", roster.inert.why);
	} else if (disks->n_lines && !disks->ready) {
		snprintf(why, size, "%s", *disks->trouble ? disks->trouble :
			 "this host is not yet registered on its disks");
		hurry(disks);
	} else {
		may = has_all_lines(disks, &roster, why, size);
	}
	pthread_mutex_unlock(&disks->lock);
	roster_free(&roster);
	return may;
}

unsigned int disks_protecting(struct disks *disks, bool *all)
{
	unsigned int n;

	pthread_mutex_lock(&disks->lock);
	n = disks->protecting;
	*all = disks->all_protect;
	pthread_mutex_unlock(&disks->lock);
	return n;
}

bool disks_may_fence(struct disks *disks, bool armed)
{
	bool may;

	pthread_mutex_lock(&disks->lock);
	may = !disks->ousted && (armed || disks->seen || after(0).tv_sec >= disks->late);
	pthread_mutex_unlock(&disks->lock);
	return may;
}

bool disks_trouble(struct disks *disks, char *text, size_t size)
{
	pthread_mutex_lock(&disks->lock);
	snprintf(text, size, "%s", disks->trouble);
	pthread_mutex_unlock(&disks->lock);
	return *text;
}

/* --- Starting and ending ---------------------------------------------------- */

static void disks_free(struct disks *disks)
{
	while (disks->n_lines)
		free(disks->lines[--disks->n_lines].device);
	free(disks->lines);
	free(disks->disk);
	store_close(&disks->store);
	free(disks);
}

static int copy_lines(struct disks *disks, const struct fence_settings *settings)
{
	unsigned int i;

	disks->lines = calloc(settings->n_disks + 1, sizeof(*disks->lines));
	if (!disks->lines)
		return -ENOMEM;
	for (i = 0; i < settings->n_disks; i++, disks->n_lines++) {
		disks->lines[i].device = strdup(settings->disks[i]);
		if (!disks->lines[i].device)
			return -ENOMEM;
	}
	return 0;
}

/* The first look may take long; until then, what the last daemon said holds. */
static int recall_protection(struct disks *disks)
{
	struct roster roster;
	const int result = roster_read(&roster, &disks->store, false);
	const struct roster_host *record = roster_host(&roster, disks->life, true);

	if (!result && record) {
		disks->protecting = record->host.disks;
		disks->all_protect = record->host.disks >= disks->n_lines;
	}
	roster_free(&roster);
	return result;
}

int disks_start(struct disks **to, const struct fence_settings *settings,
		int news, char *error, size_t size)
{
	const struct timespec until = after(WAIT_S);
	struct disks *disks = calloc(1, sizeof(*disks));
	int result;

	if (!disks)
		return -ENOMEM;
	disks->self = settings->self;
	disks->life = settings->life;
	disks->news = news;
	disks->seen = !settings->n_disks;
	disks->late = after(LATE_S).tv_sec;
	pthread_mutex_init(&disks->lock, NULL);
	pthread_cond_init(&disks->changed, NULL);
	result = store_open(&disks->store, settings->group) ?:
		 copy_lines(disks, settings) ?: recall_protection(disks) ?:
		 -pthread_create(&disks->thread, NULL, disks_run, disks);
	if (result) {
		snprintf(error, size, "cannot monitor the disks: %s",
			 *disks->store.error ? disks->store.error :
					       strerror(-result));
		disks_free(disks);
		return result;
	}
	pthread_mutex_lock(&disks->lock);
	while (!disks->inspected && await(disks, &until))
		;
	disks->inspected = true;
	pthread_mutex_unlock(&disks->lock);
	if (disks->unusable) {
		disks_trouble(disks, error, size);
		disks_end(disks, false);
		return -EINVAL;
	}
	*to = disks;
	return 0;
}

void disks_end(struct disks *disks, bool leave)
{
	const struct timespec until = after(WAIT_S);

	if (!disks)
		return;
	pthread_mutex_lock(&disks->lock);
	disks->news = -1;
	disks->ends = true;
	disks->leave = leave;
	hurry(disks);
	pthread_mutex_unlock(&disks->lock);
	/* a thread that hangs keeps its memory until the process exits */
	if (pthread_clockjoin_np(disks->thread, NULL, CLOCK_MONOTONIC, &until))
		pthread_detach(disks->thread);
	else
		disks_free(disks);
}
