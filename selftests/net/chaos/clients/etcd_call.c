// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include "../../genl.h"
#include "etcd_call.h"
#include "loopback.h"

FILE *etcd_send(const char *method, json_t *request, uint32_t timeout_ms)
{
	char *body = json_dumps(request, JSON_COMPACT), *text;
	int fd, length;

	json_decref(request);
	if (!body)
		genl_fail("cannot encode a request to %s", method);
	length = asprintf(&text,
			  "POST /v3/%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s",
			  method, strlen(body), body);
	free(body);
	if (length < 0)
		genl_fail("out of memory");
	fd = loopback_connect(2379, timeout_ms);
	/* If this fails, so does the first read. */
	if (fd >= 0)
		send(fd, text, length, MSG_NOSIGNAL);
	free(text);
	return fd < 0 ? NULL : fdopen(fd, "r");
}

/* Each object is one line. The other lines are headers and sizes of chunks. */
json_t *etcd_receive(FILE *stream)
{
	json_t *object = NULL;
	char *line = NULL;
	size_t size;

	while (getline(&line, &size, stream) > 0) {
		if (line[0] != '{')
			continue;
		object = json_loads(line, 0, NULL);
		break;
	}
	free(line);
	return object;
}

json_t *etcd_prefix_end(const char *prefix)
{
	char end[TEXT_SIZE];

	end[snprintf(end, sizeof(end), "%s", prefix) - 1]++;
	return base64_of(end);
}

json_int_t etcd_number(const json_t *object, const char *name)
{
	const char *digits = json_string_value(json_object_get(object, name));

	return digits ? strtoll(digits, NULL, 10) : 0;
}
