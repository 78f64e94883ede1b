/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_HTTP1_HEAD_H
#define _PAXOS_ETCD_HTTP1_HEAD_H

#include "message.h"

#define HEAD_MOST 16384

/**
 * struct head - the first line of a request, and its headers as far as they matter
 * @size: of all of it
 * @target: path and query; it stays where it was
 * @length: of the body, if it is not @chunked
 * @bare: HEAD: the answer has no body
 * @old: HTTP/1.0, which has no chunks
 * @keep: more requests may follow on this connection
 * @waits: the client sends the body only when it is told to (Expect: 100-continue)
 * @page: a web page in somebody's browser asks
 */
struct head {
	size_t size;
	struct bytes target;
	size_t length;
	bool post;
	bool get;
	bool bare;
	bool chunked;
	bool old;
	bool keep;
	bool waits;
	bool page;
};

/* Returns 1, 0 while something is missing, or -1: this is no request. */
int head_read(struct head *head, const char *text, size_t length);

#endif
