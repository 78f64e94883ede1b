// SPDX-License-Identifier: GPL-2.0
#include "answer.h"
#include "gateway/backup/transfer.h"
#include "gateway/etcd/grpc/fields.h"
#include "snapshot.h"

static const struct field response_fields[] = {
	PART(api_snapshot_response, header, "header", 1, api_response_header),
	ONE(api_snapshot_response, remaining_bytes, "remaining_bytes", 2, UINT64),
	ONE(api_snapshot_response, blob, "blob", 3, BYTES),
};
MESSAGE(api_snapshot_response, response_fields);

static void snapshot_send(struct call *call, const struct backup *backup)
{
	call_reply(call, &(struct api_snapshot_response){
		.header = answer_header(call_gateway(call), backup->revision),
		.remaining_bytes = backup->left,
		.blob = { .at = backup->piece, .length = backup->length },
	});
	if (backup->ended)
		call_end(call);
}

static void snapshot_fail(struct call *call, enum grpc_status status, const char *text)
{
	call_fail(call, status, "etcdserver: snapshot: %s", text);
}

void snapshot_take(struct call *call, const void *request)
{
	static const struct transfer_ops ops = { snapshot_send, snapshot_fail, answer_fail };

	(void)request;
	if (call_gateway(call)->settings.snapshot != SETTING_YES) {
		call_fail(call, GRPC_PERMISSION_DENIED,
			  "etcdserver: a snapshot holds all of the group's data, not only etcd's keys: set AllowSnapshot = yes in etcd.conf, or use paxosctl snapshot save");
		return;
	}
	*call_context(call) = transfer_start(call, &ops);
	if (!*call_context(call))
		call_fail(call, GRPC_RESOURCE_EXHAUSTED,
			  "etcdserver: too many snapshots are being sent: try again later");
}

void snapshot_gone(struct call *call)
{
	transfer_gone(*call_context(call));
}

void snapshot_room(struct call *call)
{
	transfer_room(*call_context(call));
}
