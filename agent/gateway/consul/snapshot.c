// SPDX-License-Identifier: GPL-2.0
/*
 * /v1/snapshot. `consul snapshot save` accepts only a tar archive in gzip, with meta.json,
 * state.bin and their SHA256SUMS. Here, state.bin is a snapshot of the group.
 */

#include <inttypes.h>
#include <zlib.h>
#include "access.h"
#include "gateway/backup/transfer.h"
#include "lib/paxosclient.h"
#include "options.h"
#include "request.h"
#include "snapshot/etcd_seal.h"

#define BLOCK	  512	/* of tar */
#define HEX_SIZE  (2 * SEAL_HASH + 1)
#define BYTE_WORK 8
/* Raft knows the versions 0 and 1. Consul must not take this file for one of its own. */
#define META	  "{\"Version\":100,\"ID\":\"paxos\",\"Index\":%" PRIu64 ",\"Size\":%" PRIu64 "}\n"

_Static_assert(SEAL_ALIGN == BLOCK, "the seal's hash begins a block");

static const uint8_t zeros[2 * BLOCK];

/* Each part is a gzip member of its own, and is not compressed: that would hold up the loop. */
static void archive_send(struct http1 *http1, const void *bytes, size_t length)
{
	static uint8_t out[BACKUP_PIECE + 4096];
	z_stream stream = {
		.next_in = (void *)bytes, .avail_in = length, .next_out = out, .avail_out = sizeof(out),
	};

	if (deflateInit2(&stream, 0, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY) ||
	    deflate(&stream, Z_FINISH) != Z_STREAM_END)
		connection_break(http1->connection);
	else
		http1_part(http1, (struct bytes){ out, stream.total_out });
	deflateEnd(&stream);
	pace_spend(BYTE_WORK * length);
}

static void archive_header(struct http1 *http1, const char *name, uint64_t size)
{
	enum { MODE = 100, SIZE = 124, TIME = 136, SUM = 148, MAGIC = 257 };
	char header[BLOCK] = "";
	unsigned int i, sum = 0;

	strcpy(header, name);
	strcpy(header + MODE, "0000600");
	sprintf(header + SIZE, "%011" PRIo64, size);
	/* From 8 GiB on, the size is binary. */
	for (i = 0; size >> 33 && i < TIME - SIZE; i++)
		header[SIZE + i] = i < 4 ? !i << 7 : (uint8_t)(size >> 8 * (11 - i));
	sprintf(header + TIME, "%011" PRIo64, (uint64_t)time(NULL));
	strcpy(header + SUM, "        0");
	strcpy(header + MAGIC, "ustar  ");
	for (i = 0; i < BLOCK; i++)
		sum += (uint8_t)header[i];
	sprintf(header + SUM, "%06o", sum);
	archive_send(http1, header, BLOCK);
}

static void archive_end(struct http1 *http1, const struct backup *backup, uint64_t size)
{
	char meta[BLOCK] = "", sums[BLOCK] = "", hex[2][HEX_SIZE];
	crypto_hash_sha256_state state = backup->hash;
	uint8_t hash[SEAL_HASH];

	archive_send(http1, zeros, BLOCK - SEAL_HASH);
	archive_header(http1, "meta.json", sprintf(meta, META, backup->revision, size));
	archive_send(http1, meta, BLOCK);
	crypto_hash_sha256(hash, (const uint8_t *)meta, strlen(meta));
	sodium_bin2hex(hex[0], HEX_SIZE, hash, sizeof(hash));
	crypto_hash_sha256_final(&state, hash);
	sodium_bin2hex(hex[1], HEX_SIZE, hash, sizeof(hash));
	archive_header(http1, "SHA256SUMS",
		       sprintf(sums, "%s  meta.json\n%s  state.bin\n", hex[0], hex[1]));
	archive_send(http1, sums, BLOCK);
	archive_send(http1, zeros, sizeof(zeros));
	http1_end_parts(http1);
}

static void snapshot_send(struct call *call, const struct backup *backup)
{
	const uint64_t size = seal_hash_offset(backup->size) + SEAL_HASH;
	struct request *request = *call_context(call);
	struct http1 *http1 = request->http1;

	if (!http1->begun) {
		request->index = backup->revision;
		reply_head(request, 200, "application/x-gzip", -1, false);
		archive_header(http1, "state.bin", size);
	}
	archive_send(http1, backup->piece, backup->length);
	if (backup->ended) {
		archive_end(http1, backup, size);
		reply_end(request);
	}
}

static void snapshot_fail(struct call *call, enum grpc_status status, const char *text)
{
	struct request *request = *call_context(call);

	(void)status;
	if (request->http1->begun) {
		connection_break(request->http1->connection);
		reply_end(request);
	} else {
		reply_text(request, 500, "No snapshot: %s", text);
	}
}

static void snapshot_refused(struct call *call, const struct paxos_result *answer)
{
	reply_error(*call_context(call), answer->error);
}

static void snapshot_left(struct request *request)
{
	transfer_gone(request->context);
	reply_end(request);
}

static void snapshot_room(struct request *request)
{
	transfer_room(request->context);
}

static void snapshot_save(struct request *request)
{
	static const struct transfer_ops ops = { snapshot_send, snapshot_fail, snapshot_refused };
	const bool reads = rights_read_only(request->rights);

	/* It has the secrets of all tokens. */
	if (!reads && !request_may(request, RESOURCE_ACL, "", LEVEL_WRITE))
		return;
	if (reads || consul->settings.snapshot != SETTING_YES) {
		reply_text(request, 403, "%s", reads ? ACCESS_READ_ONLY :
			   "A snapshot holds all of the group's data, not only Consul's: set AllowSnapshot = yes in consul.conf, or use paxosctl snapshot save");
		return;
	}
	request->left = snapshot_left;
	request->room = snapshot_room;
	request->context = transfer_start(request->call, &ops);
	if (!request->context)
		reply_text(request, 429, "Too many snapshots are being sent: try again later");
}

static void snapshot_restore(struct request *request)
{
	reply_text(request, 501, "Use paxosctl snapshot restore; see BACKUP in paxos-consul(8)");
}

const struct route snapshot_routes[] = {
	{ HTTP_GET, "/v1/snapshot", snapshot_save },
	{ HTTP_PUT, "/v1/snapshot", snapshot_restore },
	{ 0 },
};
