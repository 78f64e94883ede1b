// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>
#include <sys/socket.h>
#include "../../genl.h"
#include "consul_call.h"
#include "loopback.h"

#define MESSAGE_SIZE	4096

int consul_send(const char *method, const char *body, const char *path, ...)
{
	const int fd = loopback_connect(8500, CONSUL_TIMEOUT_MS);
	char target[TEXT_SIZE], text[MESSAGE_SIZE];
	va_list args;

	va_start(args, path);
	vsnprintf(target, sizeof(target), path, args);
	va_end(args);
	snprintf(text, sizeof(text),
		 "%s /v1/%s HTTP/1.0\r\nHost: localhost\r\nContent-Length: %zu\r\n\r\n%s",
		 method, target, strlen(body), body);
	/* If this fails, so does the first read. */
	if (fd >= 0)
		send(fd, text, strlen(text), MSG_NOSIGNAL);
	return fd;
}

static json_int_t number_after(const char *text, const char *label)
{
	const char *found = strcasestr(text, label);

	return found ? strtoll(found + strlen(label), NULL, 10) : 0;
}

/* Returns the body, or NULL if the answer is incomplete. */
static const char *read_all(int fd, char text[MESSAGE_SIZE])
{
	const char *body;
	size_t size = 0;
	ssize_t got;

	while ((got = TEMP_FAILURE_RETRY(read(fd, text + size, MESSAGE_SIZE - 1 - size))) > 0)
		size += got;
	text[size] = '\0';
	body = strstr(text, "\r\n\r\n");
	if (!body || text + size - (body + 4) < number_after(text, "\nContent-Length:"))
		return NULL;
	return body + 4;
}

enum end consul_receive(int fd, struct consul_answer *answer)
{
	char text[MESSAGE_SIZE];
	const char *body;

	json_decref(answer->json);
	*answer = (struct consul_answer){ 0 };
	if (fd < 0)
		return NONE;
	body = read_all(fd, text);
	close(fd);
	if (!body)
		return UNKNOWN;
	answer->status = number_after(text, " ");
	if (answer->status == 500 && strstr(body, "outcome is unknown"))
		return UNKNOWN;
	if (answer->status >= 500 || answer->status == 429)
		return NONE;
	answer->index = number_after(text, "\nX-Consul-Index:");
	answer->json = json_loads(body, JSON_DECODE_ANY, NULL);
	if (answer->status != 404 && !answer->json)
		genl_fail("an unexpected answer: %s", text);
	return CHOSEN;
}

struct consul_entry consul_entry(const struct consul_answer *answer, size_t i)
{
	const json_t *object = json_array_get(answer->json, i);
	struct consul_entry entry = {
		.modified = json_integer_value(json_object_get(object, "ModifyIndex")),
	};

	base64_text(object, "Value", entry.value);
	return entry;
}
