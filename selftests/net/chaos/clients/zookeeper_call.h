/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_ZOOKEEPER_CALL_H
#define _PAXOS_NET_ZOOKEEPER_CALL_H

/*
 * ZooKeeper's wire protocol, on port 2181 of any host. Its own libraries hide
 * the zxids of answers, and choose the server themselves.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ZK_TEXT_SIZE	64

struct zk_frame {
	uint8_t bytes[16384];
	size_t size, at;
};

struct zk_stat {
	int64_t mzxid, pzxid;
	int32_t version;
};

/*
 * Connect in the network namespace @network, or return -1. A read fails after
 * @timeout_ms of silence.
 */
int zk_connect(const char *network, uint32_t timeout_ms);

/* Send @frame, and empty it. If this fails, so does the next read. */
void zk_send(int fd, struct zk_frame *frame);
bool zk_receive(int fd, struct zk_frame *frame);

/* @size is 1, 4 or 8. A frame that is too short or too long ends the program. */
void zk_put(struct zk_frame *frame, size_t size, int64_t number);
void zk_put_text(struct zk_frame *frame, const char *text);
int64_t zk_take(struct zk_frame *frame, size_t size);
char *zk_take_text(struct zk_frame *frame, char text[ZK_TEXT_SIZE]);
struct zk_stat zk_take_stat(struct zk_frame *frame);

#endif
