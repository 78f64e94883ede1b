// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "feed.h"
#include "gateway/gateway.h"
#include "gateway/group.h"
#include "gateway/metrics.h"
#include "gateway/store.h"
#include "pages.h"

static void pages_text(struct http1 *http1, unsigned int code, const char *text)
{
	char line[128];

	snprintf(line, sizeof(line), "%s\n", text);
	http1_answer_as(http1, code, "text/plain; charset=utf-8", line, strlen(line));
}

void pages_refuse(struct http1 *http1, unsigned int code, enum grpc_status status,
		  const char *text)
{
	(void)status;
	pages_text(http1, code, text);
}

static void pages_metrics(struct http1 *http1)
{
	char *text = NULL;
	size_t length = 0;
	FILE *out = open_memstream(&text, &length);

	if (out) {
		metrics_fill(out, &http1->connection->wire->counters);
		metrics_fill_process(out);
	}
	if (!out || fclose(out) || !text)
		pages_text(http1, 503, "out of memory");
	else
		http1_answer_as(http1, 200, "text/plain; version=0.0.4; charset=utf-8", text,
				length);
	free(text);
}

static void pages_health(struct http1 *http1)
{
	const struct group *group = store_group(http1->connection->wire->gateway->store);

	if (group->leader && group->healthy && feed_runs())
		pages_text(http1, 200, "ok");
	else
		pages_text(http1, 503, "the store is unavailable: see paxosctl status");
}

void pages_request(struct http1 *http1, struct bytes body)
{
	const bool gets = http1->parser.method == HTTP_GET || http1->parser.method == HTTP_HEAD;

	(void)body;
	/* Its probation would end it in the middle of a later request. */
	http1->ends = true;
	if (gets && bytes_are(http1_path(http1), "/metrics"))
		pages_metrics(http1);
	else if (gets && bytes_are(http1_path(http1), "/health"))
		pages_health(http1);
	else
		pages_text(http1, 404, "Not Found");
}
