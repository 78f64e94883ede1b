/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_BACKUP_H
#define _PAXOS_GATEWAY_BACKUP_H

/*
 * A new snapshot of the group, read piece by piece, with the seal of
 * snapshot/etcd_seal.h at its end. All of these block: call them in a worker.
 */

#include <sodium.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include "gateway/privsep/broker.h"

#define BACKUP_PIECE (256 << 10)

/**
 * struct backup - one that is being read
 * @revision: it holds the state after this one, or a later one
 * @size: of the agent's file
 * @left: bytes before the hash that have not been read yet
 * @hash: of all pieces so far
 * @piece, @length: what was read last
 * @ended: that was the hash, which is the last piece
 * @error: why a call returned -1, a sentence
 */
struct backup {
	int fd;
	uint64_t revision;
	uint64_t size;
	uint64_t left;
	crypto_hash_sha256_state hash;
	uint8_t piece[BACKUP_PIECE];
	size_t length;
	bool ended;
	char error[640];
};

/* It must include the revision @least, which has this @lead. backup_close() follows in either case. */
int backup_open(struct backup *backup, uint64_t least, uint64_t lead, const atomic_bool *cancelled);
int backup_read(struct backup *backup);
void backup_close(struct backup *backup);

/* The broker's handler of BROKER_SNAPSHOT. */
int backup_serve(const struct broker_request *request, struct broker_answer *answer);

#endif
