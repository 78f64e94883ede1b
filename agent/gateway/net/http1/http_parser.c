// SPDX-License-Identifier: GPL-2.0
#include <assert.h>
#include <http_parser.h>
#include "parser.h"

static_assert(sizeof(http_parser) <= sizeof(((struct parser *)0)->state), "enlarge the state");

static int on_name(http_parser *state, const char *at, size_t length)
{
	const struct parser *parser = state->data;

	return !parser->calls->name(parser->context, at, length);
}

static int on_value(http_parser *state, const char *at, size_t length)
{
	const struct parser *parser = state->data;

	return !parser->calls->value(parser->context, at, length);
}

static int on_body(http_parser *state, const char *at, size_t length)
{
	const struct parser *parser = state->data;

	return !parser->calls->body(parser->context, at, length);
}

static int on_head(http_parser *state)
{
	struct parser *parser = state->data;

	parser->has_head = true;
	parser->keep_alive = http_should_keep_alive(state);
	parser->major = state->http_major;
	parser->minor = state->http_minor;
	parser->status = state->status_code;
	parser->length = state->flags & F_CONTENTLENGTH ? state->content_length : 0;
	return 0;
}

static int on_chunk(http_parser *state)
{
	struct parser *parser = state->data;

	parser->length = state->content_length;
	parser->parsed = PARSED_CHUNK;
	http_parser_pause(state, true);
	return 0;
}

static int on_end(http_parser *state)
{
	struct parser *parser = state->data;

	parser->parsed = PARSED_END;
	http_parser_pause(state, true);
	return 0;
}

void parser_begin(struct parser *parser, bool response, const struct parser_calls *calls,
		  void *context)
{
	http_parser *state = (http_parser *)parser->state;

	*parser = (struct parser){ .calls = calls, .context = context, .method = "" };
	http_parser_init(state, response ? HTTP_RESPONSE : HTTP_REQUEST);
	state->data = parser;
}

size_t parser_run(struct parser *parser, const void *bytes, size_t length)
{
	static const http_parser_settings settings = {
		.on_header_field = on_name, .on_header_value = on_value,
		.on_headers_complete = on_head,
		.on_chunk_header = on_chunk, .on_body = on_body, .on_message_complete = on_end,
	};
	http_parser *state = (http_parser *)parser->state;
	size_t used;

	parser->parsed = PARSED_PART;
	http_parser_pause(state, false);
	used = http_parser_execute(state, &settings, bytes, length);
	parser->method = http_method_str(state->method);
	if (state->http_errno && state->http_errno != HPE_PAUSED)
		parser->parsed = PARSED_WRONG;
	return used;
}
