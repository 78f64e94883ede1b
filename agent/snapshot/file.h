/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_SNAPSHOT_FILE_H
#define _PAXOS_SNAPSHOT_FILE_H

/*
 * A snapshot in a file: what the consumers of a group hold after a slot, and
 * what the kernel needs to go on after it.
 *
 *	struct snapshot_header
 *	blocks: a struct snapshot_block, and its bytes, unpadded
 *		CHECKPOINT	what the slots up to that one left in the kernel
 *		SECTION		a struct snapshot_section: of one consumer
 *		DATA ...	its bytes
 *		SECTION_END	a struct snapshot_sum of those
 *		...		other sections
 *		END		a struct snapshot_sum of the file so far
 *
 * in just this order, and nothing after. All integers are little-endian. The
 * CRC32C of a block starts from that of the header, so no block of another file
 * passes. A file has its name once all of it is on the disk; so what is not
 * whole is damage, and is told with the offset.
 */

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <linux/paxos.h>
#include "snapshot/end.h"

#define SNAPSHOT_VERSION	1
#define SNAPSHOT_BYTES_MAX	PAXOS_NL_VALUE_MAX	/* of a block */
#define SNAPSHOT_CHECKPOINT_MAX	(SNAPSHOT_BYTES_MAX - 24)
#define SNAPSHOT_FAULT_SIZE	(PATH_MAX + 512)
#define SNAPSHOT_LARGE		(64 << 20)	/* takes seconds, or minutes */
#define SNAPSHOT_NAME_MAX	15
#define SNAPSHOT_SECTIONS_MAX	64
#define SNAPSHOT_FILE_SIZE	40	/* of a file's name */
#define SNAPSHOT_SUFFIX		".snapshot"
#define SNAPSHOT_NEW		"snapshot.new"		/* being taken */
#define SNAPSHOT_DAMAGED	"damaged.snapshot"	/* the last one that was */
#define SNAPSHOT_DAMAGED_TOO	"damaged-2.snapshot"	/* while that one is missed */
#define SNAPSHOT_FETCHED	"snapshot.fetched"	/* being got */
#define STORE_NAME		"kv"			/* of the store's section */

/**
 * struct snapshot_header - at the start
 * @slot: all sections are of the state after it
 * @time: when it was taken, seconds since 1970
 * @epoch: of the configuration that held then
 * @member: who took it
 */
struct snapshot_header {
	__u8 magic[8] __attribute__((nonstring));
	__le32 version;
	__le32 group;
	__u8 cluster[PAXOS_CLUSTER_SIZE];
	__le64 slot;
	__le64 time;
	__le32 epoch;
	__u8 member;
	__u8 zero[3];
	__le32 zero2;
	__le32 crc;
};
_Static_assert(sizeof(struct snapshot_header) == 64, "on disk");

enum snapshot_type {
	SNAPSHOT_CHECKPOINT = 1,
	SNAPSHOT_SECTION,
	SNAPSHOT_DATA,
	SNAPSHOT_SECTION_END,
	SNAPSHOT_END,
};

struct snapshot_block {
	__le32 crc;		/* of what follows, and the bytes */
	__le32 length;		/* of the bytes */
	__u8 type;
	__u8 mark;		/* END of a backup: see struct snapshot_end */
	__u8 zero[6];
};
_Static_assert(sizeof(struct snapshot_block) == 16, "on disk");

struct snapshot_section {
	char name[SNAPSHOT_NAME_MAX + 1];
	__le64 slot;
};
_Static_assert(sizeof(struct snapshot_section) == 24, "on disk");

/* SECTION_END: of the bytes of the section. END: of all before it. */
struct snapshot_sum {
	__le64 length;
	__le32 crc;
	__le32 count;		/* of the blocks of DATA; of the sections */
};
_Static_assert(sizeof(struct snapshot_sum) == 16, "on disk");

/* What a snapshot is, in memory. */
struct snapshot_about {
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	uint32_t group;
	uint32_t epoch;
	uint8_t member;
	uint64_t slot;
	uint64_t time;
};

/**
 * struct snapshot_writer - one that is being written, as SNAPSHOT_NEW
 * @directory: the caller's
 * @seed: of the blocks' CRCs
 * @at: bytes written
 * @total: CRC of all of them
 * @section: of the section that is being written
 * @error: why the last call returned -1, a sentence
 */
struct snapshot_writer {
	int directory;
	int fd;
	uint32_t seed;
	uint64_t at;
	uint32_t total;
	uint64_t section_length;
	uint32_t section_crc;
	uint32_t section_blocks;
	uint32_t sections;
	struct snapshot_about about;
	char error[SNAPSHOT_FAULT_SIZE];
};

/*
 * 0, or -1 with a sentence. Sections one after the other: begin, bytes in any
 * number of calls of up to SNAPSHOT_BYTES_MAX, end; then finish, which returns
 * once the file has its name, @name, and is on the disk. snapshot_abandon()
 * must follow in each case, and removes what was not finished.
 */
int snapshot_create(struct snapshot_writer *writer, int directory,
		    const struct snapshot_about *about, const void *checkpoint,
		    uint32_t length);
int snapshot_section_begin(struct snapshot_writer *writer, const char *name);
int snapshot_bytes(struct snapshot_writer *writer, const void *bytes,
		   uint32_t length);
int snapshot_section_end(struct snapshot_writer *writer);
int snapshot_finish(struct snapshot_writer *writer);
void snapshot_abandon(struct snapshot_writer *writer);
/* In place of create and finish, for an empty file that stays the caller's. */
int snapshot_begin(struct snapshot_writer *writer, int fd,
		   const struct snapshot_about *about, const void *checkpoint,
		   uint32_t length);
int snapshot_end(struct snapshot_writer *writer);
/* What has the name @from gets its own, durably. -1 and errno. */
int snapshot_name_durably(int directory, const char *from, int fd,
			  uint64_t slot);

/**
 * struct snapshot_reader - one that is being read, block by block
 * @path: for errors
 * @size: of the file
 * @backup: a seal may follow the end, see seal.h
 * @type, @mark: of the last block
 * @bytes: of it, @length of them
 * @name: of the section that is being read
 * @sections: so far
 */
struct snapshot_reader {
	int fd;
	const char *path;
	uint64_t size;
	uint32_t seed;
	uint64_t at;
	uint32_t total;
	uint64_t section_length;
	uint32_t section_crc;
	uint32_t section_blocks;
	uint32_t sections;
	bool backup;
	bool inside;
	bool ended;
	struct snapshot_about about;
	char name[SNAPSHOT_NAME_MAX + 1];
	uint8_t type, mark;
	uint32_t length;
	uint8_t *bytes;
	char error[SNAPSHOT_FAULT_SIZE];
};

/*
 * 0, or -1 with a sentence that names file and offset. open() checks the
 * header; read() gives one whole block after the other in their only order: 1:
 * one is there, 0: END was, and nothing is after it. close() must follow in
 * each case.
 */
int snapshot_open(struct snapshot_reader *reader, int directory,
		  const char *path);
/* For a backup: a seekable file that stays the caller's. Its seal is not checked. */
int snapshot_open_fd(struct snapshot_reader *reader, int fd, const char *name);
int snapshot_read(struct snapshot_reader *reader);
void snapshot_close(struct snapshot_reader *reader);

char *snapshot_file_name(char name[SNAPSHOT_FILE_SIZE], uint64_t slot);
/* The slot of a file of that name; 0: it is no snapshot's. */
uint64_t snapshot_file_slot(const char *name);

#endif
