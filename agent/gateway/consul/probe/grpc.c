// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include "grpc.h"

#define FRAME	    5		/* before a message: whether it is compressed, and its length */
#define TAG_SERVICE 0x0a	/* field 1 of the request, a string */
#define TAG_STATUS  0x08	/* field 1 of the response, an enum */
#define SERVING	    1

size_t grpc_ask(struct grpc_call *call, const char *service)
{
	const size_t n = strnlen(service, PROBE_SERVICE_MOST);
	uint8_t *message = call->request + FRAME, *at = message;

	if (n) {
		*at++ = TAG_SERVICE;
		if (n >= 0x80)
			*at++ = n | 0x80;
		*at++ = n >= 0x80 ? n >> 7 : n;
		at = mempcpy(at, service, n);
	}
	message[-2] = (at - message) >> 8;
	message[-1] = at - message;
	return at - call->request;
}

static void copy_field(char *value, size_t size, const char *name, const char *line, size_t length)
{
	const size_t n = strlen(name);

	if (length < n || memcmp(line, name, n))
		return;
	snprintf(value, size, "%.*s", (int)(length - n), line + n);
	value[strcspn(value, "\r\n")] = '\0';
}

size_t grpc_take_field(char *line, size_t size, size_t n, void *context)
{
	struct grpc_call *call = context;

	copy_field(call->status, sizeof(call->status), "grpc-status: ", line, size * n);
	copy_field(call->message, sizeof(call->message), "grpc-message: ", line, size * n);
	return size * n;
}

bool grpc_serves(const struct grpc_call *call, const char *body, size_t length, char *output,
		 size_t size)
{
	static const char *const names[] = { "UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN" };
	uint8_t status = 0;

	if (strcmp(call->status, "0")) {
		snprintf(output, size, "rpc error: code = %s desc = %s", call->status,
			 call->message);
		return false;
	}
	if (length >= FRAME + 2 && !body[0] && body[FRAME] == TAG_STATUS)
		status = body[FRAME + 1];
	if (status == SERVING)
		snprintf(output, size, "success");
	else
		snprintf(output, size, "serving status: %s",
			 names[status < sizeof(names) / sizeof(*names) ? status : 0]);
	return status == SERVING;
}
