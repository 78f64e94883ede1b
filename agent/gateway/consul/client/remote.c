// SPDX-License-Identifier: GPL-2.0
/* The text of requests to members, and of their answers. */
#include "gateway/consul/catalog/internal.h"
#include "gateway/consul/print.h"
#include "remote.h"

void remote_write(struct remote *remote, const char *method, struct bytes target, const char *token,
		  const char *fields, struct bytes body)
{
	struct buffer *text = &remote->text;

	buffer_text(text, method);
	buffer_text(text, " ");
	buffer_add(text, target.at, target.length);
	buffer_text(text, " HTTP/1.1\r\nHost: server.consul\r\n");
	if (token) {
		buffer_text(text, "X-Consul-Token: ");
		/* One from the query may have any bytes. No valid token has these. */
		for (; *token; token++)
			buffer_add(text, (uint8_t)*token < ' ' || *token == 0x7f ? "\xff" : token, 1);
		buffer_text(text, "\r\n");
	}
	buffer_text(text, fields);
	print_number(text, "Content-Length: ", body.length);
	buffer_text(text, "\r\n\r\n");
	if (body.length)
		buffer_add(text, body.at, body.length);
}

void remote_clear(struct remote *remote)
{
	buffer_free(&remote->text);
	buffer_free(&remote->head);
	buffer_free(&remote->body);
	buffer_free(&remote->kept.head);
	buffer_free(&remote->kept.body);
}

void remote_cancel(struct remote *remote)
{
	link_leave(remote);
	timer_cancel(&remote->timer);
	remote_clear(remote);
}

void remote_send_node(struct remote *remote, const char *path, json_t *json)
{
	struct buffer body = { 0 };
	char target[2 * SETTINGS_TEXT];

	snprintf(target, sizeof(target), "%s%s", path, options.node);
	catalog_set(&json, "Client", json_string(options.address));
	catalog_set(&json, "Datacenter", json_string(options.datacenter));
	catalog_set(&json, "Domain", json_string(options.domain));
	print_json(&body, json);
	remote_write(remote, "PUT", remote_text(target), options.agent_token ?: options.default_token,
		     "", (struct bytes){ buffer_at(&body), body.length });
	remote->text.failed |= body.failed;
	buffer_free(&body);
	remote->repeatable = true;
	remote_send(remote);
}

json_t *remote_json(const struct remote *remote, const char *failure, struct fault *fault)
{
	const char *body = (const char *)buffer_at(&remote->body);
	json_t *json = NULL;

	if (failure)
		fault_set(fault, 500, "%s", failure);
	else if (remote->status == 404)
		fault_set(fault, 500, "The members serve no clients: upgrade their paxos-consul");
	else if (remote->status != 200)
		fault_set(fault, remote->status, "%.*s", (int)remote->body.length, body);
	else
		json = json_loadb(body, remote->body.length, 0, NULL);
	if (!json)
		fault_set(fault, 500, "The member's answer is not JSON");
	return json;
}
