/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_HTTP1_PARSER_H
#define _PAXOS_GATEWAY_HTTP1_PARSER_H

/*
 * Parses one message of HTTP/1. A program links llhttp.c or, on a system without llhttp,
 * http_parser.c for its predecessor.
 */

#include <stdalign.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Each gets a piece of a header field or of the body. False: the message is refused. */
struct parser_calls {
	bool (*name)(void *context, const char *at, size_t length);
	bool (*value)(void *context, const char *at, size_t length);
	bool (*body)(void *context, const char *at, size_t length);
};

/**
 * struct parser - must not move while it is in use
 * @method: of a request, such as "GET"; a guess if the request line is malformed
 * @has_head: the head is complete, and the fields down to @length are valid
 * @status: of a response
 * @length: the Content-Length, or 0; after PARSED_CHUNK, the size of that chunk
 * @state: the library's
 */
struct parser {
	const struct parser_calls *calls;
	void *context;
	const char *method;
	bool has_head;
	bool keep_alive;
	uint8_t major, minor;
	unsigned int status;
	uint64_t length;
	enum parsed {
		PARSED_WRONG,
		PARSED_PART,	/* all bytes are used, and the message goes on */
		PARSED_CHUNK,	/* the line with the size of a chunk */
		PARSED_END,
	} parsed;
	alignas(uint64_t) char state[128];
};

void parser_begin(struct parser *parser, bool response, const struct parser_calls *calls,
		  void *context);
/* Parse up to the next event, and set @parser->parsed. Returns the bytes used. @length > 0. */
size_t parser_run(struct parser *parser, const void *bytes, size_t length);

#endif
