/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_WAL_H
#define _PAXOSD_WAL_WAL_H

/*
 * The write-ahead log: what this member has promised and accepted, on disk.
 *
 * The state directory holds
 *	0000000001.wal ...	segments, numbered without a gap, from 1 or, where
 *				the log was trimmed, from its floor
 *	spare			space for the next segment
 *	durable			up to where the log was known to be on the disk
 *	heard			how far others' disks were (membership/admission/heard.h)
 *	lock			flock()ed by the agent that runs, its pid inside
 *
 * A segment is a struct wal_segment in a block of its own, and batches after
 * it. A batch begins at the start of a block: a struct wal_batch and its
 * records, each a struct wal_record and its value, padded to 8 bytes. All
 * integers are little-endian. A batch is what one PULL brought: one direct,
 * synchronous write, or a write and an fdatasync (file.c). No batch shares a
 * block with another, so a write that a loss of power cut short harms nothing
 * that was acknowledged before, whether sectors have 512 or 4,096 bytes. If its
 * padding has room, its last block ends with a struct wal_trailer.
 *
 * Every CRC32C but the header's starts from the segment's random salt: old
 * content of the same blocks does not pass.
 *
 * What the reader may conclude (read.c does):
 * - A process writes only segments that it created, one after the other, and a
 *   batch only once the batch before is on the disk. So all batches but the
 *   last are known to be durable, and only the last can be torn.
 * - A segment gets its name once its header and first batch are on the disk
 *   (the first segment has no batch), and its header says where the segment
 *   before ends. So both are exact, and what is missing or wrong there is
 *   damage.
 * - In the last segment the log ends at the first batch that is not whole. If
 *   the header or trailer of a later batch stands anywhere after, or if "durable"
 *   or the summary names a later end, then this is damage and no torn tail.
 * - A checkpoint with a floor says that the segments below are not needed any
 *   more. It is on the disk before the first of them is deleted. So a segment
 *   that is missing from the floor on is damage, and one that is still there
 *   below it is ignored.
 * Damage means that votes were lost: the member must not vote (law 3) until the
 * log is repaired (storage/repair/mend.h).
 *
 * The cluster changes from one segment to the next only if the next one begins
 * with a WAL_RECOVERY that says so: what precedes it comes from a cluster that
 * lost its quorum for good.
 */

#include <limits.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <linux/paxos.h>
#include <linux/types.h>

#define WAL_MAGIC		"paxoswal"
#define WAL_VERSION		1
#define WAL_BLOCK		4096
#define WAL_SEGMENT_SIZE	(16 << 20)	/* of a new one */
#define WAL_SEGMENT_MAX		(64 << 20)	/* the largest to be read */
#define WAL_ZERO_SIZE		(256 << 10)	/* of a write of zeros */
#define WAL_BATCH_MAX		(1 << 20)	/* with its header and padding */
#define WAL_BATCH_MAGIC		0x48435442	/* "BTCH" */
#define WAL_NAME_SIZE		32
#define WAL_ERROR_SIZE		(PATH_MAX + 512)

/* A life of the group in a kernel, started from this log; has no lsn. */
#define WAL_SESSION		128
/* A checkpoint: what the slots up to its own left; has no lsn. See trim.h. */
#define WAL_CHECKPOINT		129
/* The member is a cluster of its own from here on; has no lsn. */
#define WAL_RECOVERY		130
_Static_assert(WAL_SESSION > PAXOS_NL_RECORD_TRIM, "not the kernel's");

/**
 * struct wal_segment - at the start of the file
 * @previous_crc: of the last header before @previous_end in the segment before
 * @sequence: the number in the file's name
 * @previous_end: where the segment before ends; what follows there is void
 * @lsn: the last one in the segments before
 * @salt: random
 * @crc: of all the above
 */
struct wal_segment {
	__u8 magic[8] __attribute__((nonstring));
	__le32 version;
	__le32 group;
	__u8 cluster[PAXOS_CLUSTER_SIZE];
	__u8 member;
	__u8 durability;
	__u8 zero[2];
	__le32 previous_crc;
	__le64 sequence;
	__le64 previous_end;
	__le64 lsn;
	__le64 salt;
	__le32 zero2;
	__le32 crc;
};
_Static_assert(sizeof(struct wal_segment) == 80, "on disk");

/**
 * struct wal_batch - the header of the records of one write
 * @crc: of what follows in this header
 * @length: bytes of the records
 * @count: of the records
 * @sequence: of the segment
 * @offset: of this header in it
 * @lsn: the last one before this batch
 * @previous_crc: of the batch before, or of the segment's header
 */
struct wal_batch {
	__le32 magic;
	__le32 crc;
	__le32 length;
	__le32 count;
	__le64 sequence;
	__le64 offset;
	__le64 lsn;
	__le32 previous_crc;
	__le32 zero;
};
_Static_assert(sizeof(struct wal_batch) == 48, "on disk");

/**
 * struct wal_record - one record
 * @crc: of the rest, the value and its padding
 * @length: of the value
 * @lsn: rises from record to record, with gaps; 0 in records that are not the
 *	kernel's
 * @type: enum paxos_nl_record, WAL_SESSION, WAL_CHECKPOINT or WAL_RECOVERY
 */
struct wal_record {
	__le32 crc;
	__le32 length;
	__le64 lsn;
	__le64 slot;
	__le64 ballot;
	__le64 incarnation;
	__le64 seq;
	__u8 type;
	__u8 kind;
	__u8 origin;
	__u8 zero[5];
};
_Static_assert(sizeof(struct wal_record) == 56, "on disk");

/**
 * struct wal_reach - how far the log goes, up to some place in it
 * @lsn: the last one
 * @promised: the highest ballot that was promised or accepted
 * @voted: the highest ballot of a value
 * @commit: slots up to here are chosen
 * @highest: no later slot has a value
 * @repeated: no record after this lsn has replaced a value
 * @rewritten: the lsn at which the log was last repaired; earlier lsns were changed
 * @doubtful: as in struct wal
 * @instance, @incarnation: of the last session
 */
struct wal_reach {
	uint64_t lsn;
	uint64_t promised;
	uint64_t voted;
	uint64_t commit;
	uint64_t highest;
	uint64_t repeated;
	uint64_t rewritten;
	uint64_t doubtful;
	uint64_t instance;
	uint64_t incarnation;
};

/**
 * struct wal_trailer - bounds what damage up to the end of its batch may have hit
 * @crc: of the rest; its seed includes the offset of the batch's end
 * @begin: the offset of the batch
 * @reach: a struct wal_reach that includes the batch
 *
 * A batch is whole without it. Older builds neither write nor read it.
 */
struct wal_trailer {
	__le32 crc;
	__le32 begin;
	__le64 reach[sizeof(struct wal_reach) / sizeof(uint64_t)];
};
_Static_assert(sizeof(struct wal_trailer) == 88, "on disk");

/**
 * struct wal_first - the configuration before the first that is in the log
 * @voters: by 1 << (id - 1); 0: not known, the session is of an older build
 * @q1, @q2: how many of them elect a leader, and choose a value
 *
 * It comes from a file that people edit. Sessions and checkpoints keep it where
 * other records have their incarnation, kind and origin.
 */
struct wal_first {
	uint64_t voters;
	uint8_t q1;
	uint8_t q2;
};

/* The value of a WAL_SESSION. */
struct wal_session {
	__le64 instance;
	__le64 incarnation;
};
_Static_assert(sizeof(struct wal_session) == 16, "on disk");

/**
 * struct wal_checkpoint - the value of a WAL_CHECKPOINT, then the kernel's bytes
 * @floor: segments below this one are not needed any more; 0: it does not say
 * @instance, @incarnation: of the last session so far
 *
 * The record's slot is the checkpoint's, its ballot the highest that any record
 * so far promised or accepted.
 */
struct wal_checkpoint {
	__le64 floor;
	__le64 instance;
	__le64 incarnation;
};
_Static_assert(sizeof(struct wal_checkpoint) == 24, "on disk");
#define WAL_CHECKPOINT_MAX \
	(PAXOS_NL_VALUE_MAX - sizeof(struct wal_checkpoint))

/**
 * struct wal_recovery - the value of a WAL_RECOVERY: what was done
 * @former: the cluster that had lost its quorum
 * @cluster: the cluster that this member belongs to from here on
 * @time: seconds since 1970
 * @members: of the former cluster, by 1 << (id - 1)
 * @commit: slots up to here were known to be chosen in it
 * @decided: slots up to here are chosen now
 * @missing: how many slots between had no value here, and are no-ops now
 */
struct wal_recovery {
	__u8 former[PAXOS_CLUSTER_SIZE];
	__u8 cluster[PAXOS_CLUSTER_SIZE];
	__le64 time;
	__le64 members;
	__le64 commit;
	__le64 decided;
	__le64 missing;
};
_Static_assert(sizeof(struct wal_recovery) == 72, "on disk");

/**
 * struct wal_durable - the file "durable"
 * @sequence: of a segment
 * @end: up to here it was on the disk
 * @lives: rises whenever an agent begins to run here
 *
 * It is rewritten in place with each new segment and by wal_note_end(), but synced
 * only when there is time: an older version of it is still true, and a torn one
 * fails its CRC. After a crash, however, it may not know the end of the log. If
 * the last batch there is damaged, too, it is taken for one that was torn.
 */
struct wal_durable {
	__u8 magic[8] __attribute__((nonstring));
	__le64 sequence;
	__le64 end;
	__le64 lives;
	__le32 zero;
	__le32 crc;
};
_Static_assert(sizeof(struct wal_durable) == 40, "on disk");

/* Whose log it is. */
struct wal_identity {
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	uint32_t group;
	uint8_t member;
	uint8_t durability;	/* enum paxos_nl_durability */
};

/* A record in memory; it does not own @value. */
struct record {
	uint64_t lsn;
	uint64_t slot;
	uint64_t ballot;
	uint64_t incarnation;
	uint64_t seq;
	uint8_t type;
	uint8_t kind;
	uint8_t origin;
	uint32_t length;
	const void *value;
};

/* A place between two batches. */
struct wal_place {
	uint64_t sequence;
	uint64_t offset;
	uint32_t crc;		/* of the header before it */
	uint64_t lsn;		/* the last one before it */
};

/* What a trimmed log begins with; slot 0: it was not trimmed. */
struct wal_base {
	uint64_t slot;
	uint64_t promised;
	uint32_t length;
	uint8_t bytes[WAL_CHECKPOINT_MAX];
};

/**
 * struct wal_filler - the thread that fills the spare with zeros
 * @used: the log's owner calls wal_fill()
 * @runs: it was started, and not joined yet
 * @tried: the segment that was in use when it could not be started
 * @seen: the end of the log at the last call of wal_fill()
 * @allowed: bytes for its next step; UINT64_MAX: it goes on without a pause
 * @wake: posted when @allowed or @stop is set
 * @stop: tells it to end after this step
 * @ended: it has
 * @fd, @size: of the spare
 * @done: bytes that are filled; the thread's own while it @runs
 * @error: why it failed, until that is reported; likewise
 */
struct wal_filler {
	pthread_t thread;
	bool used;
	bool runs;
	uint64_t tried;
	uint64_t seen;
	_Atomic uint64_t allowed;
	sem_t wake;
	atomic_bool stop;
	atomic_bool ended;
	int fd;
	uint64_t size;
	uint64_t done;
	int error;
};

struct wal_index;

/**
 * struct wal - a log that is open
 * @path: of the state directory, for errors
 * @directory: file descriptor of it
 * @end: of the log
 * @last: where the last batch begins; equals @end when there is none
 * @confirmed: the last batch is known to be on the disk
 * @instance: of the last session
 * @incarnation: of the last session, 0: there was none
 * @lives: from "durable"
 * @lowest: the lowest segment that exists
 * @floor: the lowest segment that is needed
 * @base: what stands for the slots that were trimmed
 * @promised: highest ballot that a record promised or accepted
 * @doubtful: the first record that was written before other members had said that
 *	nothing is missing here, or 0: the slot of the last promise or session, or
 *	the seq of a checkpoint after it. An older build leaves 0 in its sessions.
 * @reach: for the next trailer
 * @first: what the group began with; set it before the first session
 * @replays: the log is read again, with @floor, @base and @promised known
 * @whole: wal_open() reads every segment, even those in the summary
 * @recovery: the last one, its time 0: there was none
 * @fd: the segment at @end.sequence, if this process created it, or -1
 * @direct: a batch goes to @fd with wal_file_put()
 * @closed: bytes that the segments before that take on the disk
 * @spare: the file "spare", space for the next segment, or -1
 * @zeroed: bytes of @spare that were written before, so that writes are fast
 * @filler: writes more of them; @spare must stay open while it runs
 * @ahead: like @zeroed, of @fd
 * @plain: writing zeros has failed, and is not tried again
 * @strained: large batches take all that the disk can write, so no zeros are written
 * @durable: the file "durable", or -1
 * @unnoted: it names an earlier end
 * @unmarked: the same of what the disk has of it
 * @index: where slots are, for other threads that read the log, or NULL
 * @seed: CRC of the salt of @fd
 * @size: of a new segment
 * @usual: what @size would be on a large disk; 0: the same
 * @batch: the batch that is being filled, after a block for a segment's header
 * @filled: bytes in it, its header included; 0: no batch has begun
 * @blank: bytes at the end of its first block that the last batch left zero, but
 *	for a trailer
 * @count: records in it
 * @born: the first segment that this process created, 0: none yet
 * @full: do not allocate the next segment yet: a deleted one may be reused
 * @failed: a write or fdatasync failed; nothing is written any more
 * @cause: its errno
 * @damaged: something that was acknowledged is missing or damaged
 * @unreadable: the disk has failed to read a segment
 * @foreign: the log is another member's, or not for this agent
 * @error: why the last call returned -1, a sentence
 */
struct wal {
	struct wal_identity identity;
	char path[PATH_MAX];
	int directory;

	struct wal_place end;
	struct wal_place last;
	bool confirmed;
	uint64_t instance;
	uint64_t incarnation;
	uint64_t lives;
	uint64_t lowest;
	uint64_t floor;
	uint64_t promised;
	uint64_t doubtful;
	struct wal_reach reach;
	struct wal_first first;
	bool replays;
	bool whole;
	struct wal_base base;
	struct wal_recovery recovery;

	int fd;
	bool direct;
	uint64_t closed;
	int spare;
	uint64_t zeroed;
	struct wal_filler filler;
	uint64_t ahead;
	bool plain;
	bool strained;
	int durable;
	bool unnoted;
	bool unmarked;
	struct wal_index *index;
	uint32_t seed;
	uint64_t size;
	uint64_t usual;
	uint8_t *batch;
	uint32_t filled;
	uint32_t blank;
	uint32_t count;
	uint64_t lsn;
	uint64_t born;
	bool full;
	bool failed;
	int cause;
	bool damaged;
	bool unreadable;
	bool foreign;
	char error[WAL_ERROR_SIZE];
};

/* Called for each record in order; anything but 0 ends the walk. */
typedef int (*wal_visit)(void *context, const struct record *record);

/*
 * Functions that return int return 0, or -1 with a sentence in wal->error.
 * @directory is the state directory, locked; it stays the caller's. wal_close()
 * must follow in any case.
 */
void wal_init(struct wal *wal, const struct wal_identity *identity,
	      const char *path, int directory);
/* Create an empty log. 1: there is one of this identity already. */
int wal_create(struct wal *wal);
/*
 * Read and verify the log (summary.h). Writes nothing. -ENOENT: there is no log;
 * -ESTALE: it was recovered, and belongs to @recovery.cluster now.
 */
int wal_open(struct wal *wal);
/* Is there any segment in @directory? */
bool wal_found(int directory);
/*
 * Read the log again. Returns what @visit returned, if that was not 0. If the
 * log was trimmed, @visit first gets its base, as a trim, and none of the
 * records that the base stands for.
 */
int wal_replay(struct wal *wal, wal_visit visit, void *context);
void wal_close(struct wal *wal);

/*
 * Make sure that all of the log is on the disk, not only in a cache that a
 * failed fdatasync left behind: see wal.c. Also counts a life of the agent:
 * wal->lives rises by one, or to @now (in seconds) if that is higher. So it
 * rises even if the count was lost, or if the clock was set back.
 */
int wal_confirm(struct wal *wal, uint64_t now);
/* Add a record to the batch; put the batch on the disk. A failure is final. */
int wal_add(struct wal *wal, const struct record *record);
int wal_commit(struct wal *wal);
/* The group of @instance starts as @incarnation. On the disk on return. */
int wal_session(struct wal *wal, uint64_t instance, uint64_t incarnation);
/*
 * In one step, give the log to @recovery->cluster and append @n records of the
 * kernel's types, in an incarnation of their own. Sets their lsn. Call it after
 * wal_confirm(), and with no batch begun.
 */
int wal_recover(struct wal *wal, const struct wal_recovery *recovery,
		struct record *records, size_t n);
/* Allocate space for the next segment, unless that was done. */
int wal_prepare(struct wal *wal);
/* Free all space that is allocated ahead. The next batch begins a segment, of any &wal.size. */
void wal_release(struct wal *wal);
/*
 * Have a thread write zeros into that space (zero.c): a few for each batch, or
 * if the log is @idle, until the next batch comes. Never waits; call it after each
 * batch. -1: the thread has failed, its file is not used, and from then on space is
 * only allocated.
 */
int wal_fill(struct wal *wal, bool idle);
/* End that thread, if it runs. Waits for one of its steps. */
void wal_fill_end(struct wal *wal);
/*
 * Write zeros where that thread does not: into what is left of the segment in
 * use, and into the spare if it has no thread. Call this when there is nothing
 * else to do; a step takes as long as a large batch. 1: there may be more to fill;
 * 0: there is not; -1: it failed, nothing more is written to that file, and from
 * then on space is only allocated.
 */
int wal_zero(struct wal *wal);
bool wal_zero_is_due(const struct wal *wal);
/* Let "durable" name the end of the log, in the cache. Call this soon after a batch. */
void wal_note_end(struct wal *wal);
/*
 * Let "durable" survive a loss of power. Call this when there has been nothing
 * else to do for a while. -1: it may not survive, and nothing else is wrong.
 */
int wal_mark(struct wal *wal);

#define WAL_CLUSTER_NAME_SIZE (2 * PAXOS_CLUSTER_SIZE + 1)
/* As 32 hexadecimal digits. */
char *wal_cluster_name(char name[WAL_CLUSTER_NAME_SIZE],
		       const uint8_t cluster[PAXOS_CLUSTER_SIZE]);

/* Shared by wal.c, read.c, trim.c and zero.c. */
#define wal_wrong(wal, ...) wrong((wal)->error, sizeof((wal)->error), __VA_ARGS__)
int wal_failed(struct wal *wal, const char *what);
void wal_note(struct wal *wal, const struct record *record);
uint32_t wal_salt_seed(__le64 salt);
char *wal_segment_name(char name[WAL_NAME_SIZE], uint64_t sequence);
uint32_t wal_durable_crc(const struct wal *wal,
			 const struct wal_durable *durable);
/* Read the batch at @place. Returns -1, or what @visit returned. */
int wal_read_batch(struct wal *wal, const struct wal_place *place,
		   wal_visit visit, void *context);
int wal_read_durable(struct wal *wal, struct wal_durable *durable);

/* format.c: what is at @at if its CRC is right, or NULL. */
const struct wal_batch *wal_batch_at(const uint8_t *at, size_t size,
				     uint32_t seed, uint64_t sequence,
				     uint64_t offset);
const struct wal_record *wal_record_at(const uint8_t *at, const uint8_t *end,
				       uint32_t seed);
void wal_decode(struct record *record, const struct wal_record *disk);
/* The same for the block of @segment that ends at offset @end. */
const struct wal_trailer *wal_trailer_at(const uint8_t *segment, uint64_t end, uint32_t seed);
void wal_trailer_encode(struct wal_trailer *trailer, const struct wal_reach *reach,
			uint64_t begin, uint64_t end, uint32_t seed);
void wal_trailer_decode(struct wal_reach *reach, const struct wal_trailer *trailer);
/* Extend @reach by the next record, or by what a later trailer says. */
void wal_reach_note(struct wal_reach *reach, const struct record *record);
void wal_reach_merge(struct wal_reach *reach, const struct wal_reach *later);

static inline uint64_t wal_blocks(uint64_t bytes)
{
	return (bytes + WAL_BLOCK - 1) & ~(uint64_t)(WAL_BLOCK - 1);
}

static inline uint32_t wal_padded(uint32_t length)
{
	return (length + 7) & ~7U;
}

#endif
