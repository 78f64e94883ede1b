// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <unistd.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include "../../genl.h"
#include "loopback.h"
#include "zookeeper_call.h"

int zk_connect(const char *network, uint32_t timeout_ms)
{
	const int on = 1;
	int fd;

	loopback_enter(network);
	fd = loopback_connect(2181, timeout_ms);
	if (fd >= 0)
		setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	return fd;
}

void zk_send(int fd, struct zk_frame *frame)
{
	const uint32_t size = htonl(frame->size);

	send(fd, &size, sizeof(size), MSG_NOSIGNAL | MSG_MORE);
	send(fd, frame->bytes, frame->size, MSG_NOSIGNAL);
	frame->size = 0;
}

static bool receive_all(int fd, void *bytes, size_t size)
{
	return recv(fd, bytes, size, MSG_WAITALL) == (ssize_t)size;
}

bool zk_receive(int fd, struct zk_frame *frame)
{
	uint32_t size;

	if (!receive_all(fd, &size, sizeof(size)))
		return false;
	frame->size = ntohl(size);
	frame->at = 0;
	if (frame->size > sizeof(frame->bytes))
		genl_fail("an answer of %zu bytes", frame->size);
	return receive_all(fd, frame->bytes, frame->size);
}

void zk_put(struct zk_frame *frame, size_t size, int64_t number)
{
	if (frame->size + size > sizeof(frame->bytes))
		genl_fail("a request is too long");
	while (size--)
		frame->bytes[frame->size++] = (uint64_t)number >> 8 * size;
}

void zk_put_text(struct zk_frame *frame, const char *text)
{
	zk_put(frame, 4, strlen(text));
	while (*text)
		zk_put(frame, 1, *text++);
}

int64_t zk_take(struct zk_frame *frame, size_t size)
{
	uint64_t number = 0;

	if (frame->at + size > frame->size)
		genl_fail("an answer is too short");
	for (size_t i = 0; i < size; i++)
		number = number << 8 | frame->bytes[frame->at++];
	return size == 4 ? (int32_t)number : (int64_t)number;
}

char *zk_take_text(struct zk_frame *frame, char text[ZK_TEXT_SIZE])
{
	const int64_t length = zk_take(frame, 4);

	if (length < 0 || length >= ZK_TEXT_SIZE)
		genl_fail("a text that is not ours");
	for (int i = 0; i < length; i++)
		text[i] = zk_take(frame, 1);
	text[length] = '\0';
	return text;
}

struct zk_stat zk_take_stat(struct zk_frame *frame)
{
	struct zk_stat stat;

	frame->at += 8;		/* czxid */
	stat.mzxid = zk_take(frame, 8);
	frame->at += 16;	/* ctime, mtime */
	stat.version = zk_take(frame, 4);
	frame->at += 24;	/* cversion to numChildren */
	stat.pzxid = zk_take(frame, 8);
	return stat;
}
