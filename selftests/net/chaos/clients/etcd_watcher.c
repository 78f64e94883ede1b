// SPDX-License-Identifier: GPL-2.0
/*
 * Watches keys through paxos-etcd until the watch ends, and prints what
 * ../watches.awk reads.
 *
 * usage: etcd_watcher PREFIX REVISION
 */

#include <string.h>
#include "../../genl.h"
#include "etcd_call.h"

static void print_events(const json_t *events)
{
	char key[TEXT_SIZE], value[TEXT_SIZE];
	const json_t *event, *pair;
	size_t i;

	json_array_foreach(events, i, event) {
		pair = json_object_get(event, "kv");
		printf("%lld %s %s\n", etcd_number(pair, "mod_revision"),
		       basename(base64_text(pair, "key", key)),
		       base64_text(pair, "value", value));
	}
}

int main(int argc, char **argv)
{
	json_t *request, *answer, *result;
	json_int_t compacted;
	FILE *stream;

	if (argc != 3)
		genl_fail("usage: etcd_watcher PREFIX REVISION");
	setlinebuf(stdout);
	request = json_pack("{s{sososs}}", "create_request",
			    "key", base64_of(argv[1]),
			    "range_end", etcd_prefix_end(argv[1]),
			    "start_revision", argv[2]);
	stream = etcd_send("watch", request, 0);
	if (!stream)
		genl_fail("no gateway");
	while ((answer = etcd_receive(stream))) {
		result = json_object_get(answer, "result");
		print_events(json_object_get(result, "events"));
		compacted = etcd_number(result, "compact_revision");
		if (compacted)
			printf("%lld compacted\n", compacted);
		if (!result || json_is_true(json_object_get(result, "canceled")))
			genl_fail("%s", json_dumps(answer, JSON_COMPACT));
		json_decref(answer);
	}
	genl_fail("the gateway closed the connection");
}
