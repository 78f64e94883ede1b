// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sodium.h>
#include "../../genl.h"
#include "etcd_call.h"
#include "loopback.h"

#define BASE64	sodium_base64_VARIANT_ORIGINAL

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

json_t *etcd_bytes(const char *text)
{
	char encoded[sodium_base64_ENCODED_LEN(ETCD_TEXT_SIZE, BASE64)];

	return json_string(sodium_bin2base64(encoded, sizeof(encoded),
					     (const uint8_t *)text,
					     strlen(text), BASE64));
}

json_t *etcd_prefix_end(const char *prefix)
{
	char end[ETCD_TEXT_SIZE];

	end[snprintf(end, sizeof(end), "%s", prefix) - 1]++;
	return etcd_bytes(end);
}

char *etcd_text(const json_t *object, const char *name,
		char text[ETCD_TEXT_SIZE])
{
	const char *encoded = json_string_value(json_object_get(object, name));
	size_t length = 0;

	if (encoded && sodium_base642bin((uint8_t *)text, ETCD_TEXT_SIZE - 1,
					 encoded, strlen(encoded), NULL,
					 &length, NULL, BASE64))
		genl_fail("a %s that is not ours: %s", name, encoded);
	text[length] = '\0';
	return text;
}

json_int_t etcd_number(const json_t *object, const char *name)
{
	const char *digits = json_string_value(json_object_get(object, name));

	return digits ? strtoll(digits, NULL, 10) : 0;
}
