// SPDX-License-Identifier: GPL-2.0
#include <assert.h>
#include <llhttp.h>
#include "parser.h"

static_assert(sizeof(llhttp_t) <= sizeof(((struct parser *)0)->state), "enlarge the state");

static int on_name(llhttp_t *state, const char *at, size_t length)
{
	const struct parser *parser = state->data;

	return parser->calls->name(parser->context, at, length) ? 0 : -1;
}

static int on_value(llhttp_t *state, const char *at, size_t length)
{
	const struct parser *parser = state->data;

	return parser->calls->value(parser->context, at, length) ? 0 : -1;
}

static int on_body(llhttp_t *state, const char *at, size_t length)
{
	const struct parser *parser = state->data;

	return parser->calls->body(parser->context, at, length) ? 0 : -1;
}

static int on_head(llhttp_t *state)
{
	struct parser *parser = state->data;

	parser->has_head = true;
	parser->keep_alive = llhttp_should_keep_alive(state);
	parser->major = state->http_major;
	parser->minor = state->http_minor;
	parser->status = state->status_code;
	parser->length = state->content_length;
	return 0;
}

static int on_chunk(llhttp_t *state)
{
	struct parser *parser = state->data;

	parser->length = state->content_length;
	parser->parsed = PARSED_CHUNK;
	return HPE_PAUSED;
}

static int on_end(llhttp_t *state)
{
	struct parser *parser = state->data;

	parser->parsed = PARSED_END;
	return HPE_PAUSED;
}

void parser_begin(struct parser *parser, bool response, const struct parser_calls *calls,
		  void *context)
{
	static const llhttp_settings_t settings = {
		.on_header_field = on_name, .on_header_value = on_value,
		.on_headers_complete = on_head,
		.on_chunk_header = on_chunk, .on_body = on_body, .on_message_complete = on_end,
	};
	llhttp_t *state = (llhttp_t *)parser->state;

	*parser = (struct parser){ .calls = calls, .context = context, .method = "" };
	llhttp_init(state, response ? HTTP_RESPONSE : HTTP_REQUEST, &settings);
	state->data = parser;
#if LLHTTP_VERSION_MAJOR * 100 + LLHTTP_VERSION_MINOR >= 902
	/* As http-parser and Go's servers do. */
	llhttp_set_lenient_spaces_after_chunk_size(state, true);
#endif
}

size_t parser_run(struct parser *parser, const void *bytes, size_t length)
{
	llhttp_t *state = (llhttp_t *)parser->state;
	llhttp_errno_t error;

	parser->parsed = PARSED_PART;
	llhttp_resume(state);
	error = llhttp_execute(state, bytes, length);
	parser->method = llhttp_method_name(state->method);
	if (error == HPE_PAUSED)
		return llhttp_get_error_pos(state) - (const char *)bytes;
	if (error)
		parser->parsed = PARSED_WRONG;
	return length;
}
