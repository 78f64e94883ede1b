// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "gateway/gateway.h"
#include "gateway/metrics.h"
#include "gateway/store/blocked.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "monitor.h"

static void monitor_text(struct http1 *http1, unsigned int code, const char *text)
{
	char line[128];

	snprintf(line, sizeof(line), "%s\n", text);
	http1_answer_as(http1, code, "text/plain; charset=utf-8", line, strlen(line));
}

void monitor_refuse(struct http1 *http1, unsigned int code, enum grpc_status status,
		    const char *text)
{
	(void)status;
	monitor_text(http1, code, text);
}

static void monitor_metrics(struct http1 *http1)
{
	struct wire *wire = http1->connection->wire;
	char *text = NULL;
	size_t length = 0;
	FILE *out = open_memstream(&text, &length);

	if (out) {
		metrics_fill(out, wire);
		if (wire->gateway->store)
			metrics_fill_identity(out, store_group(wire->gateway->store));
		metrics_fill_process(out);
	}
	if (!out || fclose(out) || !text)
		monitor_text(http1, 503, "out of memory");
	else
		http1_answer_as(http1, 200, "text/plain; version=0.0.4; charset=utf-8", text,
				length);
	free(text);
}

static const char *store_trouble(const struct gateway *gateway)
{
	const struct group *group = store_group(gateway->store);

	if (!group->leader || !group->healthy)
		return MONITOR_UNAVAILABLE;
	if (gateway->blocked)
		return BLOCKED_TEXT;
	return store_deaf(gateway->store) ? STORE_DEAF : NULL;
}

static void monitor_health(struct http1 *http1, const char *trouble)
{
	const struct gateway *gateway = http1->connection->wire->gateway;

	if (gateway->store && store_trouble(gateway))
		trouble = store_trouble(gateway);
	monitor_text(http1, trouble ? 503 : 200, trouble ?: "ok");
}

void monitor_request(struct http1 *http1, const char *trouble)
{
	const bool gets = http1->verb == HTTP_GET || http1->verb == HTTP_HEAD;

	/* Its probation would end it in the middle of a later request. */
	http1->ends = true;
	if (gets && bytes_are(http1_path(http1), "/metrics"))
		monitor_metrics(http1);
	else if (gets && bytes_are(http1_path(http1), "/health"))
		monitor_health(http1, trouble);
	else
		monitor_text(http1, 404, "Not Found");
}
