// SPDX-License-Identifier: GPL-2.0
/*
 * A snapshot or a backup that the real writer has made. The input damages the head, the
 * checkpoint or the store before they are written, or the file, and may correct its checksums.
 * The file is then verified, shown or restored, and every refusal has a message.
 *
 * - An intact file is accepted. With its checksums left alone, no other is.
 * - A restore keeps the sections, moves to a later slot, and leaves a log that opens.
 * - A store that loads is well-formed, goes on working, and its next snapshot loads too.
 */
#include <endian.h>
#include <fcntl.h>
#include <sodium.h>
#include <sys/param.h>
#include <unistd.h>
#include "agent.h"
#include "base/crc.h"
#include "snapshot/etcd_seal.h"
#include "snapshot/configuration.h"
#include "snapshot.h"
#include "offline/request.h"
#include "offline/restore.h"
#include "storage/snapshot/store.h"
#include "sync/snapshot/unused_store.h"

#define NAME		"backup"
#define PIPE_SIZE	(64 << 10)
#define VARIANTS	4	/* of the cheap checks, for each input */

unsigned int fuzz_runs = 150;

static const uint8_t counts[] = { 0, 0, 1, 1, 1, 2, 3, 6 };
static struct snapshot_content content;

/* Returns how often it was damaged. */
static unsigned int damage(struct image *image, struct input *in)
{
	const unsigned int n = PICK(in, counts);

	for (unsigned int i = 0; i < n; i++)
		image_damage(image, image, in);
	image->missing = false;
	return n;
}

static void write_section(struct snapshot_writer *writer, const char *name,
			  const struct image *image, size_t block)
{
	REQUIRE(!snapshot_section_begin(writer, name));
	for (size_t at = 0; at < image->size; at += block)
		REQUIRE(!snapshot_bytes(writer, image->bytes + at, MIN(block, image->size - at)));
	REQUIRE(!snapshot_section_end(writer));
}

static void write_file(struct image *file, const struct snapshot_about *about,
		       const struct image *checkpoint, const struct image *store, struct input *in)
{
	const int fd = openat(trial_directory, NAME, O_RDWR | O_CREAT, 0600);
	const unsigned int others = input_u8(in), how = input_u8(in) % 8;
	static struct snapshot_writer writer;
	char name[SNAPSHOT_NAME_MAX + 1];

	REQUIRE(!snapshot_begin(&writer, fd, about, checkpoint->bytes,
				MIN(checkpoint->size, WAL_CHECKPOINT_MAX)));
	for (unsigned int i = others == 255 ? SNAPSHOT_SECTIONS_MAX - 1 : others % 3; i; i--) {
		sprintf(name, "subsystem-%05u", i % 100);
		write_section(&writer, name, checkpoint, 40);
	}
	if (how == 7)
		REQUIRE(!unused_store_save(&writer));
	else if (how != 6)
		write_section(&writer, STORE_NAME, store, how ? SNAPSHOT_BYTES_MAX : 1000);
	REQUIRE(!snapshot_end(&writer) && !close(fd));
	image_read(file, trial_directory, NAME);
}

static void seal_sum(uint8_t *bytes, uint64_t length, uint32_t crc, uint32_t count)
{
	const struct snapshot_sum sum = { htole64(length), htole32(crc), htole32(count) };

	memcpy(bytes, &sum, sizeof(sum));
}

/* Correct all checksums, and note where the blocks are. Those are not aligned. */
static void seal(struct image *file)
{
	struct snapshot_header *header = (void *)file->bytes;
	uint32_t length, crc = ~0U, blocks = 0, sections = 0;
	struct snapshot_block block;
	uint64_t total = 0;
	uint8_t *bytes;

	if (file->size < sizeof(*header))
		return;
	header->crc = htole32(crc32c(~0U, header, offsetof(struct snapshot_header, crc)));
	image_spot(file, 0);
	for (size_t at = sizeof(*header); at + sizeof(block) <= file->size;
	     at += sizeof(block) + length) {
		memcpy(&block, file->bytes + at, sizeof(block));
		bytes = file->bytes + at + sizeof(block);
		length = le32toh(block.length);
		if (length > file->size - at - sizeof(block))
			return;
		if (block.type == SNAPSHOT_SECTION) {
			sections++;
			total = blocks = 0;
			crc = ~0U;
		} else if (block.type == SNAPSHOT_DATA) {
			blocks++;
			total += length;
			crc = crc32c(crc, bytes, length);
		} else if (block.type == SNAPSHOT_SECTION_END && length >= sizeof(struct snapshot_sum)) {
			seal_sum(bytes, total, crc, blocks);
		} else if (block.type == SNAPSHOT_END && length >= sizeof(struct snapshot_sum)) {
			seal_sum(bytes, at, crc32c(~0U, file->bytes, at), sections);
		}
		block.crc = htole32(crc32c(le32toh(header->crc), file->bytes + at + sizeof(block.crc),
					   sizeof(block) - sizeof(block.crc) + length));
		memcpy(file->bytes + at, &block, sizeof(block));
		image_spot(file, at);
		if (block.type == SNAPSHOT_END)
			return;
	}
}

/* As paxos-etcd does for etcdctl. */
static void append_hash(struct image *file)
{
	static const uint8_t zeros[SEAL_ALIGN];
	uint8_t hash[SEAL_HASH];

	image_append(file, zeros, seal_hash_offset(file->size) - file->size);
	crypto_hash_sha256(hash, file->bytes, file->size);
	/* Half of the damage goes to the hash. */
	for (unsigned int n = file->n_spots; n; n--)
		image_spot(file, file->size);
	image_append(file, hash, sizeof(hash));
}

static bool show(const struct image *file, bool piped, bool json)
{
	char path[32];
	int ends[2], result;

	if (!piped || file->size > PIPE_SIZE)
		return !restore_show(trial_file(NAME), json);
	REQUIRE(!pipe2(ends, O_NONBLOCK) && fcntl(ends[1], F_SETPIPE_SZ, PIPE_SIZE) > 0);
	REQUIRE(write(ends[1], file->bytes, file->size) == (ssize_t)file->size && !close(ends[1]));
	sprintf(path, "/dev/fd/%d", ends[0]);
	result = restore_show(path, json);
	close(ends[0]);
	return !result;
}

/* Collect the store's section of a file that was verified. */
static void read_store(struct image *store, int directory, const char *name)
{
	struct snapshot_reader reader;

	*store = (struct image){ .missing = true };
	REQUIRE(!snapshot_open(&reader, directory, name));
	while (snapshot_read(&reader) > 0)
		if (reader.type == SNAPSHOT_DATA && !strcmp(reader.name, STORE_NAME))
			image_append(store, reader.bytes, reader.length);
	REQUIRE(reader.ended);
	snapshot_close(&reader);
}

/* @sound: the backup's store is undamaged. */
static void check_restored(bool sound, struct input *in)
{
	static struct snapshot_content restored;
	const struct wal_identity identity = storage.wal.identity;
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];
	char name[SNAPSHOT_FILE_SIZE];
	bool inert = false;
	struct image store;

	REQUIRE(snapshot_list(directory, slots) == 1 && slots[0] > content.about.slot);
	REQUIRE(!snapshot_verify(directory, snapshot_file_name(name, slots[0]), &restored,
				 trial_error, sizeof(trial_error)));
	REQUIRE(restored.n == content.n);
	for (unsigned int i = 0; i < content.n; i++)
		REQUIRE(restored.sections[i].length == content.sections[i].length &&
			(restored.sections[i].crc == content.sections[i].crc ||
			 !strcmp(content.sections[i].name, STORE_NAME)));
	wal_close(&storage.wal);
	wal_init(&storage.wal, &identity, trial_path, directory);
	for (unsigned int i = 0; i < content.n; i++)
		inert |= !strcmp(content.sections[i].name, STORE_NAME) && !unused_store_is(&content, i) &&
			 !sodium_is_zero(content.about.cluster, PAXOS_CLUSTER_SIZE);
	REQUIRE(!wal_open(&storage.wal) && storage.wal.reach.commit == slots[0] + inert);
	read_store(&store, directory, name);
	if (store.size)
		REQUIRE(store_check(&store, in) || !sound);
	image_free(&store);
}

/* What configure() sets. */
static void write_config(const char *path)
{
	const int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
	char cluster[WAL_CLUSTER_NAME_SIZE];

	REQUIRE(dprintf(fd, "[Group]\nId = 7\nSelf = 1\nCluster = %s\nKey = c2l4dGVlbiBieXRlcyAwMQ==\n"
			"LogSpace = 16M\nMemory = 1M\nStateDirectory = %s\n"
			"[Member]\nId = 1\nAddress = [fd00::1]:7400\n",
			wal_cluster_name(cluster, process.config.cluster), trial_file("state")) > 0);
	close(fd);
}

static bool restore(bool json, bool sound, struct input *in)
{
	const int fd = openat(trial_directory, NAME, O_RDONLY);
	char *operands[] = { strdupa(trial_file("conf")), strdupa(trial_file(NAME)) };
	int result;

	storage.state = (struct state){ .directory = -1, .lock = -1 };
	transport.heart_socket = -1;
	wal_init(&storage.wal, &(struct wal_identity){ .group = 0 }, "", -1);
	write_config(operands[0]);
	result = restore_member(&(struct request){ .json = json, .operands = operands });
	if (!result) {
		REQUIRE(!snapshot_verify_fd(fd, NAME, &content, trial_error, sizeof(trial_error)));
		REQUIRE(!state_open(&storage.state, trial_file("state"), trial_error, sizeof(trial_error)));
		check_restored(sound, in);
	}
	wal_close(&storage.wal);
	state_close(&storage.state);
	close(fd);
	return !result;
}

/* As an agent reads its own: from the checkpoint it learns the members. */
static bool verify_own(bool sound, struct input *in)
{
	union address addresses[PAXOS_NL_MEMBERS_MAX + 1];
	struct image store;

	if (snapshot_verify(trial_directory, NAME, &content, trial_error, sizeof(trial_error)))
		return false;
	configuration_addresses(addresses, content.checkpoint, content.checkpoint_length, true);
	configuration_checkpoint_life(content.checkpoint, content.checkpoint_length, 3);
	read_store(&store, trial_directory, NAME);
	if (store.size)
		REQUIRE(store_check(&store, in) || !sound);
	image_free(&store);
	return true;
}

/* Returns whether its content is undamaged. */
static bool draw_file(struct image *file, bool damages, struct input *in)
{
	struct image store, checkpoint = { .name = "the checkpoint" }, head = { .name = "the head" };
	struct snapshot_about about = { "the old cluster", 7, 2, 3, store_draw(&store, in), 1790000000 };
	struct image *const parts[] = { &store, &store, &store, &store, &checkpoint, &head };
	const uint8_t level = input_u8(in) % (configuration_level() + 1);
	static uint8_t bytes[WAL_CHECKPOINT_MAX];
	bool sound;

	image_append(&checkpoint, bytes,
		     configuration_first_checkpoint(bytes, about.slot, level, about.member,
						    &process.config.members[0].address));
	image_append(&head, &about, sizeof(about));
	image_spot(&head, offsetof(struct snapshot_about, slot));
	for (int i = 0; i < VARIANTS; i++)
		store_check_bent(&store, in);
	sound = !damages || !damage(PICK(in, parts), in);
	memcpy(&about, head.bytes, MIN(head.size, sizeof(about)));
	write_file(file, &about, &checkpoint, &store, in);
	image_free(&head);
	image_free(&store);
	image_free(&checkpoint);
	return sound;
}

static void configure(struct config *config)
{
	strcpy((char *)config->cluster, "the new cluster");
	config->group = 7;
	config->self = 1;
	config->log_space = CONFIG_LOG_SPACE_MIN;
	config->n_members = 1;
	config->members[0] = (struct config_member){ .id = 1, .role = PAXOS_NL_ROLE_VOTER };
	REQUIRE(!address_parse(&config->members[0].address, "[fd00::1]:7400"));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	enum { CONTENT, FILE_ONLY, FILE_SEALED } where;
	struct input in = { bytes, bytes + size };
	const unsigned int how = input_u8(&in) % 4, flags = input_u8(&in);
	struct image written, hashed, file;
	bool sound, accepted, intact;

	trial_begin();
	configure(&process.config);
	where = input_u8(&in) % 3;
	sound = draw_file(&written, where == CONTENT, &in);
	image_copy(&file, &written);
	seal(&file);
	REQUIRE(image_same(&file, &written));
	if (how > 1 && flags & 1)
		append_hash(&file);
	image_copy(&hashed, &file);
	intact = where == CONTENT || !damage(&file, &in);
	if (where == FILE_SEALED)
		seal(&file);
	image_put(&file);
	sound &= intact;
	accepted = how < 2 ? verify_own(sound, &in) :
		   how == 2 ? show(&file, flags & 2, flags & 4) :
			      restore(flags & 4, sound, &in);
	trial_trace("%s\n", accepted ? "accepted" : trial_error);
	REQUIRE(accepted || (*trial_error && !sound));
	REQUIRE(!accepted || where == FILE_SEALED || image_begins(&file, &written));
	/* A hash that is still there must be right. */
	REQUIRE(!accepted || where == FILE_SEALED || file.size == written.size ||
		image_same(&file, &hashed));
	image_free(&hashed);
	image_free(&written);
	image_free(&file);
	for (int i = 0; i < VARIANTS; i++)
		blocks_check(&in);
	trial_end();
	return 0;
}
