// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that sends heartbeats prints messages, too, and journald or a file
 * may wait for the disk. So nothing here waits for readers; messages that they
 * do not take are counted.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>
#include "base/mutex.h"
#include "base/say.h"

#define SENTENCE_MAX	3072
#define LOST_MAX	64	/* of the note about lost messages */
#define QUEUE_SIZE	(64 << 10)
#define NAME_ROOM	16	/* of the program */
#define END_SECONDS	1

/* Add to these, but never change one: paxosd.8 lists them. */
static const char *const message_ids[SAY_EVENTS] = {
	[SAY_READY] = "60121d38495149ed97e636f8613bc3a2",
	[SAY_STOPPING] = "4eeabee84151421d84e36bfed822ce8b",
	[SAY_RELOADED] = "8eb3b491f9714945a3ba6af31b7119c9",
	[SAY_NOT_RELOADED] = "d4f514f9232b4bdba73e859edb86cb33",
	[SAY_SUSPECTED] = "a9a33f61a5ef4092b90acf917e43375a",
	[SAY_HEARD_AGAIN] = "3723a01365cb499a9f7471f7f1cc9d27",
	[SAY_LEADER] = "569ff9c8fe494faf8a237d2be2d6d6ae",
	[SAY_NO_LEADER] = "e4a943c4ffee483b823bd5c72931f3dc",
	[SAY_MEMBER_ADDED] = "e6eee349a62947949dcd8d2864f15f18",
	[SAY_MEMBER_REMOVED] = "e8bead2e81c54383bea41e594946c421",
	[SAY_LOG_DAMAGED] = "1f0f3229948c481c8a708f89d4ed9dd1",
	[SAY_DISK_FAILED] = "f00998d27bb64456885902c617955421",
	[SAY_DIVERGED] = "8b9b9ad7eacc4687b5240be6e07f3ac2",
	[SAY_HALTED] = "0c709e3563c0418c9bd67d8420d717f7",
	[SAY_FORGOT] = "1d7488cfddd24fb882217aa9271112a4",
	[SAY_DOUBLE] = "0d2eafe16bb5468189aefeea9e45e7ce",
	[SAY_TOO_OLD] = "dad1783053204114a7c05db8fbdd30f9",
	[SAY_WARNING] = "e81c94c35b1e47518386dddb20c7cfcc",
	[SAY_WARNING_OVER] = "c499fcc3a4834068810899c9a162dfd3",
	[SAY_REPAIRED] = "5b7e0d6c2f9a4c31a8e4d17f63b09c52",
};

static char own_name[NAME_ROOM] = "paxosd";
static uint32_t own_group;
static uint8_t own_member;

void say_as(const char *program)
{
	snprintf(own_name, sizeof(own_name), "%s", program);
}

void say_of(uint32_t group, uint8_t member)
{
	own_group = group;
	own_member = member;
}

static _Atomic unsigned int lost;

/* See systemd's "Native Journal Protocol". */
static const struct sockaddr_un journald = {
	.sun_family = AF_UNIX,
	.sun_path = "/run/systemd/journal/socket",
};

/* systemd says which file the journal is; standard error may be another. */
static bool to_journal(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	uintmax_t device, inode;
	struct stat is;

	return stream &&
	       sscanf(stream, "%" SCNuMAX ":%" SCNuMAX, &device, &inode) == 2 &&
	       !fstat(STDERR_FILENO, &is) && is.st_dev == device &&
	       is.st_ino == inode;
}

/* A journal entry: one field per line. */
struct entry {
	char text[SENTENCE_MAX + LOST_MAX + 512];
	size_t length;
};

__attribute__((format(printf, 2, 3)))
static void add(struct entry *entry, const char *format, ...)
{
	char *at = entry->text + entry->length;
	const size_t room = sizeof(entry->text) - entry->length - 1;
	va_list args;

	va_start(args, format);
	vsnprintf(at, room, format, args);
	va_end(args);
	at += strlen(at);
	*at++ = '\n';
	entry->length = at - entry->text;
}

enum taken {
	TAKEN,
	LATER,		/* not now: the reader is busy */
	NOBODY,		/* there is no journal */
};

static enum taken send_entry(const struct entry *entry)
{
	const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	enum taken taken = TAKEN;

	if (fd < 0)
		return NOBODY;
	if (sendto(fd, entry->text, entry->length, MSG_DONTWAIT | MSG_NOSIGNAL,
		   (const struct sockaddr *)&journald, sizeof(journald)) < 0)
		taken = errno == EAGAIN || errno == ENOBUFS ? LATER : NOBODY;
	close(fd);
	return taken;
}

static enum taken enter(int level, struct say_about about,
			const char *sentence, const char *also)
{
	struct entry entry = { .length = 0 };

	add(&entry, "MESSAGE=%s%s", sentence, also);
	add(&entry, "PRIORITY=%d", level);
	add(&entry, "SYSLOG_IDENTIFIER=%s", own_name);
	if (own_group)
		add(&entry, "PAXOS_GROUP=%" PRIu32, own_group);
	if (own_member)
		add(&entry, "PAXOS_MEMBER=%u", own_member);
	if (about.peer)
		add(&entry, "PAXOS_PEER=%u", about.peer);
	if (about.slot)
		add(&entry, "PAXOS_SLOT=%" PRIu64, about.slot);
	if (message_ids[about.event])
		add(&entry, "MESSAGE_ID=%s", message_ids[about.event]);
	return send_entry(&entry);
}

/* Lines for the thread that writes them. The lock protects all fields. */
static struct {
	pthread_mutex_t lock;
	pthread_cond_t changed;
	bool apart;		/* that thread exists */
	bool ends;
	size_t length;
	char text[QUEUE_SIZE];
} queue;

__attribute__((constructor))
static void init_lock(void)
{
	mutex_init_inheriting(&queue.lock);
}

/* Returns whether there is a thread that writes. *fits: @line has room. */
static bool enqueue(const char *line, bool *fits)
{
	const size_t length = strlen(line);
	bool apart;

	pthread_mutex_lock(&queue.lock);
	apart = queue.apart;
	*fits = length <= sizeof(queue.text) - queue.length;
	if (apart && *fits) {
		memcpy(queue.text + queue.length, line, length);
		queue.length += length;
		pthread_cond_broadcast(&queue.changed);
	}
	pthread_mutex_unlock(&queue.lock);
	return apart;
}

/* Write, however long it takes. Returns how many bytes were written. */
static size_t write_out(const char *text, size_t length)
{
	struct pollfd stream = { .fd = STDERR_FILENO, .events = POLLOUT };
	size_t done = 0;
	ssize_t n;

	while (done < length) {
		n = write(STDERR_FILENO, text + done, length - done);
		if (n >= 0)
			done += n;
		else if (errno == EAGAIN)
			poll(&stream, 1, -1);
		else if (errno != EINTR)
			break;
	}
	return done;
}

/* Lines that a full disk does not take are missing, too. */
static void write_lines(const char *text, size_t length)
{
	unsigned int n = 0;
	size_t i;

	for (i = write_out(text, length); i < length; i++)
		n += text[i] == '\n';
	atomic_fetch_add(&lost, n);
}

#define STAMP_SIZE	24

static bool timed;

void say_with_times(void)
{
	timed = true;
}

/* The time, for lines of a log; the answer to a command needs none. */
static const char *stamp(char text[STAMP_SIZE])
{
	const time_t now = time(NULL);
	struct tm tm;

	if (!timed || !localtime_r(&now, &tm) ||
	    !strftime(text, STAMP_SIZE, "%F %T ", &tm))
		text[0] = '\0';
	return text;
}

/* Nothing else is to be written that could say how many lines are missing. */
static void write_missing(void)
{
	const unsigned int n = atomic_exchange(&lost, 0);
	char line[LOST_MAX + STAMP_SIZE + NAME_ROOM], when[STAMP_SIZE];
	size_t length;

	if (!n)
		return;
	length = snprintf(line, sizeof(line),
			  "%s%s: %u messages are missing here\n",
			  stamp(when), own_name, n);
	if (write_out(line, length) < length)
		atomic_fetch_add(&lost, n);
}

static void *write_queue(void *unused)
{
	static char text[QUEUE_SIZE];
	size_t length;

	pthread_mutex_lock(&queue.lock);
	while (queue.length || !queue.ends) {
		if (!queue.length) {
			pthread_cond_wait(&queue.changed, &queue.lock);
			continue;
		}
		length = queue.length;
		memcpy(text, queue.text, length);
		queue.length = 0;
		pthread_mutex_unlock(&queue.lock);
		write_lines(text, length);
		pthread_mutex_lock(&queue.lock);
		if (queue.length)
			continue;
		pthread_mutex_unlock(&queue.lock);
		write_missing();
		pthread_mutex_lock(&queue.lock);
	}
	queue.apart = false;
	pthread_cond_broadcast(&queue.changed);
	pthread_mutex_unlock(&queue.lock);
	return unused;
}

int say_apart(void)
{
	pthread_condattr_t attributes;
	pthread_t thread;
	int error;

	pthread_condattr_init(&attributes);
	pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
	pthread_cond_init(&queue.changed, &attributes);
	pthread_condattr_destroy(&attributes);
	queue.ends = false;
	queue.apart = true;
	error = pthread_create(&thread, NULL, write_queue, NULL);
	if (error)
		queue.apart = false;
	else
		pthread_detach(thread);
	return error;
}

void say_end(void)
{
	struct timespec until;

	clock_gettime(CLOCK_MONOTONIC, &until);
	until.tv_sec += END_SECONDS;
	pthread_mutex_lock(&queue.lock);
	queue.ends = true;
	if (queue.apart)
		pthread_cond_broadcast(&queue.changed);
	while (queue.apart &&
	       !pthread_cond_timedwait(&queue.changed, &queue.lock, &until))
		;
	pthread_mutex_unlock(&queue.lock);
}

/* One write() for each line, so that lines of two threads do not mix. */
static bool print(const char *line)
{
	struct pollfd stream = { .fd = STDERR_FILENO, .events = POLLOUT };
	const ssize_t length = strlen(line);
	bool fits;

	if (enqueue(line, &fits))
		return fits;
	return poll(&stream, 1, 0) == 1 &&
	       write(STDERR_FILENO, line, length) == length;
}

/*
 * A sentence may quote a name, or a program. It is one line, the journal takes it
 * for text, and it does not drive a terminal.
 */
static void tame(char *sentence)
{
	for (; *sentence; sentence++)
		if ((unsigned char)*sentence < ' ' || *sentence == 0x7f)
			*sentence = ' ';
}

static const atomic_bool *_Atomic hushed;

void say_hush_if(const atomic_bool *flag)
{
	hushed = flag;
}

void say_about(int level, struct say_about about, const char *format, ...)
{
	const atomic_bool *hush = hushed;
	const bool journal = to_journal();
	char sentence[SENTENCE_MAX], also[LOST_MAX] = "";
	char prefix[STAMP_SIZE + NAME_ROOM + 2];
	char line[SENTENCE_MAX + 2 * LOST_MAX], when[STAMP_SIZE];
	enum taken taken = NOBODY;
	unsigned int before;
	va_list args;

	if (level > LOG_ERR && hush && atomic_load(hush))
		return;
	before = atomic_exchange(&lost, 0);
	va_start(args, format);
	vsnprintf(sentence, sizeof(sentence), format, args);
	va_end(args);
	tame(sentence);
	if (before)
		snprintf(also, sizeof(also),
			 " (%u messages before it were lost)", before);
	if (journal)
		taken = enter(level, about, sentence, also);
	/* Without journald the stream still takes levels: sd-daemon(3). */
	if (journal)
		snprintf(prefix, sizeof(prefix), "<%d>", level);
	else
		snprintf(prefix, sizeof(prefix), "%s%s: ", stamp(when), own_name);
	snprintf(line, sizeof(line), "%s%s%s%s\n", prefix,
		 level == LOG_WARNING ? "warning: " : "", sentence, also);
	if (taken == NOBODY)
		taken = print(line) ? TAKEN : LATER;
	if (taken != TAKEN)
		atomic_fetch_add(&lost, before + 1);
}
